import { crc32 } from 'node:zlib';
import { awaitLast, defineStorage, type StorageDriver } from '@synod/core/storage';
import { describe, expect, test } from 'vitest';
import { withChunks } from '../../../packages/core/src/actor/byte-chunks.js';
import { MemoryDatabase, type StoredCheckpoint } from '../../support/memory-database.js';

const IDENTITY = { cluster: 'shop', node: 'a', newGeneration: 'first' };
const OWNER = { cluster: 'shop', node: 'a', generation: 'first' };
const MARK = Buffer.from('e1063e3d302e3131', 'hex');
const HEADER_BYTES = 12;
const MIB = 1024 * 1024;
const DAMAGED = { name: 'StorageError', code: 'DAMAGED_LOG', message: expect.stringMatching(/move the data aside.*replace the node/) };

const bytesOf = (text: string) => new TextEncoder().encode(text);
const record = (role: string, text: string) => ({ role, bytes: bytesOf(text) });
const partOn = (database: MemoryDatabase, overrides: Partial<StorageDriver> = {}) =>
  defineStorage(() => ({ ...database.driver(), ...overrides }));

const open = async (database: MemoryDatabase, overrides?: Partial<StorageDriver>) => {
  const storage = partOn(database, overrides).storage();
  await awaitLast(storage.open(IDENTITY));
  return storage;
};

const contentsOf = async (database: MemoryDatabase, overrides?: Partial<StorageDriver>) => {
  const { position, roles } = await awaitLast(partOn(database, overrides).storage().open(IDENTITY));
  const texts = (arrays: Iterable<Uint8Array>) => Array.from(arrays, (bytes) => Buffer.from(bytes).toString());
  const entries = [...roles].map(([role, { checkpoint, records }]) => [role, [checkpoint && texts(checkpoint), texts(records)]]);
  return { position, ...Object.fromEntries(entries) };
};

/** Writes a new store. Its last checkpoint replaces `older`, and covers the records in `covered`, which the driver has deleted. */
const written = async () => {
  const database = new MemoryDatabase();
  const storage = await open(database);
  await storage.append([record('g/a', 'r0'), record('g/b', 'r1'), record('g/a', 'r2'), record('g/a', 'r3'), record('g/b', 'r4')]);
  await storage.checkpoint('g/b', 2, ['b0', 'b1', 'b2'].map(bytesOf));
  await storage.checkpoint('g/empty', 1, []);
  await storage.checkpoint('g/a', 1, ['o0', 'o1', 'o2', 'o3', 'o4'].map(bytesOf));
  const [older, covered] = [database.checkpoints.at(-1)!, database.records.find(({ position }) => position === 2)!];
  await storage.checkpoint('g/a', 3, ['a0', 'a1', 'a2'].map(bytesOf));
  const [other, empty, checkpoint] = database.checkpoints as [StoredCheckpoint, StoredCheckpoint, StoredCheckpoint];
  return { database, records: database.records, checkpoint, other, empty, older, covered };
};
type Written = Awaited<ReturnType<typeof written>>;

const CONTENTS = { position: 5, 'g/a': [['a0', 'a1', 'a2'], ['r3']], 'g/b': [['b0', 'b1', 'b2'], ['r4']], 'g/empty': [[], []] };

