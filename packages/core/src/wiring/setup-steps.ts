/**
 * A generator of setup steps, which lets the same code run synchronously (`createNode`, the simulator) and asynchronously (`startNode`). It
 * yields each operation that may be asynchronous, and receives its result. In synchronous mode the operation is skipped, and it receives
 * `undefined`.
 */
export type Steps<Result> = Generator<() => unknown, Result, { readonly value: unknown } | undefined>;

export type Mode = 'sync' | 'async';

/**
 * Defines one step of a node's setup, with a synchronous and an asynchronous implementation. The runner of the steps determines which is
 * called.
 */
export function* step<T>(sync: () => T, async: () => T | Promise<T>): Steps<T> {
  const result = yield async;
  return result === undefined ? sync() : (result.value as T);
}

export const runSync = <Result>(steps: Steps<Result>): Result => {
  for (;;) {
    const next = steps.next(undefined);
    if (next.done) return next.value;
  }
};

/**
 * Runs the steps in asynchronous mode, but synchronously up to the first promise. A node without async bindings therefore starts within the
 * call to `startNode`, as programs with a virtual scheduler expect. Errors are always returned as rejections.
 */
export const runEagerly = <Result>(steps: Steps<Result>, resume = () => steps.next(undefined)): Result | Promise<Result> => {
  try {
    for (let next = resume(); ;) {
      if (next.done) return next.value;
      const result = attempt(next.value);
      if (result instanceof Promise)
        return result.then(
          (value) => runEagerly(steps, () => steps.next({ value })),
          (error) => runEagerly(steps, () => steps.throw(error)),
        );
      next = steps.next({ value: result });
    }
  } catch (error) {
    return Promise.reject(error);
  }
};

export const runAsync = async <Result>(steps: Steps<Result>): Promise<Result> => runEagerly(steps);

const attempt = (operation: () => unknown): unknown => {
  try {
    return operation();
  } catch (error) {
    return Promise.reject(error);
  }
};
