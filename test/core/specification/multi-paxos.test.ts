import {
  ballotsInTurn,
  type Electorate,
  explore,
  type MultiPaxosWorld,
  multiPaxosSpecification,
  multiPaxosWorld,
  rulesOf,
  TraceValidator,
  without,
} from '@synod/core/specification';
import { describe, expect, test } from 'vitest';
import { type Ballot, ballotName, beginOf } from '../../../packages/core/src/consensus/ballot.js';
import { isDeep } from '../../support/tier.js';

const majorityOf = (members: readonly string[]): Electorate => {
  const isMajority = ({ size }: ReadonlySet<string>) => size > members.length / 2;
  return { members, isPhase1: isMajority, isPhase2: isMajority };
};

/** Ballots by their eras, each of a node of its own. */
const ballots = (...eras: readonly number[]): readonly Ballot[] =>
  eras.map((era, i) => Object.freeze({ round: beginOf(era) + i + 1, node: `leader ${i + 1}` }));

const three = multiPaxosSpecification(() => majorityOf(['a', 'b', 'c']));
const small = (more: Partial<MultiPaxosWorld> = {}) =>
  multiPaxosWorld({ acceptors: ['a', 'b', 'c'], ballots: ballots(0, 0), slots: 2, commands: ['x'], ...more });

/** A value is chosen once both have voted for it, and either may promise alone: few votes, and late ones that are found again. */
const both = multiPaxosSpecification(() => ({ members: ['a', 'b'], isPhase1: ({ size }) => size > 0, isPhase2: ({ size }) => size === 2 }));
const found = ballotsInTurn(small({ acceptors: ['a', 'b'], ballots: ballots(0, 0, 0, 0), slots: 3, with: ['reads'] }));

/** One acceptor is exchanged for another: then the second leads alone. */
const exchange = multiPaxosSpecification((era) => majorityOf([['a'], ['b']][era] as string[]));
const exchanged = multiPaxosWorld({ acceptors: ['a', 'b'], ballots: ballots(0, 1, 1), slots: 5, commands: [], with: ['copies'] });

const exchangedReads = multiPaxosWorld({
  acceptors: ['a', 'b'],
  ballots: ballots(0, 1),
  slots: 5,
  commands: ['x'],
  with: ['quorum reads'],
});

const late = multiPaxosWorld({ acceptors: ['a', 'b'], ballots: ballots(0, 0, 1), slots: 4, commands: [] });

const WORLDS = {
  votes: [three, small({ with: ['reads'] })],
  'letting go of votes': [three, small({ slots: 1, commands: [], with: ['forgetting'] })],
  'letting go of votes in two slots': [three, small({ with: ['forgetting'] })],
  'two acceptors that let go of votes': [both, small({ acceptors: ['a', 'b'], with: ['forgetting'] })],
  'reads by quorum': [three, small({ slots: 2, with: ['quorum reads'] })],
  'reads by quorum, and letting go of votes': [both, small({ acceptors: ['a', 'b'], with: ['forgetting', 'quorum reads'] })],
  'reads by quorum while members change': [exchange, exchangedReads],
  leases: [both, small({ acceptors: ['a', 'b'], with: ['leases'] })],
  'four ballots, one after the other': [both, found],
  'other members': [exchange, exchanged],
  'a late leader of the members before': [exchange, late],
} as const;

/** The worlds that `npm run test:long` explores. `npm run test:deep` explores all. */
const LONG: readonly string[] = ['other members', 'a late leader of the members before'];

describe('by the rules of Multi-Paxos, nothing goes wrong in any interleaving', () => {
  test.each(Object.entries(WORLDS).filter(([name]) => isDeep || LONG.includes(name)))(
    'of a small world with %s',
    (_, [specification, world]) => {
      const { exhaustive, violation } = explore(specification, world);
      expect(violation).toBeUndefined();
      expect(exhaustive).toBe(true);
    },
  );
});

