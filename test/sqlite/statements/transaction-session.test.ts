import { expect, test } from 'vitest';
import type { LocalReplica } from '../../../packages/sqlite/dist/statements/local-replica.js';
import type { SpeculativeTransactions } from '../../../packages/sqlite/dist/statements/speculative-transactions.js';
import { TransactionSession } from '../../../packages/sqlite/dist/statements/transaction-session.js';
import { emptyResult } from '../../../packages/sqlite/dist/statements/values.js';

test('a dry run has the whole timeout, and neither it nor the replay after it counts towards that of the transaction', async () => {
  const [earlierMs, statementMs, timeoutMs] = [700, 200, 1000];
  let now = earlierMs;
  let errorInDryRun: Error | undefined;
  let isRolledBack = false;
  const replay = (): void => {
    if (isRolledBack) now += earlierMs;
    isRolledBack = false;
  };
  const draft: Partial<SpeculativeTransactions> = {
    execute: (_, hasPassedDryRun) => {
      if (!hasPassedDryRun) return undefined;
      replay();
      now += statementMs;
      return emptyResult();
    },
    startDryRun: () => {
      isRolledBack = true;
      now += earlierMs + statementMs;
      errorInDryRun = session.timeoutErrorAt(now);
      return { ended: Promise.resolve(true), cancel: () => {} };
    },
    endDryRun: replay,
  };
  const replica = { services: { scheduler: { now: () => now } } } as LocalReplica;
  const limits = { timeoutMs, statementTimeoutMs: timeoutMs };
  const session: TransactionSession = new TransactionSession(replica, draft as SpeculativeTransactions, 0, limits, () => {});

  await session.execute({ sql: 'a long statement', values: new Uint8Array(), bigints: false });
  const timeoutAt = now + timeoutMs - earlierMs - statementMs;
  expect([errorInDryRun, session.timeoutErrorAt(timeoutAt)]).toEqual([undefined, undefined]);
  expect(session.timeoutErrorAt(timeoutAt + 1)).toMatchObject({ code: 'SQLITE_ABORT' });
});
