import { majority } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

test('every phase-1 quorum intersects every phase-2 quorum, and non-members do not count', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 9 }), fc.nat(), fc.nat(), (n, x, y) => {
      const members = Array.from({ length: n }, (_, i) => `n${i}`);
      const pick = (bits: number): Set<string> => new Set(members.filter((_, i) => bits & (1 << i)));
      const [q1, q2] = [pick(x), pick(y)];
      const quorum = majority(members);
      if (quorum.isPhase1(q1) && quorum.isPhase2(q2)) expect([...q1].some((node) => q2.has(node))).toBe(true);
      expect(quorum.isPhase1(new Set([...q1, 'stranger']))).toBe(quorum.isPhase1(q1));
    }),
  );
  expect(majority(['b', 'a']).fingerprint).toBe(majority(['a', 'b']).fingerprint);
});
