import { StoppedError, StorageError } from '@synod/core';
import { expect, test } from 'vitest';
import { withChunks } from '../../../packages/core/src/actor/byte-chunks.js';
import { MemoryDisk } from '../memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, segment, storageOn } from '../support.js';

const opened = () => {
  const disk = new MemoryDisk();
  const node = storageOn(disk);
  node.open();
  return { disk, ...node };
};

const MEBIBYTE = new Uint8Array(1 << 20);

const writesOf = (disk: MemoryDisk, name: string): number =>
  disk.history.filter((operation) => operation === `writeDurably ${name}`).length;

test('a batch is one durable write, however many records and roles it has', () => {
  const { disk, storage } = opened();
  const before = disk.history.length;
  now(storage.append([record('a', 'x'), record('b', 'y'), record('c', 'x')]));
  expect(disk.history.slice(before)).toEqual([`writeDurably ${segment(1)}`]);
});

test('a record that is appended in chunks is recovered as one record', () => {
  const { disk, storage } = opened();
  const inPieces = withChunks({ role: 'counters/acceptor' }, 'bytes', [new Uint8Array([0x61, 0x62]), new Uint8Array([0x63])]);
  now(storage.append([inPieces, record('d')]));
  now(storage.close());
  expect(contents(storageOn(disk).open())).toEqual(['abc', 'd']);
});

test('an empty batch completes and writes nothing', () => {
  const { disk, storage } = opened();
  const before = disk.history.length;
  now(storage.append([]));
  expect(disk.history.length).toBe(before);
});

test('the manifest records the acknowledged position once for all appends within the delay', () => {
  const { disk, scheduler, append, idle } = opened();
  const before = writesOf(disk, 'CONTENTS');
  append('a');
  append('b');
  expect(writesOf(disk, 'CONTENTS')).toBe(before);
  idle();
  expect(scheduler.now()).toBe(100);
  idle();
  expect(writesOf(disk, 'CONTENTS')).toBe(before + 1);
});

test('close saves a pending acknowledged position to the manifest', () => {
  const { disk, storage, append } = opened();
  append('a');
  const before = writesOf(disk, 'CONTENTS');
  now(storage.close());
  now(storage.close());
  expect(writesOf(disk, 'CONTENTS')).toBe(before + 1);
});

test('close saves the acknowledged position even if it abandons a checkpoint', () => {
  const { disk, storage, append } = opened();
  append('a');
  disk.hold();
  const made = follow(storage.checkpoint('counters/acceptor', 1, pieces('state')));
  const closed = follow(storage.close());
  const before = writesOf(disk, 'CONTENTS');
  disk.releaseAll();
  expect([made.error?.name, closed.state, writesOf(disk, 'CONTENTS')]).toEqual(['StoppedError', 'done', before + 1]);
});

test('an append does not wait for a write of the manifest', () => {
  const { disk, storage, append, idle } = opened();
  append('a');
  disk.hold();
  idle();
  const appended = follow(storage.append([record('b')]));
  expect(disk.held).toBe(2);
  disk.swap();
  disk.release();
  expect(appended.state).toBe('done');
  expect(contents(storageOn(disk.afterCrash(() => false)).open())).toEqual(['a', 'b']);
});

test('every opened file is closed once, even if the first write to a segment failed', () => {
  for (const fails of [false, true]) {
    const { disk, storage, append } = opened();
    append('x'.repeat(700));
    disk.fails = (asked) => fails && asked === `writeDurably ${segment(2)}`;
    follow(storage.append([record('y'.repeat(700))]));
    disk.fails = () => false;
    now(storage.close());
    const count = (operation: string) => disk.history.filter((asked) => asked.startsWith(operation)).length;
    expect(count('close segment')).toBe(count('open segment'));
  }
});

test('an append continues after its caller unsubscribes, and close waits for it', () => {
  const { disk, storage } = opened();
  disk.hold();
  let hasEmitted = false;
  storage
    .append([record('a')])
    .subscribe(() => {
      hasEmitted = true;
    })
    .unsubscribe();
  const closed = follow(storage.close());
  expect(closed.state).toBe('running');
  disk.releaseAll();
  expect(closed.state).toBe('done');
  expect(hasEmitted).toBe(false);
  expect(contents(storageOn(disk).open())).toEqual(['a']);
});

test.each(['writeDurably segment', 'sync checkpoint', 'write checkpoint', 'rename checkpoint', 'syncDirectory'])(
  'after an error of "%s" every call fails with it, and nothing more is written',
  (operation) => {
    const { disk, storage, append, idle } = opened();
    append('acknowledged');
    disk.fails = (asked) => asked.startsWith(operation);
    const appending = operation.includes('segment');
    const first = failure(appending ? storage.append([record('lost')]) : storage.checkpoint('counters/acceptor', 1, pieces('state')));
    expect(first).toBeInstanceOf(StorageError);
    expect(first).toMatchObject({ code: 'STORAGE_FAILED' });
    expect(first.message).toContain('EIO');

    disk.fails = () => false;
    const before = disk.history.length;
    expect(failure(storage.append([record('more')]))).toBe(first);
    expect(failure(storage.checkpoint('counters/acceptor', 1, pieces('state')))).toBe(first);
    idle();
    expect(disk.history.length).toBe(before);
    now(storage.close());
    expect(disk.history.slice(before).filter((asked) => asked.startsWith('write'))).toEqual([]);
    expect(contents(storageOn(disk.afterCrash(() => false)).open())).toEqual(['acknowledged']);
  },
);

