import { expect, test } from 'vitest';
import type { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { StateSaver } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/state-saver.js';
import type { StateArchive } from '../../../../../../packages/core/src/replication/divergence/state-archive.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';

const STATE_BYTES = 1000;

/** Returns the saver of a replicated value, and the disk that its files fill. */
const saverWith = (freeBytes: number) => {
  const disk = { freeBytes, files: 0 };
  const archive: StateArchive = {
    isAvailable: true,
    *save() {
      yield* [];
      disk.freeBytes -= STATE_BYTES;
      return `file ${++disk.files}`;
    },
  };
  const replica = { archive, next: 7, isValue: true, health: new ReplicaHealth({ next: 7, time: 1 }) };
  const ignore = (): void => {};
  const context = {
    freeBytes: () => disk.freeBytes,
    now: () => 1,
    wallClock: () => 1,
    logger: { info: ignore, warn: ignore, error: ignore },
  };
  const healthContext = { replica, context, effects: { startTimer: ignore } } as unknown as HealthContext;
  const repair = { isRunning: false };
  return {
    disk,
    repair,
    health: replica.health,
    saver: new StateSaver(
      healthContext,
      { estimate: STATE_BYTES, next: 0, isDiskSpaceLow: false },
      { onAttemptEnded: ignore, awaitsRound: () => false, isCopyRequested: () => repair.isRunning },
    ),
  };
};

test.each([
  [2.5, 0],
  [4.5, 1],
])('with room for %d states, ordinary catch-ups save %i, and leave room for a disputed one', (states, saved) => {
  const { disk, health, saver } = saverWith(states * STATE_BYTES);
  for (let i = 0; i < 3; i++) {
    expect(saver.prepare()).toBe(true);
    saver.beforeInstall();
  }
  expect(disk.files).toBe(saved);
  health.report({ kind: 'split' });
  expect([saver.prepare(), disk.files]).toEqual([true, saved + 1]);
});

test.each([
  ['discards', 'while it runs', true],
  ['keeps', 'after it has ended', false],
])("a replica that the operator's repair has reached %s a state that it fails to save again %s", (_, __, isRunning) => {
  const { health, repair, saver } = saverWith(0);
  health.report({ kind: 'split' });
  expect(saver.prepare()).toBe(false);
  saver.allowDiscard();
  repair.isRunning = isRunning;
  expect(saver.prepare()).toBe(isRunning);
});

test('each repair tries again to save a state that an earlier one was allowed to discard', () => {
  const { disk, health, repair, saver } = saverWith(0);
  health.report({ kind: 'split' });
  saver.prepare();
  repair.isRunning = true;
  for (const freeBytes of [0, 4 * STATE_BYTES]) {
    disk.freeBytes = freeBytes;
    saver.allowDiscard();
    expect(saver.prepare()).toBe(true);
  }
  expect(disk.files).toBe(1);
});
