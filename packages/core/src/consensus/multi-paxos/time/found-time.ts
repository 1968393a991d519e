import { EntryType, formatOf, isLowerBallot, isSuperseded, TRACKED_FORMAT } from '../../../replication/log/entry.js';
import type { Phase1Result } from '../leader/phase-1/phase-1.js';
import type { LearnerState } from '../messages/leader.js';

/**
 * Returns the log time after the learner's state and the entries that phase 1 found. Skips the same entries as the replicas: if the leader started
 * earlier than they do, log time would stall.
 */
export const timeAfter = (learner: LearnerState, phase1: Phase1Result): number => {
  let { time, format } = learner;
  let ballot = learner.next < phase1.first ? highestKnownBallot(learner, phase1) : learner.ballot;
  for (const [, entry] of [...phase1.votes].sort(([a], [b]) => a - b)) {
    // lead: superseded entries carry no log time
    const isSkipped = isSuperseded(entry, ballot);
    if (!isSkipped || format < TRACKED_FORMAT) time = Math.max(time, entry.time);
    if (isSkipped || entry.type !== EntryType.Barrier) continue;
    format = Math.max(format, formatOf(entry) ?? 1);
    ballot = entry.firstBallot;
  }
  return time;
};

/**
 * Stands in for the barriers in a truncated part of the log that the learner has not executed. Only the newest leader's entries then count. That
 * leader started after all entries that it had found, so their time is covered.
 */
const highestKnownBallot = (learner: LearnerState, { votes, newestBallot }: Phase1Result): string | undefined => {
  let highest = learner.ballot;
  for (const ballot of [newestBallot, ...Array.from(votes.values(), ({ firstBallot }) => firstBallot)])
    if (ballot !== undefined && (highest === undefined || isLowerBallot(highest, ballot))) highest = ballot;
  return highest;
};
