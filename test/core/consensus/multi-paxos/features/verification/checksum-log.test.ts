import { expect, test } from 'vitest';
import {
  addChanges,
  ChecksumLog,
  MAX_CHECKSUMS,
} from '../../../../../../packages/core/src/consensus/multi-paxos/features/verification/checksum-log.js';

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

test('the last recorded checksum survives a compaction, although the others have verified later ones', () => {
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

/** Returns the log of a state that was installed at position `start`, and has executed up to `end`. */
const copyAt = (start: number, end: number): ChecksumLog => {
  const copy = new ChecksumLog();
  copy.set(start, start);
  return extend(copy, end);
};

test.each([
  ['shares a checksum', 6, [3, 4, 5, 6, 7]],
  ['ends before the copy begins', 4, [0, 0, 5, 6, 7]],
])(
  'a copy adopts the earlier checksums of a history only if it shares one, and never records them: a history that %s',
  (_, end, checksums) => {
    const copy = copyAt(5, 7);
    copy.adopt(extend(new ChecksumLog(), end).changes(3), end);
    expect(copy.range(3, 8, 0)).toEqual(checksums);
    expect(new ChecksumLog(0, [copy.takeRecord()]).range(3, 8, 0)).toEqual([0, 0, 5, 6, 7]);
  },
);

test('a copy adopts only as many checksums as it has room for', () => {
  const copy = copyAt(100, 100 + MAX_CHECKSUMS - 11);
  copy.adopt(extend(new ChecksumLog(), 110).changes(1), 110);
  expect(copy.changes(0).map(({ next }) => next)).toEqual(Array.from({ length: MAX_CHECKSUMS }, (_, i) => 90 + i));
});

test('a copy adopts nothing from a history that differs from its own', () => {
  const copy = new ChecksumLog();
  copy.set(5, 99);
  copy.adopt(extend(new ChecksumLog(), 6).changes(0), 6);
  expect(copy.changes(0)).toEqual([{ next: 5, checksum: 99 }]);
});
