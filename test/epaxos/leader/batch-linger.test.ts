import { expect, test } from 'vitest';
import { BatchLinger, MAX_LINGER_MS } from '../../../packages/epaxos/src/leader/batch-linger.js';

test('the next batch starts when the previous one has ended, or after the max linger time', () => {
  const pace = new BatchLinger();
  expect(pace.remainingMs(100)).toBe(0);
  pace.start(1, 100);
  expect([pace.remainingMs(100), pace.remainingMs(100 + MAX_LINGER_MS)]).toEqual([MAX_LINGER_MS, 0]);
  pace.start(7, 102);
  pace.end(1);
  expect(pace.remainingMs(102)).toBe(MAX_LINGER_MS);
  pace.end(7);
  expect(pace.remainingMs(102)).toBe(0);
});
