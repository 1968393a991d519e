import type { Subject } from '@synod/core/simulation';
import { subjectOf } from '../campaign.js';
import { turn } from '../yield-event-loop.js';
import { wrongWith } from './restored.js';
import type { Schedule, Violation } from './task.js';
import { type WalkResult, walk } from './walk.js';

/** Returns the violation in a walk, if any. */
export const violationIn = async (
  subject: Subject<unknown>,
  { result: { verdict }, copies, ops }: WalkResult,
): Promise<Violation | undefined> => {
  if (verdict.verdict === 'violated') return { rule: verdict.invariant, what: verdict.what };
  // A history that does not end is a violation. A linearizability search that exceeds its budget is only counted.
  if (verdict.verdict === 'undecided' && verdict.invariant === undefined) return { rule: 'undecided', what: verdict.why };
  for (const each of copies) {
    const violation = await wrongWith(subject, each, ops);
    if (violation !== undefined) return violation;
  }
  return undefined;
};

/** Replays a schedule, and resolves with its violation, if any. */
export const replaySchedule = async ({ protocol, nodes, seed, steps }: Schedule): Promise<Violation | undefined> => {
  await turn();
  const subject = subjectOf(protocol, nodes);
  return violationIn(subject, walk(subject, seed, steps));
};
