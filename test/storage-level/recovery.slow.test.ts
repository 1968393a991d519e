import { appendFileSync, readFileSync, renameSync, rmSync, statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { ClassicLevel } from 'classic-level';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sealJson, sealRecord } from '../../packages/storage-level/src/key-layout.js';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import {
  ACCEPTOR,
  append,
  checkpointOf,
  contents,
  copyOf,
  directory,
  done,
  filesIn,
  LEARNER,
  pieces,
  stopped,
  withStorage,
} from './support.js';

/** Returns the recovered data, or the code of the error. */
const outcome = (at: string) =>
  withStorage(at, (_, recovered) => ({
    checkpoint: checkpointOf(recovered),
    records: contents(recovered),
    position: recovered.position,
  })).catch((error: { code?: string }) => error.code);

const flip = (file: string, offset: number): void => {
  const bytes = readFileSync(file);
  bytes[offset] = (bytes[offset] as number) ^ 0x10;
  writeFileSync(file, bytes);
};

type Database = ClassicLevel<string, Uint8Array>;

/** Edits the database directly, bypassing the storage. */
const edit = async (at: string, change: (db: Database) => Promise<unknown>): Promise<void> => {
  const db = new ClassicLevel<string, Uint8Array>(at, { valueEncoding: 'view' });
  try {
    await change(db);
  } finally {
    await db.close();
  }
};

const key = (role: string, position: number): string => `record/${encodeURIComponent(role)}/${String(position).padStart(16, '0')}`;

test.each([
  ['a record', (db: Database) => db.del(key(ACCEPTOR, 2)), 'DAMAGED_LOG'],
  ['the last record of a role', (db: Database) => db.del(key(ACCEPTOR, 4)), 'DAMAGED_LOG'],
  ['the only record of a role', (db: Database) => db.del(key(LEARNER, 3)), 'DAMAGED_LOG'],
  ['the position', (db: Database) => db.del('position'), 'DAMAGED_LOG'],
  ['the head of a checkpoint', (db: Database) => db.clear({ gt: 'checkpoint/', lt: 'identity' }), 'DAMAGED_LOG'],
  ['the first chunk of a checkpoint', (db: Database) => db.clear({ gt: 'piece/', limit: 1 }), 'DAMAGED_CHECKPOINT'],
  [
    'the last chunk of a checkpoint',
    (db: Database) => db.clear({ gt: 'piece/', lt: 'position', limit: 1, reverse: true }),
    'DAMAGED_CHECKPOINT',
  ],
  ['the identity', (db: Database) => db.del('identity'), 'DAMAGED_IDENTITY'],
])('a database that lacks %s is refused', async (_, remove, code) => {
  const at = await stopped();
  await edit(at, remove);
  expect(await outcome(at)).toBe(code);
  // The first attempt did not delete the evidence.
  expect(await outcome(at)).toBe(code);
});

test.each([
  [key(ACCEPTOR, 2), 'DAMAGED_LOG'],
  ['position', 'DAMAGED_LOG'],
  ['checkpoint/counters%2Facceptor', 'DAMAGED_CHECKPOINT'],
  ['piece/0000000000000000/0000000000000001', 'DAMAGED_CHECKPOINT'],
  ['identity', 'DAMAGED_IDENTITY'],
])('a database with a corrupt value of %s is refused', async (name, code) => {
  const at = await stopped();
  await edit(at, async (db) => {
    const value = Uint8Array.from((await db.get(name)) as Uint8Array);
    value[value.length - 1] = (value.at(-1) as number) ^ 1;
    await db.put(name, value);
  });
  expect(await outcome(at)).toBe(code);
});

test('a format that this version does not know is refused', async () => {
  const at = await stopped();
  await edit(at, async (db) => {
    const text = Buffer.from('{"format":3,"cluster":"shop","node":"a","generation":"first"}');
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32(text, crc32('identity')));
    await db.put('identity', Buffer.concat([checksum, text]));
  });
  expect(await outcome(at)).toBe('UNKNOWN_FORMAT');
});

test.each(['.ldb', 'CURRENT'])('a database that lost its %s is refused, and left as it is', async (ending) => {
  const at = await stopped();
  for (const name of filesIn(at, ending)) rmSync(join(at, name));
  const before = filesIn(at, '.ldb');
  expect(await outcome(at)).toBe('DAMAGED_LOG');
  expect(filesIn(at, '.ldb')).toEqual(before);
});

/** Returns the directory that `kill -9` would leave if none of the batches was acknowledged, and the length of LevelDB's log after each. */
const killed = (...batches: string[]) => {
  const at = directory();
  return withStorage(at, async (storage) => {
    const log = filesIn(at, '.log').at(-1) as string;
    // Keep the old manifest, as if the crash came before it recorded any of the batches.
    const contents = readFileSync(join(at, 'CONTENTS'));
    const acknowledged = [];
    for (const batch of batches) {
      await append(storage, batch, batch);
      acknowledged.push(statSync(join(at, log)).size);
    }
    const copy = copyOf(at);
    writeFileSync(join(copy, 'CONTENTS'), contents);
    return { at: copy, log: join(copy, log), acknowledged };
  });
};

