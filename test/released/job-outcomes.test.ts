import { expect, test } from 'vitest';
import { LockTable } from '../../packages/coordination/src/lock-table.js';

/** The snapshot that release 0.13 takes after the commands below. */
const SNAPSHOT = '950102c2909192ab6a6f622f636c65616e7570de0003a372756ecd03e8a26174cd03e8a46e6f6465a161';

test('in a log of format 10, commands with outcomes replay with the results and the snapshot of 0.13', () => {
  const table = new LockTable();
  table.legacyReplay.setFormat(10);
  const [lock, at] = ['job/cleanup', { index: 0, time: 1000 }];
  expect([
    table.apply({ do: 'acquire', lock, holder: 'a/1', lease: 100, run: 1000 }, at),
    table.apply({ do: 'renew', lock, token: 1, lease: 100, outcome: { hasFailed: false } }, at),
    table.apply({ do: 'release', lock, token: 1, run: 1000, outcome: { hasFailed: true, nextInMs: 60_000 } }, at),
  ]).toEqual([{ is: 'granted', token: 1 }, { is: 'renewed' }, { is: 'released' }]);
  expect(Buffer.concat([...table.snapshot()]).toString('hex')).toBe(SNAPSHOT);
  expect(table.jobStatuses()).toBeUndefined();
});
