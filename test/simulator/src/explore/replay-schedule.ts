import type { Subject } from '@synod/core/simulation';
import { subjectOf } from '../campaign.js';
import { turn } from '../yield-event-loop.js';
import { wrongWith } from './restored.js';
import type { Schedule, Trouble } from './task.js';
import { type Walked, walk } from './walk.js';

/** What is wrong with a walk, if anything. */
export const troubleIn = async (subject: Subject<unknown>, { result: { verdict }, copies, ops }: Walked): Promise<Trouble | undefined> => {
  if (verdict.verdict === 'violated') return { rule: verdict.invariant, what: verdict.what };
  // A history without an end is trouble. One that has too many orders to try them all is only counted.
  if (verdict.verdict === 'undecided' && verdict.invariant === undefined) return { rule: 'undecided', what: verdict.why };
  for (const each of copies) {
    const trouble = await wrongWith(subject, each, ops);
    if (trouble !== undefined) return trouble;
  }
  return undefined;
};

/** Lets a schedule happen again. Resolves with what is wrong; undefined if nothing is. For tests, too. */
export const played = async ({ protocol, nodes, seed, steps }: Schedule): Promise<Trouble | undefined> => {
  await turn();
  const subject = subjectOf(protocol, nodes);
  return troubleIn(subject, walk(subject, seed, steps));
};
