/** Returns a promise, with the function that resolves it. */
export const deferred = <Value = void>(): { readonly promise: Promise<Value>; readonly resolve: (value: Value) => void } => {
  let resolve = (_: Value): void => {};
  const promise = new Promise<Value>((given) => {
    resolve = given;
  });
  return { promise, resolve };
};
