import { topology } from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import { fastCounts } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import type { FastAccepted, FastPropose } from '../../../packages/fast-paxos/src/log/messages.js';
import { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { everywhere, executed, opened } from './opened.js';

const NOOP = emptyEntry(EntryType.Noop, 0);
/** An implausibly high round that is still in the first era. */
const IMPLAUSIBLE_ROUND = 2 ** 35;
/** The leader has no learner, so it keeps no chosen entries. */
const LEADER_AND_LEARNER = { L: ['leader'], P: ['proposer', 'learner'] } as const;

describe('a learner', () => {
  test("that restarts counts the acceptors' votes again, if no other learner has the chosen entries", () => {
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

  test('does not add up the fast votes of two ballots', () => {
    const t = opened(['B']);
    const first = Number(t.gauges('B', 'learner').applied);
    for (const [node, round] of Object.entries({ A: 1, C: 1, D: 2, E: 2 })) {
      const vote: FastAccepted = { kind: 'fastAccepted', at: { round, node: 'A', step: -1 }, first, entries: [NOOP] };
      t.send(`${node}→B`, 'acceptor', 'learner', vote);
    }
    expect(t.gauges('B', 'learner').applied).toBe(first);
  });

  test('that needs votes which an acceptor has lost catches up through the next ballot', () => {
    const apart = topology({ A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], D: ['acceptor'], E: ['acceptor'], ...LEADER_AND_LEARNER });
    const t = ScriptedCluster.withLeader('L', ['P'], { topology: apart, protocol: fastPaxosLog({}) }).runFor(6000);
    const x = t.submit('P', 'x');
    t.lose('P→E').runFor(100);
    expect(t.outcome(x)).toBe(2);
    t.wipe('D').restart('P').runFor(20_000);
    expect(t.applied('P').slice(1)).toEqual(['x']);
  });

  test('repeats its request for votes only after a retry interval', () => {
    const t = opened();
    const commit = Number(t.gauges('B', 'learner').applied) + 5;
    t.lose('*→*').trigger('B', 'learner', { kind: 'decided', first: commit, entries: [], answer: false } as never);
    t.wait(280);
    // One request is for votes, and C's learner and acceptor may each have had their turn among the peers.
    expect(t.onWire('B→C').filter((line) => line.includes('catchUpRequest')).length).toBeLessThanOrEqual(3);
  });

  test('that is far behind does not make an acceptor scan every slot up to the commit index', () => {
    const t = opened();
    const ballot = { round: 1, node: 'A' };
    t.send('A→C', 'leader', 'acceptor', { kind: 'heartbeat', ballot, round: 0, commit: 2 ** 50, truncate: 0 } as never);
    // A scan of 2^50 slots would hang this test.
    t.send('B→C', 'learner', 'acceptor', { kind: 'synod:catchUpRequest', next: 100 } as never);
    expect(t.onWire('C→B').filter((line) => line.includes('fastAccepted'))).toEqual([]);
  });

  test('drops the votes of a slot whose decision it learned in another way', () => {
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

  test('ignores votes with an implausibly high ballot, and votes from non-acceptors', () => {
    const t = opened();
    const votes = (node: string, round: number) =>
      t.send(`${node}→B`, 'acceptor', 'learner', {
        kind: 'fastAccepted',
        at: { round, node, step: -1 },
        first: 90,
        entries: [NOOP],
      } as never);
    votes('E', IMPLAUSIBLE_ROUND);
    votes('stranger', 2);
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
  });
});

describe('a proposer', () => {
  test('ignores an announced ballot that is implausibly high, or that does not come from its owner', () => {
    const t = opened();
    const announce = (from: string, round: number) =>
      t.send(`${from}→B`, 'leader', 'proposer', { kind: 'opened', ballot: { round, node: 'E' }, next: 0, commit: 0, time: 0 } as never);
    announce('E', IMPLAUSIBLE_ROUND);
    announce('D', 2);
    const x = t.submit('B', 'x');
    t.deliver('B→A,C,D', 'fastPropose').deliver('A,C,D→B', 'fastAccepted');
    expect(t.outcome(x)).toBe(4);
  });

  test('does not return to a closed ballot or a taken slot because of a late message', () => {
    const t = opened();
    const before = { round: 1, node: 'A' };
    t.trigger('A', 'leader', { kind: 'fallBack', ballot: before, reason: 'told so' } as never).runFor(100);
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

  test('sends commands only to the leader once the announcements of the open ballot stop', () => {
    const t = opened().mute('A→B', 'opened').runFor(250);
    t.submit('B', 'x');
    expect(t.onWire('B→*')).toEqual(['B→A request']);
  });
});

describe('a fast proposal', () => {
  test("carries the coordinator's log time, not the proposer's wall clock", () => {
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
  test('completes if it waits for a slot whose proposer has crashed', () => {
    const t = opened();
    t.submit('B', 'x');
    // The coordinator receives neither the proposal nor the vote. But C, which confirms its leadership, has voted.
    t.deliver('B→C', 'fastPropose').crash('B').lose('*→*');
    const read = t.query('D');
    t.runFor(1000);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });

  test('does not make the coordinator drop a proposal that no acceptor has received', () => {
    const apart = topology({ A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], ...LEADER_AND_LEARNER });
    const t = ScriptedCluster.withLeader('L', ['P'], { topology: apart, protocol: fastPaxosLog() }).runFor(200);
    // P leaves a gap, as if it had seen votes in the earlier slots.
    t.send('P→P', 'learner', 'proposer', { kind: 'taken', ballot: { round: 1, node: 'L' }, next: 9 } as never);
    const x = t.submit('P', 'x');
    t.deliver('P→L', 'fastPropose').lose('P→*').query('P');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(2);
  });

  test('sees a chosen entry even if none of its voters confirms the read', () => {
    const acceptors = { A: ['acceptor'], B: ['acceptor'], C: ['acceptor'], D: ['acceptor'], E: ['acceptor'] };
    const learning = ['proposer', 'learner'];
    const log = fastPaxosLog();
    const quorums = fastCounts({ phase1: 4, phase2: 2, fast: 4 });
    const t = ScriptedCluster.withLeader('L', ['P', 'Q'], {
      topology: topology({ ...acceptors, L: ['leader'], P: learning, Q: learning }),
      protocol: { ...log, quorumsOf: (members) => log.quorumsOf(members, quorums) },
    }).runFor(200);
    t.trigger('L', 'leader', { kind: 'fallBack', ballot: { round: 1, node: 'L' }, reason: 'told so' } as never).deliverAll();
    const x = t.submit('P', 'x');
    t.deliver('P→L', 'fastPropose').deliver('L→A,B', 'accept').deliver('A,B→L', 'accepted').deliver('L→P', 'decided');
    expect(t.outcome(x)).toBe(3);
    t.lose('*→*').wait(51).deliver('L→C,D', 'any').lose('*→*');
    const read = t.query('Q');
    t.deliver('Q→L', 'synod:readIndexRequest')
      .deliver('L→C,D', 'heartbeat')
      .deliver('C,D→L', 'synod:heartbeatAck')
      .deliver('L→Q', 'readIndex');
    expect(t.outcome(read)).toBeUndefined();
    t.runFor(500);
    expect(t.outcome(read)).toEqual(expect.arrayContaining(['x']));
  });
});
