/** Returns the keys of `options` that `known` lacks. */
export const unknownOptions = (options: object, known: readonly string[]): string[] =>
  Object.keys(options).filter((name) => !known.includes(name));

/** Returns the name that `word` is most likely a typo of, or undefined if no name is within `maxEdits` of it. */
export const nearest = (
  word: string,
  names: readonly string[],
  maxEdits = (name: string): number => Math.ceil(name.length / 4),
): string | undefined =>
  names
    // The distance is at least the difference of the lengths, so a long word costs nothing.
    .filter((name) => word.length - name.length <= maxEdits(name))
    .map((name) => ({ name, edits: editDistance(word.toLowerCase(), name.toLowerCase()) }))
    .sort((a, b) => a.edits - b.edits)
    .find(({ name, edits }) => edits <= maxEdits(name))?.name;

/** Returns the edit distance in insertions, deletions, substitutions and adjacent transpositions (optimal string alignment). */
const editDistance = (a: string, b: string): number => {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1];
      const areSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(
        Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, at(i - 1, j - 1) + Number(!isSame), areSwapped ? at(i - 2, j - 2) + 1 : Infinity),
      );
    }
  }
  return at(a.length, b.length);
};
