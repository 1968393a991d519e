import { explore, formationSpecification, formationWorld, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';

const names = ['a', 'b', 'c'];
const formation = formationSpecification(names);

test('no two machines vote with one name, in whatever order acceptors meet, lose their data and are replaced', () => {
  expect(explore(formation, formationWorld(names, 3))).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
});

test.each(rulesOf(formation))('without the rule of %s that %s, two do', (action, rule) => {
  expect(explore(without(formation, action, rule), formationWorld(names, 1)).violation).toBeDefined();
});
