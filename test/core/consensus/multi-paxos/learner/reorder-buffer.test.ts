import { describe, expect, test } from 'vitest';
import { ReorderBuffer } from '../../../../../packages/core/src/consensus/multi-paxos/learner/reorder-buffer.js';
import { sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { entryOf } from '../../fixtures.js';

describe('entries that arrive out of order', () => {
  test('are buffered within slot and byte limits, and taking or discarding entries frees space', () => {
    const size = sizeOfEntry(entryOf('x'));
    const bySlots = new ReorderBuffer(2, 100 * size);
    expect([5, 6, 7].map((slot) => bySlots.add(slot, entryOf('x')))).toEqual([true, true, false]);
    const byBytes = new ReorderBuffer(100, 2 * size);
    expect([5, 5, 6, 7].map((slot) => byBytes.add(slot, entryOf('x')))).toEqual([true, true, true, false]);
    expect([byBytes.take(4), byBytes.take(5)]).toEqual([undefined, entryOf('x')]);
    expect([7, 8].map((slot) => byBytes.add(slot, entryOf('y')))).toEqual([true, false]);
    byBytes.evictBelow(7);
    expect(byBytes.add(8, entryOf('z'))).toBe(true);
    expect([5, 6, 7, 8].map((slot) => byBytes.take(slot))).toEqual([undefined, undefined, entryOf('y'), entryOf('z')]);
  });
});
