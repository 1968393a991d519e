/** Groups keys by their value. */
export const groupByValue = <Key, Value>(pairs: Iterable<readonly [Key, Value]>): ReadonlyMap<Value, readonly Key[]> => {
  const keys = new Map<Value, Key[]>();
  for (const [key, value] of pairs) keys.set(value, [...(keys.get(value) ?? []), key]);
  return keys;
};
