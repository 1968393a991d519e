import { describe, expect, test } from 'vitest';
import { PendingTransfer } from '../../../../../packages/core/src/consensus/multi-paxos/leader/election/pending-transfer.js';
import { LagDetector } from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/lag-detector.js';

describe('a learner', () => {
  /** Each step: at that time everything below `commit` is known to be chosen, and below `next` executed. */
  const after = (...steps: readonly (readonly [at: number, commit: number, next: number])[]): boolean => {
    const lateness = new LagDetector();
    for (const [at, commit, next] of steps) lateness.update(commit, next, at);
    return lateness.isLagging;
  };

  test('that has just started is behind until it has executed what was chosen before', () => {
    expect(after([0, 10, 3])).toBe(true);
    expect(after([0, 10, 3], [50, 12, 10])).toBe(false);
    expect(after([0, 10, 10])).toBe(false);
  });

  test('is behind as soon as it hears a leader that has chosen much more, and not for a little', () => {
    const hears = (commit: number): boolean => {
      const lateness = new LagDetector();
      lateness.update(1, 1, 0);
      lateness.checkLeaderCommit(commit, 1, 0);
      lateness.update(commit, 1, 10);
      return lateness.isBehind(10);
    };
    expect([hears(600), hears(3)]).toEqual([true, false]);
  });

  test('keeps up if it is always a little behind, and no longer if that takes over a second', () => {
    const busy = [0, 100, 200, 300, 400].map((at) => [at, at + 10, at] as const);
    expect(after(...busy)).toBe(false);
    expect(after(...busy, [1300, 1310, 401])).toBe(false);
    expect(after(...busy, [1500, 1510, 402])).toBe(true);
  });

  test('that reaches an old mark late is still behind, and keeps up once it reaches a new one soon', () => {
    const late = [
      [0, 100, 0],
      [5000, 200, 100],
    ] as const;
    expect(after(...late)).toBe(true);
    expect(after(...late, [5500, 210, 200])).toBe(false);
  });

  test('does not count as caught up for reaching a commit index from before it heard the leader', () => {
    const lateness = new LagDetector();
    lateness.update(10, 5, 0);
    lateness.checkLeaderCommit(600, 5, 10);
    lateness.update(600, 10, 20);
    expect(lateness.isBehind(20)).toBe(true);
  });

  test.each([
    [300, 300],
    [30_000, 2000],
  ])('that was behind for %d ms must keep up for %d ms', (took, probation) => {
    const lateness = new LagDetector();
    lateness.checkLeaderCommit(600, 0, 0);
    lateness.update(600, 600, took);
    expect([lateness.isBehind(took + probation - 1), lateness.isBehind(took + probation)]).toEqual([true, false]);
  });

  test('that has only replayed its own log is ready at once', () => {
    const lateness = new LagDetector();
    lateness.update(600, 0, 0);
    lateness.update(600, 600, 500);
    expect(lateness.isBehind(500)).toBe(false);
  });
});

describe('a node that is to lead', () => {
  const asked = { kind: 'handOver', to: 'b', within: 4000, otherwise: 'stay' } as const;

  test('has executed what was chosen when it was asked, and said so since', () => {
    const awaited = new PendingTransfer({ commit: 10 }, asked, 1000);
    expect(awaited.isCaughtUp({ applied: 9, at: 1005 }, 1005)).toBe(false);
    expect(awaited.isCaughtUp({ applied: 10, at: 1005 }, 1005)).toBe(true);
    expect(awaited.isCaughtUp({ applied: 10, at: 900 }, 1005)).toBe(false);
    expect(awaited.isCaughtUp(undefined, 1005)).toBe(false);
  });

  test('counts by its last report if its version does not answer', () => {
    const awaited = new PendingTransfer({ commit: 10 }, asked, 1000);
    expect(awaited.isCaughtUp({ applied: 10, at: 900 }, 1300)).toBe(true);
    expect(awaited.isCaughtUp({ applied: 9, at: 900 }, 1300)).toBe(false);
  });

  test('must have more the longer it takes, since more is chosen meanwhile', () => {
    const leading = { commit: 10 };
    const awaited = new PendingTransfer(leading, asked, 0);
    leading.commit = 500;
    awaited.advanceGoal(600);
    awaited.advanceGoal(1200);
    expect(awaited.isCaughtUp({ applied: 10, at: 1200 }, 1200)).toBe(false);
    expect(awaited.isCaughtUp({ applied: 500, at: 1200 }, 1200)).toBe(true);
  });
});
