import { colocated, multiPaxos } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { DEFAULTS, withDefaults } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { AcceptorBench } from '../../../acceptor-bench.js';
import { addressOf, ballotOf } from '../../../fixtures.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const LEASE = { reads: 'lease' } as const;
/** How long an acceptor grants a lease with the default options, and how long the leader relies on it. */
const GRANTED_MS = 400;
const HELD_MS = (400 * 0.95) / 1.05;

const askLease = (acceptor: AcceptorBench, ballot: string, asked = 0) =>
  acceptor.receive(
    { kind: 'synod:leaseRequest', ballot: ballotOf(ballot), asked, lasts: GRANTED_MS },
    addressOf(ballotOf(ballot).node, 'leader'),
  );
const endLease = (acceptor: AcceptorBench, ballot: string) => acceptor.receive({ kind: 'synod:leaseRelease', ballot: ballotOf(ballot) });
const supports = (acceptor: AcceptorBench, node: string): unknown => {
  const [answer] = acceptor.receive({ kind: 'probe', nonce: 0, silence: 0 }, addressOf(node, 'leader'));
  return answer && 'silent' in answer && answer.silent;
};

describe('an acceptor that has granted a lease', () => {
  test('neither promises nor supports another node until the lease expires on its own clock', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('1.A');
    expect(askLease(acceptor, '1.A', 7)).toEqual([{ kind: 'leaseGranted', ballot: ballotOf('1.A'), asked: 7 }]);
    acceptor.now += GRANTED_MS - 1;
    expect(acceptor.prepare('2.B')).toEqual([]);
    expect(supports(acceptor, 'B')).toBe(false);
    expect(acceptor.accept('1.A', 0, ['x'])).toMatchObject([{ kind: 'accepted' }]);
    acceptor.now += 1;
    expect(supports(acceptor, 'B')).toBe(true);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });

  test('promises a higher ballot of the lease holder, which stops leading when it campaigns again', () => {
    const acceptor = new AcceptorBench('a1');
    askLease(acceptor, '1.A');
    expect(supports(acceptor, 'A')).toBe(true);
    expect(acceptor.prepare('2.A')).toMatchObject([{ kind: 'promise' }]);
    expect(acceptor.prepare('3.B')).toEqual([]);
  });

  test('promises other nodes as soon as the holder releases the lease, but ignores a late release by an earlier leader', () => {
    const acceptor = new AcceptorBench('a1');
    askLease(acceptor, '1.A');
    // Other acceptors have promised B in the meantime, so the lease of A has expired.
    askLease(acceptor, '2.B');
    endLease(acceptor, '1.A');
    expect(acceptor.prepare('3.C')).toEqual([]);
    endLease(acceptor, '2.B');
    expect(acceptor.prepare('3.C')).toMatchObject([{ kind: 'promise' }]);
  });

  test('grants none below its promise', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('2.B');
    expect(askLease(acceptor, '1.A')).toMatchObject([{ kind: 'nack', promised: ballotOf('2.B') }]);
    expect(acceptor.prepare('3.C')).toMatchObject([{ kind: 'promise' }]);
  });

  test('honours it after a restart, which costs one record in all and is kept in checkpoints', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'without a learner', { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } });
    acceptor.prepare('1.A');
    const before = acceptor.records.length;
    for (let i = 0; i < 9; i++) askLease(acceptor, '1.A', i);
    expect(acceptor.records.length).toBe(before + 1);
    const honours = (): void => {
      acceptor.restart();
      expect(acceptor.prepare('2.B')).toEqual([]);
      acceptor.now += GRANTED_MS - 1;
      expect(acceptor.prepare('2.B')).toEqual([]);
    };
    honours();
    acceptor.accept('1.A', 0, ['x', 'y', 'z'], { commit: 0 });
    acceptor.accept('1.A', 3, [...'abcdefghij'], { commit: 3, truncate: 2 });
    expect(acceptor.checkpoint).toBeDefined();
    honours();
    acceptor.now += 1;
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });

  test('that never granted any promises at once after a restart', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('1.A');
    acceptor.restart();
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });
});

