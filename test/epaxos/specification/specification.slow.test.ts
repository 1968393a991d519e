import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { type EgalitarianPaxosWorld, egalitarianPaxosWorld } from '../../../packages/epaxos/src/specification/model.js';
import { egalitarianPaxosSpecification } from '../../../packages/epaxos/src/specification/specification.js';
import { expectSafe, sampleViolation } from '../../core/specification/assertions.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

test.each<[string, EgalitarianPaxosWorld['recoveries'], number]>([
  ['two concurrent commands', { 0: 0, 1: 0 }, 7443],
  ['one command that is recovered', { 0: 1 }, 2965],
])('Egalitarian Paxos with three members violates no invariant (model: %s)', (_, recoveries, states) => {
  expectSafe(egalitarianPaxosSpecification(3), egalitarianPaxosWorld({ members: 3, recoveries }), states);
});

// With three members, instances 0 and 3 have the same owner.
test.each<EgalitarianPaxosWorld>([
  { members: 3, recoveries: { 0: 2, 1: 1 } },
  { members: 3, recoveries: { 0: 1, 1: 1, 3: 1 } },
  { members: 4, recoveries: { 0: 1, 1: 1 } },
  { members: 5, recoveries: { 0: 2, 1: 1 } },
  { members: 5, recoveries: { 0: 1, 1: 1, 2: 1 } },
])('random walks violate no invariant with $members members and the recoveries $recoveries', (options) => {
  const search = { seed: FIRST_SEED, states: byTier(1000, 20_000) };
  expect(sampleViolation(egalitarianPaxosSpecification(options.members), egalitarianPaxosWorld(options), search)).toBeUndefined();
});

const THREE: EgalitarianPaxosWorld = { members: 3, recoveries: { 0: 2, 1: 1 } };
/** With five members, more than one of the three responders can have added dependencies. */
const FIVE: EgalitarianPaxosWorld = { members: 5, recoveries: { 0: 1, 1: 1 } };
/** Rules that only define a step. */
const STEP_DEFINITIONS = [
  'begin: its owner has not heard of it',
  'preAccept: for what the ballot proposes, with more to wait for or not',
  'accept: for what the ballot proposes',
  'recover: what its owner has begun, or nothing',
  'learn: it is decided',
];

const RULES = rulesOf(egalitarianPaxosSpecification(3)).filter((rule) => !STEP_DEFINITIONS.includes(rule.join(': ')));

test.each(RULES)('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  const options = rule === 'or if more than one had something to add' ? FIVE : THREE;
  const specification = without(egalitarianPaxosSpecification(options.members), action, rule);
  expect(sampleViolation(specification, egalitarianPaxosWorld(options), { seed: 1, states: 20_000 })).toBeDefined();
});
