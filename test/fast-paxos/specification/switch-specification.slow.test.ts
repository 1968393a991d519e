import { majority, type QuorumSystem } from '@synod/core';
import { rulesOf, without } from '@synod/core/specification';
import { fastMajority, fastSets } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { switchSpecification, switchWorld } from '../../../packages/fast-paxos/src/specification/switch-specification.js';
import { expectSafe, expectViolation } from '../../core/specification/assertions.js';
import { byTier } from '../../support/tier.js';

const THREE = ['a', 'b', 'c'];
const FOUR = [...THREE, 'd'];
const PAIRS = ['ab', 'ac', 'bc'].map((pair) => [...pair]);

/** Two of three acceptors are a fast quorum, so a phase-1 quorum can report two values of which one is chosen. */
const home = (...site: string[]): QuorumSystem => fastSets({ phase1: PAIRS, phase2: PAIRS, fast: [site] })(THREE);
const classic = majority(THREE);

const model = (eras: readonly QuorumSystem[], ballots: number, stray?: QuorumSystem) =>
  [
    switchSpecification(eras, stray),
    switchWorld({ acceptors: eras[0]?.members ?? [], eras: eras.length, ballots, hasStrays: stray !== undefined }),
  ] as const;

const MODELS = {
  'to Fast Paxos': model([classic, home('a', 'b')], byTier(3, 5)),
  'to Multi-Paxos': model([home('a', 'b'), classic], byTier(3, 5)),
  'there and back': model([classic, home('a', 'b'), classic], byTier(3, 5)),
  'between two sites and back': model([home('a', 'b'), home('b', 'c'), classic], byTier(3, 4)),
  'four acceptors, there and back': model([majority(FOUR), fastMajority(FOUR), majority(FOUR)], byTier(2, 3)),
  'without startedAs': model([classic], byTier(2, 4), home('a', 'b')),
} as const;

test.each<[keyof typeof MODELS, number]>([
  ['to Fast Paxos', byTier(6330, 40_416)],
  ['to Multi-Paxos', byTier(7154, 48_746)],
  ['there and back', byTier(11_900, 85_374)],
  ['between two sites and back', byTier(17_548, 53_740)],
  ['four acceptors, there and back', byTier(8596, 52_646)],
  ['without startedAs', byTier(3580, 38_320)],
])('a switch chooses one value, whichever program each leader runs (model: %s)', (name, states) => {
  const [specification, world] = MODELS[name];
  expect(expectSafe(specification, world, states).dangers).toHaveLength(1);
});

const NECESSARY_RULES: readonly (readonly [action: string, rule: string, model: keyof typeof MODELS])[] = [
  ['reconfigure', 'the previous change is settled', 'between two sites and back'],
  ['campaign', 'they are a phase-1 quorum of each era that counts', 'to Multi-Paxos'],
  ['campaign', 'its program knows the quorums of each era that counts', 'to Multi-Paxos'],
  ['campaign', 'it picks one of the highest votes', 'to Fast Paxos'],
  ['campaign', 'it judges fast votes by the quorums of their own era', 'to Multi-Paxos'],
  ['open', 'the slot is free', 'to Fast Paxos'],
  ['open', 'its era has fast quorums', 'to Fast Paxos'],
  ['offer', 'the slot is free', 'to Fast Paxos'],
  ['accept', 'for what the ballot allows', 'to Fast Paxos'],
  ['accept', 'once in a ballot', 'to Fast Paxos'],
  ['settle', 'all that its phase 1 found is chosen', 'to Multi-Paxos'],
  ['drop', 'a later era is settled', 'to Multi-Paxos'],
  ['rejoin', 'it has no fast vote from an era without fast quorums', 'without startedAs'],
];

test.each(NECESSARY_RULES)('removing the rule "%s: %s" violates an invariant (model: %s)', (action, rule, name) => {
  const [specification, world] = MODELS[name];
  expectViolation(without(specification, action as 'open', rule), world);
});

test('the specification has no other rule', () => {
  expect(rulesOf(MODELS['to Fast Paxos'][0])).toEqual(NECESSARY_RULES.map(([action, rule]) => [action, rule]));
});
