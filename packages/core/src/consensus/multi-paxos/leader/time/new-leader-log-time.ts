import { ballotName, compareBallots } from '../../../ballot.js';
import { lowerMedian } from '../../../log-clock.js';
import type { LogTimeSourceVote } from '../../messages/leader.js';

/** One acceptor's estimate of log time, and the vote that it is based on, if known. */
export interface TimeEstimate {
  readonly time: number;
  readonly source: LogTimeSourceVote | undefined;
}

const compareSources = (a: LogTimeSourceVote, b: LogTimeSourceVote): number => compareBallots(a.ballot, b.ballot) || a.end - b.end;

/**
 * Returns the log time at which a new leader starts, from the estimates of a phase-1 quorum; undefined if there are none. (`RULES.md` §4.6)
 *
 * The result is the lower median, capped by the estimates of the acceptors that voted for the newest entry. Log time may have moved
 * backwards while most of the quorum was unreachable, and only those voters would know. An acceptor whose estimate has no known `source`
 * may be one of them, so it caps the result too.
 */
export const startTime = (estimates: readonly TimeEstimate[]): number | undefined => {
  // Start no later than the lower median of the estimates, so that a minority of fast clocks cannot advance log time.
  // Spec rule "lead: no later than the lower median of what they tell"
  const median = lowerMedian(estimates.map(({ time }) => time));
  if (median === undefined) return undefined;
  const newest = estimates
    .flatMap(({ source }) => source ?? [])
    .sort(compareSources)
    .at(-1);
  const voters = estimates.filter(({ source }) => source !== undefined && newest !== undefined && compareSources(source, newest) === 0);
  const unknown = estimates.filter(({ source }) => source === undefined);
  // Cap the median by the estimates of the acceptors that voted, or may have voted, for the newest entry. The result is always one of the
  // estimates, so it is never below the lowest.
  // Spec rule "lead: no later than the estimate of a voter of the last entry"
  // Spec rule "lead: no earlier than the lowest estimate"
  return Math.min(median, lowerMedian(voters.map(({ time }) => time)) ?? median, ...unknown.map(({ time }) => time));
};

/** Returns the ballot of the newest vote on which any of these log time estimates is based; undefined if there is none. */
export const newestBallotOf = (estimates: readonly TimeEstimate[]): string | undefined => {
  const sources = estimates.flatMap(({ source }) => (source !== undefined && source.end > 0 ? [source] : []));
  const newest = sources.sort(compareSources).at(-1);
  return newest && ballotName(newest.ballot);
};
