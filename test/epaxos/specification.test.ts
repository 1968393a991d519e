import { SeededRandom } from '@synod/core/simulation';
import { explore, randomWalk, rulesOf, without } from '@synod/core/specification';
import { type EgalitarianPaxosWorld, egalitarianPaxosSpecification, egalitarianPaxosWorld } from '@synod/epaxos/specification';
import { describe, expect, test } from 'vitest';
import { byTier, isDeep } from '../support/tier.js';

/** Random walks through a model that is too large to explore exhaustively, optionally without the rule `left`. */
const through = (world: EgalitarianPaxosWorld, states: number, left?: readonly [action: string, rule: string]) => {
  const whole = egalitarianPaxosSpecification(world.members);
  const random = new SeededRandom(1);
  const specification = left === undefined ? whole : without(whole, left[0] as 'accept', left[1]);
  return randomWalk(specification, egalitarianPaxosWorld(world), (bound) => random.below(bound), { states });
};

describe('by the rules of Egalitarian Paxos, no invariant is violated', () => {
  test.runIf(isDeep)('in any interleaving of two commands that begin at the same time', () => {
    const { exhaustive, violation } = explore(
      egalitarianPaxosSpecification(3),
      egalitarianPaxosWorld({ members: 3, recoveries: { 0: 0, 1: 0 } }),
    );
    expect(violation).toBeUndefined();
    expect(exhaustive).toBe(true);
  });

  // The owner of instance 0 has instance 3, too, if there are three members.
  test.each<EgalitarianPaxosWorld>([
    { members: 3, recoveries: { 0: 2, 1: 1 } },
    { members: 3, recoveries: { 0: 1, 1: 1, 3: 1 } },
    { members: 4, recoveries: { 0: 1, 1: 1 } },
    { members: 5, recoveries: { 0: 2, 1: 1 } },
    { members: 5, recoveries: { 0: 1, 1: 1, 2: 1 } },
  ])('with repeated recoveries: $members members, $recoveries times', (world) => {
    const { states, violation } = through(world, byTier(300, 20_000));
    expect(violation).toBeUndefined();
    expect(states).toBeGreaterThanOrEqual(byTier(300, 1200));
  });
});

const THREE: EgalitarianPaxosWorld = { members: 3, recoveries: { 0: 2, 1: 1 } };
/** With five members, more than one of the three responders can have added dependencies. */
const FIVE: EgalitarianPaxosWorld = { members: 5, recoveries: { 0: 1, 1: 1 } };
/** Rules that only define a step. */
const PLAIN = [
  'begin: its owner has not heard of it',
  'preAccept: for what the ballot proposes, with more to wait for or not',
  'accept: for what the ballot proposes',
  'recover: what its owner has begun, or nothing',
  'learn: it is decided',
];

const RULES = rulesOf(egalitarianPaxosSpecification(3)).filter((rule) => !PLAIN.includes(rule.join(': ')));

/** Every rule in the deep tests, every fourth in the long tests, and one cheap rule in `npm test`. */
const CHECKED_RULES = RULES.filter((_, i) => isDeep || i % 4 === 0);

test.each(CHECKED_RULES)('without the rule "%s: %s", an invariant is violated', (action, rule) => {
  const world = rule === 'or if more than one had something to add' ? FIVE : THREE;
  expect(through(world, 20_000, [action, rule]).violation).toBeDefined();
});
