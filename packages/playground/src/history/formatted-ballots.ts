import { type Ballot, formatBallot } from '@synod/core/consensus';
import { beginOf } from '@synod/core/internal';

/**
 * Matches a formatted ballot, and captures its era (membership configuration number) and round: `3.a` is round 3, and `2:3.a` is round 3 of
 * era 2.
 */
const ERA_AND_ROUND = /^(?:(\d+):)?(\d+)/;

/** Returns the era of a formatted ballot: the number of the membership configuration whose members vote on it. */
export const eraIn = (ballot: string): number => Number(ERA_AND_ROUND.exec(ballot)?.[1] ?? 0);

const roundIn = (ballot: string): number => Number(ERA_AND_ROUND.exec(ballot)?.[2] ?? 0);

/** True if the formatted ballot `one` has a later era (membership configuration) or round than `other`. Node names are not compared. */
export const isLaterRound = (one: string, other: string): boolean =>
  eraIn(one) === eraIn(other) ? roundIn(one) > roundIn(other) : eraIn(one) > eraIn(other);

/** True if the formatted ballot `one` is higher than `other`. Within a round, the node name breaks the tie. */
export const isHigher = (one: string, other: string): boolean =>
  isLaterRound(one, other) || (!isLaterRound(other, one) && one.slice(one.indexOf('.')) > other.slice(other.indexOf('.')));

const FIRST_OF_ERA = beginOf(1);

/**
 * Rewrites raw ballots in a text as `ERA:ROUND.NODE`, like `formatBallot`. After a membership change the raw round number is huge, because
 * it also encodes the era (configuration number).
 */
export const withEras = (text: string): string =>
  text.replace(/\b(\d{11,})\.([a-z])/g, (match, digits: string, node: string) => {
    const ballot: Ballot = { round: Number(digits), node };
    return ballot.round > FIRST_OF_ERA ? formatBallot(ballot) : match;
  });
