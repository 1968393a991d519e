import { expect, test } from 'vitest';
import { MemoryMonitor } from '../../../../packages/core/src/operations/monitoring/memory-monitor.js';

const MIB = 1024 * 1024;

test('a node warns from 80% of its memory budget, at most every ten minutes', () => {
  const warnings: string[] = [];
  const budget = { usedBytes: 159 * MIB, limitBytes: 200 * MIB };
  const monitor = new MemoryMonitor(budget, { warn: (message) => warnings.push(message) }, () => [{ truncatedBelow: 3, applied: 7 }]);
  monitor.check(1000);
  expect(warnings).toEqual([]);
  budget.usedBytes = 160 * MIB;
  for (const now of [2000, 3000, 601_000, 602_000]) monitor.check(now);
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining('uses 80% of its memory budget (200 MiB)')));
});

test('a witness is not advised to delete data', () => {
  const warnings: string[] = [];
  const budget = { usedBytes: 160 * MIB, limitBytes: 200 * MIB };
  new MemoryMonitor(budget, { warn: (message) => warnings.push(message) }, () => [{ truncatedBelow: 3 }, {}]).check(1000);
  expect(warnings).toEqual([expect.stringMatching(/Start the replicas that are down, or raise the budget$/)]);
});
