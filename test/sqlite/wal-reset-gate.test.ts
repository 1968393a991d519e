import { expect, test } from 'vitest';
import { WalResetGate } from '../../packages/sqlite/dist/wal-reset-gate.js';

const walOf = (walFrames: number, resetsAt: number) => {
  const wal = {
    walFrames,
    attempts: 0,
    checkpointNow: () => {
      if (++wal.attempts === resetsAt) wal.walFrames = 0;
    },
  };
  return wal;
};

test('snapshots pass at once while the WAL is short, and after its reset while it is long', async () => {
  const [short, long] = [walOf(8000, 1), walOf(1e6, 3)];
  await new WalResetGate(short).waitUntilOpen(600_000);
  const gate = new WalResetGate(long);
  await Promise.all([gate.waitUntilOpen(600_000), gate.waitUntilOpen(600_000)]);
  expect([short.attempts, long.attempts]).toEqual([0, 3]);
});

test('after a long snapshot has outlasted the wait, others pass until the WAL has doubled', async () => {
  const wal = walOf(8192, Number.POSITIVE_INFINITY);
  const gate = new WalResetGate(wal);
  await gate.waitUntilOpen(600_000);
  Object.assign(wal, { walFrames: 16_000, attempts: 0 });
  await gate.waitUntilOpen(600_000);
  expect(wal.attempts).toBe(0);
  wal.walFrames = 16_384;
  const passed = gate.waitUntilOpen(600_000);
  wal.walFrames = 0;
  await passed;
  expect(wal.attempts).toBe(1);
});
