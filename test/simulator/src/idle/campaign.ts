import { log } from '../log.js';
import { readSet } from '../read-set.js';
import { runSeeds, type SeedOptions } from '../run-seeds.js';
import { verdictIn } from '../verdict.js';
import { runIdleHistory } from './history.js';
import { drawIdleScenario, SETUP, type Setup } from './scenario.js';

/** Runs idle histories on consecutive seeds, and resolves with the exit code. */
export const runIdleCampaign = (options: SeedOptions): Promise<number> => {
  const { set, mutant } = options;
  const overrides = readSet(SETUP.partial().strict(), set) as Partial<Setup>;
  return runSeeds(options, async (seed, write) => {
    const scenario = drawIdleScenario(seed, overrides);
    const run = runIdleHistory(seed, scenario, write);
    const hasFailed = run.verdict.verdict !== 'passed';
    const command = `npm run simulate -- --idle --seed ${seed} --runs 1${set ? ` --set '${set}'` : ''}${mutant ? ` --mutant ${mutant}` : ''}`;
    if (hasFailed) log(`${verdictIn(run)}\n  setup: ${JSON.stringify(SETUP.parse(scenario))}\n  replay: ${command} --trace\n`);
    return { hasFailed, counts: run.counts };
  });
};
