import { multiPaxosSpecification } from '@synod/core/internal/simulation';
import { rulesOf, without } from '@synod/core/specification';
import { fastCounts } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { type Ballot, beginOf } from '../../../packages/core/src/consensus/ballot.js';
import { fastQuorumsOf } from '../../../packages/fast-paxos/src/quorums.js';
import { fastDecreeWorld, fastLogWorld } from '../../../packages/fast-paxos/src/specification/models.js';
import { fastPaxosSpecification } from '../../../packages/fast-paxos/src/specification/specification.js';
import { expectSafe, expectViolation } from '../../core/specification/assertions.js';
import { byTier } from '../../support/tier.js';

/** Ascending ballots in these eras, each with a different coordinator. */
const ballots = (...eras: readonly number[]): readonly Ballot[] =>
  eras.map((era, i) => Object.freeze({ round: beginOf(era) + i + 1, node: `coordinator ${i + 1}` }));

/** A specification and a model in which two values compete for one slot. */
const decree = (acceptors: readonly string[], steps: number, ...eras: readonly number[]) => {
  const quorum = fastQuorumsOf(acceptors);
  return [
    fastPaxosSpecification(() => quorum, steps),
    fastDecreeWorld({ acceptors, ballots: ballots(...eras), values: ['x', 'y'], steps }),
  ] as const;
};

/** Acceptor b replaces acceptor a. */
const eras = [['a'], ['b']].map((members) => fastQuorumsOf(members));

const two = fastQuorumsOf(['a', 'b']);
/** One acceptor is a phase-2 quorum, but no two fast quorums miss the same one. */
const lopsided = fastQuorumsOf(['a', 'b', 'c'], fastCounts({ phase1: 3, phase2: 1, fast: 2 }));

const MODELS = {
  'one fast step': decree(['a', 'b', 'c'], 1, 0, 0),
  'two fast steps': decree(['a', 'b', 'c'], 2, 0, 0),
  'four acceptors and three ballots': decree(['a', 'b', 'c', 'd'], 1, 0, 0, 0),
  reads: [
    fastPaxosSpecification(() => lopsided),
    fastLogWorld({ acceptors: lopsided.members, ballots: ballots(0, 0), slots: 2, commands: ['x'], with: ['reads'] }),
  ],
  'reads at another leader': [
    fastPaxosSpecification(() => two),
    fastLogWorld({ acceptors: two.members, ballots: ballots(0, 0), slots: 3, commands: ['x'], with: ['reads'] }),
  ],
  'acceptor replacement': [
    fastPaxosSpecification((era) => eras[era] as (typeof eras)[number]),
    fastLogWorld({ acceptors: ['a', 'b'], ballots: byTier(ballots(0, 1), ballots(0, 1, 1)), slots: 5, commands: ['x'] }),
  ],
} as const;

test.each<[keyof typeof MODELS, number]>([
  ['one fast step', 1370],
  ['two fast steps', 6908],
  ['four acceptors and three ballots', 14_878],
  ['reads', 5854],
  ['reads at another leader', 5869],
  ['acceptor replacement', byTier(2002, 205_518)],
])('Fast Paxos violates no invariant (model: %s)', (name, states) => {
  const [specification, model] = MODELS[name];
  expectSafe(specification, model, states);
});

/** Each rule, with a model in which its removal causes a violation. */
const NECESSARY_RULES: readonly (readonly [action: string, rule: string, world: keyof typeof MODELS])[] = [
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
const REDEFINED_RULES: typeof NECESSARY_RULES = [
  ['propose', 'what phase 1 has found, and one value for a slot', 'one fast step'],
  ['vote', 'for what the ballot proposes', 'one fast step'],
];

test.each([...NECESSARY_RULES, ...REDEFINED_RULES])(
  'removing the rule "%s: %s" violates an invariant (model: %s)',
  (action, rule, name) => {
    const [specification, model] = MODELS[name];
    expectViolation(without(specification, action as 'vote', rule), model);
  },
);

test('every other rule is inherited from Multi-Paxos', () => {
  const [specification] = MODELS['one fast step'];
  const shared = new Set(rulesOf(multiPaxosSpecification(() => fastQuorumsOf(['a']))).map(String));
  expect(rulesOf(specification).filter((rule) => !shared.has(String(rule)))).toEqual(
    NECESSARY_RULES.map(([action, rule]) => [action, rule]),
  );
});