test('a failed background write of the manifest or of a preallocated segment fails later calls', () => {
  for (const what of ['manifest', 'segment']) {
    const { disk, storage, append, idle } = opened();
    append('a');
    disk.fails = (asked) => asked === `writeDurably ${what === 'manifest' ? 'CONTENTS' : `${segment(3)}.tmp`}`;
    if (what === 'manifest') idle();
    else follow(storage.append([record('x'.repeat(950))]));
    expect(failure(storage.append([record('b')]))).toMatchObject({ code: 'STORAGE_FAILED' });
  }
});

test.each(['ENOSPC', 'EDQUOT'])(
  'an append waits for space (%s) even in a preallocated segment, as on a copy-on-write file system',
  (code) => {
    const { disk, storage, append, scheduler } = opened();
    append('before');
    disk.fails = (asked) => asked.startsWith('writeDurably') && code;
    const waiting = follow(storage.append([record('waits')]));
    scheduler.maxFrames = 10_000;
    scheduler.flush();
    expect(waiting.state).toBe('running');
    disk.fails = () => false;
    scheduler.maxFrames = 20_000;
    scheduler.flush();
    expect(waiting.state).toBe('done');
    expect(contents(storageOn(disk.afterCrash(() => false)).open())).toEqual(['before', 'waits']);
  },
);

test('a storage on a completely full disk can be closed, and keeps its acknowledged records', () => {
  const { disk, storage, append, idle } = opened();
  append('before');
  disk.fails = (asked) => asked.startsWith('write') && 'ENOSPC';
  const waiting = follow(storage.append([record('waits')]));
  const closed = follow(storage.close());
  idle();
  expect([waiting.error?.name, closed.state]).toEqual(['StoppedError', 'done']);
  expect(contents(storageOn(disk.afterCrash(() => false)).open())).toEqual(['before']);
});

test('a batch is not acknowledged if another operation failed during its write', () => {
  const { disk, storage, append, idle } = opened();
  append('a');
  disk.hold();
  idle();
  const checkpoint = follow(storage.checkpoint('counters/acceptor', 1, pieces('state')));
  const appended = follow(storage.append([record('b')]));
  disk.fails = (asked) => asked.startsWith('open checkpoint');
  disk.releaseAll();
  expect(checkpoint.error).toMatchObject({ code: 'STORAGE_FAILED' });
  expect(appended.error).toBe(checkpoint.error);
});

test('after several errors, every call fails with the first', () => {
  const { disk, storage, append } = opened();
  append('a');
  disk.hold();
  const appended = follow(storage.append([record('b')]));
  const checkpoint = follow(storage.checkpoint('counters/acceptor', 1, pieces('state')));
  disk.fails = () => true;
  disk.releaseAll();
  expect(appended.error).toMatchObject({ code: 'STORAGE_FAILED', message: expect.stringContaining(`EIO writeDurably ${segment(1)}`) });
  expect(checkpoint.error).toBe(appended.error);
  expect(failure(storage.append([record('c')]))).toBe(appended.error);
});

test('an error during close is reported as STORAGE_FAILED, and leaves no file open', () => {
  const { disk, storage, append } = opened();
  append('a');
  disk.fails = (asked) => asked === 'writeDurably CONTENTS';
  expect(failure(storage.close())).toMatchObject({ name: 'StorageError', code: 'STORAGE_FAILED' });
  const count = (operation: string) => disk.history.filter((asked) => asked.startsWith(operation)).length;
  expect(count('close ')).toBe(count('open '));
});

test.each([
  ['a gigabyte', 'Persist less in one turn', Array.from({ length: 1024 }, () => ({ role: 'a', bytes: MEBIBYTE }))],
  ['a role with a name of 64 KiB', 'at most 65535 fit', [record('a', 'x'.repeat(65_536))]],
])('a batch with %s fits no frame, and is refused before anything is written', (_, message, batch) => {
  const { disk, storage } = opened();
  const before = disk.history.length;
  expect(failure(storage.append(batch)).message).toContain(message);
  expect(disk.history.length).toBe(before);
});

test('every call after close fails with StoppedError', () => {
  const { storage } = opened();
  now(storage.close());
  expect(failure(storage.append([record('a')]))).toBeInstanceOf(StoppedError);
  expect(failure(storage.checkpoint('counters/acceptor', 0, []))).toBeInstanceOf(StoppedError);
  expect(failure(storage.open(IDENTITY))).toBeInstanceOf(StoppedError);
});

test('a storage that is not open refuses appends and checkpoints, and can be closed', () => {
  const { storage } = storageOn(new MemoryDisk());
  expect(failure(storage.append([record('a')]))).toMatchObject({ code: 'STORAGE_NOT_OPEN' });
  expect(failure(storage.checkpoint('a', 0, []))).toMatchObject({ code: 'STORAGE_NOT_OPEN' });
  now(storage.close());
});

