import { UsageError } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { INTERRUPTED } from '../interrupted.js';
import { log } from '../log.js';
import type { SimulateOptions } from '../options.js';
import { verdictIn } from '../verdict.js';
import { turn } from '../yield-event-loop.js';
import { readOverrides } from './deployment.js';
import { type LivenessRun, runLivenessHistory } from './history.js';
import { addLivenessTotals, emptyLivenessTotals, livenessSummary, totalsOf } from './totals.js';

type Options = Pick<SimulateOptions, 'seed' | 'runs' | 'json' | 'mutant'> & NonNullable<SimulateOptions['liveness']>;

/** Runs liveness histories on consecutive seeds, and resolves with the exit code. */
export const runLivenessCampaign = async (options: Options): Promise<number> => {
  const overrides = readOverrides(options.set);
  const totals = emptyLivenessTotals();
  const endMs = performance.now() + options.minutes * 60_000;
  const write = options.trace ? (line: string): void => void process.stdout.write(`${line}\n`) : undefined;
  let interrupted = false;
  process.once('SIGINT', () => {
    interrupted = true;
  });
  while (totals.runs < options.runs && performance.now() < endMs && !interrupted) {
    const seed = options.seed + totals.runs;
    const usage = process.cpuUsage();
    const run = await runLivenessHistory(seed, overrides, write).catch((error) => {
      if (error?.code === 'BAD_OPTION') throw new UsageError(`--set: ${error.message}`);
      throw new Error(`the liveness simulation itself failed, seed ${seed}: ${error?.stack ?? error}`);
    });
    const { user, system } = process.cpuUsage(usage);
    addLivenessTotals(totals, totalsOf(run, (user + system) / 1e6));
    if (run.verdict.verdict !== 'passed' || options.runs === 1) log(describe(run, options));
    await turn();
  }
  console.log(options.json ? JSON.stringify(totals) : livenessSummary(totals));
  if (interrupted) return INTERRUPTED;
  return totals.failedSeeds.length > 0 ? 1 : 0;
};

const describe = (run: LivenessRun, { set, mutant }: Options): string => {
  const { seed, verdict, deployment, liveness } = run;
  const isSelfContained = verdict.verdict === 'violated' && verdict.invariant === 'ServesDuringFaults';
  const command = `npm run simulate -- --liveness --seed ${seed} --runs 1${set ? ` --set '${set}'` : ''}${mutant ? ` --mutant ${mutant}` : ''}`;
  return [
    verdictIn(run),
    ...(isSelfContained ? [] : [`timeline: ${liveness.timeline.join('; ')}`, `scenario: ${JSON.stringify(liveness.scenario)}`]),
    ...(liveness.excusedBreach === undefined ? [] : [`excused by ${liveness.exclusion}:`, ...liveness.excusedBreach.split('\n')]),
    `deployment: ${JSON.stringify(deployment)}`,
    `replay: ${command} --trace\n`,
  ].join('\n  ');
};
