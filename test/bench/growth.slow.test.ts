import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Traffic } from '../support/traffic-counter.js';
import { GROWTH_SCENARIOS } from './growth-scenarios.js';

const BUDGETS = new URL('growth-budgets.json', import.meta.url);
/** Wider than for the work per command, because the phases of periodic messages depend on random choices. */
const TOLERANCE = 1.15;
/** The factor by which four times the size may multiply the traffic. Quadratic growth would approach 16. */
const LINEAR_GROWTH = 5;
const ADVICE = 'If the new traffic is needed, run this test with SYNOD_RECORD_BUDGETS=1, and give the reason in the commit';

const readBudgets = (): Record<string, Record<string, Traffic>> => JSON.parse(readFileSync(BUDGETS, 'utf8'));

test.each(GROWTH_SCENARIOS)('traffic at N and 4 N stays within its budget: $name', async ({ name, size, statedGrowth, measure }) => {
  const [few, many] = [await measure(size), await measure(4 * size)];
  const measured = { [size]: few, [4 * size]: many };
  if (process.env.SYNOD_RECORD_BUDGETS) writeFileSync(BUDGETS, `${JSON.stringify({ ...readBudgets(), [name]: measured }, undefined, 2)}\n`);
  for (const unit of ['frames', 'bytes'] as const) {
    expect.soft(many[unit] / few[unit], `the growth of the ${unit}`).toBeLessThanOrEqual(statedGrowth?.[unit] ?? LINEAR_GROWTH);
    for (const [at, traffic] of Object.entries(measured)) {
      const budget = readBudgets()[name]?.[at]?.[unit] ?? 0;
      expect.soft(traffic[unit], `the ${unit} at ${at}. ${ADVICE}`).toBeLessThanOrEqual(budget * TOLERANCE);
      expect.soft(traffic[unit], `the ${unit} at ${at} are far below their budget. Record it again`).toBeGreaterThanOrEqual(budget / 2);
    }
  }
});
