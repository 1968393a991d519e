import { multiPaxos } from '@synod/core';
import { expect, test } from 'vitest';
import { poisoned } from '../crashing-cluster.js';

test('the skip is found behind more log than a learner usually keeps waiting', async () => {
  const fragile = poisoned(['a'], multiPaxos({ commandBytes: 9 << 20, queue: { bytes: 1 << 28 } }));
  for (let i = 0; i < 9; i++) fragile.submit('a', 'x'.repeat(8 << 20), 10);
  expect(await fragile.skip('a')).toBe('skipped');
});
