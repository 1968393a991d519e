import {
  changingSynodSpecification,
  changingSynodWorld,
  explore,
  rulesOf,
  synodSpecification,
  synodWorld,
  without,
} from '@synod/core/specification';
import { expect, test } from 'vitest';
import { baseRoundOfPhase } from '../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import { isDeep } from '../../support/tier.js';

const isMajority = ({ size }: ReadonlySet<string>): boolean => size >= 2;
const synod = synodSpecification({ isPhase1: isMajority, isPhase2: isMajority });

/** Proposers that want different values. */
const ballotsOf = (...nodes: readonly string[]) =>
  synodWorld({ acceptors: ['a1', 'a2', 'a3'], ballots: nodes.map((node) => Object.freeze({ round: 1, node })), values: ['x', 'y'] });
const duel = ballotsOf('A', 'B');

const ALL_IS_WELL = { states: expect.any(Number), exhaustive: true, dangers: [] };

test('by the rules of the Synod, nothing goes wrong in any interleaving of two ballots', () => {
  expect(explore(synod, duel)).toEqual(ALL_IS_WELL);
});

test.runIf(isDeep)('no invariant is violated in any interleaving of three ballots', () => {
  expect(explore(synod, ballotsOf('A', 'B', 'C'))).toEqual(ALL_IS_WELL);
});

test.each(rulesOf(synod))('without the rule of %s that %s, an invariant is violated', (action, rule) => {
  expect(explore(without(synod, action, rule), duel).violation).toBeDefined();
});

const quorumOf = (members: readonly string[], phase1: number, phase2: number) => {
  const counted = (acceptors: ReadonlySet<string>): number => members.filter((at) => acceptors.has(at)).length;
  return {
    isPhase1: (acceptors: ReadonlySet<string>) => counted(acceptors) >= phase1,
    isPhase2: (acceptors: ReadonlySet<string>) => counted(acceptors) >= phase2,
  };
};

/** One acceptor is exchanged for another. */
const exchange = changingSynodSpecification((era) => quorumOf([['a'], ['b']][era] as string[], 1, 1));
/** A ballot in each of these terms. */
const exchanged = (...terms: readonly number[]) =>
  changingSynodWorld({
    acceptors: ['a', 'b'],
    ballots: terms.map((term, i) => Object.freeze({ round: baseRoundOfPhase(term) + i + 1, node: `proposer ${i}` })),
    values: ['x', 'y'],
  });

test('no invariant is violated while members change', () => {
  expect(explore(exchange, exchanged(0, 1, 2))).toEqual(ALL_IS_WELL);
  if (isDeep) expect(explore(exchange, exchanged(0, 1, 1, 2))).toEqual(ALL_IS_WELL);
});

test.each(rulesOf(exchange))('without the rule of %s that %s, an invariant is violated while members change', (action, rule) => {
  expect(explore(without(exchange, action, rule), exchanged(0, 1, 2)).violation).toBeDefined();
});
