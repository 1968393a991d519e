import { lockTable, type QueueCommand } from '@synod/coordination';
import { stateMachine } from '@synod/core';
import { simulateUpgrade, type UpgradeSimulationOptions } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { byTier, FIRST_SEED } from '../support/tier.js';
import { A_DAY_BEFORE } from './lock-history.js';

/** Positions and tokens are guessed. Early in a history, most guesses match an existing one. */
const command: UpgradeSimulationOptions['command'] = (random): QueueCommand => {
  const lock = random.pick(['x', 'y', 'job']);
  const number = random.between(1, 60);
  const [lease, place] = [random.between(50, 800), random.between(50, 800)];
  const acquire = { do: 'acquire', lock, holder: random.pick(['a', 'b', 'c']), lease } as const;
  return random.pick<QueueCommand>([
    acquire,
    { ...acquire, place },
    { ...acquire, place },
    { ...acquire, place, run: A_DAY_BEFORE + random.between(1, 100) },
    { do: 'renew', lock, token: number, lease },
    { do: 'release', lock, token: number },
    { do: 'release', lock, token: number, run: A_DAY_BEFORE + random.between(1, 100) },
    { do: 'stay', places: [[lock, [number, number + 1]]] },
    { do: 'leave', lock, place: number },
  ]);
};

test('replicas with and without wait queues never diverge during a rolling upgrade', async () => {
  const released = stateMachine(() => new LockTable());
  const runs = byTier(20, 80);
  expect(
    await simulateUpgrade(released, lockTable(), {
      command,
      seed: FIRST_SEED,
      runs,
      duration: 4_000,
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    }),
  ).toEqual({ verdict: 'passed', seed: FIRST_SEED + runs - 1 });
});
