import { expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { OperatorWeek } from './operator-week.js';

test.each(seeds(4, 200))("an operator's week keeps the rules of founding and joining (seed %i)", async (seed) => {
  const { invariants, steps } = await new OperatorWeek(seed).play();
  expect(Object.fromEntries(invariants.violations), steps.join('\n')).toEqual({});
});

test.each(seeds(1, 100))('a cluster gains groups while all its initial nodes are replaced under new names (seed %i)', (seed) => {
  const { invariants, steps } = new OperatorWeek(seed, seed % 3 === 0 ? 1 : 3).playTurnover();
  expect(Object.fromEntries(invariants.violations), steps.join('\n')).toEqual({});
});
