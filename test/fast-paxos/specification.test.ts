import { explore, multiPaxosSpecification, rulesOf, without } from '@synod/core/specification';
import { fastCounts, fastQuorumsOf } from '@synod/fast-paxos';
import { fastDecreeWorld, fastLogWorld, fastPaxosSpecification } from '@synod/fast-paxos/specification';
import { describe, expect, test } from 'vitest';
import { type Ballot, beginOf } from '../../packages/core/src/consensus/ballot.js';
import { isDeep } from '../support/tier.js';

/** Ballots by their eras, each of a coordinator of its own. */
const ballots = (...eras: readonly number[]): readonly Ballot[] =>
  eras.map((era, i) => Object.freeze({ round: beginOf(era) + i + 1, node: `coordinator ${i + 1}` }));

/** Two values for one slot. */
const decree = (acceptors: readonly string[], steps: number, ...eras: readonly number[]) => {
  const quorum = fastQuorumsOf(acceptors);
  return [
    fastPaxosSpecification(() => quorum, steps),
    fastDecreeWorld({ acceptors, ballots: ballots(...eras), values: ['x', 'y'], steps }),
  ] as const;
};

/** One acceptor is exchanged for another: then the second is a quorum of its own. */
const eras = [['a'], ['b']].map((members) => fastQuorumsOf(members));

const two = fastQuorumsOf(['a', 'b']);
/** One acceptor is a phase-2 quorum, but no two fast quorums miss the same one. */
const lopsided = fastQuorumsOf(['a', 'b', 'c'], fastCounts({ phase1: 3, phase2: 1, fast: 2 }));

const WORLDS = {
  'one fast step': decree(['a', 'b', 'c'], 1, 0, 0),
  'two fast steps': decree(['a', 'b', 'c'], 2, 0, 0),
  'three ballots': decree(['a', 'b', 'c', 'd'], 1, 0, 0, 0),
  reads: [
    fastPaxosSpecification(() => lopsided),
    fastLogWorld({ acceptors: lopsided.members, ballots: ballots(0, 0), slots: 2, commands: ['x'], with: ['reads'] }),
  ],
  'reads at another leader': [
    fastPaxosSpecification(() => two),
    fastLogWorld({ acceptors: two.members, ballots: ballots(0, 0), slots: 3, commands: ['x'], with: ['reads'] }),
  ],
  'other members': [
    fastPaxosSpecification((era) => eras[era] as (typeof eras)[number]),
    fastLogWorld({ acceptors: ['a', 'b'], ballots: ballots(0, 1, 1), slots: 5, commands: ['x'] }),
  ],
} as const;

/** Only the deep tests explore the larger worlds: 'other members' takes minutes. */
const isExplored = (world: string): boolean => isDeep || world === 'one fast step';

describe('by the rules of Fast Paxos, no invariant is violated in any interleaving', () => {
  test.each(Object.entries(WORLDS).filter(([name]) => isExplored(name)))('of a small world with %s', (_, world) => {
    const { exhaustive, violation } = explore(...world);
    expect(violation).toBeUndefined();
    expect(exhaustive).toBe(true);
  });
});

/** Each rule, with a world in which its removal causes a violation. */
const MISSED: readonly (readonly [action: string, rule: string, world: keyof typeof WORLDS])[] = [
  ['propose', 'its barrier above all that it has found', 'reads'],
  ['propose', 'in an open slot, once a phase-1 quorum has voted there at the last fast step', 'one fast step'],
  ['propose', 'in an open slot, what may be chosen there', 'one fast step'],
  ['vote', 'for one value at a step', 'one fast step'],
  ['vote', 'at a fast step, for nothing new that was given up', 'reads'],
  ['vote', 'at a fast step, in open slots only', 'one fast step'],
  ['vote', 'after the first fast step, once nothing can be chosen at the one before', 'two fast steps'],
  ['read', 'while its ballot is open, every fast quorum has one of those who confirm it', 'reads'],
  ['read', 'it waits for what is chosen wherever they had voted at a fast step', 'reads'],
  ['open', 'it leads', 'one fast step'],
  ['open', 'it proposes nothing from there on', 'one fast step'],
];
/** Rules of Multi-Paxos that have a different meaning in Fast Paxos. */
const OTHERS: typeof MISSED = [
  ['propose', 'what phase 1 has found, and one value for a slot', 'one fast step'],
  ['vote', 'for what the ballot proposes', 'one fast step'],
];

/** Every rule in the deep tests, every fourth in the long tests, and one cheap rule in `npm test`. */
const CHECKED_RULES = [...MISSED, ...OTHERS].filter((_, i) => isDeep || i % 4 === 0);

test.each(CHECKED_RULES)('without the rule of %s that %s, an invariant is violated (%s)', (action, rule, name) => {
  const [specification, world] = WORLDS[name];
  expect(explore(without(specification, action as 'vote', rule), world).violation).toBeDefined();
});

test('every rule is one of these, or one of Multi-Paxos', () => {
  const [specification] = WORLDS['one fast step'];
  const shared = new Set(rulesOf(multiPaxosSpecification(() => fastQuorumsOf(['a']))).map(String));
  expect(rulesOf(specification).filter((rule) => !shared.has(String(rule)))).toEqual(MISSED.map(([action, rule]) => [action, rule]));
});
