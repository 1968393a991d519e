import { expect, test } from 'vitest';
import { encodeFrame, type LogEnd, saltOf } from '../../../packages/storage-file/src/log/frame.js';
import { encodeGap, type Gap, readGap } from '../../../packages/storage-file/src/log/gap-marker.js';
import { MemoryDisk } from '../memory-disk.js';
import { contents, failure, IDENTITY, now, record, segment, storageOn } from '../support.js';
import { diskAfter, diskAtRest, frameAt, QUARTER, single } from './recovery-table.js';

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

test.each([1, 2])('after a restart, a checkpoint deletes a segment only if it covers the last record in it (%i per frame)', (perFrame) => {
  for (const restartAt of [perFrame, 6])
    for (let covers = 0; covers <= 6; covers++) {
      let disk = new MemoryDisk();
      let node = storageOn(disk);
      node.open();
      const records = Array.from({ length: 6 }, (_, i) => String(i).repeat(400));
      for (let i = 0; i < records.length; i += perFrame) {
        node.append(...records.slice(i, i + perFrame));
        if (i + perFrame !== restartAt) continue;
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

test('a gap survives repeated restarts, and its marker is deleted with the segment before it', () => {
  const disk = new MemoryDisk();
  let node = storageOn(disk);
  node.open();
  for (const role of ['rare', 'busy', 'busy', 'busy']) now(node.storage.append([record('x'.repeat(800), role)]));
  now(node.storage.checkpoint('busy', 3, []));
  for (let restart = 0; restart < 2; restart++) {
    now(node.storage.close());
    node = storageOn(disk);
    const recovered = node.open();
    expect([contents(recovered, 'rare').length, contents(recovered, 'busy').length]).toEqual([1, 1]);
  }
  now(node.storage.checkpoint('rare', 1, []));
  expect([...disk.names.keys()].filter((name) => name.startsWith('segment')).sort()).toEqual([segment(4), segment(5)]);
});

test.each([0, 1])('the frame after %i that the manifest has recorded is synced by recovery, if it is only in the page cache', (frames) => {
  const disk = diskAtRest(...single(frames));
  const start = frames === 0 ? { sequence: 0, position: 0, checksum: 0 } : frameAt(disk, 1, -1).end;
  now(now(disk.open(segment(1), 'existing')).write(frames * QUARTER, encodeFrame([record('x')], start, saltOf('first', 1)).bytes));
  const killed = disk.afterKill();
  storageOn(killed).open();
  expect(contents(storageOn(killed.afterCrash(() => false)).open()).at(-1)).toBe('x');
});

test('recovery zeroes a torn frame up to its last byte', () => {
  const disk = diskAfter(...single(1));
  disk.contents(segment(1)).fill(1, QUARTER, QUARTER + 100);
  storageOn(disk).open();
  expect(
    disk
      .afterCrash(() => false)
      .contents(segment(1))
      .findLastIndex((byte) => byte !== 0),
  ).toBeLessThan(QUARTER);
});

test('the manifest must list the whole gap that a marker spans', () => {
  for (const [role, covers] of [
    ['before', 2],
    ['after', 4],
  ] as const) {
    const disk = new MemoryDisk();
    const { storage, open } = storageOn(disk);
    open();
    for (const each of ['rare', 'before', 'middle', 'after', 'rare']) now(storage.append([record('x'.repeat(800), each)]));
    now(storage.checkpoint('middle', 3, []));
    const manifest = disk.contents('CONTENTS').slice();
    now(storage.checkpoint(role, covers, []));
    disk.put('CONTENTS', manifest);
    expect(refusal(disk.afterCrash(() => true)), role).toBe('DAMAGED_LOG');
  }
});
