import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { LogTruncationPolicy } from '../../../../../packages/core/src/consensus/multi-paxos/leader/log-truncation-policy.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

const MIB = 1 << 20;

describe('the truncation point', () => {
  test('is the slot that enough learners hold in durable snapshots, less the tail', () => {
    const truncation = new LogTruncationPolicy(['a', 'b', 'c'], 2, 10, MIB);
    truncation.snapshotted('a', 100);
    expect(truncation.below).toBe(0);
    truncation.snapshotted('b', 50);
    expect(truncation.below).toBe(40);
    truncation.snapshotted('c', 80);
    expect(truncation.below).toBe(70);
  });

  test('never decreases, counts each learner once, and ignores non-members', () => {
    const truncation = new LogTruncationPolicy(['a', 'b', 'c'], 2, 10, MIB);
    truncation.snapshotted('a', 100);
    truncation.snapshotted('a', 200);
    truncation.snapshotted('client', 200);
    expect(truncation.below).toBe(0);
    truncation.snapshotted('b', 100);
    truncation.snapshotted('b', 20);
    expect(truncation.below).toBe(90);
  });

  test('does not go back after a late progress report, nor beyond the slots that the leader knows to be chosen', () => {
    const truncation = new LogTruncationPolicy(['a', 'b'], 2, 0, MIB);
    const reports = [
      ['a', 50],
      ['b', 40],
      ['a', 20],
      ['b', 60],
    ] as const;
    for (const [node, next] of reports) truncation.snapshotted(node, next);
    expect(truncation.below).toBe(50);
    truncation.limitTo(() => 30);
    expect(truncation.below).toBe(30);
  });

  test('is computed again from the snapshots of the new learners after a membership change', () => {
    const truncation = new LogTruncationPolicy(['a', 'b', 'c'], 2, 0, MIB);
    for (const [node, next] of Object.entries({ a: 100, b: 100, c: 50 })) truncation.snapshotted(node, next);
    const belowWith = (learners: string, needed: number): number => {
      truncation.setLearners({ learners: [...learners], needed });
      return truncation.below;
    };
    expect([truncation.below, belowWith('acd', 2), belowWith('abcde', 3), belowWith('ade', 2)]).toEqual([100, 50, 50, 0]);
  });

  test('does not move back after the tail has been truncated', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 10, MIB);
    truncation.snapshotted('a', 100);
    truncation.truncateTail();
    truncation.snapshotted('a', 101);
    expect(truncation.below).toBe(100);
  });

  test('leaves a learner behind if that needs a truncated slot, or has executed nothing although a snapshot exists', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 10, MIB);
    const areBehind = (snapshotEnd: number, ...applied: number[]): boolean[] => {
      truncation.snapshotted('a', snapshotEnd);
      return applied.map((next) => truncation.isBelowTail(next));
    };
    expect([areBehind(0, 0), areBehind(5, 0, 1), areBehind(50, 39, 40)]).toEqual([[false], [true, false], [true, false]]);
  });

  test('counts the newest slot once if it alone is proposed again', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 2, 100 * MIB);
    for (const slot of [0, 1, 2, 2]) truncation.proposed(slot, MIB);
    expect([truncation.bytes, truncation.bytesFrom(1)]).toEqual([3 * MIB, 2 * MIB]);
  });

  test('accounts for proposals however small they are', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 10, 16 * MIB);
    for (let slot = 0; slot < 1000; slot++) truncation.proposed(slot, 100);
    expect(truncation.bytes).toBe(100_000);
  });

  test('is 0 while the log is shorter than the tail', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 1000, MIB);
    truncation.snapshotted('a', 100);
    expect(truncation.below).toBe(0);
  });

  test('measures the bytes that are proposed and not yet truncated', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 2, 100 * MIB);
    for (let slot = 0; slot < 20; slot++) truncation.proposed(slot, MIB);
    expect(truncation.bytes).toBe(20 * MIB);
    truncation.snapshotted('a', 12);
    expect(truncation.bytes).toBe(10 * MIB);
  });

  test('counts a slot once, however often a leader that leads again proposes it', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 2, 100 * MIB);
    for (let slot = 0; slot < 20; slot++) truncation.proposed(slot, MIB);
    for (let again = 0; again < 3; again++) for (let slot = 15; slot < 22; slot++) truncation.proposed(slot, MIB);
    expect(truncation.bytes).toBe(22 * MIB);
    truncation.snapshotted('a', 20);
    expect(truncation.bytes).toBe(4 * MIB);
    for (let slot = 10; slot < 22; slot++) truncation.proposed(slot, MIB);
    expect(truncation.bytes).toBe(4 * MIB);
  });

  test('leaves a tail of few slots if they are large, so memory follows the stored bytes and not the written bytes', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 1000, 320 * MIB);
    for (let slot = 0; slot < 3000; slot++) {
      truncation.proposed(slot, MIB);
      if (slot % 64 === 63) truncation.snapshotted('a', slot + 1);
      expect(truncation.bytes).toBeLessThanOrEqual((10 + 64) * MIB);
    }
    expect(truncation.below).toBe(2944 - 10);
  });

  test('includes the tail if that alone would fill the log: a leader must not refuse commands forever while it could truncate', () => {
    const truncation = new LogTruncationPolicy(['a'], 1, 1000, 16 * MIB);
    for (let slot = 0; slot < 12; slot++) truncation.proposed(slot, MIB);
    truncation.snapshotted('a', 10);
    expect(truncation.below).toBe(10);
    expect(truncation.bytes).toBe(2 * MIB);
  });
});

