import { describe, expect, test } from 'vitest';
import { LagDetector } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/lag-detector.js';

describe('lag detection: a learner', () => {
  /** Each step gives a time, the known commit index and the executed position. */
  const after = (...steps: readonly (readonly [at: number, commit: number, next: number])[]): boolean => {
    const detector = new LagDetector();
    for (const [at, commit, next] of steps) detector.update(commit, next, at);
    return detector.isLagging;
  };

  test('that has just started is behind until it has executed what was chosen before', () => {
    expect(after([0, 10, 3])).toBe(true);
    expect(after([0, 10, 3], [50, 12, 10])).toBe(false);
    expect(after([0, 10, 10])).toBe(false);
  });

  test('is not lagging while it trails slightly, but is once it needs over a second to reach a commit index', () => {
    const busy = [0, 100, 200, 300, 400].map((at) => [at, at + 10, at] as const);
    expect(after(...busy)).toBe(false);
    expect(after(...busy, [1300, 1310, 401])).toBe(false);
    expect(after(...busy, [1500, 1510, 402])).toBe(true);
  });

  test('that reaches an old commit index late is still lagging, until it reaches a newer one promptly', () => {
    const late = [
      [0, 100, 0],
      [5000, 200, 100],
    ] as const;
    expect(after(...late)).toBe(true);
    expect(after(...late, [5500, 210, 200])).toBe(false);
  });

  test('does not count as caught up for reaching a commit index that predates the finding that it lags', () => {
    const detector = new LagDetector();
    detector.update(10, 5, 0);
    detector.markLagging(600, 10);
    detector.update(600, 10, 20);
    expect(detector.isBehind(20)).toBe(true);
  });

  test('that was found lagging has caught up only once it reaches the highest commit index of such a finding', () => {
    const detector = new LagDetector();
    detector.update(10, 5, 0);
    for (const commit of [600, 300]) detector.markLagging(commit, 0);
    const isLaggingAt = (commit: number, next: number): boolean => {
      detector.update(commit, next, 10);
      return detector.isLagging;
    };
    expect([isLaggingAt(600, 300), isLaggingAt(700, 600)]).toEqual([true, false]);
  });

  test('is lagging if it takes over a second to reach a commit index, however often it is checked meanwhile', () => {
    expect(after([0, 0, 0], [0, 100, 0], [600, 100, 10], [1200, 100, 20])).toBe(true);
  });

  test('that has caught up does not count as lagging after an idle period', () => {
    expect(after([0, 10, 10], [5000, 11, 10])).toBe(false);
  });

  test('that falls behind again gets a probation for only the new lag', () => {
    const detector = new LagDetector();
    for (const [since, commit] of [
      [0, 10],
      [9000, 20],
    ] as const) {
      detector.markLagging(commit, since);
      detector.update(commit, commit, since + 100);
    }
    expect([9199, 9200].map((now) => detector.isBehind(now))).toEqual([true, false]);
  });

  test.each([
    [300, 300],
    [30_000, 2000],
  ])('that was behind for %d ms must keep up for %d ms', (took, probation) => {
    const detector = new LagDetector();
    detector.markLagging(600, 0);
    detector.update(600, 600, took);
    expect([detector.isBehind(took + probation - 1), detector.isBehind(took + probation)]).toEqual([true, false]);
  });

  test('has a mere backlog only if it has kept up through its probation, and has not lacked entries since', () => {
    const detector = new LagDetector();
    const hasBacklogAt = (at: number, commit: number, next: number): boolean => {
      detector.update(commit, next, at);
      return detector.hasBacklog(at);
    };
    const replay = [hasBacklogAt(0, 5, 5), hasBacklogAt(10, 600, 5), hasBacklogAt(3000, 600, 300), hasBacklogAt(6000, 600, 600)];
    const relapse = [hasBacklogAt(7000, 700, 600), hasBacklogAt(9000, 700, 650), hasBacklogAt(10_000, 700, 700)];
    expect([...replay, ...relapse]).not.toContain(true);
    expect([hasBacklogAt(12_000, 900, 700), hasBacklogAt(15_000, 900, 800), detector.isLagging]).toEqual([false, true, true]);
    detector.markLagging(900, 15_000);
    expect(detector.hasBacklog(15_000)).toBe(false);
  });

  test('that has only replayed its own log is ready at once', () => {
    const detector = new LagDetector();
    detector.update(600, 0, 0);
    detector.update(600, 600, 500);
    expect(detector.isBehind(500)).toBe(false);
  });
});
