import { colocated } from '@synod/core';
import { type Ballot, EntryType, emptyEntry, type Message, type VoteEvent } from '@synod/core/consensus';
import { eraOf } from '@synod/core/internal';
import type { MultiPaxosOptions } from '@synod/core/multi-paxos';
import { type FastQuorums, fastCounts, fastMajority } from '@synod/fast-paxos';
import { fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { describe, expect, test } from 'vitest';
import { invite } from '../../core/consensus/membership-helpers.js';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';

/** A cluster whose first node leads with an open ballot. The nodes in `later` can join. All invariants are checked. */
const opened = (
  first: string,
  later: string,
  quorums: FastQuorums = fastMajority,
  options: Partial<MultiPaxosOptions> = {},
): ScriptedCluster => {
  const topology = colocated([...first]);
  const leader = first[0] as string;
  const log = fastPaxosLog();
  const t = new ScriptedCluster({
    ...{ topology, newcomers: [...later], options },
    protocol: { ...log, quorumsOf: (acceptors) => log.quorumsOf(acceptors, quorums) },
    invariants: fastPaxosInvariants({ topology, quorums, changing: true }),
  })
    .deliverAll()
    .elect(leader, ...first);
  return openSessions(t.runFor(300), first);
};

/** Opens a session for each of these nodes, so that its next command can take the fast path. */
const openSessions = (t: ScriptedCluster, nodes: string): ScriptedCluster => {
  for (const node of nodes) t.submit(node, `hello from ${node}`);
  return t.runFor(1500);
};

const isOpen = (t: ScriptedCluster, node: string): boolean => t.gauges(node, 'leader').fast === true;

const eraLed = (t: ScriptedCluster, node: string): number | undefined => {
  const led = t.traced.findLast((one) => one.node === node && one.event === 'lead') as unknown as { ballot: Ballot } | undefined;
  return led && eraOf(led.ballot);
};

const asked = (t: ScriptedCluster, node: string): readonly string[] => t.applied(node).filter((command) => !command.startsWith('hello'));

describe('in a membership change of Fast Paxos', () => {
  test('the new members choose a value two message delays after its proposal', () => {
    const t = opened('ABCD', 'E');
    const change = t.changeMembers('B', { add: ['E'], remove: ['D'] });
    t.runFor(5000);
    expect([t.outcome(change), eraLed(t, 'A'), isOpen(t, 'A')]).toEqual(['done', 1, true]);
    openSessions(t, 'B');
    const x = t.submit('B', 'x');
    t.deliver('B→A,E', 'fastPropose').lose('B→C').deliver('A,E→B', 'fastAccepted');
    expect(t.outcome(x)).toEqual(expect.any(Number));
    t.runFor(500);
    expect(asked(t, 'E')).toEqual(['x']);
  });

  test('a value chosen by a fast quorum of the previous era is recovered with the quorums of that era', () => {
    const t = opened('ABCD', 'EF');
    t.mute('A→E,F', 'probe').changeMembers('A', { add: ['E', 'F'], remove: ['C', 'D'], force: true });
    openSessions(t.runFor(1000), 'AD');
    expect([eraLed(t, 'A'), isOpen(t, 'A')]).toEqual([0, true]);
    const x = t.submit('D', 'x');
    const y = t.submit('A', 'y');
    t.deliver('D→B,C', 'fastPropose').lose('D→A', 'A→*').deliver('B,C→D', 'fastAccepted').lose('*→A');
    expect([t.outcome(x), t.outcome(y)]).toEqual([expect.any(Number), undefined]);
    // A learns of votes only in phase 1: from A, B and C of the old era, and from A, B and E of the new one.
    t.heal().cut('D→*', '*→D', 'F→*').mute('*→A', 'fastAccepted').mute('*→*', 'synod:catchUpResponse', 'snapshotOffer');
    for (let ms = 0; eraLed(t, 'A') !== 1 && ms < 2000; ms += 5) t.runFor(5);
    expect(eraLed(t, 'A')).toBe(1);
    t.heal().runFor(3000);
    for (const node of ['A', 'B', 'E']) expect(asked(t, node)).toEqual(['x', 'y']);
    expect(t.outcome(y)).toEqual(expect.any(Number));
  });

  test('the change completes even if the window of the open ballot is full', () => {
    const slots = 8;
    const t = opened('ABCD', '', fastMajority, { window: { slots, bytes: 1 << 20 } });
    const first = Number(t.gauges('A', 'leader').chosen) + slots - 1;
    const last = { kind: 'fastPropose', ballot: { round: 1, node: 'A' }, first, entries: [emptyEntry(EntryType.Noop, 0)] };
    const change = t.send('C→A', 'proposer', 'leader', last as Message).changeMembers('A', { remove: ['D'] });
    t.runFor(3000);
    expect(t.outcome(change)).toBe('done');
  });

  test('votes are counted with the quorums of their ballot, even if the log already has fewer members', () => {
    const t = opened('ABCDE', '');
    t.mute('A→*', 'probe').changeMembers('A', { remove: ['E'] });
    openSessions(t.runFor(1000), 'B');
    expect([eraLed(t, 'A'), t.gauges('B', 'proposer').members]).toEqual([0, ['A', 'B', 'C', 'D']]);
    // Three votes would be a fast quorum of four members.
    const x = t.submit('B', 'x');
    t.deliver('B→C,D', 'fastPropose').hold('B→A,E', 'fastPropose');
    t.deliver('C,D→*', 'fastAccepted').deliver('B→A', 'fastAccepted');
    expect([t.outcome(x), ...['A', 'B', 'C', 'D'].flatMap((node) => asked(t, node))]).toEqual([undefined]);
    t.heal().runFor(3000);
    expect([t.outcome(x), eraLed(t, 'A')]).toEqual([expect.any(Number), 1]);
  });

  test('the entry that ends the previous era is proposed again if it loses its slot to a command', () => {
    const t = invite(opened('ABCD', 'E'), 'E').mute('*→*', 'synod:progressReport');
    const change = t.changeMembers('A', { add: ['E'], remove: ['D'] });
    openSessions(t.runFor(3000), 'B');
    expect([t.outcome(change), eraLed(t, 'A'), isOpen(t, 'A')]).toEqual([undefined, 1, true]);
    /** Returns the slots in which an acceptor has voted for the entry that ends the era. */
    const settledSlots = (): readonly number[] => {
      const votes = t.traced.filter(({ event }) => event === 'vote') as unknown as readonly VoteEvent[];
      const slots = votes.flatMap(({ first, entries }) => entries.flatMap(({ type }, i) => (type === EntryType.Settled ? first + i : [])));
      return [...new Set(slots)];
    };
    // B, C and E have chosen x before A proposes anything there, and A does not know.
    t.heal().mute('*→A', 'fastPropose', 'fastAccepted').submit('B', 'x');
    for (let ms = 0; settledSlots().length === 0 && ms < 3000; ms += 5) t.runFor(5);
    t.heal().runFor(1000);
    expect([settledSlots().length, t.outcome(change), asked(t, 'E')]).toEqual([2, 'done', ['x']]);
  });

  test('an acceptor stops voting in an era once it learns that the era has ended, though it has promised no other ballot', () => {
    const t = opened('ABCD', 'E');
    const ballot = { round: 1, node: 'A' };
    const change = t.changeMembers('A', { add: ['E'], remove: ['D'] });
    t.runFor(5000, 'A', 'B', 'D', 'E');
    expect(t.outcome(change)).toBe('done');
    const votes = (): number => t.traced.filter(({ node, event }) => node === 'C' && event === 'vote').length;
    const propose = (first: number): ScriptedCluster =>
      t.send('A→C', 'leader', 'acceptor', { kind: 'fastPropose', ballot, first, entries: [emptyEntry(EntryType.Noop, 0)] } as Message);
    const before = votes();
    expect([propose(20) && votes(), t.gauges('C', 'acceptor').promised]).toEqual([before + 1, '1.A']);
    const { membership } = t.events.findLast(({ event }) => event === 'members changed') as unknown as { membership: unknown };
    t.send('A→C', 'acceptor', 'acceptor', { kind: 'members', membership } as unknown as Message);
    expect([propose(21) && votes(), t.gauges('C', 'acceptor').promised]).toEqual([before + 1, '1.A']);
  });

  test('a restarted learner ignores late votes from an era whose members it no longer knows', () => {
    const t = opened('ABCD', 'EF');
    t.submit('D', 'x');
    const late = t.hold('D→B', 'fastAccepted');
    const changes = [t.changeMembers('A', { add: ['E'], remove: ['D'] })];
    t.runFor(2000);
    changes.push(t.changeMembers('A', { add: ['F'], remove: ['E'] }));
    t.runFor(2000).restart('B').runFor(50).release(late);
    expect([late.length, ...changes.map((change) => t.outcome(change))]).toEqual([1, 'done', 'done']);
    expect(t.gauges('B', 'learner').counting).toBe(0);
  });

  test('an unlisted proposer is sent the members when it proposes, and again each second in case of loss', () => {
    const t = opened('ABCD', 'E');
    t.changeMembers('A', { add: ['E'], remove: ['D'] });
    t.runFor(2000);
    const { ballot } = t.traced.findLast(({ event }) => event === 'lead') as unknown as { ballot: Ballot };
    const membersSent = (): number => {
      t.lose('*→*').send('guest→A', 'proposer', 'leader', { kind: 'fastPropose', ballot, first: 0, entries: [] } as Message);
      return t.onWire('A→guest').filter((line) => line.endsWith('members')).length;
    };
    expect([membersSent(), membersSent(), t.runFor(1000) && membersSent()]).toEqual([1, 0, 1]);
  });

  test("the change is refused unless the group's quorum rule yields intersecting quorums for the new members", () => {
    const t = opened('ABCD', 'E', fastCounts({ phase1: 3, phase2: 2, fast: 3 }));
    const more = t.changeMembers('A', { add: ['E'] });
    t.runFor(2000);
    expect(t.outcomeOf(more)).toMatchObject({
      code: 'CHANGE_REFUSED',
      message: expect.stringContaining('does not intersect the phase-2 quorum'),
    });
    const others = t.changeMembers('A', { add: ['E'], remove: ['D'] });
    t.runFor(5000);
    expect(t.outcome(others)).toBe('done');
  });
});
