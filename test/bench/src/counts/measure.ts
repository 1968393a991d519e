import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../../packages/redis-store/dist/cli-helpers.js';
import type { BenchOptions } from '../options.js';
import { BUDGETS, type CheckName, type Counts } from './budgets.js';
import { CHECKS } from './checks.js';

/** Runs the checks in sequence, and prints each count with its budget. Returns true if no budget is exceeded. */
export const checkCounts = async (
  checks: readonly CheckName[],
  { directory, json }: Pick<BenchOptions, 'directory' | 'json'>,
  print: (line: string) => void,
): Promise<boolean> => {
  if (process.platform !== 'linux') throw new UsageError('--counts requires Linux, because it reads /proc');
  let allOk = true;
  for (const check of checks)
    for (const [count, value] of Object.entries(await runCheck(check, resolve(directory)))) {
      const budget = BUDGETS[count as keyof Counts];
      const ok = budget === undefined || value <= budget;
      allOk &&= ok;
      const text = `${ok ? 'ok  ' : 'OVER'} ${count}: ${Number(value.toPrecision(3))} (budget: ${budget ?? 'none'})`;
      print(json ? JSON.stringify({ check, count, value, budget, ok }) : text);
    }
  return allOk;
};

const runCheck = async (check: CheckName, parent: string): Promise<Counts> => {
  mkdirSync(parent, { recursive: true });
  const root = mkdtempSync(join(parent, 'bench-'));
  const stops: (() => Promise<void>)[] = [];
  try {
    return await CHECKS[check]({ directory: () => mkdtempSync(join(root, 'data-')), onEnd: (stop) => void stops.push(stop) });
  } finally {
    await Promise.all(stops.map((stop) => stop()));
    rmSync(root, { recursive: true, force: true });
  }
};
