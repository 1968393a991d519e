import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, SEGMENT_BYTES, segment, storageOn } from '../support.js';

const filling = (name: string, role: string) => record(name.padEnd(800, '.'), role);
const segmentsOf = (disk: MemoryDisk): number[] =>
  [...disk.names.keys()].flatMap((name) => (name.startsWith('segment-') ? [Number(name.slice(8))] : [])).sort((a, b) => a - b);

/** Returns a storage with one segment for each of `roles`, which holds one record of that role. */
const oneSegmentEach = (...roles: string[]) => {
  const disk = new MemoryDisk();
  const node = storageOn(disk);
  node.open();
  for (const [index, role] of roles.entries()) now(node.storage.append([filling(String(index), role)]));
  return { disk, ...node };
};

test('a segment is deleted once checkpoints cover the records of all its roles', () => {
  const { disk, storage } = oneSegmentEach('a', 'b', 'a', 'b');
  expect(segmentsOf(disk)).toEqual([1, 2, 3, 4, 5]);
  now(storage.checkpoint('b', 4, []));
  expect(segmentsOf(disk), 'the first holds a record of a').toEqual([1, 2, 3, 4, 5]);
  now(storage.checkpoint('a', 1, []));
  expect(segmentsOf(disk)).toEqual([3, 4, 5]);
  now(storage.checkpoint('a', 4, []));
  expect(segmentsOf(disk), 'the active and the preallocated segment stay').toEqual([4, 5]);
});

test('after large frames, new segments are sparse files, and their records are recovered', () => {
  const disk = new MemoryDisk();
  const options = { segmentBytes: 1 << 20 };
  const { open, storage } = storageOn(disk, options);
  open();
  const zeros = (number: number): number => disk.history.filter((done) => done === `writeDurably ${segment(number)}.tmp`).length;
  const large = (name: string) => record(name.padEnd(600_000, '.'));
  for (const name of '01234') now(storage.append([large(name)]));
  expect([1, 2, 3, 4, 5, 6].map(zeros)).toEqual([4, 4, 0, 0, 0, 0]);
  for (let i = 0; i < 600; i++) now(storage.append([filling('small', 'a')]));
  expect(zeros(7), 'the frames are small again').toBe(4);
  const found = storageOn(
    disk.afterCrash(() => false),
    options,
  ).open();
  expect(
    contents(found)
      .map((content) => content[0])
      .join(''),
  ).toBe('01234');
});

test('a checkpoint that covers all but the last record of a segment does not drop it', () => {
  const { disk, storage } = oneSegmentEach('a', 'a', 'a');
  now(storage.checkpoint('a', 1, []));
  expect(segmentsOf(disk)).toEqual([2, 3, 4]);
  expect(contents(storageOn(disk.afterCrash(() => false)).open(), 'a').map((content) => content[0])).toEqual(['1', '2']);
});

test('an old record retains only its own segment, and a gap marker replaces the later ones', () => {
  const { disk, storage } = oneSegmentEach('rare', 'a', 'a', 'a', 'a', 'a');
  for (let covers = 2; covers <= 5; covers++) {
    now(storage.checkpoint('a', covers, pieces(`below ${covers}`)));
    expect(disk.contents(segment(2)).length).toBeLessThan(100);
    expect(segmentsOf(disk)).toEqual([1, 2, ...[3, 4, 5, 6, 7].filter((number) => number > covers)]);
    const found = storageOn(disk.afterCrash(() => false)).open();
    expect(contents(found, 'rare').map((content) => content[0])).toEqual(['0']);
    expect(checkpointOf(found, 'a')).toEqual([`below ${covers}`]);
    expect(contents(found, 'a').map((content) => Number(content[0]))).toEqual([2, 3, 4, 5].filter((index) => index >= covers));
  }
  now(storage.checkpoint('rare', 6, []));
  expect(segmentsOf(disk)).toEqual([6, 7]);
});

