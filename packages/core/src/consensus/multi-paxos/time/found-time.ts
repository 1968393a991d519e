import { EntryType, formatOf, isSuperseded, TRACKED_FORMAT } from '../../../replication/log/entry.js';
import type { Phase1Result } from '../leader/phase-1/phase-1.js';
import type { LearnerState } from '../messages/leader.js';

/**
 * Returns the log time after the learner's state and the entries that phase 1 found. Skips the same entries as the replicas: if the leader started
 * earlier than they do, log time would stall.
 */
export const timeAfter = (learner: LearnerState, { first, votes, earlierBallot }: Phase1Result): number => {
  let { time, ballot, format } = learner;
  // The newest barrier may be in a truncated part of the log. Then the other entries of its leader stand in for it.
  const hasGap = learner.next < first;
  for (const [, entry] of [...votes].sort(([a], [b]) => a - b)) {
    // lead: superseded entries carry no log time
    const isSkipped = isSuperseded(entry, ballot) || (hasGap && isSuperseded(entry, earlierBallot));
    if (!isSkipped || format < TRACKED_FORMAT) time = Math.max(time, entry.time);
    if (isSkipped) continue;
    const isBarrier = entry.type === EntryType.Barrier;
    if (isBarrier) format = Math.max(format, formatOf(entry) ?? 1);
    if (isBarrier || hasGap) ballot = entry.firstBallot ?? ballot;
  }
  return time;
};
