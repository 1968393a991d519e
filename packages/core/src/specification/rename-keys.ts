/** For symmetry reduction: returns a copy of `record` in which the key `from[i]` is renamed to `to[i]`. Other keys are dropped. */
export const renameKeys = <Of>(
  record: Readonly<Record<string, Of>>,
  from: readonly string[],
  to: readonly string[],
): Record<string, Of> => {
  const renamed: Record<string, Of> = {};
  for (let i = 0; i < from.length; i++) {
    const value = record[from[i] as string];
    if (value !== undefined) renamed[to[i] as string] = value;
  }
  return renamed;
};
