import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareBallots, NO_BALLOT, readBallot, sizeOfBallot, writeBallot } from '../../../packages/core/src/consensus/ballot.js';
import { ByteReader, ByteWriter } from '../../../packages/core/src/encoding/byte-reader-writer.js';

describe('ballots', () => {
  const ballot = fc.oneof(
    fc.constant(NO_BALLOT),
    fc.record({ round: fc.integer({ min: 1, max: 2 ** 53 - 1 }), node: fc.stringMatching(/^[A-Za-z0-9_-]{1,4}$/) }),
  );

  test('are totally ordered with NO_BALLOT as the minimum, and survive encoding', async () => {
    await fc.assert(
      fc.property(ballot, ballot, ballot, (x, y, z) => {
        expect(Math.sign(compareBallots(x, y))).toBe(-Math.sign(compareBallots(y, x)) + 0);
        if (compareBallots(x, y) <= 0 && compareBallots(y, z) <= 0) expect(compareBallots(x, z)).toBeLessThanOrEqual(0);
        if (compareBallots(x, y) === 0) expect(x).toEqual(y);
        expect(compareBallots(x, NO_BALLOT)).toBeGreaterThanOrEqual(0);
        const writer = new ByteWriter(sizeOfBallot(x));
        writeBallot(x, writer);
        expect(readBallot(new ByteReader(writer.bytes))).toEqual(x);
      }),
    );
  });
});
