import { UnknownOutcomeError } from '@synod/core';
import { of, throwError } from 'rxjs';
import { expect, test } from 'vitest';
import { commitError, type EndedJob } from '../../../packages/sqlite/src/statements/transaction-job.js';

const ENDED = { job: { isolation: null }, outcome: { value: 'result' }, finished: {} } as unknown as EndedJob;

/** Returns the error of a log entry whose outcome remains unknown for `retries` retries. */
const unknownEntry = (retries: number, isAccepted: boolean): UnknownOutcomeError =>
  new UnknownOutcomeError('no reply', () =>
    retries === 0 ? of({ value: { isAccepted } }) : throwError(() => unknownEntry(retries - 1, isAccepted)),
  );

/** Retries the error of each attempt in turn, as a caller's loop does. */
const retryUntilKnown = (error: unknown): Promise<unknown> =>
  error instanceof UnknownOutcomeError ? error.retry().catch(retryUntilKnown) : Promise.reject(error);

test.each([0, 1, 2])('after %i retries with an unknown outcome, a committed transaction returns its result', async (retries) => {
  await expect(retryUntilKnown(commitError(ENDED, 1, unknownEntry(retries, true)))).resolves.toBe('result');
});

test.each([0, 1, 2])('after %i retries with an unknown outcome, a transaction that lost a conflict is rejected', async (retries) => {
  await expect(retryUntilKnown(commitError(ENDED, 1, unknownEntry(retries, false)))).rejects.toMatchObject({ code: 'SQLITE_BUSY' });
});
