import { expect, test } from 'vitest';
import { digestRecord, SlotDigests } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/replay/slot-digests.js';

test('a record of digests is read back with every field', () => {
  const digests = [
    { slot: 2 ** 40, results: 0xfedc_ba98, resultBytes: 17, maxResultBytes: 4096, writes: undefined, isPartial: true },
    { slot: 2 ** 40 + 1, results: 3, resultBytes: 5, maxResultBytes: 7, writes: 0xffff_fff1, isPartial: false },
  ];
  expect(new SlotDigests([digestRecord(2 ** 40, digests)]).entries().map(([, digest]) => digest)).toEqual(digests);
});
