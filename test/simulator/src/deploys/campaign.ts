import { log } from '../log.js';
import { readSet } from '../read-set.js';
import { runSeeds, type SeedOptions } from '../run-seeds.js';
import { verdictIn } from '../verdict.js';
import { runDeployHistory, shrinkScenario } from './history.js';
import { drawScenario, SCENARIO, type Scenario } from './scenario.js';

/** Runs deploy histories on consecutive seeds, and resolves with the exit code. */
export const runDeployCampaign = (options: SeedOptions): Promise<number> => {
  const overrides = readSet(SCENARIO.partial().strict(), options.set) as Partial<Scenario>;
  let failures = 0;
  return runSeeds(options, async (seed, write) => {
    const scenario = drawScenario(seed, overrides);
    const run = await runDeployHistory(seed, scenario, write);
    if (run.verdict.verdict !== 'violated') return { hasFailed: false, counts: run.counts };
    log(verdictIn(run));
    // Only the first failure is shrunk, since the others probably have the same cause.
    const shrinks = ++failures === 1 && !options.trace;
    const set = JSON.stringify(shrinks ? await shrinkScenario(seed, scenario, run.verdict.invariant) : scenario);
    const mutant = options.mutant === undefined ? '' : ` --mutant ${options.mutant}`;
    log(`  replay: npm run simulate -- --deploys --seed ${seed} --runs 1${mutant} --set '${set}' --trace\n`);
    return { hasFailed: true, counts: run.counts };
  });
};
