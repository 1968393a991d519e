import {
  type ConfigurationError,
  colocated,
  counts,
  grid,
  group,
  majority,
  multiPaxos,
  type Quorums,
  quorums,
  sets,
  weighted,
} from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BallotAllocator } from '../../../../packages/core/src/consensus/multi-paxos/leader/election/ballot-allocator.js';
import { PreVoteRound } from '../../../../packages/core/src/consensus/multi-paxos/leader/election/pre-vote-round.js';
import type { MultiPaxosMessage } from '../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { MembershipView } from '../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { DEFAULTS } from '../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placementOf } from '../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { meetsEveryPhase1 } from '../../../../packages/core/src/consensus/quorum.js';
import { findDisjointQuorums } from '../../../../packages/core/src/consensus/quorums/intersection.js';
import { quorumsOf } from '../../../../packages/core/src/consensus/quorums/quorum-module.js';
import { counter, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const nodes = (count: number): string[] => 'abcdefghijklmnopqrst'.slice(0, count).split('');

const refusal = (make: () => unknown): string => {
  try {
    make();
  } catch (error) {
    expect(error).toMatchObject({ name: 'ConfigurationError', code: 'BAD_QUORUMS' });
    return (error as ConfigurationError).message;
  }
  throw new Error('nothing was refused');
};

/** All sets of these nodes, by brute force. */
const subsets = (members: readonly string[]): Set<string>[] =>
  Array.from({ length: 1 << members.length }, (_, set) => new Set(members.filter((_, i) => (set & (1 << i)) !== 0)));

describe('quorum rules produce intersecting quorums, or are rejected', () => {
  test('majorities always intersect', () => {
    for (let size = 1; size <= 7; size++) expect(findDisjointQuorums(majority(nodes(size)))).toBeUndefined();
  });

  test('counts are accepted exactly if their sum exceeds the number of acceptors', async () => {
    const sized = fc.integer({ min: 1, max: 7 }).chain((size) => {
      const count = fc.integer({ min: 1, max: size });
      return fc.record({ size: fc.constant(size), phase1: count, phase2: count });
    });
    await fc.assert(
      fc.property(sized, ({ size, ...given }) => {
        const make = () => counts(given)(nodes(size));
        if (given.phase1 + given.phase2 > size) expect(findDisjointQuorums(make())).toBeUndefined();
        else expect(refusal(make)).toContain('does not intersect the phase-2 quorum');
      }),
    );
  });

  test('weights are accepted exactly if no two quorums are disjoint', async () => {
    const given = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 6 }).chain((weights) => {
      const needed = fc.integer({ min: 1, max: weights.reduce((sum, weight) => sum + weight) });
      return fc.record({ weights: fc.constant(weights), phase1: needed, phase2: needed });
    });
    await fc.assert(
      fc.property(given, ({ weights, phase1, phase2 }) => {
        const members = nodes(weights.length);
        const weigh = (of: Iterable<string>): number => [...of].reduce((sum, node) => sum + weights[members.indexOf(node)]!, 0);
        const rest = (of: ReadonlySet<string>): string[] => members.filter((node) => !of.has(node));
        const misses = subsets(members).some((one) => weigh(one) >= phase1 && weigh(rest(one)) >= phase2);
        const make = () =>
          weighted({ weights: Object.fromEntries(members.map((node, i) => [node, weights[i]!])), phase1, phase2 })(members);
        if (misses) expect(refusal(make)).toContain('does not intersect');
        else expect(findDisjointQuorums(make())).toBeUndefined();
      }),
    );
  });

  test('grids: a column elects, a row chooses, and two columns need not meet', () => {
    const rule = grid([
      ['a', 'b'],
      ['c', 'd'],
    ]);
    const { isPhase1, isPhase2, ...system } = quorumsOf(nodes(4), rule);
    expect(isPhase1(new Set(['a', 'c']))).toBe(true);
    expect(isPhase1(new Set(['a', 'b']))).toBe(false);
    expect(isPhase2(new Set(['a', 'b']))).toBe(true);
    expect(isPhase2(new Set(['a', 'c', 'z']))).toBe(false);
    expect(system.fingerprint).toBe('grid(a,b;c,d)');
  });

  test('explicit sets are matched regardless of order', () => {
    const system = sets({
      phase1: [['a', 'b'], ['c']],
      phase2: [
        ['b', 'c'],
        ['a', 'c'],
      ],
    })(nodes(3));
    expect(system.isPhase1(new Set(['c', 'a']))).toBe(true);
    expect(system.isPhase2(new Set(['a', 'b']))).toBe(false);
    expect(findDisjointQuorums(system)).toBeUndefined();
    expect(
      sets({
        phase1: [['c'], ['b', 'a']],
        phase2: [
          ['a', 'c'],
          ['c', 'b'],
        ],
      })(nodes(3)).fingerprint,
    ).toBe(system.fingerprint);
  });

  test('a custom rule is checked too', () => {
    const anyNode: Quorums = (members) => ({
      members,
      isPhase1: (one) => members.some((node) => one.has(node)),
      isPhase2: (one) => members.some((node) => one.has(node)),
      fingerprint: 'anyNode',
    });
    expect(refusal(() => quorumsOf(nodes(3), anyNode))).toBe(
      'anyNode: the phase-1 quorum a does not intersect the phase-2 quorum c; a leader that asks the first would miss a value chosen by the second',
    );
  });
});

