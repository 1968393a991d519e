import { expect, test } from 'vitest';
import { seeds } from '../../../support/tier.js';
import { OperatorWeek } from './operator-week.js';

test.each(seeds(8, 200))("an operator's week keeps the rules of founding and joining (seed %i)", async (seed) => {
  const { invariants, steps } = await new OperatorWeek(seed).play();
  expect(Object.fromEntries(invariants.violations), steps.join('\n')).toEqual({});
});
