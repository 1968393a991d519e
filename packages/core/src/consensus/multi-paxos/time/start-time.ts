import { ballotName, compareBallots } from '../../ballot.js';
import { lowerMedian } from '../../log-clock.js';
import type { TimeSource } from '../messages/leader.js';

/** One acceptor's estimate of log time, and the vote that it is based on, if known. */
export interface TimeEstimate {
  readonly time: number;
  readonly source: TimeSource | undefined;
}

const compareSources = (a: TimeSource, b: TimeSource): number => compareBallots(a.ballot, b.ballot) || a.end - b.end;

/**
 * Returns the log time at which a new leader starts, from the estimates of a phase-1 quorum; undefined if there are none. (`RULES.md` §4.6)
 *
 * Log time may have fallen back while most of the quorum was away. Only the voters of the newest entry know that, so the others must not
 * outvote them. An acceptor without a source may be one of these voters.
 */
export const startTime = (estimates: readonly TimeEstimate[]): number | undefined => {
  // lead: no later than the lower median of what they tell
  const median = lowerMedian(estimates.map(({ time }) => time));
  if (median === undefined) return undefined;
  const newest = estimates
    .flatMap(({ source }) => source ?? [])
    .sort(compareSources)
    .at(-1);
  const voters = estimates.filter(({ source }) => source !== undefined && newest !== undefined && compareSources(source, newest) === 0);
  const unknown = estimates.filter(({ source }) => source === undefined);
  // lead: no later than the estimate of a voter of the last entry
  // lead: no earlier than the lowest estimate
  return Math.min(median, lowerMedian(voters.map(({ time }) => time)) ?? median, ...unknown.map(({ time }) => time));
};

/** Returns the ballot of the newest vote from which an acceptor counts log time. */
export const newestBallotOf = (estimates: readonly TimeEstimate[]): string | undefined => {
  const sources = estimates.flatMap(({ source }) => (source !== undefined && source.end > 0 ? [source] : []));
  const newest = sources.sort(compareSources).at(-1);
  return newest && ballotName(newest.ballot);
};
