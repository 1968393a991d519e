import {
  ballotsInTurn,
  type Electorate,
  type MultiPaxosWorld,
  multiPaxosSpecification,
  multiPaxosWorld,
} from '@synod/core/internal/simulation';
import { explore, rulesOf, TraceValidator, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { type Ballot, ballotName, beginOf } from '../../../../packages/core/src/consensus/ballot.js';
import { byTier } from '../../../support/tier.js';
import { expectExactSymmetry, expectSafe, expectSameVerdictWithoutSymmetry, expectViolation } from '../assertions.js';

const majorityOf = (members: readonly string[]): Electorate => {
  const isMajority = ({ size }: ReadonlySet<string>) => size > members.length / 2;
  return { members, isPhase1: isMajority, isPhase2: isMajority };
};

/** Ascending ballots in these eras, each with a different leader. */
const ballots = (...eras: readonly number[]): readonly Ballot[] =>
  eras.map((era, i) => Object.freeze({ round: beginOf(era) + i + 1, node: `leader ${i + 1}` }));

const three = multiPaxosSpecification(() => majorityOf(['a', 'b', 'c']));
const small = (more: Partial<MultiPaxosWorld> = {}) =>
  multiPaxosWorld({ acceptors: ['a', 'b', 'c'], ballots: ballots(0, 0), slots: 2, commands: ['x'], ...more });

/** Phase 2 needs both acceptors and phase 1 needs one. This is the smallest system in which a leader can miss or recover a vote. */
const both = multiPaxosSpecification(() => ({ members: ['a', 'b'], isPhase1: ({ size }) => size > 0, isPhase2: ({ size }) => size === 2 }));
const fourBallots = ballotsInTurn(small({ acceptors: ['a', 'b'], ballots: ballots(0, 0, 0, 0), slots: 3, with: ['reads'] }));

/** Acceptor b replaces acceptor a. */
const replacement = multiPaxosSpecification((era) => majorityOf([['a'], ['b']][era] as string[]));
const replacementWithCopies = multiPaxosWorld({
  acceptors: ['a', 'b'],
  ballots: ballots(0, 1, 1),
  slots: 5,
  commands: [],
  with: ['copies'],
});

const replacementWithReads = multiPaxosWorld({
  acceptors: ['a', 'b'],
  ballots: ballots(0, 1),
  slots: 5,
  commands: ['x'],
  with: ['quorum reads'],
});

const late = multiPaxosWorld({ acceptors: ['a', 'b'], ballots: ballots(0, 0, 1), slots: 4, commands: [] });

const MODELS = {
  'leader reads': [three, small({ with: ['reads'] })],
  truncation: [three, small({ slots: 1, commands: [], with: ['forgetting'] })],
  'truncation in two slots': [three, small({ with: ['forgetting'] })],
  'truncation with two acceptors': [both, small({ acceptors: ['a', 'b'], with: ['forgetting'] })],
  'quorum reads': [three, small({ slots: 2, with: ['quorum reads'] })],
  'quorum reads and truncation': [both, small({ acceptors: ['a', 'b'], with: ['forgetting', 'quorum reads'] })],
  'quorum reads while members change': [replacement, replacementWithReads],
  leases: [both, small({ acceptors: ['a', 'b'], with: ['leases'] })],
  'four consecutive ballots': [both, fourBallots],
  'acceptor replacement': [replacement, replacementWithCopies],
  'a late leader of the old membership': [replacement, late],
} as const;

test.each<[keyof typeof MODELS, number]>([
  ['leader reads', 26_205],
  ['truncation', 1619],
  ...byTier<[keyof typeof MODELS, number][]>([], [['truncation in two slots', 181_019]]),
  ['truncation with two acceptors', 8770],
  ['quorum reads', 26_664],
  ['quorum reads and truncation', 9822],
  ['quorum reads while members change', 906],
  ['leases', 15_027],
  ['four consecutive ballots', 39_833],
  ['acceptor replacement', 1780],
  ['a late leader of the old membership', 5604],
])('Multi-Paxos violates no invariant (model: %s)', (name, states) => {
  const [specification, model] = MODELS[name];
  expectSafe(specification, model, states);
});

/** For each rule, a model in which removing it causes a violation. */
const NECESSARY_RULES: readonly (readonly [action: string, rule: string, world: keyof typeof MODELS])[] = [
  ['promise', 'it has promised no higher ballot', 'leader reads'],
  ['promise', 'no other leader has its lease', 'leases'],
  ['lead', 'all of them have promised', 'leader reads'],
  ['lead', 'they are a phase-1 quorum of each era that counts', 'leader reads'],
  ['lead', 'they had forgotten nothing from there on', 'truncation'],
  ['lead', 'from the floor on', 'acceptor replacement'],
  ['propose', 'it leads', 'leader reads'],
  ['propose', 'what phase 1 has found, and one value for a slot', 'leader reads'],
  ['propose', 'nothing that was given up', 'leader reads'],
  ['propose', 'the end of an era once all that was chosen before it is known, and below its floor', 'acceptor replacement'],
  ['vote', 'it is an acceptor of that era', 'acceptor replacement'],
  ['vote', 'it has promised no higher ballot', 'leader reads'],
  ['choose', 'a phase-2 quorum has voted for it, or an acceptor that follows this leader has let go of it', 'truncation'],
  ['forget', 'it has promised that ballot', 'truncation'],
  ['forget', 'the leader knows that all below is chosen', 'truncation with two acceptors'],
  ['execute', 'without an effect if it was given up', 'four consecutive ballots'],
  ['read', 'it knows all that was chosen before it led', 'leader reads'],
  ['read', 'a phase-2 quorum has promised no higher ballot', 'leader reads'],
  ['grantLease', 'it has promised that ballot', 'leases'],
  ['readByLease', 'it knows all that was chosen before it led', 'leases'],
  ['readByLease', 'it has the leases of a phase-2 quorum', 'leases'],
  ['readByQuorum', 'they are a phase-1 quorum of that era', 'quorum reads'],
  ['readByQuorum', 'that era is settled', 'quorum reads while members change'],
  ['readByQuorum', 'no later era is decided below that slot', 'quorum reads while members change'],
  ['readByQuorum', 'they have voted for nothing from that slot on', 'quorum reads'],
  ['readByQuorum', 'the leader that they follow has its barrier below', 'quorum reads'],
  ['restore', 'they are a phase-1 quorum of each era that counts by now', 'acceptor replacement'],
];

test.each(NECESSARY_RULES)('removing the rule "%s: %s" violates an invariant (model: %s)', (action, rule, name) => {
  const [specification, model] = MODELS[name];
  expectViolation(without(specification, action as 'vote', rule), model);
});

test('every other rule only defines a step, or matters only in larger models', () => {
  const tested = new Set(NECESSARY_RULES.map(([action, rule]) => `${action}: ${rule}`));
  expect(
    rulesOf(three)
      .map(([action, rule]) => `${action}: ${rule}`)
      .filter((rule) => !tested.has(rule)),
  ).toEqual([
    'promise: the log has decided on its acceptors',
    'lead: all below is chosen',
    'lead: in no era that it knows to be over',
    'vote: for what the ballot proposes',
    'forget: the leader knows all that was chosen before it led',
    'execute: one slot after the other',
    'execute: what is chosen',
  ]);
});

test('phase 1 must start at the floor only for a leader of the settled era that may know the floor', () => {
  const lead = (era: number, from: number, voter = 'b', round = 2) => {
    const validator = new TraceValidator(three);
    const ballot = { round: beginOf(era) + round, node: 'a' };
    const settled = { id: 'settled', is: 'settled', first: { round: beginOf(1) + 1, node: 'c' }, floor: 5 } as const;
    validator.state.settled = { era: 1, floor: 5 };
    validator.state.slots[6] = [{ ballot: settled.first, value: settled, by: [voter], isChosen: false }];
    validator.state.executed = from;
    validator.state.promises[ballotName(ballot)] = { a: 0, b: 0 };
    return validator.take('lead', { ballot, by: ['a', 'b'], from });
  };
  expect(lead(0, 4)).toBeUndefined();
  expect(lead(1, 5)).toBeUndefined();
  expect(lead(1, 4)).toContain('the rule "from the floor on"');
  expect(lead(1, 4, 'c')).toBeUndefined();
  // The acceptor voted for the floor only after it had promised.
  expect(lead(1, 4, 'b', 1)).toBeUndefined();
});

test('an abandoned command takes effect if execution follows the last barrier instead of the highest', () => {
  const { execute } = both.actions;
  const followingLastBarrier: typeof execute = {
    ...execute,
    does: (state, step) => {
      execute.does(state, step);
      if (step.value.is === 'barrier') state.leader = step.value.first as Ballot;
    },
  };
  const invariant = expectViolation({ ...both, actions: { ...both.actions, execute: followingLastBarrier } }, fourBallots);
  expect(invariant).toBe('an abandoned command never takes effect');
});

test('the small models reach every state that the specification lists as a danger', () => {
  const reached = [explore(replacement, late), explore(both, small({ acceptors: ['a', 'b'], slots: 1, with: ['forgetting'] }))].flatMap(
    ({ dangers }) => dangers.map(({ what }) => what),
  );
  expect(Object.keys(both.dangers ?? {}).filter((danger) => !reached.includes(danger))).toEqual([]);
});

test.each<[string, Partial<MultiPaxosWorld>]>([
  ['truncation', { slots: 1, with: ['forgetting'] }],
  ['leases', { slots: 1, ballots: ballots(0), with: ['leases'] }],
])('symmetry reduction merges exactly the states that differ in the names of acceptors (model: %s)', (_, options) => {
  expectExactSymmetry(three, small(options), ['a', 'b', 'c']);
});

test('symmetry reduction finds an equally short counterexample', () => {
  expectSameVerdictWithoutSymmetry(without(three, 'vote', 'it has promised no higher ballot'), small({ slots: 1 }));
});
