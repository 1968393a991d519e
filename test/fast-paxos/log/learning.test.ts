import { topology } from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import { fastCounts } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import type { FastPropose } from '../../../packages/fast-paxos/src/log/messages.js';
import { fastPaxosLog } from '../../../packages/fast-paxos/src/log/protocol.js';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { everywhere, executed, opened } from './opened.js';

const NOOP = emptyEntry(EntryType.Noop, 0);
/** More rounds than any node skips, and no other era yet. */
const LEAP = 2 ** 35;
/** Whatever the leader hears of is forgotten once it is chosen. */
const LEADER_AND_LEARNER = { L: ['leader'], P: ['proposer', 'learner'] } as const;

describe('a learner', () => {
  test('that alone has learned of what was chosen, and starts again, counts the votes of the acceptors once more', () => {
    const apart = topology({ A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], ...LEADER_AND_LEARNER });
    const t = ScriptedCluster.withLeader('L', ['P'], { topology: apart, protocol: fastPaxosLog({}) }).runFor(6000);
    expect(t.gauges('L', 'leader').fast).toBe(true);
    for (const command of ['x', 'y', 'z']) {
      t.submit('P', command);
      t.runFor(50);
    }
    expect(t.applied('P').slice(1)).toEqual(['x', 'y', 'z']);
    t.restart('P').runFor(8000);
    expect(t.applied('P').slice(1)).toEqual(['x', 'y', 'z']);
  });

  test('that needs the votes of an acceptor which has lost them is helped by the next ballot', () => {
    const apart = topology({ A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], D: ['acceptor'], E: ['acceptor'], ...LEADER_AND_LEARNER });
    const t = ScriptedCluster.withLeader('L', ['P'], { topology: apart, protocol: fastPaxosLog({}) }).runFor(6000);
    const x = t.submit('P', 'x');
    t.lose('P→E').runFor(100);
    expect(t.outcome(x)).toBe(2);
    t.wipe('D').restart('P').runFor(20_000);
    expect(t.applied('P').slice(1)).toEqual(['x']);
  });

  test('that has executed next to nothing is not searched the whole log for', () => {
    const t = opened();
    const ballot = { round: 1, node: 'A' };
    t.send('A→C', 'leader', 'acceptor', { kind: 'heartbeat', ballot, round: 0, commit: 2 ** 50, truncate: 0 } as never);
    // It answers at once: otherwise this test does not end.
    t.send('B→C', 'learner', 'acceptor', { kind: 'catchUp', next: 100 } as never);
    expect(t.onWire('C→B').filter((line) => line.includes('fastAccepted'))).toEqual([]);
  });

  test('lets go of the votes in a slot that something else than them has told it of', () => {
    const t = opened();
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose').deliverAll().runFor(500);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
    for (const node of ['A', 'B', 'C', 'D', 'E']) expect(t.gauges(node, 'learner').counting).toBe(0);
  });

  test('counts votes in a bounded number of slots, and keeps them while it executes those below', () => {
    const t = opened(['B']);
    const next = Number(t.gauges('B', 'learner').applied);
    const counting = () => t.gauges('B', 'learner').counting;
    const vote = (first: number) => {
      const at = { round: 1, node: 'A', step: -1 };
      t.send('E→B', 'acceptor', 'learner', { kind: 'fastAccepted', at, first, entries: [NOOP] } as never);
    };
    vote(next + 8192);
    expect(counting()).toBe(0);
    vote(next + 8191);
    const chosen = { kind: 'chosen', first: next, entries: [NOOP, NOOP, NOOP], commit: next + 3 };
    t.send('B→B', 'acceptor', 'learner', chosen as never);
    expect([t.gauges('B', 'learner').applied, counting()]).toEqual([next + 3, 1]);
  });

  test('does not believe in a ballot that leaps, or in the vote of who is no acceptor', () => {
    const t = opened();
    const votes = (node: string, round: number) =>
      t.send(`${node}→B`, 'acceptor', 'learner', {
        kind: 'fastAccepted',
        at: { round, node, step: -1 },
        first: 90,
        entries: [NOOP],
      } as never);
    votes('E', LEAP);
    votes('stranger', 2);
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
  });
});

