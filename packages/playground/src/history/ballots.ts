import { type Ballot, beginOf, formatBallot } from '@synod/core/consensus';

/** Matches the era and round in the output of `formatBallot`: `3.a`, or `2:3.a` in era 2. */
const ERA_AND_ROUND = /^(?:(\d+):)?(\d+)/;

/** Returns the era of a formatted ballot, which determines the members that count for it. */
export const eraIn = (ballot: string): number => Number(ERA_AND_ROUND.exec(ballot)?.[1] ?? 0);

const roundIn = (ballot: string): number => Number(ERA_AND_ROUND.exec(ballot)?.[2] ?? 0);

/** True if the formatted ballot `one` has a later era or round than `other`. */
export const isLaterRound = (one: string, other: string): boolean =>
  eraIn(one) === eraIn(other) ? roundIn(one) > roundIn(other) : eraIn(one) > eraIn(other);

/** True if the formatted ballot `one` is higher than `other`. Within a round, the node name breaks the tie. */
export const isHigher = (one: string, other: string): boolean =>
  isLaterRound(one, other) || (!isLaterRound(other, one) && one.slice(one.indexOf('.')) > other.slice(other.indexOf('.')));

const FIRST_OF_ERA = beginOf(1);

/**
 * Rewrites the ballots of later eras in a string as `formatBallot` prints them. Phrasebooks print the raw round number, which includes the
 * era.
 */
export const withEras = (words: string): string =>
  words.replace(/\b(\d{11,})\.([a-z])/g, (whole, digits: string, node: string) => {
    const ballot: Ballot = { round: Number(digits), node };
    return ballot.round > FIRST_OF_ERA ? formatBallot(ballot) : whole;
  });