describe('a rule is refused', () => {
  test.each<[string, Quorums, string]>([
    [
      'with two and two of four acceptors (S5)',
      counts({ phase1: 2, phase2: 2 }),
      'counts: the phase-1 quorum a, b does not intersect the phase-2 quorum c, d; phase1 2 and phase2 2 must together be more than the 4 acceptors',
    ],
    [
      'with a count above the number of acceptors',
      counts({ phase1: 5, phase2: 1 }),
      'counts: phase1 is 5; it must be a whole number from 1 to 4',
    ],
    ['with a fractional count', counts({ phase1: 4, phase2: 1.5 }), 'counts: phase2 is 1.5; it must be a whole number from 1 to 4'],
    [
      'with a weight for an unknown node',
      weighted({ weights: { a: 1, b: 1, c: 1, e: 1 } }),
      'weighted: weights names "e", which is not an acceptor; the acceptors are a, b, c, d',
    ],
    [
      'without a weight for an acceptor',
      weighted({ weights: { a: 1, b: 1, c: 1 } }),
      'weighted: weights.d is undefined; it must be a whole number from 1 to 1000000',
    ],
    [
      'with weights that allow disjoint quorums',
      weighted({ weights: { a: 3, b: 1, c: 1, d: 1 }, phase1: 3, phase2: 3 }),
      'weighted: the phase-1 quorum a does not intersect the phase-2 quorum b, c, d; phase1 3 and phase2 3 should together be more than 6, the total weight',
    ],
    ['without rows', grid([]), 'grid: there are no rows, or a row is empty. Pass rows of acceptors'],
    [
      'with rows of two lengths',
      grid([['a', 'b'], ['c']]),
      'grid: row 1 holds 1 acceptors, and row 0 2; all rows must have the same length',
    ],
    ['with a grid that omits an acceptor', grid([['a'], ['b'], ['c']]), 'grid: d appears 0 times; every acceptor must appear exactly once'],
    ['without sets', sets({ phase1: [['a']], phase2: [] }), 'sets: phase2 is empty; list at least one quorum'],
    ['with an empty set', sets({ phase1: [[]], phase2: [['a']] }), 'sets: phase1[0] is empty; a quorum needs at least one acceptor'],
    [
      'with disjoint sets',
      sets({ phase1: [['a', 'b']], phase2: [['b'], ['c', 'd']] }),
      'sets: the phase-1 quorum a, b does not intersect the phase-2 quorum c, d; every phase-1 quorum must have an acceptor in common with every phase-2 quorum',
    ],
  ])('%s', (_, rule, message) => {
    expect(refusal(() => rule(nodes(4)))).toBe(message);
  });

  test('by arithmetic if there are too many acceptors to enumerate the sets', () => {
    const weights = Object.fromEntries(nodes(20).map((node) => [node, 3]));
    expect(weighted({ weights })(nodes(20)).isPhase1(new Set(nodes(11)))).toBe(true);
    expect(refusal(() => weighted({ weights, phase1: 30, phase2: 30 })(nodes(20)))).toContain('there are too many to check');
  });

  test('when the node is created', () => {
    const cluster = new VirtualCluster({ parts: [counters, quorums(counts({ phase1: 1, phase2: 1 }))] });
    expect(refusal(() => cluster.start('a'))).toContain('does not intersect');
  });
});

test('meetsEveryPhase1 recognizes the sets that intersect every phase-1 quorum', () => {
  const system = grid([
    ['a', 'b'],
    ['c', 'd'],
  ])(nodes(4));
  expect(meetsEveryPhase1(system, new Set(['a', 'c']))).toBe(false);
  expect(meetsEveryPhase1(system, new Set(['a', 'b']))).toBe(true);
  expect(meetsEveryPhase1(system, new Set(['a', 'd']))).toBe(true);
  for (let size = 1; size <= 7; size++) {
    const majorities = majority(nodes(size));
    for (const one of subsets(nodes(size))) if (majorities.isPhase1(one)) expect(meetsEveryPhase1(majorities, one)).toBe(true);
  }
});

