import { explore, lateWorkSpecification, lateWorkWorld, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';

const deadline = 2;
const specification = lateWorkSpecification(deadline);
const world = lateWorkWorld({ deadline, lives: 3 });

test('a node begins no work for another after its caller has given up, in any interleaving of a small world', () => {
  expect(explore(specification, world)).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
});

test.each(rulesOf(specification))('without the rule of %s that %s, it does', (action, rule) => {
  expect(explore(without(specification, action, rule), world).violation).toBeDefined();
});
