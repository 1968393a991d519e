import { expect, test } from 'vitest';
import { BatchLinger, MAX_LINGER_MS } from '../../packages/epaxos/src/leader/batch-linger.js';

test('the next batch begins when the last has ended, or a moment after it began', () => {
  const pace = new BatchLinger();
  expect(pace.left(100)).toBe(0);
  pace.begin(1, 100);
  expect([pace.left(100), pace.left(100 + MAX_LINGER_MS)]).toEqual([MAX_LINGER_MS, 0]);
  pace.begin(7, 102);
  pace.end(1);
  expect(pace.left(102)).toBe(MAX_LINGER_MS);
  pace.end(7);
  expect(pace.left(102)).toBe(0);
});
