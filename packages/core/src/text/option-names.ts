import { oneLine } from './sanitize-line.js';

/** Max number of unknown names that a `TypoDetector` remembers. It ignores further ones. */
const MAX_SEEN_NAMES = 1000;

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
    .map((name) => ({ name, edits: editDistance(word.toLowerCase(), name.toLowerCase()) }))
    .sort((a, b) => a.edits - b.edits)
    .find(({ name, edits }) => edits <= maxEdits(name))?.name;

/** Warns once about each unknown option that resembles one that is not set. A program may pass a larger object, so other names are fine. */
export class TypoDetector {
  readonly #seen = new Set<string>();

  constructor(private readonly logger: { warn(message: string): void }) {}

  check(subject: string, options: object, known: readonly string[]): void {
    for (const name in options) {
      if (known.includes(name) || this.#seen.has(name) || this.#seen.size === MAX_SEEN_NAMES) continue;
      this.#seen.add(name);
      const intended = nearest(name, known, ({ length }) => length >> 2);
      if (intended !== undefined && (options as Record<string, unknown>)[intended] === undefined)
        this.logger.warn(`${subject} ignores the unknown option "${oneLine(name)}". Did you mean "${intended}"?`);
    }
  }
}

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
