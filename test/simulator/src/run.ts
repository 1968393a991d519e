import type { Verdict } from '@synod/core/simulation';
import { Campaign } from './campaign.js';
import { played } from './explore/replay-schedule.js';
import { reportFailure } from './failure.js';
import { INTERRUPTED } from './interrupted.js';
import { listing } from './list.js';
import { tell } from './log.js';
import { runAllMutants } from './mutant-table.js';
import type { SimulateOptions } from './options.js';
import { play } from './play.js';
import { lookAt, recorderOf, saveRecording } from './recorded.js';
import type { Saved } from './saved.js';
import { rate, summary, type Totals } from './totals.js';
import { verdictIn } from './verdict.js';
import { turn } from './yield-event-loop.js';

/** ms of real time between two lines of progress. */
const TELL_EVERY = 2000;

/** Does what the options ask for. Resolves with what the program ends with. */
export const run = async (options: SimulateOptions, saved: Saved | undefined): Promise<number> => {
  if (options.list) {
    console.log(listing());
    return 0;
  }
  if (saved !== undefined) return replay(saved, options);
  if (options.mutant === 'all') return runAllMutants(options);
  return simulateAll(options);
};

const replay = async (saved: Saved, { json, recordsIn }: SimulateOptions): Promise<number> => {
  const recorder = recordsIn === undefined ? undefined : recorderOf(saved);
  const write = (line: string): void => {
    if (!json) process.stdout.write(`${line}\n`);
  };
  const run = play(saved, write, recorder && [recorder]);
  if (recorder !== undefined && recordsIn !== undefined) tell(`\n${lookAt(saveRecording(recorder, run, recordsIn))}\n`);
  // What is made of copies of disks is judged after a walk, apart from what happened in it.
  const trouble = run.verdict.verdict === 'passed' && 'steps' in saved ? await played(saved) : undefined;
  const judged: Verdict =
    trouble === undefined ? run.verdict : { verdict: 'violated', invariant: trouble.rule, what: trouble.what, at: run.time };
  const verdict = JSON.stringify({ ...judged, hash: run.hash, time: run.time });
  if (json) console.log(verdict);
  else tell(judged.verdict === 'passed' ? verdict : `${verdict}\n\n${verdictIn({ ...run, verdict: judged })}`);
  return judged.verdict === 'passed' ? 0 : 1;
};

const simulateAll = async (options: SimulateOptions): Promise<number> => {
  const campaign = new Campaign(options);
  const { totals } = campaign;
  let told = performance.now();
  let failed = false;
  let interrupted = false;
  process.once('SIGINT', () => {
    interrupted = true;
  });
  while (!campaign.done && !interrupted) {
    const failure = campaign.next();
    await turn();
    if (failure !== undefined) {
      // The first is told in full; the others are most likely the same again.
      if (!failed) await reportFailure(failure, options);
      else tell(`seed ${failure.history.seed}, ${failure.size} nodes: ${JSON.stringify(failure.run.verdict)}`);
      failed = true;
      if (options.mutant !== undefined) break;
    }
    if (performance.now() - told < TELL_EVERY) continue;
    told = performance.now();
    tell(progress(totals, options.runs));
  }
  if (options.json) console.log(JSON.stringify(totals));
  else console.log(summary(totals));
  if (interrupted) return INTERRUPTED;
  return failed ? 1 : 0;
};

const progress = (totals: Totals, runs: number): string =>
  `${totals.runs} of ${runs} histories, ${totals.violations} violations, ${totals.undecided} undecided, ${rate(totals)}`;