describe('a new store', () => {
  test('has the documented layout, and keeps the owner, roles and positions as they are', async () => {
    const float = (value: number) => Buffer.from(Float64Array.of(value).buffer).reverse();
    const word = (value: number) => Buffer.from(Uint32Array.of(value).buffer).reverse();
    const frame = (role: string, kind: number, index: number, content: Uint8Array) => {
      const checksum = crc32(Buffer.concat([bytesOf(role), Uint8Array.of(kind), float(index), content]));
      return new Uint8Array(Buffer.concat([MARK, word(checksum), content]));
    };
    const { database, checkpoint, empty } = await written();
    expect(database.owner).toEqual(OWNER);
    expect(database.records).toEqual([
      { position: 3, role: 'g/a', bytes: frame('g/a', 0, 3, bytesOf('r3')) },
      { position: 4, role: 'g/b', bytes: frame('g/b', 0, 4, bytesOf('r4')) },
    ]);
    const chunks = ['a0', 'a1', 'a2'].map((text, index) => frame('g/a', 1, index, bytesOf(text)));
    const digest = crc32(Buffer.concat(chunks.map((chunk) => chunk.subarray(MARK.length, HEADER_BYTES))));
    const end = frame('g/a', 3, 3, Buffer.concat([float(3), word(digest)]));
    expect(checkpoint).toEqual({ role: 'g/a', covers: 3, chunks: [...chunks, end] });
    expect(empty.chunks).toEqual([frame('g/empty', 3, 0, Buffer.concat([float(1), word(0)]))]);
  });

  test.each<[string, (store: Written) => unknown]>([
    ['a record at another position', ({ records }) => Object.assign(records[1]!, { position: 2 })],
    ['a record whose position makes it look covered', ({ records }) => Object.assign(records[1]!, { position: 0 })],
    ['a record at a negative position', ({ records }) => Object.assign(records[1]!, { position: -4 })],
    ['a record of another role', ({ records }) => Object.assign(records[1]!, { role: 'g/a' })],
    ['a damaged record that a checkpoint covers', ({ records, covered }) => records.push({ ...covered, bytes: covered.bytes.with(13, 0) })],
    ['a truncated record', ({ records }) => Object.assign(records[0]!, { bytes: records[0]!.bytes.subarray(0, -1) })],
    ['an empty record', ({ records }) => Object.assign(records[0]!, { bytes: new Uint8Array() })],
    ['a record of zeros', ({ records }) => records[0]!.bytes.fill(0)],
    ['a record without a header', ({ records }) => records.push({ position: 5, ...record('g/a', 'as 0.10 writes it') })],
    ['a chunk as a record', ({ records, checkpoint }) => records.push({ position: 0, role: 'g/a', bytes: checkpoint.chunks[0]! })],
    ['a missing first chunk', ({ checkpoint }) => checkpoint.chunks.shift()],
    ['a missing middle chunk', ({ checkpoint }) => checkpoint.chunks.splice(1, 1)],
    ['a missing last chunk', ({ checkpoint }) => checkpoint.chunks.pop()],
    ['a checkpoint without chunks', ({ empty }) => empty.chunks.pop()],
    ['a repeated chunk', ({ checkpoint: { chunks } }) => chunks.splice(1, 0, chunks[1]!)],
    ['a repeated end chunk', ({ checkpoint: { chunks } }) => chunks.push(chunks.at(-1)!)],
    ['the tail of an older checkpoint', ({ checkpoint: { chunks }, older }) => chunks.push(...older.chunks.slice(chunks.length))],
    ['swapped chunks', ({ checkpoint: { chunks } }) => chunks.splice(0, 2, chunks[1]!, chunks[0]!)],
    ['a chunk of another role', ({ checkpoint, other }) => checkpoint.chunks.splice(1, 1, other.chunks[1]!)],
    ['a chunk of an older checkpoint at its own index', ({ checkpoint, older }) => checkpoint.chunks.splice(1, 1, older.chunks[1]!)],
    ['a checkpoint of another role', ({ checkpoint }) => Object.assign(checkpoint, { role: 'g/b' })],
    ['a checkpoint without headers', ({ checkpoint }) => Object.assign(checkpoint, { chunks: [bytesOf('as 0.10 writes it')] })],
  ])('is refused unchanged with %s, by a start and by a reader', async (_, damage) => {
    const store = await written();
    damage(store);
    const before = store.database.clone();
    await expect(open(store.database)).rejects.toMatchObject(DAMAGED);
    const read = partOn(store.database).copy('the copy of a').read();
    await expect(read).rejects.toMatchObject({ code: 'DAMAGED_LOG', message: expect.stringMatching(/^the copy of a has /) });
    expect(store.database).toEqual(before);
  });

  test.each([0, 4, 9, undefined])('uses the stored covers if the driver returns %s', async (covers) => {
    const { database, records, checkpoint, covered } = await written();
    records.push(covered);
    Object.assign(checkpoint, { covers });
    expect(await contentsOf(database)).toEqual(CONTENTS);
  });

  test('is loaded from iterables that can be read only once', async () => {
    const { database } = await written();
    const checkpoints = database.checkpoints.map((each) => ({ ...each, chunks: each.chunks.values() })).values();
    expect(await contentsOf(database, { load: async () => ({ checkpoints, records: database.records.values() }) })).toEqual(CONTENTS);
  });

  test('keeps empty records and chunks, and a record that is given in pieces', async () => {
    const database = new MemoryDatabase();
    const storage = await open(database);
    await storage.append([record('g/a', ''), withChunks({ role: 'g/a' }, 'bytes', ['in ', 'pieces'].map(bytesOf))]);
    await storage.checkpoint('g/a', 0, ['', 'c1', ''].map(bytesOf));
    expect(await contentsOf(database)).toEqual({
      position: 2,
      'g/a': [
        ['', 'c1', ''],
        ['', 'in pieces'],
      ],
    });
  });
});

