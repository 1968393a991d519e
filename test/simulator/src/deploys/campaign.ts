import { INTERRUPTED } from '../interrupted.js';
import { log } from '../log.js';
import type { SimulateOptions } from '../options.js';
import { readSet } from '../read-set.js';
import { counts as formatCounts } from '../totals.js';
import { verdictIn } from '../verdict.js';
import { runDeployHistory, shrinkScenario } from './history.js';
import { drawScenario, SCENARIO, type Scenario } from './scenario.js';

type Options = Pick<SimulateOptions, 'seed' | 'runs' | 'json' | 'mutant'> & NonNullable<SimulateOptions['deploys']>;

/** Runs deploy histories on consecutive seeds, and resolves with the exit code. */
export const runDeployCampaign = async (options: Options): Promise<number> => {
  const overrides = readSet(SCENARIO.partial().strict(), options.set) as Partial<Scenario>;
  const totals = { runs: 0, failedSeeds: [] as number[], counts: {} as Record<string, number> };
  const endMs = performance.now() + options.minutes * 60_000;
  const write = options.trace ? (line: string): void => void process.stdout.write(`${line}\n`) : undefined;
  let interrupted = false;
  process.once('SIGINT', () => {
    interrupted = true;
  });
  while (totals.runs < options.runs && performance.now() < endMs && !interrupted) {
    const seed = options.seed + totals.runs++;
    const scenario = drawScenario(seed, overrides);
    const run = await runDeployHistory(seed, scenario, write);
    for (const [name, count] of Object.entries(run.counts)) totals.counts[name] = (totals.counts[name] ?? 0) + count;
    if (run.verdict.verdict !== 'violated') continue;
    log(verdictIn(run));
    // Only the first failure is shrunk, since the others probably have the same cause.
    const shrinks = totals.failedSeeds.push(seed) === 1 && !options.trace;
    const set = JSON.stringify(shrinks ? await shrinkScenario(seed, scenario, run.verdict.invariant) : scenario);
    const mutant = options.mutant === undefined ? '' : ` --mutant ${options.mutant}`;
    log(`  replay: npm run simulate -- --deploys --seed ${seed} --runs 1${mutant} --set '${set}' --trace\n`);
    if (options.mutant !== undefined) break;
  }
  const summary = `histories: ${totals.runs}, violations: ${totals.failedSeeds.length}\nanswers and events\n${formatCounts(totals.counts)}`;
  console.log(options.json ? JSON.stringify(totals) : summary);
  if (interrupted) return INTERRUPTED;
  return totals.failedSeeds.length > 0 ? 1 : 0;
};
