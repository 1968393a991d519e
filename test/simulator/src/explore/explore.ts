import { join } from 'node:path';
import { subjectOf } from '../campaign.js';
import { save } from '../play.js';
import { lookAt } from '../recorded.js';
import { turn } from '../yield-event-loop.js';
import { replaySchedule, violationIn } from './replay-schedule.js';
import { Search } from './search.js';
import { shrinkSchedule } from './shrink.js';
import type { Schedule, Task, Violation, WorkerMessage } from './task.js';

/** The interval between progress reports, in ms of real time. */
const PROGRESS_INTERVAL_MS = 1000;
/** The maximum time for shrinking a finding, in ms. */
const MAX_SHRINK_MS = 60_000;
/** The number of consecutive walks with one cluster size. */
const AT_A_TIME = 10;

/** Runs walks until one violates an invariant, or the time is up. */
export const explore = async (
  { protocol, sizes, seed, lasts, planted, out }: Task,
  send: (reportedAt: WorkerMessage) => void,
): Promise<void> => {
  const searches = sizes.map((nodes) => {
    const subject = subjectOf(protocol, nodes);
    return { nodes, subject, search: new Search(subject, seed) };
  });
  const begun = performance.now();
  const end = begun + lasts;
  let reportedAt = begun;
  let undecided = 0;
  for (let walks = 0; performance.now() < end; walks++) {
    const { nodes, subject, search } = searches[Math.floor(walks / AT_A_TIME) % searches.length] as (typeof searches)[number];
    const walked = search.next({
      onWalkStart: (from, steps) => send({ begins: { protocol, nodes, seed: from, steps } }),
      onStep: (step) => send({ step }),
    });
    await turn();
    const violation = await violationIn(subject, walked);
    if (violation !== undefined) {
      const took = performance.now() - begun;
      send({ violation });
      const found = await simplest({ protocol, nodes, seed: walked.seed, steps: walked.steps }, violation);
      return send({ found: { ...found, took, saved: saveIn(out, found.schedule, planted) } });
    }
    if (walked.result.verdict.verdict === 'undecided') undecided++;
    if (performance.now() - reportedAt < PROGRESS_INTERVAL_MS) continue;
    reportedAt = performance.now();
    send({ progress: { walks, undecided, states: searches.reduce((sum, { search: { states } }) => sum + states, 0) } });
  }
};

const simplest = async (schedule: Schedule, violation: Violation) => {
  const end = performance.now() + MAX_SHRINK_MS;
  let last = violation;
  let mayBeLonger = false;
  const least = await shrinkSchedule(schedule, async (less) => {
    if (performance.now() > end) {
      mayBeLonger = true;
      return false;
    }
    const found = await replaySchedule(less);
    if (found?.rule !== violation.rule) return false;
    last = found;
    return true;
  });
  return { ...last, schedule: least, before: schedule.steps.length, mayBeLonger };
};

/** Returns instructions for viewing the saved files, or the reason why saving failed. A failure to save must not lose the finding. */
const saveIn = (out: string, { steps, ...setting }: Schedule, mutant: string | undefined): string => {
  const directory = join(out, `${setting.protocol}-${setting.nodes}-${setting.seed}`);
  try {
    const { recording } = save({ ...setting, ...(mutant !== undefined && { mutant }), steps: [...steps] }, directory, 0);
    return `play again: npm run simulate -- --replay ${join(directory, 'schedule.json')}\n${lookAt(recording)}`;
  } catch (error) {
    return `not saved: ${(error as Error).message}`;
  }
};
