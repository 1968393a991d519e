import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { ACCEPTOR, append, checkpointOf, contents, copyOf, directory, done, IDENTITY, pieces, withStorage } from './support.js';

const keysOf = async (at: string): Promise<string[]> => {
  const db = new ClassicLevel(at);
  try {
    return await db.keys().all();
  } finally {
    await db.close();
  }
};

test('positions continue across restarts, even if a checkpoint covers every record', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    await append(storage, 'one', 'two');
    await done(storage.checkpoint(ACCEPTOR, 2, pieces('both')));
  });
  await withStorage(at, async (storage, recovered) => {
    expect(recovered.position).toBe(2);
    await append(storage, 'three');
  });
  await withStorage(at, (_, recovered) => {
    expect(recovered.position).toBe(3);
    expect(checkpointOf(recovered)).toEqual(['both']);
    expect(contents(recovered)).toEqual(['three']);
  });
});

test('an interrupted checkpoint keeps the previous one active, and the next open deletes its chunks', async () => {
  const at = directory();
  const crashed = await withStorage(at, async (storage) => {
    await append(storage, 'one');
    await done(storage.checkpoint(ACCEPTOR, 1, pieces('older')));
    await append(storage, 'two');
    let copy = '';
    const large = Buffer.alloc(300 << 10);
    const state = function* () {
      yield large;
      // The first chunk is durable by now.
      copy = copyOf(at);
      yield large;
    };
    await done(storage.checkpoint(ACCEPTOR, 2, state()));
    return copy;
  });
  const piecesIn = async () => (await keysOf(crashed)).filter((key) => key.startsWith('piece/'));
  expect(await piecesIn()).toHaveLength(2);
  await withStorage(crashed, (_, recovered) => {
    expect(checkpointOf(recovered)).toEqual(['older']);
    expect(contents(recovered)).toEqual(['two']);
  });
  expect(await piecesIn()).toHaveLength(1);
  await withStorage(crashed, (storage) => done(storage.checkpoint(ACCEPTOR, 2, pieces('newer'))));
  await withStorage(crashed, (_, recovered) => expect(checkpointOf(recovered)).toEqual(['newer']));
});

test('appends complete between the batches of a checkpoint', async () => {
  await withStorage(directory(), async (storage) => {
    const events: string[] = [];
    const state = function* () {
      for (let i = 0; i < 50; i++) {
        events.push('piece');
        yield Buffer.alloc(128 << 10);
      }
    };
    const written = done(storage.checkpoint(ACCEPTOR, 0, state()));
    await append(storage, 'meanwhile');
    events.push('appended');
    await written;
    expect(events.at(-1)).toBe('piece');
    expect(events).toContain('appended');
  });
});

test('a checkpoint that covers records beyond the end of the log fails the storage', async () => {
  const at = directory();
  const storage = new LevelStorage({ directory: at });
  await done(storage.open(IDENTITY));
  await append(storage, 'one');
  await expect(done(storage.checkpoint(ACCEPTOR, 2, pieces('too much')))).rejects.toMatchObject({ code: 'INVALID_CHECKPOINT' });
  await expect(append(storage, 'two')).rejects.toMatchObject({ code: 'INVALID_CHECKPOINT' });
  await done(storage.close());
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test('calls before open and after close fail, and do no harm', async () => {
  const at = directory();
  const storage = new LevelStorage({ directory: at });
  await expect(append(storage, 'one')).rejects.toMatchObject({ code: 'STORAGE_NOT_OPEN' });
  await done(storage.open(IDENTITY));
  await append(storage, 'one');
  await done(storage.close());
  await done(storage.close());
  await expect(append(storage, 'two')).rejects.toMatchObject({ code: 'STOPPED' });
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test('close waits for an append in flight, and abandons a checkpoint', async () => {
  const at = directory();
  const storage = new LevelStorage({ directory: at });
  await done(storage.open(IDENTITY));
  const state = function* () {
    for (;;) yield Buffer.alloc(100 << 10);
  };
  const endless = done(storage.checkpoint(ACCEPTOR, 0, state()));
  const appended = append(storage, 'one');
  const refused = expect(endless).rejects.toMatchObject({ code: 'STOPPED' });
  await done(storage.close());
  await refused;
  await appended;
  await withStorage(at, (_, recovered) => {
    expect(contents(recovered)).toEqual(['one']);
    expect(checkpointOf(recovered)).toBeUndefined();
  });
});

test('a CONTENTS.tmp left by a crash during the first start is harmless', async () => {
  const at = directory();
  mkdirSync(at);
  writeFileSync(join(at, 'CONTENTS.tmp'), 'half of it');
  await withStorage(at, (storage) => append(storage, 'one'));
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test('close interrupts recovery, and the storage can be opened again', async () => {
  const at = directory();
  await withStorage(at, (storage) => append(storage, 'one', 'two'));
  const storage = new LevelStorage({ directory: at });
  const opening = storage.open(IDENTITY);
  await Promise.all([expect(opening).rejects.toMatchObject({ code: 'STOPPED' }), storage.close()]);
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one', 'two']));
});

test('recovery restores the size of the state', async () => {
  const at = directory();
  await withStorage(at, (storage) => done(storage.checkpoint(ACCEPTOR, 0, pieces('four', 'three'))));
  await withStorage(at, (storage) => expect(storage.stateBytes()).toBe(9));
});

test('close waits for only one slice of the compaction of a large checkpoint', async () => {
  const at = directory();
  const compacted: string[] = [];
  let closed: Promise<void> | undefined;
  await withStorage(at, async (storage) => {
    await done(storage.checkpoint(ACCEPTOR, 0, pieces('one', 'two', 'three')));
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(ClassicLevel.prototype, 'approximateSize').mockResolvedValue(2 ** 30);
    vi.spyOn(ClassicLevel.prototype, 'compactRange').mockImplementation(async (start, end) => {
      if (!String(start).startsWith('piece/')) return;
      compacted.push(String(end));
      closed = Promise.resolve().then(() => storage.close());
      await new Promise(setImmediate);
    });
    await done(storage.checkpoint(ACCEPTOR, 0, pieces('new')));
    await vi.waitUntil(() => closed !== undefined, { timeout: 60_000 });
  });
  expect(compacted).toEqual(['piece/0000000000000000/0000000000000001']);
  expect((await keysOf(at)).filter((key) => key.startsWith('piece/'))).toHaveLength(1);
});
