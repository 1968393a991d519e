import { explore, registerSpecification, registerWorld, rulesOf, without } from '@synod/core/specification';
import { describe, expect, test } from 'vitest';
import type { Ballot } from '../../../packages/core/src/consensus/ballot.js';
import { baseRoundOfPhase } from '../../../packages/core/src/consensus/membership/reconfiguration-phase-numbering.js';
import { isDeep } from '../../support/tier.js';

const membersOf = (members: readonly string[], reads: number, writes: number) => {
  const counted = (acceptors: ReadonlySet<string>): number => members.filter((at) => acceptors.has(at)).length;
  return {
    members,
    proposers: ['p', 'q'],
    isPhase1: (acceptors: ReadonlySet<string>) => counted(acceptors) >= reads,
    isPhase2: (acceptors: ReadonlySet<string>) => counted(acceptors) >= writes,
  };
};

/** Ballots in ascending order, of these proposers and terms. */
const ballots = (...of: readonly (readonly [node: string, term: number])[]): readonly Ballot[] =>
  of.map(([node, term], i) => Object.freeze({ round: baseRoundOfPhase(term) + i + 1, node }));

/** One vote is enough to write, and both acceptors are needed to read: so one of them may have missed what was written. */
const two = registerSpecification(() => membersOf(['a', 'b'], 2, 1));
const three = ballots(['p', 0], ['q', 0], ['p', 0]);
/** One acceptor is exchanged for another. */
const exchange = registerSpecification((era) => membersOf([['a'], ['b']][era] as string[], 1, 1));

const WORLDS = {
  changes: [two, registerWorld({ acceptors: ['a', 'b'], ballots: three, with: ['next ballots', 'reads'] })],
  deletion: [two, registerWorld({ acceptors: ['a', 'b'], ballots: three, with: ['deletion'] })],
  'other members': [exchange, registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['p', 1], ['p', 2]) })],
  'next ballots while members change': [
    exchange,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['p', 1], ['p', 1], ['p', 2]), with: ['next ballots'] }),
  ],
  'deletion while members change': [
    exchange,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['q', 1], ['p', 1]), with: ['deletion'] }),
  ],
  'deletion before members change': [
    exchange,
    registerWorld({ acceptors: ['a', 'b'], ballots: ballots(['p', 0], ['q', 0], ['p', 1]), with: ['deletion'] }),
  ],
} as const;

/** The worlds that `npm run test:long` explores. `npm run test:deep` explores all. */
const LONG: readonly string[] = ['changes', 'other members'];
const isTried = (world: string): boolean => isDeep || LONG.includes(world);

describe('by the rules of registers, every change is made of the last in any interleaving', () => {
  test.each(Object.entries(WORLDS).filter(([name]) => isTried(name)))('of a small world with %s', (_, [specification, world]) => {
    expect(explore(specification, world)).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
  });
});

/** For each rule, a world in which removing it causes a violation. */
const MISSED: readonly (readonly [action: string, rule: string, world: keyof typeof WORLDS])[] = [
  ['promise', 'it has promised no higher ballot', 'changes'],
  ['propose', 'a quorum has promised', 'changes'],
  [
    'propose',
    'while states are taken over, one of the acceptors before, too, unless a vote in that term tells what they had',
    'other members',
  ],
  ['propose', 'what they voted for last, or one change of it', 'changes'],
  ['propose', 'a ballot is for one proposal', 'changes'],
  ['vote', 'it has promised no higher ballot', 'changes'],
  ['vote', 'that term has begun, and not ended here', 'other members'],
  ['vote', 'its proposer did not have to forget the key since', 'deletion'],
  ['vote', 'it is an acceptor of that term', 'deletion before members change'],
  ['erase', 'every acceptor has voted for that tombstone', 'deletion'],
  ['erase', 'every proposer had to forget the key', 'deletion'],
  ['erase', 'it has promised and voted for nothing since', 'deletion'],
  ['erase', 'no states are taken over in its term', 'deletion while members change'],
  ['begin', 'what was chosen is chosen again, or a quorum of the acceptors before had nothing when it ended its terms', 'other members'],
];

test.each(MISSED.filter(([, , name]) => isTried(name)))(
  'without the rule of %s that %s, an invariant is violated (%s)',
  (action, rule, name) => {
    const [specification, world] = WORLDS[name];
    expect(explore(without(specification, action as 'vote', rule), world).violation).toBeDefined();
  },
);

test('every rule is one of these, or says what a step is', () => {
  const missed = new Set(MISSED.map(([action, rule]) => `${action}: ${rule}`));
  const rules = rulesOf(two).map(([action, rule]) => `${action}: ${rule}`);
  expect(rules.filter((rule) => !missed.has(rule))).toEqual(['vote: for what is proposed', 'choose: a quorum has voted for it']);
});
