import { expect, test } from 'vitest';
import { FingerprintSet } from '../../../packages/core/src/specification/fingerprint-set.js';

test('the set distinguishes fingerprints that share their lowest bits, and keeps them while it grows', () => {
  const set = new FingerprintSet();
  const fingerprints = Array.from({ length: 3000 }, (_, i) => (i % 3) * 2 ** 51 + Math.floor(i / 3) * 1023);
  for (const fingerprint of [...fingerprints, ...fingerprints]) set.add(fingerprint);
  expect(set.size).toBe(fingerprints.length);
  expect(fingerprints.filter((fingerprint) => !set.has(fingerprint) || set.has(fingerprint + 2 ** 32))).toEqual([]);
});