test('a corrupt or missing gap marker is refused', () => {
  const { disk, storage } = oneSegmentEach('rare', 'a', 'a', 'a');
  now(storage.checkpoint('a', 3, []));
  const length = disk.contents(segment(2)).length;
  for (let offset = 0; offset < length; offset++) {
    const image = disk.afterCrash(() => false);
    const bytes = image.contents(segment(2)).slice();
    bytes[offset] = (bytes[offset] as number) ^ 4;
    image.put(segment(2), bytes);
    expect(failure(storageOn(image).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_LOG' });
  }
  disk.delete(segment(2));
  expect(failure(storageOn(disk.afterCrash(() => false)).storage.open(IDENTITY)).message).toContain(`${segment(2)} is missing`);
});

test('an empty segment file is refused as corrupt', () => {
  const { disk } = oneSegmentEach('a', 'a', 'a');
  disk.put(segment(2), new Uint8Array(0));
  expect(failure(storageOn(disk.afterCrash(() => false)).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_LOG' });
});

test.each([
  ['front', 'b', 2],
  ['end', 'a', 4],
])('a copy of a running node is refused if a gap grew at its %s, because the copy may lack the new checkpoint', (_, role, covers) => {
  const { disk, storage } = oneSegmentEach('rare', 'b', 'a', 'a', 'a');
  now(storage.checkpoint('a', 3, pieces('below 3')));
  const copy = disk.afterCrash(() => true);
  now(storage.checkpoint(role, covers, pieces(`below ${covers}`)));
  for (const number of segmentsOf(copy)) copy.delete(segment(number));
  for (const number of segmentsOf(disk)) copy.put(segment(number), disk.contents(segment(number)));
  expect(failure(storageOn(copy).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_LOG' });
});

test('obsolete segments that a crash left are deleted at the next start', () => {
  const { disk, storage } = oneSegmentEach('a', 'a', 'a');
  disk.fails = (operation) => operation.startsWith('remove segment');
  now(storage.checkpoint('a', 3, pieces('all')));
  expect(segmentsOf(disk)).toEqual([1, 2, 3, 4]);
  const restarted = disk.afterCrash(() => false);
  expect(checkpointOf(storageOn(restarted).open(), 'a')).toEqual(['all']);
  expect(segmentsOf(restarted)).toEqual([3, 4]);
});

test('a batch that is larger than a segment gets its own segment', () => {
  const { disk, storage } = oneSegmentEach('a');
  now(storage.append([record('large'.repeat(SEGMENT_BYTES), 'a')]));
  now(storage.append([record('small', 'a')]));
  expect(segmentsOf(disk)).toEqual([1, 2, 3, 4]);
  const found = contents(storageOn(disk.afterCrash(() => false)).open(), 'a');
  expect(found.slice(1)).toEqual(['large'.repeat(SEGMENT_BYTES), 'small']);
});

test('the next segment is preallocated, so that no append waits for it', () => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk);
  open();
  for (let i = 0; i < 5; i++) {
    const before = disk.history.length;
    now(storage.append([filling(String(i), 'a')]));
    expect(disk.history[before], 'the first thing that an append does').toBe(`writeDurably ${segment(i + 1)}`);
  }
});

test('a segment is preallocated in durable chunks of 256 KiB, so that an append waits for at most one', () => {
  const disk = new MemoryDisk();
  storageOn(disk, { segmentBytes: 600 << 10 }).open();
  const draft = `${segment(2)}.tmp`;
  expect(disk.history.filter((operation) => operation.endsWith(draft))).toEqual([
    `open ${draft}`,
    ...Array.from({ length: 3 }, () => `writeDurably ${draft}`),
    `close ${draft}`,
    `rename ${draft}`,
  ]);
  // `toEqual` takes seconds on an array of this size.
  expect(Buffer.compare(disk.contents(segment(2)), new Uint8Array(600 << 10))).toBe(0);
});

test('the log occupies only the segments with uncovered records, the active one and the preallocated one', () => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk);
  open();
  // One batch fills a quarter of a segment.
  const quarter = (role: string) => record('x'.repeat(SEGMENT_BYTES / 4 - 48 - 6 - 1), role);
  const bound = (needed: number): number => Math.ceil(needed / 4) + 2;
  const covered = { a: 0, b: 0 };
  for (let position = 0; position < 300; position++) {
    const role = position % 3 ? 'a' : 'b';
    now(storage.append([quarter(role)]));
    for (const [role, every] of [
      ['a', 7],
      ['b', 31],
    ] as const) {
      if (position % every === 0) now(storage.checkpoint(role, (covered[role] = position + 1), []));
    }
    const needed = position + 1 - Math.min(covered.a, covered.b);
    expect(segmentsOf(disk).length, `after ${position + 1} batches`).toBeLessThanOrEqual(bound(needed));
  }
});

test('a crash at any step of extending a gap at its front loses nothing', () => {
  for (let crashAt = 1, isComplete = false; !isComplete; crashAt++) {
    const { disk, storage } = oneSegmentEach('rare', 'rare', 'b', 'a', 'a', 'rare');
    now(storage.checkpoint('a', 5, []));
    disk.crashAt = disk.operations + crashAt;
    follow(storage.checkpoint('b', 5, []));
    isComplete = !disk.crashed;
    const found = storageOn(disk.afterCrash(() => true)).open();
    expect(contents(found, 'rare').map((content) => content[0])).toEqual(['0', '1', '5']);
  }
});
