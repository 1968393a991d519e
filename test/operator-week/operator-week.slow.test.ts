import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { drawHistory } from './draw-history.js';
import type { History } from './history.js';
import { type Outcome, play } from './play.js';
import { RunTotals } from './run-totals.js';

const SAVED = new URL('histories/', import.meta.url);

/** The folder `histories` has their failures too, in case a change of the drawing gives these seeds other histories. */
const SEEDS_THAT_FAIL_ON_0_10 = [29, 54, 198, 2006, 2567, 5704, 132_949];

const totals = new RunTotals();

// Vitest hides the console output of tests that pass.
afterAll(() => void process.stdout.write(`The operator's week played ${totals}\n`));

const expectToPass = async (history: History, source: string): Promise<Outcome> => {
  const outcome = await play(history);
  totals.add(outcome);
  expect(outcome.violation, `To replay it: npm run week -- --replay ${source}`).toBeUndefined();
  return outcome;
};

test.each([...new Set([...seeds(30, 1000), ...SEEDS_THAT_FAIL_ON_0_10])])('a deployment survives its operator (seed %i)', async (seed) => {
  await expectToPass(drawHistory(seed), String(seed));
});

test.each(readdirSync(SAVED))('a history that once failed passes: %s', async (file) => {
  const history: History = JSON.parse(readFileSync(new URL(file, SAVED), 'utf8'));
  const { ending } = await expectToPass(history, `test/operator-week/histories/${file}`);
  expect(ending).toBe('kept all checks');
});
