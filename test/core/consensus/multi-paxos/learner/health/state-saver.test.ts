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
  const repair = { mayDiscard: false };
  return {
    disk,
    repair,
    health: replica.health,
    saver: new StateSaver(
      healthContext,
      { estimate: STATE_BYTES, next: 0, isDiskSpaceLow: false },
      { onAttemptEnded: ignore, awaitsRound: () => false, mayDiscard: () => repair.mayDiscard },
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

test('a state that cannot be saved may be replaced only while a repair allows its loss, however many repairs have failed', () => {
  const { health, repair, saver } = saverWith(0);
  health.report({ kind: 'split' });
  const mayReplace = [false, false, true, false].map((mayDiscard) => {
    repair.mayDiscard = mayDiscard;
    saver.retryNow();
    return saver.prepare();
  });
  expect(mayReplace).toEqual([false, false, true, false]);
});

test('the permission to discard a state ends with its repair', () => {
  const { health, repair, saver } = saverWith(0);
  health.report({ kind: 'split' });
  repair.mayDiscard = true;
  saver.prepare();
  saver.onSaveRetryTimer();
  expect(saver.isPending).toBe(false);
  repair.mayDiscard = false;
  expect(saver.isPending).toBe(true);
});

test('each repair tries again to save a state that an earlier one was allowed to discard', () => {
  const { disk, health, repair, saver } = saverWith(0);
  health.report({ kind: 'split' });
  repair.mayDiscard = true;
  for (const freeBytes of [0, 4 * STATE_BYTES]) {
    disk.freeBytes = freeBytes;
    saver.retryNow();
    expect(saver.prepare()).toBe(true);
  }
  expect(disk.files).toBe(1);
});