describe('five acceptors, of which two choose and four elect', () => {
  const few = quorums(counts({ phase1: 4, phase2: 2 }));
  const ids = nodes(5);

  const unstarted = (): VirtualCluster => new VirtualCluster({ topology: colocated(ids), parts: [counters, few] });

  /** Submits a command at this node, and returns its outcome after the deadline. */
  const addedTo = (part: typeof counters, cluster: VirtualCluster, id: string) => {
    const answer = follow(cluster.node(id).of(part).submit$({ add: 1 }, { deadline: 10_000 }));
    cluster.run(11_000);
    return answer;
  };
  const added = (cluster: VirtualCluster, id: string) => addedTo(counters, cluster, id);

  test('in log format 11, a write that two have chosen is not confirmed before a majority is up', () => {
    const counters = group('counters', multiPaxos({ format: 11 }), counter);
    const cluster = new VirtualCluster({ topology: colocated(ids), parts: [counters, few] }).startAll();
    const added = (cluster: VirtualCluster, id: string) => addedTo(counters, cluster, id);
    const [left, ...lost] = ids.filter((id) => id !== cluster.leader()) as [string, string, string, string];
    cluster.stop(...lost);
    expect(added(cluster, left).error).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    cluster.start(lost[0] as string);
    expect(added(cluster, left).value).toBe(2);
  });

  test('S5: writes and reads survive three crashes, but the loss of the leader then blocks the election', () => {
    const cluster = unstarted().startAll();
    const leader = cluster.leader();
    const [left, ...lost] = ids.filter((id) => id !== leader) as [string, string, string, string];
    cluster.stop(...lost);
    expect(added(cluster, left).value).toBe(1);
    const read = follow(cluster.node(left).of(counters).query$('total'));
    cluster.run(1000);
    expect(read.value).toBe(1);

    // Only a node that has detected the outage leaves the command unsent.
    cluster.stop(leader).run(2000);
    expect(added(cluster, left).error).toMatchObject({ code: 'UNAVAILABLE' });
    for (const id of lost.slice(0, 2)) cluster.start(id);
    expect(added(cluster, left).error).toMatchObject({ code: 'UNAVAILABLE' });
    cluster.start(lost[2] as string);
    expect(added(cluster, left).value).toBe(2);
  });

  test('reject the frames of a node with other quorums', () => {
    const cluster = unstarted();
    for (const id of ids.slice(0, 4)) cluster.start(id);
    const events: unknown[] = [];
    cluster.start('e', { parts: [counters] }).events$.subscribe(({ event, reason }) => events.push([event, reason]));
    cluster.run(5000);
    expect(events).toContainEqual(['frame refused', expect.stringContaining('group')]);
    expect(() => cluster.leader()).toThrow('no node is the leader');
  });

  test('cannot be reconfigured by restarting a node that has voted', () => {
    const cluster = unstarted().startAll();
    added(cluster, 'a');
    cluster.stop('e');
    expect(() => cluster.start('e', { parts: [counters] })).toThrow(
      /voted in group counters under counts\(4,2;a,b,c,d,e\), but is now configured with majority\(a,b,c,d,e\)/,
    );
  });
});

test('a candidate on a grid needs a reply from every column before its first ballot, and only its own column later', () => {
  const context = {
    ...{ random: new SeededRandom(1), now: () => 0, self: { node: 'a', group: 'g', role: 'leader' } },
    ...{ address: (role: string, node = 'a') => ({ node, group: 'g', role }), recovered: { records: [] } },
  } as unknown as ActorContext;
  const rule = grid([
    ['a', 'b'],
    ['c', 'd'],
  ]);
  const effects = new Effects<MultiPaxosMessage>(() => {});
  const membershipView = MembershipView.of(placementOf(colocated(nodes(4)), rule));
  const ballots = new BallotAllocator(context, effects, membershipView, DEFAULTS);
  const preVote = (): PreVoteRound => {
    const asked = new PreVoteRound(context, effects, membershipView, ballots);
    asked.requestVotes(1000, 0);
    return asked;
  };
  const first = preVote();
  expect(first.onReply('a', true)).toBe(false);
  // One column could elect it, but the promises of the other column are unknown.
  expect(first.onReply('c', true)).toBe(false);
  expect(first.onReply('b', false)).toBe(true);
  expect(ballots.allocate()).toEqual({ round: 1, node: 'a' });
  const second = preVote();
  expect(second.onReply('a', true)).toBe(false);
  expect(second.onReply('c', true)).toBe(true);
});
