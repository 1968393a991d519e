import { join } from 'node:path';
import { subjectOf } from '../campaign.js';
import { save } from '../play.js';
import { lookAt } from '../recorded.js';
import { turn } from '../yield-event-loop.js';
import { played, troubleIn } from './replay-schedule.js';
import { Search } from './search.js';
import { shrinkSchedule } from './shrink.js';
import type { Schedule, Task, Told, Trouble } from './task.js';

/** ms of real time from one telling of progress to the next. */
const TELL_EVERY = 1000;
/** What was found is made simpler for so long at most, ms. */
const SHRINKING = 60_000;
/** So many walks through a cluster of one size follow each other. */
const AT_A_TIME = 10;

/** Walks until something is wrong, or the time is over. */
export const explore = async ({ protocol, sizes, seed, lasts, planted, out }: Task, tell: (told: Told) => void): Promise<void> => {
  const searches = sizes.map((nodes) => {
    const subject = subjectOf(protocol, nodes);
    return { nodes, subject, search: new Search(subject, seed) };
  });
  const begun = performance.now();
  const end = begun + lasts;
  let told = begun;
  let undecided = 0;
  for (let walks = 0; performance.now() < end; walks++) {
    const { nodes, subject, search } = searches[Math.floor(walks / AT_A_TIME) % searches.length] as (typeof searches)[number];
    const walked = search.next({
      begins: (from, steps) => tell({ begins: { protocol, nodes, seed: from, steps } }),
      goesOn: (step) => tell({ step }),
    });
    await turn();
    const trouble = await troubleIn(subject, walked);
    if (trouble !== undefined) {
      const took = performance.now() - begun;
      tell({ trouble });
      const found = await simplest({ protocol, nodes, seed: walked.seed, steps: walked.steps }, trouble);
      return tell({ found: { ...found, took, saved: saveIn(out, found.schedule, planted) } });
    }
    if (walked.result.verdict.verdict === 'undecided') undecided++;
    if (performance.now() - told < TELL_EVERY) continue;
    told = performance.now();
    tell({ progress: { walks, undecided, states: searches.reduce((sum, { search: { states } }) => sum + states, 0) } });
  }
};

const simplest = async (schedule: Schedule, trouble: Trouble) => {
  const end = performance.now() + SHRINKING;
  let last = trouble;
  let mayBeLonger = false;
  const least = await shrinkSchedule(schedule, async (less) => {
    if (performance.now() > end) {
      mayBeLonger = true;
      return false;
    }
    const found = await played(less);
    if (found?.rule !== trouble.rule) return false;
    last = found;
    return true;
  });
  return { ...last, schedule: least, before: schedule.steps.length, mayBeLonger };
};

/** Returns what there is to see, or why there is nothing: what was found is worth more than where it lies. */
const saveIn = (out: string, { steps, ...setting }: Schedule, mutant: string | undefined): string => {
  const directory = join(out, `${setting.protocol}-${setting.nodes}-${setting.seed}`);
  try {
    const { recording } = save({ ...setting, ...(mutant !== undefined && { mutant }), steps: [...steps] }, directory, 0);
    return `play again: npm run simulate -- --replay ${join(directory, 'schedule.json')}\n${lookAt(recording)}`;
  } catch (error) {
    return `not saved: ${(error as Error).message}`;
  }
};