describe('a proposer', () => {
  test('does not believe in a ballot that leaps, or that another than its owner tells of', () => {
    const t = opened();
    const tell = (from: string, round: number) =>
      t.send(`${from}→B`, 'leader', 'proposer', { kind: 'opened', ballot: { round, node: 'E' }, next: 0, commit: 0, time: 0 } as never);
    tell('E', LEAP);
    tell('D', 2);
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
  });

  test('goes back neither to a ballot that was closed nor to a slot that is taken, when it hears late of them', () => {
    const t = opened();
    const before = { round: 1, node: 'A' };
    t.tell('A', 'leader', { kind: 'fallBack', ballot: before, reason: 'told so' } as never).runFor(100);
    const propose = (command: string) => {
      t.submit('B', command);
      const [proposal] = t.hold('B→C', 'fastPropose');
      return proposal?.message as FastPropose;
    };
    const { ballot, first } = propose('x');
    expect(ballot.round).toBeGreaterThan(before.round);
    for (const late of [before, ballot]) {
      t.send('A→B', 'leader', 'proposer', { kind: 'opened', ballot: late, next: 0, commit: 0, time: 0 } as never);
      t.send('B→B', 'learner', 'proposer', { kind: 'taken', ballot: late, next: late === before ? first + 9 : 0 } as never);
    }
    expect(propose('y')).toMatchObject({ ballot, first: first + 1 });
  });

  test('asks the leader alone if it hears no more that the ballot is open, since each command would wait in vain for acceptors', () => {
    const t = opened().mute('A→B', 'opened').runFor(250);
    t.submit('B', 'x');
    expect(t.onWire('B→*')).toEqual(['B→A request']);
  });
});

describe('what a proposer proposes', () => {
  test('has the log time of the coordinator, and not of a clock that may be wrong', () => {
    const t = opened();
    const ballot = { round: 1, node: 'A' };
    t.send('A→B', 'leader', 'proposer', { kind: 'opened', ballot, next: 0, commit: 0, time: 5_000_000 } as never);
    t.wait(20).lose('*→*');
    t.submit('B', 'x');
    const [proposal] = t.hold('B→C', 'fastPropose');
    expect((proposal?.message as FastPropose | undefined)?.entries[0]?.time).toBe(5_000_020);
  });
});

describe('a linearizable read', () => {
  test('waits for no slot that its coordinator does not see to, though its proposer is gone', () => {
    const t = opened();
    t.submit('B', 'x');
    // The coordinator hears neither of the proposal nor of the vote; but C, of which it asks whether it still leads, has voted.
    t.deliver('B→C', 'fastPropose').crash('B').lose('*→*');
    const read = t.query('D');
    t.runFor(1000);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });

  test('does not make its coordinator forget a proposal that no acceptor has heard of', () => {
    const apart = topology({ A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], ...LEADER_AND_LEARNER });
    const t = ScriptedCluster.withLeader('L', ['P'], { topology: apart, protocol: fastPaxosLog() }).runFor(200);
    // P leaves a gap below, as if it had heard of votes there.
    t.send('P→P', 'learner', 'proposer', { kind: 'taken', ballot: { round: 1, node: 'L' }, next: 9 } as never);
    const x = t.submit('P', 'x');
    t.deliver('P→L', 'fastPropose').lose('P→*').query('P');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(2);
  });

  test('misses nothing that a quorum has chosen of which none is among those who confirm it', () => {
    const acceptors = { A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], D: ['acceptor'], E: ['acceptor'] };
    const learning = ['proposer', 'learner'];
    const log = fastPaxosLog();
    const quorums = fastCounts({ phase1: 4, phase2: 2, fast: 4 });
    const t = ScriptedCluster.withLeader('L', ['P', 'Q'], {
      topology: topology({ ...acceptors, L: ['leader'], P: learning, Q: learning }),
      protocol: { ...log, quorumsOf: (members) => log.quorumsOf(members, quorums) },
    }).runFor(200);
    t.tell('L', 'leader', { kind: 'fallBack', ballot: { round: 1, node: 'L' }, reason: 'told so' } as never).deliverAll();
    const x = t.submit('P', 'x');
    t.deliver('P→L', 'fastPropose').deliver('L→A,B', 'accept').deliver('A,B→L', 'accepted').deliver('L→P', 'decided');
    expect(t.outcome(x)).toBe(3);
    t.lose('*→*').wait(51).deliver('L→C,D', 'any').lose('*→*');
    const read = t.query('Q');
    t.deliver('Q→L', 'read').deliver('L→C,D', 'heartbeat').deliver('C,D→L', 'heard').deliver('L→Q', 'readIndex');
    expect(t.outcome(read)).toBeUndefined();
    t.runFor(500);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });
});
