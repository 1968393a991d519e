/** Returns the value of `key`, after storing the result of `create` if the map has none. */
export const getOrCreate = <Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value => {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
};
