import { describe, expect, test } from 'vitest';
import { saltOf } from '../../../packages/storage-file/src/log/frame.js';
import { lastNonZero } from '../../../packages/storage-file/src/log/segment-scan.js';
import { MemoryDisk } from '../memory-disk.js';
import {
  checkpointOf,
  contents,
  failure,
  follow,
  IDENTITY,
  identityOfFormat,
  now,
  pieces,
  record,
  segment,
  storageOn,
} from '../support.js';
import { diskAfter, flipBit, frameAt, long, NAMES, oldFrame, QUARTER, single, table } from './recovery-table.js';

test.each(table.map((row) => [row.row, row] as const))('row %s', (_, { arrange, found, warns }) => {
  const disk = arrange();
  const before = new Map([...disk.names.keys()].map((name) => [name, disk.contents(name).slice()]));
  const { storage, warnings } = storageOn(disk);
  if (typeof found !== 'number') {
    const error = failure(storage.open(IDENTITY));
    expect(error).toMatchObject({ name: 'StorageError', code: 'DAMAGED_LOG' });
    expect(error.message).toContain(
      `./data/a/${found.file} is ${found.offset === 'missing' ? 'missing, and it held acknowledged records' : `damaged at byte ${found.offset}:`}`,
    );
    expect(error.message).toContain('Restore the disk as it was last written');
    expect(error.message, 'the remedy without such a disk').toMatch(
      /move the data aside without deleting it, start the node with an empty directory, and replace it/,
    );
    expect(new Map([...disk.names.keys()].map((name) => [name, disk.contents(name)])), 'nothing was changed').toEqual(before);
    return;
  }
  const recovered = now(storage.open(IDENTITY));
  expect(contents(recovered)).toEqual(NAMES.slice(0, found).map(long));
  expect(recovered.position).toBe(found);
  expect(warnings.map(({ details }) => details)).toEqual(
    warns ? [expect.objectContaining({ ...warns, file: `./data/a/${warns.file}` })] : [],
  );

  // The repair is durable, and the log continues over several segments.
  now(storage.append([record(long('after'))]));
  for (let i = 0; i < 6; i++) now(storage.append([record(long(`more ${i}`))]));
  const again = storageOn(disk.afterCrash(() => false));
  const expected = [...NAMES.slice(0, found), 'after', ...Array.from({ length: 6 }, (_, i) => `more ${i}`)].map(long);
  expect(contents(again.open())).toEqual(expected);
  expect(again.warnings).toEqual([]);
});

