import { logTimeOf } from '../../../../replication/format-rules.js';
import { EntryType, formatOf, isLowerBallot, isSuperseded } from '../../../../replication/log/entry.js';
import type { LearnerState } from '../../messages/leader.js';
import type { Phase1Result } from '../phase-1/phase-1.js';

/**
 * Returns the log time that replicas will reach after executing the entries that phase 1 found on top of the learner's state. It ignores
 * the timestamps of superseded entries exactly as replicas do: if the new leader started at an earlier time than theirs, log time would
 * stall.
 */
export const timeAfter = (learner: LearnerState, phase1: Phase1Result): number => {
  let { time, format } = learner;
  let ballot = learner.next < phase1.first ? highestKnownBallot(learner, phase1) : learner.ballot;
  for (const [, entry] of [...phase1.votes].sort(([a], [b]) => a - b)) {
    // Ignore the timestamp of a deposed leader's entry that follows a newer leader's first entry, if the replicas ignore it.
    // Spec rule "lead: superseded entries carry no log time"
    time = Math.max(time, logTimeOf(entry, ballot, format));
    if (isSuperseded(entry, ballot) || entry.type !== EntryType.Barrier) continue;
    format = Math.max(format, formatOf(entry) ?? 1);
    ballot = entry.firstBallot;
  }
  return time;
};

/**
 * Returns the highest ballot known from the learner and from phase 1. It replaces the ballots of the barriers (each leader's first own
 * entry) in a truncated part of the log that the learner has not executed.
 *
 * Only the newest leader's entries then count towards log time. That is enough, because that leader started at a later time than all
 * entries that it had found.
 */
const highestKnownBallot = (learner: LearnerState, { votes, newestBallot }: Phase1Result): string | undefined => {
  let highest = learner.ballot;
  for (const ballot of [newestBallot, ...Array.from(votes.values(), ({ firstBallot }) => firstBallot)])
    if (ballot !== undefined && (highest === undefined || isLowerBallot(highest, ballot))) highest = ballot;
  return highest;
};
