import type { Verdict } from '@synod/core/simulation';
import { Campaign } from './campaign.js';
import { runDeployCampaign } from './deploys/campaign.js';
import { replaySchedule } from './explore/replay-schedule.js';
import { reportFailure } from './failure.js';
import { runIdleCampaign } from './idle/campaign.js';
import { INTERRUPTED } from './interrupted.js';
import { listing } from './list.js';
import { runLivenessCampaign } from './liveness/campaign.js';
import { log } from './log.js';
import { runAllMutants } from './mutation/report.js';
import type { SimulateOptions } from './options.js';
import { play } from './play.js';
import { lookAt, recorderOf, saveRecording } from './recorded.js';
import type { Saved } from './saved.js';
import { rate, summary, type Totals } from './totals.js';
import { verdictIn } from './verdict.js';
import { turn } from './yield-event-loop.js';

/** The interval between progress lines, in ms of real time. */
const PROGRESS_INTERVAL_MS = 2000;

/** Runs the command that the options select, and resolves with the exit code. */
export const run = async (options: SimulateOptions, saved: Saved | undefined): Promise<number> => {
  if (options.list) {
    console.log(listing());
    return 0;
  }
  if (options.liveness !== undefined) return runLivenessCampaign({ ...options, ...options.liveness });
  if (options.deploys !== undefined) return runDeployCampaign({ ...options, ...options.deploys });
  if (options.idle !== undefined) return runIdleCampaign({ ...options, ...options.idle });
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
  if (recorder !== undefined && recordsIn !== undefined) log(`\n${lookAt(saveRecording(recorder, run, recordsIn))}\n`);
  // Restored copies of disks are checked separately, after the walk.
  const violation = run.verdict.verdict === 'passed' && 'steps' in saved ? await replaySchedule(saved) : undefined;
  const judged: Verdict =
    violation === undefined ? run.verdict : { verdict: 'violated', invariant: violation.rule, what: violation.what, at: run.time };
  const verdict = JSON.stringify({ ...judged, hash: run.hash, time: run.time });
  if (json) console.log(verdict);
  else log(judged.verdict === 'passed' ? verdict : `${verdict}\n\n${verdictIn({ ...run, verdict: judged })}`);
  return judged.verdict === 'passed' ? 0 : 1;
};

const simulateAll = async (options: SimulateOptions): Promise<number> => {
  const campaign = new Campaign(options);
  const { totals } = campaign;
  let reportedAt = performance.now();
  let failed = false;
  let interrupted = false;
  process.once('SIGINT', () => {
    interrupted = true;
  });
  while (!campaign.done && !interrupted) {
    const failure = campaign.next();
    await turn();
    if (failure !== undefined) {
      // Only the first failure is reported in full, since the others probably have the same cause.
      if (!failed) await reportFailure(failure, options);
      else log(`seed ${failure.history.seed}, ${failure.size} nodes: ${JSON.stringify(failure.run.verdict)}`);
      failed = true;
      if (options.mutant !== undefined) break;
    }
    if (performance.now() - reportedAt < PROGRESS_INTERVAL_MS) continue;
    reportedAt = performance.now();
    log(progress(totals, options.runs));
  }
  if (options.json) console.log(JSON.stringify(totals));
  else console.log(summary(totals));
  if (interrupted) return INTERRUPTED;
  return failed ? 1 : 0;
};

const progress = (totals: Totals, runs: number): string =>
  `${totals.runs} of ${runs} histories, ${totals.violations} violations, ${totals.undecided} undecided, ${rate(totals)}`;
