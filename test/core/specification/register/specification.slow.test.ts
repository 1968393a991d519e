import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import type { Ballot } from '../../../../packages/core/src/consensus/ballot.js';
import { baseRoundOfPhase } from '../../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import { registerWorld } from '../../../../packages/core/src/specification/register/models.js';
import { registerSpecification } from '../../../../packages/core/src/specification/register/specification.js';
import { expectExactSymmetry, expectSafe, expectSameVerdictWithoutSymmetry, expectViolation } from '../assertions.js';

const membersOf = (members: readonly string[], reads: number, writes: number) => {
  const counted = (acceptors: ReadonlySet<string>): number => members.filter((at) => acceptors.has(at)).length;
  return {
    members,
    proposers: ['p', 'q'],
    isPhase1: (acceptors: ReadonlySet<string>) => counted(acceptors) >= reads,
    isPhase2: (acceptors: ReadonlySet<string>) => counted(acceptors) >= writes,
  };
};

/** Ballots in ascending order, one for each proposer and term (phase of a membership change). */
const ballots = (...of: readonly (readonly [node: string, term: number])[]): readonly Ballot[] =>
  of.map(([node, term], i) => Object.freeze({ round: baseRoundOfPhase(term) + i + 1, node }));

/** Phase 2 needs one acceptor and phase 1 needs both, so one acceptor may miss a write. */
const two = registerSpecification(() => membersOf(['a', 'b'], 2, 1));
const majority = registerSpecification(() => membersOf(['a', 'b', 'c'], 2, 2));
const three = ballots(['p', 0], ['q', 0], ['p', 0]);
/** Acceptor b replaces acceptor a. */
const replacement = registerSpecification((era) => membersOf([['a'], ['b']][era] as string[], 1, 1));

const MODELS = {
  'changes with three acceptors': [
    majority,
    registerWorld({ acceptors: ['a', 'b', 'c'], ballots: three, with: ['next ballots', 'reads'] }),
  ],
  'deletion with three acceptors': [
    majority,
    registerWorld({ acceptors: ['a', 'b', 'c'], ballots: three.slice(0, 2), with: ['deletion'] }),
  ],
  changes: [two, registerWorld({ acceptors: ['a', 'b'], ballots: three, with: ['next ballots', 'reads'] })],
  deletion: [two, registerWorld({ acceptors: ['a', 'b'], ballots: three, with: ['deletion'] })],
  'acceptor replacement': [replacement, registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['p', 1], ['p', 2]) })],
  'next ballots while members change': [
    replacement,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['p', 1], ['p', 1], ['p', 2]), with: ['next ballots'] }),
  ],
  'deletion while members change': [
    replacement,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['q', 1], ['p', 1]), with: ['deletion'] }),
  ],
  'deletion before members change': [
    replacement,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['q', 0], ['p', 1]), with: ['deletion'] }),
  ],
} as const;

test.each<[keyof typeof MODELS, number]>([
  ['changes with three acceptors', 31_932],
  ['deletion with three acceptors', 13_692],
  ['changes', 558],
  ['deletion', 6575],
  ['acceptor replacement', 2592],
  ['next ballots while members change', 18_528],
  ['deletion while members change', 23_614],
  ['deletion before members change', 29_804],
])('a register violates no invariant (model: %s)', (name, states) => {
  const [specification, model] = MODELS[name];
  expectSafe(specification, model, states);
});

/** For each rule, a model in which removing it causes a violation. */
const NECESSARY_RULES: readonly (readonly [action: string, rule: string, world: keyof typeof MODELS])[] = [
  ['promise', 'it has promised no higher ballot', 'changes'],
  ['propose', 'a quorum has promised', 'changes'],
  [
    'propose',
    'while states are taken over, one of the acceptors before, too, unless a vote in that term tells what they had',
    'acceptor replacement',
  ],
  ['propose', 'what they voted for last, or one change of it', 'changes'],
  ['propose', 'a ballot is for one proposal', 'changes'],
  ['vote', 'it has promised no higher ballot', 'changes'],
  ['vote', 'that term has begun, and not ended here', 'acceptor replacement'],
  ['vote', 'its proposer did not have to forget the key since', 'deletion'],
  ['vote', 'it is an acceptor of that term', 'deletion before members change'],
  ['erase', 'every acceptor has voted for that tombstone', 'deletion'],
  ['erase', 'every proposer had to forget the key', 'deletion'],
  ['erase', 'it has promised and voted for nothing since', 'deletion'],
  ['erase', 'no states are taken over in its term', 'deletion while members change'],
  [
    'begin',
    'what was chosen is chosen again, or a quorum of the acceptors before had nothing when it ended its terms',
    'acceptor replacement',
  ],
];

test.each(NECESSARY_RULES)('removing the rule "%s: %s" violates an invariant (model: %s)', (action, rule, name) => {
  const [specification, model] = MODELS[name];
  expectViolation(without(specification, action as 'vote', rule), model);
});

test('every other rule only defines a step', () => {
  const tested = new Set(NECESSARY_RULES.map(([action, rule]) => `${action}: ${rule}`));
  const rules = rulesOf(two).map(([action, rule]) => `${action}: ${rule}`);
  expect(rules.filter((rule) => !tested.has(rule))).toEqual(['vote: for what is proposed', 'choose: a quorum has voted for it']);
});

test('symmetry reduction merges exactly the states that differ in the names of acceptors', () => {
  const acceptors = ['a', 'b', 'c'];
  const model = registerWorld({ acceptors, ballots: three.slice(0, 2), with: ['reads'] });
  expectExactSymmetry(majority, model, acceptors);
  expectSameVerdictWithoutSymmetry(without(majority, 'vote', 'it has promised no higher ballot'), model);
});