test('a checkpoint reads one chunk of the state per disk operation', () => {
  const { disk, storage, append } = opened();
  append('a');
  let pulled = 0;
  const large = function* () {
    for (; pulled < 5; pulled++) yield new Uint8Array(100_000).fill(pulled);
  };
  disk.hold();
  const made = follow(storage.checkpoint('counters/acceptor', 1, large()));
  const seen: number[] = [];
  while (made.state === 'running') {
    disk.release();
    seen.push(pulled);
  }
  expect(Math.max(...seen.map((count, index) => count - (seen[index - 1] ?? 0)))).toBe(1);
  disk.releaseAll();
  const found = storageOn(disk.afterCrash(() => false)).open();
  expect([...(found.roles.get('counters/acceptor')?.checkpoint ?? [])].map((piece) => [piece.length, piece[0]])).toEqual(
    [0, 1, 2, 3, 4].map((index) => [100_000, index]),
  );
});

test('small chunks of a checkpoint share one write', () => {
  const { disk, storage, append } = opened();
  append('a');
  now(storage.checkpoint('counters/acceptor', 1, pieces(...Array.from({ length: 1000 }, (_, i) => `piece ${i}`))));
  expect(disk.history.filter((operation) => operation.startsWith('write checkpoint'))).toHaveLength(1);
  expect(checkpointOf(storageOn(disk.afterCrash(() => false)).open())?.[999]).toBe('piece 999');
});

test('a chunk of a checkpoint may be larger than the read buffer', () => {
  const { disk, storage, idle } = opened();
  const written = follow(storage.checkpoint('counters/acceptor', 0, [new Uint8Array(5 << 20).fill(7), new Uint8Array(1)]));
  idle();
  expect(written.state).toBe('done');
  const found = storageOn(disk.afterCrash(() => false)).open();
  const checkpoint = [...(found.roles.get('counters/acceptor')?.checkpoint ?? [])];
  expect(checkpoint.map((piece) => [piece.length, piece.at(-1)])).toEqual([
    [5 << 20, 7],
    [1, 0],
  ]);
});

test.each([
  [20, 20],
  [3_600_000, 600_000],
])('after a sync that took %i ms, a checkpoint pauses for %i ms to leave the disk to the log', (took, rests) => {
  const { disk, scheduler, storage } = opened();
  disk.fails = (operation) => {
    if (operation.startsWith('sync checkpoint')) scheduler.frame += took;
    return false;
  };
  const written = follow(storage.checkpoint('counters/acceptor', 0, [MEBIBYTE, new Uint8Array(1)]));
  scheduler.maxFrames = scheduler.now() + rests - 1;
  scheduler.flush();
  expect(written.state).toBe('running');
  scheduler.maxFrames++;
  scheduler.flush();
  expect(written.state).toBe('done');
});

test('appends continue during a checkpoint, and close abandons the checkpoint', () => {
  const { disk, storage, append } = opened();
  append('a');
  now(storage.checkpoint('counters/acceptor', 1, pieces('older')));
  disk.hold();
  const made = follow(storage.checkpoint('counters/acceptor', 1, [new Uint8Array(70_000), new Uint8Array(70_000)]));
  const appended = follow(storage.append([record('b')]));
  while (appended.state === 'running') disk.release();
  expect(made.state).toBe('running');
  const closed = follow(storage.close());
  disk.releaseAll();
  expect(closed.state).toBe('done');
  expect(made.error).toBeInstanceOf(StoppedError);
  const found = storageOn(disk).open();
  expect(checkpointOf(found)).toEqual(['older']);
  expect(contents(found)).toEqual(['b']);
});

test('a checkpoint whose state throws fails the storage, and keeps the previous checkpoint', () => {
  const { disk, storage, append } = opened();
  append('a');
  now(storage.checkpoint('counters/acceptor', 1, pieces('older')));
  const broken = function* () {
    yield new Uint8Array(10);
    // The storage waits after ENOSPC from the disk, but must not retry this iterator.
    throw Object.assign(new Error('no snapshot'), { code: 'ENOSPC' });
  };
  expect(failure(storage.checkpoint('counters/acceptor', 1, broken())).message).toContain('no snapshot');
  expect(checkpointOf(storageOn(disk.afterCrash(() => true)).open())).toEqual(['older']);
});

test('a checkpoint that covers records beyond the end of the log is refused', () => {
  const { storage, append } = opened();
  append('a');
  expect(failure(storage.checkpoint('counters/acceptor', 2, []))).toMatchObject({ code: 'INVALID_CHECKPOINT' });
});

test('close times out on a hanging disk, and keeps the lock because a pending write may still complete', () => {
  const { disk, storage, idle } = opened();
  disk.hold();
  follow(storage.append([record('a')]));
  const closed = follow(storage.close());
  idle();
  expect(closed.error).toMatchObject({ name: 'StorageError', code: 'DISK_HANGS', message: expect.stringContaining('./data/a') });
  expect(disk.history).not.toContain('unlock');
});
