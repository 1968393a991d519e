import { INTERRUPTED } from './interrupted.js';
import type { DrawnCampaignOptions, SimulateOptions } from './options.js';
import { counts as formatCounts } from './totals.js';
import { turn } from './yield-event-loop.js';

export type SeedOptions = Pick<SimulateOptions, 'seed' | 'runs' | 'json' | 'mutant'> & DrawnCampaignOptions;

/** Runs the history of a seed, and reports it if it fails. `write` receives its transcript. */
type RunSeed = (
  seed: number,
  write: ((line: string) => void) | undefined,
) => Promise<{ readonly hasFailed: boolean; readonly counts: Readonly<Record<string, number>> }>;

/** Runs histories on consecutive seeds, prints the sums of their counts, and resolves with the exit code. */
export const runSeeds = async (options: SeedOptions, runSeed: RunSeed): Promise<number> => {
  const totals = { runs: 0, failedSeeds: [] as number[], counts: {} as Record<string, number> };
  const endMs = performance.now() + options.minutes * 60_000;
  const write = options.trace ? (line: string): void => void process.stdout.write(`${line}\n`) : undefined;
  let interrupted = false;
  process.once('SIGINT', () => {
    interrupted = true;
  });
  while (totals.runs < options.runs && performance.now() < endMs && !interrupted) {
    const seed = options.seed + totals.runs++;
    const { hasFailed, counts } = await runSeed(seed, write);
    for (const [name, count] of Object.entries(counts)) totals.counts[name] = (totals.counts[name] ?? 0) + count;
    if (hasFailed) totals.failedSeeds.push(seed);
    if (hasFailed && options.mutant !== undefined) break;
    await turn();
  }
  const summary = `histories: ${totals.runs}, violations: ${totals.failedSeeds.length}\nanswers and events\n${formatCounts(totals.counts)}`;
  console.log(options.json ? JSON.stringify(totals) : summary);
  if (interrupted) return INTERRUPTED;
  return totals.failedSeeds.length > 0 ? 1 : 0;
};
