import { expect, test } from 'vitest';
import type { BatchOffloader } from '../../../packages/sqlite/dist/statements/batch-offloader.js';
import type { LocalReplica } from '../../../packages/sqlite/dist/statements/local-replica.js';
import { newTransactionState } from '../../../packages/sqlite/dist/statements/open-transaction.js';
import { TransactionSession } from '../../../packages/sqlite/dist/statements/transaction-session.js';
import { emptyResult } from '../../../packages/sqlite/dist/statements/values.js';

const JOIN = { sql: 'a join', values: new Uint8Array(), bigints: false };

const sessionOf = (run: BatchOffloader['run'], now: () => number): TransactionSession =>
  new TransactionSession(
    { services: { scheduler: { now } } } as LocalReplica,
    { isOffloaded: true, run, batch: { begin: () => {} } } as unknown as BatchOffloader,
    newTransactionState(0, new Uint8Array(), false),
    0,
    { timeoutMs: 1000, uncontendedTimeoutMs: 2000 },
    () => {},
  );

test('the time of statements in a child process adds up, has its own limits, and excludes the start of the process', async () => {
  let now = 700;
  /** After each statement, whether the transaction has timed out with and without waiting writers. */
  const timeouts: boolean[][] = [];
  const run: BatchOffloader['run'] = async (_state, _step, beforeStep) => {
    now += 10_000;
    expect(session.timeoutErrorAt(now, true)).toBeUndefined();
    beforeStep();
    now += 800;
    timeouts.push([true, false].map((isContended) => session.timeoutErrorAt(now, isContended) !== undefined));
    return emptyResult();
  };
  const session = sessionOf(run, () => now);

  for (let i = 0; i < 3; i++) await session.execute(JOIN);
  expect(timeouts).toEqual([
    [false, false],
    [true, false],
    [true, true],
  ]);
  expect(session.timeoutErrorAt(now + 300, true)).toBeUndefined();
  expect(session.timeoutErrorAt(now + 301, false)).toMatchObject({ code: 'SQLITE_ABORT' });
});

test.each([
  ['in the process', true],
  ['before the process has started', false],
])('statements that fail %s count towards a time limit', async (_where, starts) => {
  let now = 0;
  let hasTimedOut = false;
  const run: BatchOffloader['run'] = async (_state, _step, beforeStep) => {
    if (starts) beforeStep();
    now += 800;
    hasTimedOut = session.timeoutErrorAt(now, true) !== undefined;
    throw new Error('failed');
  };
  const session = sessionOf(run, () => now);

  await expect(session.execute(JOIN)).rejects.toThrow('failed');
  expect([hasTimedOut, session.timeoutErrorAt(now, true)]).toEqual([false, undefined]);
  await expect(session.execute(JOIN)).rejects.toThrow('failed');
  expect(starts ? hasTimedOut : session.timeoutErrorAt(now, true) !== undefined).toBe(true);
});
