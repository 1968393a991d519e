import { expect, test } from 'vitest';
import { LockTable } from '../../packages/coordination/src/lock-table.js';
import { ReleasedBuild } from './released-build.js';

const released: { LockTable: typeof LockTable } = await import(
  ReleasedBuild.of('be8dbbf7a').url('packages/coordination/dist/lock-table.js').href
);

const historyOf = (table: LockTable) => {
  const [lock, at] = ['job/cleanup', { index: 0, time: 1000 }];
  const results = [
    table.apply({ do: 'acquire', lock, holder: 'a/1', lease: 100, run: 1000 }, at),
    table.apply({ do: 'renew', lock, token: 1, lease: 100, outcome: { hasFailed: false } }, at),
    table.apply({ do: 'release', lock, token: 1, run: 1000, outcome: { hasFailed: true, nextInMs: 60_000 } }, at),
  ];
  return { results, snapshot: [...table.snapshot()] };
};

test('before log format 11, commands with outcomes give the results and the snapshot of 0.13', () => {
  const table = new LockTable();
  table.legacyReplay.setFormat(10);
  expect(historyOf(table)).toEqual(historyOf(new released.LockTable()));
  expect(table.jobStatuses()).toBeUndefined();
});