describe('a leader with a lease', () => {
  /** Runs the cluster until a lease request of A is pending. */
  const untilAsked = (t: ScriptedCluster): ScriptedCluster => {
    t.deliverAll();
    for (let ms = 0; ms < 1000 && !t.onWire().includes('A→B synod:leaseRequest'); ms++) t.deliverAll().wait(1);
    expect(t.onWire()).toContain('A→B synod:leaseRequest');
    return t;
  };
  /** Returns a cluster whose leader A has just renewed its lease. */
  const leased = () => untilAsked(ScriptedCluster.withLeader('A', ['A', 'B'], { options: LEASE })).deliverAll();

  test('answers reads without a message', () => {
    const t = leased();
    const read = t.query('A');
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B']);
    expect(t.onWire()).toEqual([]);
  });

  test('confirms reads with a quorum again once the lease may have expired on its clock', () => {
    const t = leased().cut('*→A', 'A→*');
    t.wait(HELD_MS - 1);
    expect(t.outcome(t.query('A'))).toEqual(['hello from A', 'hello from B']);
    t.wait(2);
    expect(t.outcome(t.query('A'))).toBeUndefined();
  });

  test('measures the lease from its request, however long the reply took', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { options: LEASE }).mute('*→A', 'leaseGranted').runFor(GRANTED_MS);
    expect(t.outcome(t.query('A'))).toBeUndefined();
    const granted = untilAsked(t.deliverAll().heal()).deliver('A→B', 'synod:leaseRequest').hold('B→A', 'leaseGranted');
    t.cut('A→*', '*→A').lose('*→*').wait(200).release(granted);
    expect(t.outcome(t.query('A'))).toEqual(['hello from A']);
    t.wait(HELD_MS - 200);
    expect(t.outcome(t.query('A'))).toBeUndefined();
  });

  test('sends the read index to another node, and the commit index to the acceptor there', () => {
    const t = leased();
    const x = t.submit('A', 'x');
    t.deliver('A→C', 'accept').deliver('C→A', 'accepted');
    t.deliver('A→B', 'accept').lose('B→A');
    expect(t.outcome(x)).toBeDefined();
    const read = t.query('B');
    t.deliver('B→A', 'synod:readIndexRequest').deliver('A→B');
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B', 'x']);
  });

  test('confirms each read with a quorum if the acceptors do not support leases', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { options: LEASE }).mute('*→*', 'synod:leaseRequest', 'leaseGranted');
    t.wait(GRANTED_MS).deliverAll().wait(60).deliverAll();
    const read = t.query('A');
    expect(t.outcome(read)).toBeUndefined();
    t.deliverAll();
    expect(t.outcome(read)).toEqual(['hello from A']);
  });

  test('releases it when it steps down, so that another node can lead immediately', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: LEASE, newcomers: ['D'], topology: colocated(['A', 'B', 'C']) });
    const change = t.changeMembers('B', { remove: ['A'] });
    let released = false;
    for (let i = 0; i < 400 && !(t.leads('B') || t.leads('C')); i++) {
      t.wait(5);
      released ||= t.onWire().includes('A→B synod:leaseRelease');
      t.deliverAll();
    }
    expect(released).toBe(true);
    t.runFor(500);
    expect(t.outcome(change)).toBe('done');
  });
});

describe('the options of leases', () => {
  test('are validated with messages that name the allowed values', () => {
    expect(() => multiPaxos({ reads: 'quickly' as 'lease' })).toThrow('reads is "quickly"; it must be "index" or "lease"');
    expect(() => withDefaults({ ...LEASE, clockDrift: 0.9 })).toThrow(/clockDrift is 0.9; it must be far enough below 1 that a lease/);
    expect(withDefaults({ clockDrift: 0.9 }).reads).toBe('index');
  });

  test('are rejected by a protocol that can choose commands without the leader', () => {
    expect(() => fastPaxos(LEASE)).toThrow('reads is "lease"; it must be "index", because commands can be chosen without the leader');
  });
});
