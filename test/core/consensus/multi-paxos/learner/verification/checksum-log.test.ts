import { expect, test } from 'vitest';
import {
  addChanges,
  ChecksumLog,
  MAX_CHECKSUMS,
} from '../../../../../../packages/core/src/consensus/multi-paxos/learner/verification/checksum-log.js';

/** Adds the positions up to `end`, each with its own number as its checksum. */
const extend = (log: ChecksumLog, end: number): ChecksumLog => {
  for (let next = log.end; next <= end; next++) log.set(next, next);
  return log;
};

test('a checksum that an earlier release lists once applies until the next change', () => {
  const log = new ChecksumLog();
  const changes = [
    { next: 2, checksum: 7 },
    { next: 4, checksum: 9 },
  ];
  addChanges(log, changes, 5);
  expect(log.range(1, 7, 0)).toEqual([0, 7, 7, 9, 9, 0]);
});

test('compaction keeps the last persisted checksum, even if peers have verified later ones', () => {
  const log = extend(new ChecksumLog(), 3);
  log.takeRecord();
  extend(log, 6).verified(5);
  const recovered = new ChecksumLog(0, [log.retained]);
  expect([recovered.verifiedEnd, recovered.changes(0)]).toEqual([3, [{ next: 3, checksum: 3 }]]);
});

test.each([10, MAX_CHECKSUMS + 10])('records that are %i slots apart restore only true checksums', (slots) => {
  const log = extend(new ChecksumLog(), 3);
  const records = [log.takeRecord(), extend(log, slots).takeRecord()];
  expect(new ChecksumLog(0, records).changes(0)).toEqual(log.changes(0));
});

test('the waived position is recovered, and is 0 in a record of an earlier release', () => {
  const log = extend(new ChecksumLog(), 3);
  log.waivedEnd = 3;
  const record = log.takeRecord();
  const recovered = [record, log.retained, record.subarray(0, -8)].map((bytes) => new ChecksumLog(0, [bytes]));
  expect(recovered.map(({ waivedEnd }) => waivedEnd)).toEqual([3, 3, 0]);
  for (const each of recovered) expect(each.changes(0)).toEqual(log.changes(0));
});
