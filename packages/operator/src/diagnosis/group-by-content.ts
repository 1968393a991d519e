/** Groups keys by the JSON text of their values, and leaves out those whose value is undefined. */
export const groupByContent = <Key, Value>(pairs: Iterable<readonly [Key, Value | undefined]>): (readonly [Value, readonly Key[]])[] => {
  const groups = new Map<string, readonly [Value, Key[]]>();
  for (const [key, value] of pairs) {
    if (value === undefined) continue;
    const text = JSON.stringify(value);
    groups.set(text, [value, [...(groups.get(text)?.[1] ?? []), key]]);
  }
  return [...groups.values()];
};
