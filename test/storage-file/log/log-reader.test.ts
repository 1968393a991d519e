import { expect, test } from 'vitest';
import { encodeFrame, type LogEnd, saltOf } from '../../../packages/storage-file/src/log/frame.js';
import { encodeGap, type Gap, readGap } from '../../../packages/storage-file/src/log/gap-marker.js';
import { MemoryDisk } from '../memory-disk.js';
import { contents, failure, IDENTITY, now, record, segment, storageOn } from '../support.js';
import { diskAfter, frameAt, QUARTER, single } from './recovery-table.js';

const FIELDS = ['sequence', 'position', 'checksum'] as const;
const changes = FIELDS.flatMap((field) => [[field, 1] as const, [field, -1] as const]);

const changed = (end: LogEnd, field: keyof LogEnd, by: number): LogEnd => ({ ...end, [field]: end[field] + by });
const refusal = (disk: MemoryDisk): string | undefined => failure(storageOn(disk).storage.open(IDENTITY)).code;

test.each(changes)('a valid frame whose %s is off by %i is refused, within a segment and at the start of the next', (field, by) => {
  for (const [number, offset] of [
    [1, 2 * QUARTER],
    [2, 0],
  ] as const) {
    const disk = diskAfter(...single(2));
    const { bytes } = encodeFrame([record('x')], changed(frameAt(disk, 1, -1).end, field, by), saltOf('first', number));
    disk.contents(segment(number)).set(bytes, offset);
    expect(refusal(disk), segment(number)).toBe('DAMAGED_LOG');
  }
});

test.each(changes)('a valid gap marker whose %s is off by %i at either end is refused', (field, by) => {
  for (const side of ['start', 'end'] as const) {
    const disk = new MemoryDisk();
    const { storage, open } = storageOn(disk);
    open();
    for (const role of ['rare', 'busy', 'busy']) now(storage.append([record('x'.repeat(800), role)]));
    now(storage.checkpoint('busy', 2, []));
    const gap = readGap(disk.contents(segment(2)), saltOf('first', 2)) as Gap;
    disk.put(segment(2), encodeGap({ ...gap, [side]: changed(gap[side], field, by) }, saltOf('first', 2)));
    expect(refusal(disk.afterCrash(() => false)), side).toBe('DAMAGED_LOG');
  }
});

test('after a restart, a checkpoint deletes a segment only if it covers the last record in it', () => {
  for (let restartAt = 1; restartAt <= 6; restartAt++)
    for (let covers = 0; covers <= 6; covers++) {
      let disk = new MemoryDisk();
      let node = storageOn(disk);
      node.open();
      const records = Array.from({ length: 6 }, (_, i) => String(i).repeat(400));
      for (const [i, text] of records.entries()) {
        node.append(text);
        if (i + 1 !== restartAt) continue;
        disk = disk.afterCrash(() => false);
        node = storageOn(disk);
        node.open();
      }
      now(node.storage.checkpoint('counters/acceptor', covers, []));
      const label = `restart after ${restartAt} records, checkpoint of ${covers}`;
      expect(
        [1, 2].map((number) => disk.names.has(segment(number))),
        label,
      ).toEqual([covers < 2, covers < 4]);
      expect(contents(storageOn(disk.afterCrash(() => false)).open()), label).toEqual(records.slice(covers));
    }
});
