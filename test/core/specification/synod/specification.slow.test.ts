import { synodSpecification, synodWorld } from '@synod/core/internal/simulation';
import { rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { baseRoundOfPhase } from '../../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import { changingSynodSpecification } from '../../../../packages/core/src/specification/synod/changing-specification.js';
import { changingSynodWorld } from '../../../../packages/core/src/specification/synod/models.js';
import { byTier, isDeep } from '../../../support/tier.js';
import { expectExactSymmetry, expectSafe, expectSameVerdictWithoutSymmetry, expectViolation } from '../assertions.js';

const isMajority = ({ size }: ReadonlySet<string>): boolean => size >= 2;
const synod = synodSpecification({ isPhase1: isMajority, isPhase2: isMajority });

/** A model with two values, and one ballot for each of these proposers. */
const modelOf = (acceptors: readonly string[], ...nodes: readonly string[]) =>
  synodWorld({ acceptors, ballots: nodes.map((node) => Object.freeze({ round: 1, node })), values: ['x', 'y'] });
const twoBallots = modelOf(['a1', 'a2', 'a3'], 'A', 'B');

// One vote decides, so the third ballot can find different values at the two acceptors.
test('the Synod violates no invariant with two acceptors and three ballots', () => {
  const specification = synodSpecification({ isPhase1: ({ size }) => size === 2, isPhase2: ({ size }) => size > 0 });
  expectSafe(specification, modelOf(['a1', 'a2'], 'A', 'B', 'C'), 1600);
});

test.runIf(isDeep)('the Synod violates no invariant with three acceptors and three ballots', () => {
  expectSafe(synod, modelOf(['a1', 'a2', 'a3'], 'A', 'B', 'C'), 78_300);
});

test.each(rulesOf(synod))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(synod, action, rule), twoBallots);
  expectSameVerdictWithoutSymmetry(without(synod, action, rule), twoBallots);
});

test('symmetry reduction merges exactly the states that differ in the names of acceptors', () => {
  expectExactSymmetry(synod, twoBallots, ['a1', 'a2', 'a3']);
});

const quorumOf = (members: readonly string[], phase1: number, phase2: number) => {
  const counted = (acceptors: ReadonlySet<string>): number => members.filter((at) => acceptors.has(at)).length;
  return {
    isPhase1: (acceptors: ReadonlySet<string>) => counted(acceptors) >= phase1,
    isPhase2: (acceptors: ReadonlySet<string>) => counted(acceptors) >= phase2,
  };
};

/** Acceptor b replaces acceptor a. */
const replacement = changingSynodSpecification((era) => quorumOf([['a'], ['b']][era] as string[], 1, 1));
/** A model with one ballot in each of these terms (phases of a membership change). */
const replacementModel = (...terms: readonly number[]) =>
  changingSynodWorld({
    acceptors: ['a', 'b'],
    ballots: terms.map((term, i) => Object.freeze({ round: baseRoundOfPhase(term) + i + 1, node: `proposer ${i}` })),
    values: ['x', 'y'],
  });

test('the Synod violates no invariant while an acceptor is replaced', () => {
  expectSafe(replacement, replacementModel(...byTier([0, 1, 2], [0, 1, 1, 2])), byTier(7160, 81_128));
});

test.each(rulesOf(replacement))('removing the rule "%s: %s" violates an invariant while an acceptor is replaced', (action, rule) => {
  expectViolation(without(replacement, action, rule), replacementModel(0, 1, 2));
});