test('a log that has lost all its segments is refused', () => {
  const disk = diskAfter(...single(2));
  for (const name of [segment(1), segment(2)]) disk.delete(name);
  expect(failure(storageOn(disk).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_LOG' });
});

/** Converts the data to storage format 1, which has no manifest. */
const inFormat1 = (disk: MemoryDisk): MemoryDisk => {
  disk.put('IDENTITY', identityOfFormat(1));
  disk.delete('CONTENTS');
  return disk;
};

test('format 1 data is recovered and upgraded, after which a missing file is detected', () => {
  const disk = new MemoryDisk();
  const { storage, open, append } = storageOn(disk);
  open();
  for (const name of NAMES) append(long(name));
  now(storage.checkpoint('counters/acceptor', 5, pieces('a to e')));
  const old = inFormat1(disk.afterCrash(() => false));
  expect(contents(storageOn(old).open())).toEqual(NAMES.slice(5).map(long));
  const next = old.afterCrash(() => false);
  expect(checkpointOf(storageOn(next.afterKill()).open())).toEqual(['a to e']);
  next.delete('checkpoint-0000000001');
  const error = failure(storageOn(next).storage.open(IDENTITY));
  expect(error).toMatchObject({ code: 'DAMAGED_CHECKPOINT', message: expect.stringContaining('checkpoint-0000000001 is missing') });
});

test('a manifest that is missing or has two corrupt copies is refused', () => {
  const disk = diskAfter(...single(2));
  disk.put('CONTENTS', new Uint8Array(disk.contents('CONTENTS').length));
  for (const what of ['CONTENTS is damaged', 'CONTENTS is missing']) {
    const error = failure(storageOn(disk).storage.open(IDENTITY));
    expect(error).toMatchObject({ code: 'DAMAGED_LOG', message: expect.stringContaining(what) });
    disk.delete('CONTENTS');
  }
});

test('a format 1 log that starts with a gap marker after a crash is recovered', () => {
  const disk = new MemoryDisk();
  const first = storageOn(disk);
  first.open();
  for (const role of ['rare', 'often', 'often', 'often']) now(first.storage.append([record('x'.repeat(800), role)]));
  now(first.storage.checkpoint('often', 3, pieces('below 3')));
  const old = disk.afterCrash(() => true);
  const { storage, open } = storageOn(old);
  open();
  old.fails = (operation) => operation === `remove ${segment(2)}`;
  now(storage.checkpoint('rare', 1, pieces('below 1')));
  const after = inFormat1(old.afterCrash(() => false));
  expect([...after.names.keys()]).not.toContain(segment(1));
  expect(contents(storageOn(after).open(), 'often')).toEqual(['x'.repeat(800)]);
});

test('a crash at any step of the upgrade from format 1 loses nothing', () => {
  for (let steps = 0, isComplete = false; !isComplete; steps++) {
    const disk = inFormat1(diskAfter(...single(9)).afterCrash(() => true));
    disk.hold();
    follow(storageOn(disk).storage.open(IDENTITY));
    for (let i = 0; i < steps; i++) disk.release();
    isComplete = disk.held === 0;
    let isOldest = true;
    const after = disk.afterCrash(() => !isOldest || (isOldest = false));
    expect(storageOn(after).open().position, `after ${steps} steps`).toBe(9);
  }
});

test('a format 1 log that ends before the position of a checkpoint is refused', () => {
  const disk = new MemoryDisk();
  const { storage, open, append } = storageOn(disk);
  open();
  append('a', 'b');
  append('c');
  now(storage.checkpoint('counters/acceptor', 3, pieces('abc')));
  const after = inFormat1(disk.afterCrash(() => false));
  flipBit(after, 1, frameAt(after, 1, 1).offset + 60);
  const error = failure(storageOn(after).storage.open(IDENTITY));
  expect(error).toMatchObject({ code: 'DAMAGED_LOG' });
  expect(error.message).toContain('the log ends at position 2, but the checkpoint of counters/acceptor covers everything below 3');
});

test('no part of a truncated batch reappears after shorter batches overwrite it', () => {
  for (const torn of [60, 200, 400, 560]) {
    const disk = diskAfter(['a'], ['b', 'c', 'd']);
    flipBit(disk, 1, frameAt(disk, 1, 1).offset + torn);
    const second = storageOn(disk);
    expect(contents(second.open())).toEqual([long('a')]);
    second.append('short');
    const third = storageOn(disk.afterCrash(() => false));
    expect(contents(third.open())).toEqual([long('a'), 'short']);
    expect(third.warnings).toEqual([]);
  }
});

test('a recovered batch counts as acknowledged, so later corruption of it is refused', () => {
  const disk = diskAfter(...single(2));
  storageOn(disk).open();
  const after = disk.afterCrash(() => false);
  flipBit(after, 1, QUARTER + 60);
  expect(failure(storageOn(after).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_LOG' });
});

test('frames that are only in the page cache are synced before open completes', () => {
  const disk = diskAfter(...single(1));
  const { offset, size, end } = frameAt(disk, 1, 0);
  const mark = oldFrame([], end, 1, saltOf('first', 1));
  const batch = oldFrame([record(long('not synced'))], mark.end, 1, saltOf('first', 1));
  const file = now(disk.open(segment(1), 'existing'));
  now(file.write(offset + size, mark.bytes));
  now(file.write(offset + size + mark.bytes.length, batch.bytes));
  const second = disk.afterKill();
  expect(contents(storageOn(second).open())).toEqual([long('a'), long('not synced')]);
  expect(contents(storageOn(second.afterCrash(() => false)).open())).toEqual([long('a'), long('not synced')]);
});

test('positions continue across restarts, and a checkpoint replaces the records that it covers', () => {
  const disk = new MemoryDisk();
  for (let run = 0; run < 5; run++) {
    const { storage, open, append } = storageOn(disk);
    const recovered = open();
    expect(recovered.position).toBe(run * 3);
    if (run > 0) expect(contents(recovered)).toEqual([`second of ${run - 1}`, `third of ${run - 1}`]);
    if (run > 0) expect(checkpointOf(recovered)).toEqual([`below ${run * 3 - 2}`]);
    append(`first of ${run}`);
    append(`second of ${run}`, `third of ${run}`);
    now(storage.checkpoint('counters/acceptor', run * 3 + 1, pieces(`below ${run * 3 + 1}`)));
    now(storage.close());
  }
});

test('records of any length and role are recovered unchanged, and can be iterated repeatedly', () => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk, { segmentBytes: 1 << 20 });
  open();
  const roles = ['shop/acceptor', 'shop/acceptor 2', 'shop/acceptoR', 'ship/acceptor', 'läden/lerner', 'läden/lernér'];
  const lengths = [0, 1, 65_531, 65_532, 65_533, 3, 0, 200_000, 65_000, 600, 0];
  const expected = new Map(roles.map((role) => [role, [] as string[]]));
  for (const [index, length] of lengths.entries()) {
    const batch = roles.map((role) => ({ role, content: `${role} ${index}`.padEnd(length, '.').slice(0, length) }));
    for (const { role, content } of batch) expected.get(role)?.push(content);
    now(storage.append(batch.map(({ role, content }) => record(content, role))));
  }
  const recovered = storageOn(disk.afterCrash(() => false)).open();
  expect(new Set(recovered.roles.keys())).toEqual(new Set(roles));
  for (const role of roles) for (let time = 0; time < 2; time++) expect(contents(recovered, role)).toEqual(expected.get(role));
});

test('lastNonZero is correct for every length and alignment of a buffer', () => {
  for (const offset of [0, 1, 2, 3])
    for (let length = 0; length < 12; length++)
      for (let last = 0; last <= length; last++)
        for (const from of [0, 8]) {
          const bytes = new Uint8Array(new ArrayBuffer(offset + length), offset);
          if (last > 0) bytes[last - 1] = 1;
          expect(lastNonZero(bytes, from), `byte ${last} of ${length}, from ${from}, at ${offset}`).toBe(Math.max(last, from));
        }
});

test('lastNonZero is correct on both sides of each boundary between the blocks that it skips', () => {
  const bytes = new Uint8Array(3 * 16_384 + 5);
  const edges = [0, 1, ...[5, 16_389, 32_773].flatMap((edge) => [edge - 1, edge, edge + 1]), bytes.length];
  for (const last of edges) {
    bytes.fill(0);
    if (last > 0) bytes[last - 1] = 1;
    for (const from of edges) expect(lastNonZero(bytes, from), `byte ${last}, from ${from}`).toBe(Math.max(last, from));
  }
});

describe('on a disk with synchronous reads', () => {
  /** Reopens segments that one role mostly fills. `read` lists the segments that were read again. */
  const reopened = () => {
    const disk = new MemoryDisk();
    const { storage, open } = storageOn(disk);
    open();
    for (const name of NAMES) now(storage.append([record(long(name)), record(`rare ${name}`, 'rare')]));
    now(storage.checkpoint('counters/acceptor', 6, pieces('a to c')));
    const read: string[] = [];
    const again = Object.assign(
      disk.afterCrash(() => false),
      {
        readNow: (name: string): Uint8Array => {
          read.push(name);
          return again.contents(name);
        },
      },
    );
    return { again, read, recovered: storageOn(again).open() };
  };

  test('the records of a role that fills a segment are read again on demand, and other records stay in memory', () => {
    const { read, recovered } = reopened();
    expect(read).toEqual([]);
    expect(contents(recovered, 'rare')).toEqual(NAMES.map((name) => `rare ${name}`));
    expect(read).toEqual([]);
    for (let time = 0; time < 2; time++) {
      expect(contents(recovered)).toEqual(NAMES.slice(3).map(long));
      // A checkpoint covers most of the first segment, and the last one is active, so their records stay in memory.
      expect(read.splice(0)).toEqual([segment(2)]);
    }
  });

  test('a segment that has become corrupt since recovery is refused', () => {
    const { again, recovered } = reopened();
    flipBit(again, 2, 200);
    expect(() => contents(recovered)).toThrow(`${segment(2)} is damaged`);
  });
});

describe('on a disk that reads ranges synchronously', () => {
  const CHUNKS = [3, 2_500_000, 0, 100_000, 2_000_000, 7].map((length, i) => new Uint8Array(length).fill(i));
  const summaryOf = (chunks: Iterable<Uint8Array>) => Array.from(chunks, (chunk) => [chunk.length, chunk.at(-1)]);
  const reopened = (alter = (bytes: Uint8Array) => bytes) => {
    const disk = new MemoryDisk();
    const { storage, open, idle } = storageOn(disk);
    open();
    storage.checkpoint('counters/learner', 0, CHUNKS).subscribe();
    idle();
    const reads: number[] = [];
    const again = Object.assign(
      disk.afterCrash(() => false),
      {
        readRangeNow: (name: string, position: number, length: number): Uint8Array => {
          reads.push(length);
          return alter(again.contents(name).slice(position, position + length));
        },
      },
    );
    return { reads, checkpoint: storageOn(again).open().roles.get('counters/learner')?.checkpoint ?? [] };
  };

  test('a large checkpoint is read piece by piece at each iteration, instead of staying in memory', () => {
    const { reads, checkpoint } = reopened();
    expect(reads).toEqual([]);
    expect([summaryOf(checkpoint), summaryOf(checkpoint)]).toEqual([summaryOf(CHUNKS), summaryOf(CHUNKS)]);
    expect(reads).toHaveLength(6);
  });

  test.each([
    ['changed', (bytes: Uint8Array) => bytes.fill(9, 100, 101)],
    ['been truncated', (bytes: Uint8Array) => bytes.subarray(0, 11)],
  ])('a checkpoint that has %s since recovery is refused', (_, alter) => {
    expect(() => [...reopened(alter).checkpoint]).toThrow(expect.objectContaining({ code: 'DAMAGED_CHECKPOINT' }));
  });
});

test('close interrupts recovery, and the storage can be opened again', () => {
  const disk = new MemoryDisk();
  const first = storageOn(disk);
  first.open();
  for (const name of NAMES) first.append(long(name));
  now(first.storage.close());
  disk.hold();
  const { storage } = storageOn(disk);
  const opening = follow(storage.open(IDENTITY));
  while (disk.history.at(-1) !== `read ${segment(1)}`) disk.release();
  const closing = follow(storage.close());
  disk.releaseAll();
  expect([opening.state, opening.error?.code, closing.state]).toEqual(['failed', 'STOPPED', 'done']);
  expect(disk.history.at(-1)).toBe('unlock');
  expect(disk.history.slice(disk.history.lastIndexOf(`read ${segment(1)}`))).not.toContain(`read ${segment(2)}`);
  expect(contents(storageOn(disk).open())).toEqual(NAMES.map(long));
});
