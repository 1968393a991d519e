/** A result of the current packages that differs from the release's. */
export interface Difference {
  /** The path of a program. */
  readonly file: string;
  /** The label of the result. */
  readonly name: string;
  readonly before: string;
  readonly now: string;
}

/** `now` is the whole current result, so that the entry cannot hide a second change. */
export interface AcceptedDifference extends Pick<Difference, 'file' | 'name' | 'now'> {
  /** Why the release's result was wrong. */
  readonly reason: string;
}

export interface Verdict {
  readonly explained: readonly AcceptedDifference[];
  readonly unexplained: readonly Difference[];
  /** The entries that match no difference. */
  readonly stale: readonly AcceptedDifference[];
}

const explains = (entry: AcceptedDifference, { file, name, now }: Difference): boolean =>
  entry.file === file && entry.name === name && entry.now === now;

/** `skipped` lists the files that a complete run would add. Their entries are not judged, but an entry for an unknown file is stale. */
export const judge = (differences: readonly Difference[], accepted: readonly AcceptedDifference[], skipped: readonly string[]): Verdict => {
  const explained = accepted.filter((entry) => differences.some((difference) => explains(entry, difference)));
  return {
    explained,
    unexplained: differences.filter((difference) => !accepted.some((entry) => explains(entry, difference))),
    stale: accepted.filter((entry) => !explained.includes(entry) && !skipped.includes(entry.file)),
  };
};

export const reportOf = ({ explained, unexplained, stale }: Verdict): string =>
  [
    ...explained.map(({ file, name, reason }) => `accepted ${file}\n  name:   ${name}\n  reason: ${reason}`),
    ...unexplained.map(({ file, name, before, now }) => `UNEXPLAINED ${file}\n  name:   ${name}\n  before: ${before}\n  now:    ${now}`),
    ...stale.map(({ file, name }) => `STALE ${file}\n  name:   ${name}`),
    `Differences: ${explained.length} accepted, ${unexplained.length} unexplained. Stale entries: ${stale.length}.`,
  ].join('\n\n');
