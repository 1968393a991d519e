import { availableParallelism } from 'node:os';
import { EXIT_FAILURE } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { INTERRUPTED } from '../interrupted.js';
import { log } from '../log.js';
import { Simulations } from '../simulations.js';
import type { SoakOptions } from '../soak-options.js';
import { addLivenessTotals, emptyLivenessTotals, type LivenessTotals, livenessSummary } from './totals.js';

const SEEDS_PER_PROCESS = 200;

/** Runs liveness histories on every core, and resolves with the exit code. */
export const soakLiveness = async ({ minutes, seed, seeds, json }: SoakOptions): Promise<number> => {
  const simulations = new Simulations();
  process.on('SIGINT', () => simulations.stop());
  const totals = emptyLivenessTotals();
  const endMs = performance.now() + minutes * 60_000;
  const share = Math.min(SEEDS_PER_PROCESS, Math.ceil(seeds / availableParallelism()));
  let next = 0;
  let failed = false;
  const work = async (): Promise<void> => {
    while (!simulations.stopped && performance.now() < endMs && next < seeds) {
      const [first, runs] = [seed + next, Math.min(share, seeds - next)];
      next += runs;
      const minutesLeft = (Math.max(0, endMs - performance.now()) / 60_000).toFixed(4);
      const result = await simulations.run(['--liveness', '--seed', `${first}`, '--runs', `${runs}`, '--minutes', minutesLeft, '--json']);
      failed ||= result.failed;
      if (result.output === '') continue;
      addLivenessTotals(totals, JSON.parse(result.output.split('\n').at(-1) as string) as LivenessTotals);
      log(`seeds from ${first}: ${totals.runs} histories so far, ${totals.failedSeeds.length} failed`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  console.log(json ? JSON.stringify(totals) : livenessSummary(totals));
  if (failed) return EXIT_FAILURE;
  return simulations.stopped ? INTERRUPTED : 0;
};
