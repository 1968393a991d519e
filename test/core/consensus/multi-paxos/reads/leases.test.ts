import { colocated, multiPaxos } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { DEFAULTS, withDefaults } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { ScriptedCluster } from '../../scripted-cluster.js';
import { AcceptorBench, addressOf, ballotOf } from '../../synod.js';

const LEASE = { reads: 'lease' } as const;
/** With the defaults, ms: as long as an acceptor grants one, and as a leader counts on it. */
const GRANTED = 400;
const HELD = (400 * 0.95) / 1.05;

const askLease = (acceptor: AcceptorBench, ballot: string, asked = 0) =>
  acceptor.tell({ kind: 'askLease', ballot: ballotOf(ballot), asked, lasts: GRANTED }, addressOf(ballotOf(ballot).node, 'leader'));
const endLease = (acceptor: AcceptorBench, ballot: string) => acceptor.tell({ kind: 'endLease', ballot: ballotOf(ballot) });
const supports = (acceptor: AcceptorBench, node: string): unknown => {
  const [answer] = acceptor.tell({ kind: 'probe', nonce: 0, silence: 0 }, addressOf(node, 'leader'));
  return answer && 'silent' in answer && answer.silent;
};

describe('an acceptor that has granted a lease', () => {
  test('promises no other node before that is over by its clock, and supports none', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('1.A');
    expect(askLease(acceptor, '1.A', 7)).toEqual([{ kind: 'leaseGranted', ballot: ballotOf('1.A'), asked: 7 }]);
    acceptor.now += GRANTED - 1;
    expect(acceptor.prepare('2.B')).toEqual([]);
    expect(supports(acceptor, 'B')).toBe(false);
    expect(acceptor.accept('1.A', 0, ['x'])).toMatchObject([{ kind: 'accepted' }]);
    acceptor.now += 1;
    expect(supports(acceptor, 'B')).toBe(true);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });

  test('promises the same node, which leads no more if it stands again', () => {
    const acceptor = new AcceptorBench('a1');
    askLease(acceptor, '1.A');
    expect(supports(acceptor, 'A')).toBe(true);
    expect(acceptor.prepare('2.A')).toMatchObject([{ kind: 'promise' }]);
    expect(acceptor.prepare('3.B')).toEqual([]);
  });

  test('promises others at once if the leader gives it back, and not by a late word of an earlier one', () => {
    const acceptor = new AcceptorBench('a1');
    askLease(acceptor, '1.A');
    // Others have promised B meanwhile: so the lease of A is over.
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
      acceptor.now += GRANTED - 1;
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
  /** Time goes by, and all is delivered, until A asks for a lease; that lies on the wire. */
  const untilAsked = (t: ScriptedCluster): ScriptedCluster => {
    t.deliverAll();
    for (let ms = 0; ms < 1000 && !t.onWire().includes('A→B askLease'); ms++) t.deliverAll().wait(1);
    expect(t.onWire()).toContain('A→B askLease');
    return t;
  };
  /** A leads, and its last lease was asked for in this moment. */
  const leased = () => untilAsked(ScriptedCluster.withLeader('A', ['A', 'B'], { options: LEASE })).deliverAll();

  test('answers reads without a message', () => {
    const t = leased();
    const read = t.query('A');
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B']);
    expect(t.onWire()).toEqual([]);
  });

  test('asks a quorum again once its clock says that it may be over', () => {
    const t = leased().cut('*→A', 'A→*');
    t.wait(HELD - 1);
    expect(t.outcome(t.query('A'))).toEqual(['hello from A', 'hello from B']);
    t.wait(2);
    expect(t.outcome(t.query('A'))).toBeUndefined();
  });

  test('counts it from when it asked, however long the answer took', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { options: LEASE }).mute('*→A', 'leaseGranted').runFor(GRANTED);
    expect(t.outcome(t.query('A'))).toBeUndefined();
    const granted = untilAsked(t.deliverAll().heal()).deliver('A→B', 'askLease').hold('B→A', 'leaseGranted');
    t.cut('A→*', '*→A').lose('*→*').wait(200).release(granted);
    expect(t.outcome(t.query('A'))).toEqual(['hello from A']);
    t.wait(HELD - 200);
    expect(t.outcome(t.query('A'))).toBeUndefined();
  });

  test('tells another node from which index on its learner may answer, and the acceptor there that all of that is chosen', () => {
    const t = leased();
    const x = t.submit('A', 'x');
    t.deliver('A→C', 'accept').deliver('C→A', 'accepted');
    t.deliver('A→B', 'accept').lose('B→A');
    expect(t.outcome(x)).toBeDefined();
    const read = t.query('B');
    t.deliver('B→A', 'read').deliver('A→B');
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B', 'x']);
  });

  test('has none, and asks for each read, where acceptors know no leases', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { options: LEASE }).mute('*→*', 'askLease', 'leaseGranted');
    t.wait(GRANTED).deliverAll().wait(60).deliverAll();
    const read = t.query('A');
    expect(t.outcome(read)).toBeUndefined();
    t.deliverAll();
    expect(t.outcome(read)).toEqual(['hello from A']);
  });

  test('gives it back when it leads no more, so that another can at once', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: LEASE, newcomers: ['D'], topology: colocated(['A', 'B', 'C']) });
    const change = t.changeMembers('B', { remove: ['A'] });
    let released = false;
    for (let i = 0; i < 400 && !(t.leads('B') || t.leads('C')); i++) {
      t.wait(5);
      released ||= t.onWire().includes('A→B endLease');
      t.deliverAll();
    }
    expect(released).toBe(true);
    t.runFor(500);
    expect(t.outcome(change)).toBe('done');
  });
});

describe('the options of leases', () => {
  test('name what they may be', () => {
    expect(() => multiPaxos({ reads: 'quickly' as 'lease' })).toThrow('reads is "quickly"; it must be "index" or "lease"');
    expect(() => withDefaults({ ...LEASE, clockDrift: 0.9 })).toThrow(/clockDrift is 0.9; it must be far enough below 1 that a lease/);
    expect(withDefaults({ clockDrift: 0.9 }).reads).toBe('index');
  });

  test('are refused where others than the leader decide', () => {
    expect(() => fastPaxos(LEASE)).toThrow('reads is "lease"; it must be "index", because commands can be chosen without the leader');
  });
});
