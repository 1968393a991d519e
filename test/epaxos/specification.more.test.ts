import { SeededRandom } from '@synod/core/simulation';
import { explore, randomWalk, rulesOf, without } from '@synod/core/specification';
import { type EgalitarianPaxosWorld, egalitarianPaxosSpecification, egalitarianPaxosWorld } from '@synod/epaxos/specification';
import { describe, expect, test } from 'vitest';
import { histories, isLong, part } from '../support/histories.js';

/** Histories at random through a world that is too large for all of them; without a rule, if one is named. */
const through = (world: EgalitarianPaxosWorld, states: number, left?: readonly [action: string, rule: string]) => {
  const whole = egalitarianPaxosSpecification(world.members);
  const random = new SeededRandom(1);
  const specification = left === undefined ? whole : without(whole, left[0] as 'accept', left[1]);
  return randomWalk(specification, egalitarianPaxosWorld(world), (bound) => random.below(bound), { states });
};

describe('by the rules of Egalitarian Paxos, nothing goes wrong', () => {
  test.runIf(isLong)('in any interleaving of two commands that begin at the same time', () => {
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
  ])('however often others see to commands: $members members, $recoveries times', (world) => {
    const { states, violation } = through(world, histories(300, 5000, 20_000));
    expect(violation).toBeUndefined();
    expect(states).toBeGreaterThanOrEqual(300);
  });
});

const THREE: EgalitarianPaxosWorld = { members: 3, recoveries: { 0: 2, 1: 1 } };
/** Where two of three who answer may be more than one who had something to add. */
const FIVE: EgalitarianPaxosWorld = { members: 5, recoveries: { 0: 1, 1: 1 } };
/** What only says what a step is. */
const PLAIN = [
  'begin: its owner has not heard of it',
  'preAccept: for what the ballot proposes, with more to wait for or not',
  'accept: for what the ballot proposes',
  'recover: what its owner has begun, or nothing',
  'learn: it is decided',
];

const RULES = rulesOf(egalitarianPaxosSpecification(3)).filter((rule) => !PLAIN.includes(rule.join(': ')));

test.each(part(RULES, 4))('without the rule "%s: %s", it does', (action, rule) => {
  const world = rule === 'or if more than one had something to add' ? FIVE : THREE;
  expect(through(world, 20_000, [action, rule]).violation).toBeDefined();
});