describe('the format of a store', () => {
  test.each(['record', 'checkpoint'])('stays new if any byte of its only %s is wrong', async (only) => {
    const database = new MemoryDatabase();
    const storage = await open(database);
    await (only === 'record' ? storage.append([record('g/a', 'r0')]) : storage.checkpoint('g/a', 0, []));
    const bytes = database.records[0]?.bytes ?? database.checkpoints[0]!.chunks[0]!;
    for (const [at, byte] of bytes.entries()) {
      bytes[at] = ~byte;
      await expect(open(database)).rejects.toMatchObject(DAMAGED);
      bytes[at] = byte;
    }
  });

  test('is new if an earlier start has stored only the owner', async () => {
    const database = Object.assign(new MemoryDatabase(), { owner: OWNER });
    await (await open(database)).append([record('g/a', 'r0')]);
    expect(Buffer.from(database.records[0]!.bytes).indexOf(MARK)).toBe(0);
  });

  test.each([
    ['a record', { records: [{ position: 0, ...record('g/old', 'old') }] }],
    ['a record that differs from the mark in two bytes', { records: [{ position: 0, role: 'g/old', bytes: MARK.with(2, 0).with(7, 0) }] }],
    ['only an empty checkpoint', { checkpoints: [{ role: 'g/old', covers: 1, chunks: [] }] }],
    ['the mark in a later chunk', { checkpoints: [{ role: 'g/old', covers: 1, chunks: [bytesOf('old'), MARK] }] }],
  ])('stays that of 0.10 with %s, even after all its data is replaced', async (_, data) => {
    const database = Object.assign(new MemoryDatabase(), { owner: OWNER }, data);
    await (await open(database)).checkpoint('g/old', 1, []);
    const storage = await open(database);
    await storage.append([record('g/a', 'r1')]);
    await storage.checkpoint('g/a', 1, [bytesOf('c0')]);
    expect(database.records).toEqual([{ position: 1, ...record('g/a', 'r1') }]);
    expect(database.checkpoints.map(({ chunks }) => chunks)).toEqual([[], [bytesOf('c0')]]);
  });
});

describe('the sizes that a driver gets', () => {
  const OF_0_10 = { owner: OWNER, checkpoints: [{ role: 'g/old', covers: 0, chunks: [] }] };
  const sized = (bytes: number) => ({ role: 'g/a', bytes: new Uint8Array(bytes) });
  const manyRecords = Array.from({ length: 2_300 }, (_, i) => record('g/a', `r${i}`));

  describe.each([
    ['a new store', {}, HEADER_BYTES],
    ['a store of 0.10', OF_0_10, 0],
  ])('in %s', (_, data, headerBytes) => {
    test('an append has at most 4 MiB with its headers, and a larger record goes alone', async () => {
      const batches: number[][] = [];
      const storage = await open(Object.assign(new MemoryDatabase(), data), {
        append: async (records) => batches.push(records.map(({ bytes }) => bytes.length)),
      });
      const expected = [[3 * MIB, MIB], [20, 3 * MIB], [MIB - 19], [5 * MIB], [30, 40]];
      await storage.append(expected.flat().map((bytes) => sized(bytes - headerBytes)));
      expect(batches).toEqual(expected);
    });

    test('an append has at most 1,000 records, and begins after the previous one is durable', async () => {
      const database = Object.assign(new MemoryDatabase(), data);
      const events: (number | string)[] = [];
      const storage = await open(database, {
        async append(records) {
          events.push(records.length);
          await database.driver().append(records);
          events.push('durable');
        },
      });
      await storage.append(manyRecords);
      expect(events).toEqual([1_000, 'durable', 1_000, 'durable', 300, 'durable']);
      expect((await contentsOf(database))['g/a']).toEqual([undefined, manyRecords.map((_, i) => `r${i}`)]);
    });
  });

  test('a close ends a split append after its current part, and leaves a prefix', async () => {
    const database = new MemoryDatabase();
    const storage = await open(database);
    const appended = storage.append(manyRecords);
    await Promise.all([storage.close(), expect(appended).rejects.toMatchObject({ code: 'STOPPED' })]);
    expect((await contentsOf(database)).position).toBe(1_000);
  });

  test('a new store splits a chunk at 4 MiB, and returns it whole', async () => {
    const database = new MemoryDatabase();
    const fits = 4 * MIB - HEADER_BYTES;
    const chunks = [fits, fits + 1, 2 * fits].map((bytes) => Buffer.alloc(bytes, `the pattern of ${bytes} bytes`));
    await (await open(database)).checkpoint('g/a', 0, chunks);
    expect(database.checkpoints[0]!.chunks.map(({ length }) => length)).toEqual([4 * MIB, 4 * MIB, 13, 4 * MIB, 4 * MIB, 24]);
    const { roles } = await awaitLast(partOn(database).copy('a').read());
    expect(Array.from(roles.get('g/a')!.checkpoint!, (chunk, i) => chunks[i]!.equals(chunk))).toEqual([true, true, true]);
  });
});
