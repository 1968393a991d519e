import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Expiry, ExpiryQueue } from '../../packages/coordination/src/expiry-queue.js';

test('the first expiry is the earliest one, however often entries are replaced or deleted', async () => {
  const step = fc.record({ number: fc.integer({ min: 1, max: 8 }), until: fc.integer({ min: 0, max: 50 }), isOver: fc.boolean() });
  await fc.assert(
    // Long enough that most of the queue consists of replaced entries.
    fc.property(fc.array(step, { minLength: 300, maxLength: 400 }), (steps) => {
      const ends = new ExpiryQueue();
      const model = new Map<number, Expiry>();
      for (const { number, until, isOver } of steps) {
        const end = { number, until, lock: 'x' };
        if (isOver) ends.delete(number);
        else ends.set(end);
        if (isOver) model.delete(number);
        else model.set(number, end);
        const [first] = [...model.values()].sort((a, b) => a.until - b.until || a.number - b.number);
        expect(ends.first).toEqual(first);
      }
    }),
    { numRuns: 20 },
  );
});