/** For each rule, a world in which removing it causes a violation. */
const MISSED: readonly (readonly [action: string, rule: string, world: keyof typeof WORLDS])[] = [
  ['promise', 'it has promised no higher ballot', 'votes'],
  ['promise', 'no other leader has its lease', 'leases'],
  ['lead', 'all of them have promised', 'votes'],
  ['lead', 'they are a phase-1 quorum of each era that counts', 'votes'],
  ['lead', 'they had forgotten nothing from there on', 'letting go of votes'],
  ['lead', 'from the floor on', 'other members'],
  ['propose', 'it leads', 'votes'],
  ['propose', 'what phase 1 has found, and one value for a slot', 'votes'],
  ['propose', 'nothing that was given up', 'votes'],
  ['propose', 'the end of an era once all that was chosen before it is known, and below its floor', 'other members'],
  ['vote', 'it is an acceptor of that era', 'other members'],
  ['vote', 'it has promised no higher ballot', 'votes'],
  ['choose', 'a phase-2 quorum has voted for it, or an acceptor that follows this leader has let go of it', 'letting go of votes'],
  ['forget', 'it has promised that ballot', 'letting go of votes'],
  ['forget', 'the leader knows that all below is chosen', 'two acceptors that let go of votes'],
  ['execute', 'without an effect if it was given up', 'four ballots, one after the other'],
  ['read', 'it knows all that was chosen before it led', 'votes'],
  ['read', 'a phase-2 quorum has promised no higher ballot', 'votes'],
  ['grantLease', 'it has promised that ballot', 'leases'],
  ['readByLease', 'it knows all that was chosen before it led', 'leases'],
  ['readByLease', 'it has the leases of a phase-2 quorum', 'leases'],
  ['readByQuorum', 'they are a phase-1 quorum of that era', 'reads by quorum'],
  ['readByQuorum', 'that era is settled', 'reads by quorum while members change'],
  ['readByQuorum', 'no later era is decided below that slot', 'reads by quorum while members change'],
  ['readByQuorum', 'they have voted for nothing from that slot on', 'reads by quorum'],
  ['readByQuorum', 'the leader that they follow has its barrier below', 'reads by quorum'],
  ['restore', 'they are a phase-1 quorum of each era that counts by now', 'other members'],
];

test.runIf(isDeep).each(MISSED)('without the rule of %s that %s, an invariant is violated (%s)', (action, rule, name) => {
  const [specification, world] = WORLDS[name];
  expect(explore(without(specification, action as 'vote', rule), world).violation).toBeDefined();
});

test('every rule is one of these, says what a step is, or is missed in larger worlds alone', () => {
  const missed = new Set(MISSED.map(([action, rule]) => `${action}: ${rule}`));
  expect(
    rulesOf(three)
      .map(([action, rule]) => `${action}: ${rule}`)
      .filter((rule) => !missed.has(rule)),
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

test('the floor binds the leaders of the settled era who may have heard of it, and no late one of an era that is over', () => {
  const lead = (era: number, from: number, voter = 'b', round = 2) => {
    const follower = new TraceValidator(three);
    const ballot = { round: beginOf(era) + round, node: 'a' };
    const settled = { id: 'settled', is: 'settled', first: { round: beginOf(1) + 1, node: 'c' }, floor: 5 } as const;
    follower.state.settled = { era: 1, floor: 5 };
    follower.state.slots[6] = [{ ballot: settled.first, value: settled, by: [voter], isChosen: false }];
    follower.state.executed = from;
    follower.state.promises[ballotName(ballot)] = { a: 0, b: 0 };
    return follower.take('lead', { ballot, by: ['a', 'b'], from });
  };
  expect(lead(0, 4)).toBeUndefined();
  expect(lead(1, 5)).toBeUndefined();
  expect(lead(1, 4)).toContain('the rule "from the floor on"');
  expect(lead(1, 4, 'c')).toBeUndefined();
  // It has heard since it promised.
  expect(lead(1, 4, 'b', 1)).toBeUndefined();
});

test.runIf(isDeep)('if the last barrier decided, and not the highest, what was given up would come back with an old one', () => {
  const { execute } = both.actions;
  const byTheLast: typeof execute = {
    ...execute,
    does: (state, step) => {
      execute.does(state, step);
      if (step.value.is === 'barrier') state.leader = step.value.first as Ballot;
    },
  };
  const { violation } = explore({ ...both, actions: { ...both.actions, execute: byTheLast } }, found);
  expect(violation?.what).toBe('what was given up never happens');
});

test('small worlds reach every dangerous state', () => {
  const met = [explore(exchange, late), explore(both, small({ acceptors: ['a', 'b'], slots: 1, with: ['forgetting'] }))].flatMap(
    ({ dangers }) => dangers.map(({ what }) => what),
  );
  expect(Object.keys(both.dangers ?? {}).filter((danger) => !met.includes(danger))).toEqual([]);
});
