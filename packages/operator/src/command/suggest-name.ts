/** Returns the name that `word` is most likely a typo of, or undefined if no name is similar. */
export const nearest = (word: string, names: readonly string[]): string | undefined => {
  const [first] = names
    .map((name) => ({ name, steps: editDistance(word, name) }))
    .sort((a, b) => a.steps - b.steps)
    .filter(({ name, steps }) => steps <= Math.ceil(name.length / 4));
  return first?.name;
};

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