/** LevelDB's log is written in blocks of 32 KiB. */
const LONGER_THAN_A_BLOCK = 'x'.repeat(40_000);

test('a log that is truncated at any length yields exactly the batches that it contains completely', async () => {
  const { at, log, acknowledged } = await killed('small', LONGER_THAN_A_BLOCK, 'small');
  const end = acknowledged.at(-1) as number;
  const lengths = acknowledged.flatMap((length) => [length - 1, length, length + 1]);
  for (const length of [...lengths, 0, 3, 10, 1000, 32_768, 70_000].filter((length) => length <= end)) {
    const torn = copyOf(at);
    truncateSync(join(torn, basename(log)), length);
    const batches = acknowledged.filter((whole) => whole <= length).length;
    expect(await outcome(torn)).toMatchObject({ position: 2 * batches });
    rmSync(torn, { recursive: true });
  }
});

test('zeros or garbage after the last acknowledged batch are harmless', async () => {
  const { at, log } = await killed('small', LONGER_THAN_A_BLOCK);
  for (const rest of [Buffer.alloc(100), Buffer.alloc(100_000), Buffer.alloc(5_000, 'garbage')]) {
    const torn = copyOf(at);
    appendFileSync(join(torn, basename(log)), rest);
    expect(await outcome(torn)).toMatchObject({ position: 4 });
  }
});

test('corruption in the log is refused if a later batch is intact', async () => {
  const { at, log, acknowledged } = await killed('first', LONGER_THAN_A_BLOCK, LONGER_THAN_A_BLOCK);
  flip(log, (acknowledged[0] as number) + 1000);
  expect(await outcome(at)).toBe('DAMAGED_LOG');
  expect(await outcome(at)).toBe('DAMAGED_LOG');
});

const untilWatermark = (at: string, position: number) =>
  expect.poll(() => readFileSync(join(at, 'CONTENTS'), 'latin1')).toContain(`"position":${position}`);

test('a truncated or empty log is refused once the watermark includes its records', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    const log = filesIn(at, '.log').at(-1) as string;
    await append(storage, 'one', 'two', 'three');
    await untilWatermark(at, 3);
    for (const left of [0, 60]) {
      const copy = copyOf(at);
      truncateSync(join(copy, log), left);
      expect(await outcome(copy)).toBe('DAMAGED_LOG');
      rmSync(join(copy, 'CONTENTS'));
      expect(await outcome(copy)).toBe('DAMAGED_LOG');
    }
  });
});

test('corruption of the last record is refused once the watermark includes it', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    await append(storage, 'one');
    await append(storage, 'two');
    await untilWatermark(at, 2);
    const copy = copyOf(at);
    const log = join(copy, filesIn(copy, '.log').at(-1) as string);
    flip(log, statSync(log).size - 1);
    expect(await outcome(copy)).toBe('DAMAGED_LOG');
  });
});

test('corruption of the write that commits a checkpoint is refused', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    await append(storage, 'one');
    let copy = '';
    // Crash before the covered records are deleted.
    const clear = vi.spyOn(ClassicLevel.prototype, 'clear').mockImplementationOnce(async () => void (copy = copyOf(at)));
    onTestFinished(() => clear.mockRestore());
    await done(storage.checkpoint(ACCEPTOR, 1, pieces('state')));
    const log = join(copy, filesIn(copy, '.log').at(-1) as string);
    flip(log, statSync(log).size - 1);
    expect(await outcome(copy)).toBe('DAMAGED_LOG');
  });
});

test('corruption in the log cannot destroy the identity', async () => {
  const { at, log } = await killed('one');
  flip(log, 20);
  await expect(withStorage(at, () => {})).resolves.toBeUndefined();
  const storage = new LevelStorage({ directory: at });
  await expect(done(storage.open({ cluster: 'shop', node: 'b', newGeneration: 'x' }))).rejects.toMatchObject({ code: 'FOREIGN_STORAGE' });
});

const chunk = (number: number, index: number): string => `piece/${String(number).padStart(16, '0')}/${String(index).padStart(16, '0')}`;

const copyValue = (from: string, to: string) => async (db: Database) => db.put(to, (await db.get(from)) as Uint8Array);