describe('an acceptor that has truncated slots for a later leader', () => {
  // Setting `newcomers` enables all invariants.
  const setting = {
    topology: colocated(['A', 'B', 'C', 'D', 'E']),
    options: { snapshot: { slots: 10, bytes: 600 }, tail: 3 },
    newcomers: [],
  };

  /** Partitions the leader A, whose Accept of x to B is delayed. E then chooses other commands with C and D, which truncate them. */
  const deposed = (t: ScriptedCluster): { x: number; late: ReturnType<ScriptedCluster['hold']> } => {
    t.wait(410).lose('*→*');
    const x = t.submit('A', 'x');
    const late = t.hold('A→B', 'accept');
    expect(late).toHaveLength(1);
    t.lose('*→*').elect('E', 'C', 'D').deliverAll('C', 'D', 'E').lose('*→*');
    for (let i = 0; i < 40; i++) {
      t.submit('E', `command ${i}`);
      t.deliverAll('C', 'D', 'E').lose('*→*');
    }
    expect(t.commit().deliverAll('C', 'D', 'E').gauges('C', 'acceptor').truncatedBelow).toBeGreaterThan(20);
    return { x, late };
  };

  const expectUnchosen = (t: ScriptedCluster, x: number): void => {
    expect(t.leads('A')).toBe(false);
    expect([t.outcome(x), t.applied('A')]).toEqual([undefined, ['hello from A']]);
  };

  test('does not acknowledge the proposals of an earlier leader in these slots', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], setting);
    const { x, late } = deposed(t);
    // B receives only one heartbeat from E, which requests no reply.
    t.submit('E', 'last');
    t.deliverAll('C', 'D', 'E').lose('*→*').commit().deliver('E→B', 'heartbeat').lose('*→*').release(late).deliverAll('A', 'B');
    expectUnchosen(t, x);
  });

  test('votes for an earlier leader if it only started above the truncation point of the others: that is one vote', () => {
    const t = new ScriptedCluster(setting);
    const questions = t.hold('B→*', 'enrol');
    t.mute('B→*', 'enrol').form().heal().elect('A', 'C', 'D', 'E').deliverAll();
    t.submit('A', 'hello from A');
    t.deliverAll().commit().deliverAll().sendLogTime('A');
    const { x, late } = deposed(t);
    t.release(questions).deliverPending('*→B', 'enrolled');
    expect([t.gauges('B', 'acceptor').formed, t.leads('A')]).toEqual([true, true]);
    t.release(late).deliver('B→A', 'accepted').deliverAll('A');
    expect(t.gauges('B', 'acceptor')).toMatchObject({ promised: '1.A', truncatedBelow: t.gauges('C', 'acceptor').truncatedBelow });
    expect([t.outcome(x), t.applied('A')]).toEqual([undefined, ['hello from A']]);
  });
});
