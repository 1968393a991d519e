/** A ballot parsed from its display form, `[era:]round.node`, such as `3.b` or `2:3.b`. The era is the membership epoch. */
export interface ParsedBallot {
  readonly era: number;
  readonly round: number;
  readonly node: string;
}

/** Parses the display form of a ballot. Returns undefined if the string is not one. */
export const parseBallotText = (text: string): ParsedBallot | undefined => {
  const [, era = '0', round, node] = /^(?:(\d+):)?(\d+)\.(.+)$/.exec(text) ?? [];
  return node === undefined ? undefined : { era: Number(era), round: Number(round), node };
};

/** Returns a negative number, zero or a positive number if `a` is lower than, equal to or higher than `b`. */
export const compareParsedBallots = (a: ParsedBallot, b: ParsedBallot): number =>
  a.era - b.era || a.round - b.round || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);