test.each([
  ['a chunk under the key of another', copyValue(chunk(0, 0), chunk(0, 1)), 'DAMAGED_CHECKPOINT'],
  ['a value that is shorter than a checksum', (db: Database) => db.put(chunk(0, 0), new Uint8Array(3)), 'DAMAGED_CHECKPOINT'],
  [
    'a record that skips a count',
    (db: Database) => db.put(key(ACCEPTOR, 4), sealRecord(key(ACCEPTOR, 4), 4, Buffer.from('x'))),
    'DAMAGED_LOG',
  ],
  [
    'a record that repeats a count',
    (db: Database) => db.put(key(ACCEPTOR, 4), sealRecord(key(ACCEPTOR, 4), 2, Buffer.from('x'))),
    'DAMAGED_LOG',
  ],
  [
    'a record beyond its position',
    (db: Database) => db.put(key(ACCEPTOR, 5), sealRecord(key(ACCEPTOR, 5), 4, Buffer.from('x'))),
    'DAMAGED_LOG',
  ],
  [
    'a consistent log that is one record shorter than the manifest states',
    (db: Database) => db.del(key(ACCEPTOR, 4)).then(() => db.put('position', sealJson('position', 4))),
    'DAMAGED_LOG',
  ],
])('a database with %s is refused', async (_, change, code) => {
  const at = await stopped();
  await edit(at, change);
  expect(await outcome(at)).toBe(code);
});

test('records that recovery finds count as acknowledged, so their later loss is detected', async () => {
  const { at } = await killed('one');
  await withStorage(at, () => {});
  await edit(at, (db) => db.clear({ gt: 'record/' }).then(() => db.put('position', sealJson('position', 0))));
  expect(await outcome(at)).toBe('DAMAGED_LOG');
});

test('recovery ignores and deletes the records and chunks that a crash left behind after a checkpoint', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    const clear = vi.spyOn(ClassicLevel.prototype, 'clear').mockResolvedValue();
    onTestFinished(() => clear.mockRestore());
    await append(storage, 'one', 'two', 'three');
    // The active checkpoints get the numbers 9 and 11, in the opposite order of their roles' names.
    for (let i = 0; i < 10; i++) await done(storage.checkpoint(LEARNER, 0, pieces(`learner ${i}`)));
    for (const covers of [1, 2]) await done(storage.checkpoint(ACCEPTOR, covers, pieces(`below ${covers}`)));
    clear.mockRestore();
  });
  expect(await outcome(at)).toEqual({ checkpoint: ['below 2'], records: ['three'], position: 3 });
  await edit(at, async (db) => {
    expect(await db.keys({ gt: 'piece/' }).all()).toEqual([chunk(9, 0), chunk(11, 0), 'position', key(ACCEPTOR, 2)]);
  });
});

test('the number of a checkpoint without chunks is not reused after a restart', async () => {
  const at = directory();
  await withStorage(at, (storage) => done(storage.checkpoint(LEARNER, 0, [])));
  await withStorage(at, async (storage) => {
    await done(storage.checkpoint(ACCEPTOR, 0, pieces('state')));
    await done(storage.checkpoint(LEARNER, 0, []));
  });
  expect(await outcome(at)).toMatchObject({ checkpoint: ['state'] });
});

test('format 1 data is upgraded when it is opened', async () => {
  const at = await stopped();
  rmSync(join(at, 'CONTENTS'));
  await edit(at, (db) => db.put('identity', sealJson('identity', { format: 1, cluster: 'shop', node: 'a', generation: 'old' })));
  await withStorage(at, () => {});
  expect(readFileSync(join(at, 'CONTENTS'), 'latin1')).toContain('"position":5');
  await withStorage(at, (_, recovered) => expect(recovered.generation).toBe('old'));
  rmSync(join(at, 'CONTENTS'));
  expect(await outcome(at)).toBe('DAMAGED_LOG');
});

test('a checkpoint counts only the records of its own role', async () => {
  const at = await stopped();
  await withStorage(at, (storage) => done(storage.checkpoint(LEARNER, 5, pieces('state'))));
  expect(await outcome(at)).toEqual({ checkpoint: ['state', 'of both'], records: ['three', 'four'], position: 5 });
});

test('a log that cannot be read fails the start, and is intact once the error is gone', async () => {
  const { at, log } = await killed('first', 'second');
  renameSync(log, `${at}.unmounted`);
  symlinkSync(`${at}.mounted`, log);
  expect(await outcome(at)).toBe('STORAGE_FAILED');
  renameSync(`${at}.unmounted`, `${at}.mounted`);
  expect(await outcome(at)).toMatchObject({ position: 4 });
});

test('a file that is no log of LevelDB is not read, although its name ends in .log', async () => {
  const { at } = await killed('first', 'second');
  symlinkSync(`${at}.rotated`, join(at, 'node.log'));
  expect(await outcome(at)).toMatchObject({ position: 4 });
});

test('a damaged log is saved, although LevelDB deletes it', async () => {
  const { at, log, acknowledged } = await killed('first', LONGER_THAN_A_BLOCK, LONGER_THAN_A_BLOCK);
  flip(log, (acknowledged[0] as number) + 1000);
  const damaged = readFileSync(log);
  for (const _ of [1, 2]) expect(await outcome(at)).toBe('DAMAGED_LOG');
  expect(readFileSync(`${log}.original`)).toEqual(damaged);
});
