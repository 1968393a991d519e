import { colocated, multiPaxos, type Part, type RunningNode, replicated, restoreNode } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { defineStorage, type StorageDriver } from '@synod/core/storage';
import { decryptedCopy, encrypted } from '@synod/encryption';
import { describe, expect, test } from 'vitest';
import { ChecksumFormat, hasMark } from '../../../packages/core/src/storage/checksum-format.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { MemoryDatabase } from '../../support/memory-database.js';
import { seeds } from '../../support/tier.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const KEYS = { current: 'k', keys: { k: new Uint8Array(32).fill(7) } };
const MIB = 1024 * 1024;
const LONG_DEADLINE = { deadline: 60_000 };
const DAMAGED = { code: 'DAMAGED_LOG', message: expect.stringContaining('replace the node') };
const topology = colocated(['a']);

const payments = replicated({
  name: 'payments',
  protocol: multiPaxos({ snapshot: { slots: 10 }, tail: 2 }),
  initial: { all: [] as string[] },
  commands: { pay: (value, text: string) => void value.all.push(text) },
  reads: { all: (value) => value.all },
});

describe.each([false, true])('a node on a new store (encrypted: %s)', (isEncrypted) => {
  const partOn = (database: MemoryDatabase, overrides: Partial<StorageDriver> = {}) =>
    defineStorage(() => ({ ...database.driver(), ...overrides }));
  const storageOn = (...args: Parameters<typeof partOn>) => (isEncrypted ? encrypted(partOn(...args), KEYS) : partOn(...args));
  const copyOf = (database: MemoryDatabase) => (isEncrypted ? decryptedCopy(partOn(database).copy('a'), KEYS) : partOn(database).copy('a'));
  const restore = (source: MemoryDatabase, ...target: Parameters<typeof partOn>) =>
    restoreNode({ self: 'a', name: 'restored', cluster: topology }, [copyOf(source)], storageOn(...target), payments);

  let starts = 0;
  /** Runs `work` on a node, and stops the node without a final snapshot. */
  const withNode = async <T>(database: MemoryDatabase, name: string, work: (node: RunningNode) => Promise<T>): Promise<T> => {
    const cluster = new VirtualCluster({ topology, parts: [payments, storageOn(database)], seed: ++starts });
    const result = await cluster.settle(cluster.startAsync('a', { name }).then(work));
    cluster.crash('a');
    return result;
  };
  const read = (database: MemoryDatabase, name = 'shop') => withNode(database, name, (node) => node.of(payments).all());

  const written = async (random: SeededRandom) => {
    const database = new MemoryDatabase();
    const texts = Array.from({ length: random.between(13, 17) }, () => `amount=${random.below(1_000)}`);
    await withNode(database, 'shop', async (node) => {
      for (const text of texts) await node.of(payments).pay(text, LONG_DEADLINE);
    });
    return { database, texts };
  };

  test.each(seeds(1))('stops with DAMAGED_LOG if any byte of a record or chunk is flipped (seed %i)', async (seed) => {
    const random = new SeededRandom(seed);
    const { database, texts } = await written(random);
    const [records, chunks] = [database.records.map(({ bytes }) => bytes), database.checkpoints.flatMap((each) => each.chunks)];
    expect(Math.min(records.length, chunks.length)).toBeGreaterThan(3);
    const storage = partOn(database, { load: async () => database });
    for (const bytes of [...records, ...chunks]) {
      const atStart = random.below(bytes.length);
      for (const [at, byte] of bytes.entries()) {
        bytes[at] = byte ^ random.between(1, 255);
        await expect(storage.copy('a').read()).rejects.toHaveProperty('code', 'DAMAGED_LOG');
        if (at === atStart) await expect(read(database)).rejects.toMatchObject(DAMAGED);
        bytes[at] = byte;
      }
    }
    expect(await read(database)).toEqual(texts);
  });

  test('is refused as the source of a restore if it is damaged', async () => {
    const [{ database }, target] = [await written(new SeededRandom(2)), new MemoryDatabase()];
    database.checkpoints[0]!.chunks.pop();
    await expect(restore(database, target)).rejects.toMatchObject(DAMAGED);
    expect(target).toEqual(new MemoryDatabase());
  });

  test('without checksums, as release 0.10 wrote it, keeps its format, and gains checksums in a restore', async () => {
    const [{ database, texts }, restored, format] = [await written(new SeededRandom(4)), new MemoryDatabase(), new ChecksumFormat()];
    database.records = database.records.map((record) => format.decodeRecord(record, 'store'));
    for (const each of database.checkpoints) each.chunks = [...format.decodeCheckpoint(each, 'store').chunks];
    const marksOf = ({ records, checkpoints }: MemoryDatabase) =>
      new Set([...records.map(({ bytes }) => bytes), ...checkpoints.flatMap(({ chunks }) => chunks)].map(hasMark));

    await withNode(database, 'shop', (node) => node.of(payments).pay('later', LONG_DEADLINE));
    await restore(database, restored);
    for (const all of [await read(database), await read(restored, 'restored')]) expect(all).toEqual([...texts, 'later']);
    expect([marksOf(database), marksOf(restored)]).toEqual([new Set([false]), new Set([true])]);
  });

  test('is restored with checksums, after an interruption at any write', async () => {
    const { database, texts } = await written(new SeededRandom(3));
    let allowed = 0;
    for (let isComplete = false; !isComplete; allowed++) {
      const target = new MemoryDatabase();
      const driver = target.driver();
      let writes = 0;
      const unlessInterrupted = (write: () => Promise<unknown>) => (writes++ < allowed ? write() : Promise.reject(new Error('killed')));
      isComplete = await restore(database, target, {
        append: (records) => unlessInterrupted(() => driver.append(records)),
        checkpoint: (...args) => unlessInterrupted(() => driver.checkpoint(...args)),
      }).then(
        () => true,
        () => false,
      );
      if (!isComplete && allowed > 0) await expect(read(target, 'restored')).rejects.toMatchObject({ code: 'HALF_RESTORED' });
      if (!isComplete) await restore(database, target);
      expect(await read(target.clone(), 'restored')).toEqual(texts);
      target.checkpoints[0]!.chunks.pop();
      await expect(read(target, 'restored')).rejects.toMatchObject(DAMAGED);
    }
    expect(allowed).toBeGreaterThan(3);
  });
});

test.each([
  ['multiPaxos', multiPaxos],
  ['fastPaxos', fastPaxos],
])('with the default limits of %s, a driver gets records below 2 MiB, and chunks and appends of at most 4 MiB', async (_, protocol) => {
  const files = replicated({
    protocol: protocol(),
    initial: { bytes: 0 },
    commands: { put: (value, file: Uint8Array) => (value.bytes += file.length), get: () => new Uint8Array(2 * MIB - 200) },
  });
  const largest = { record: 0, append: 0, chunk: 0 };
  const note = (what: keyof typeof largest, bytes: number) => (largest[what] = Math.max(largest[what], bytes));
  const slowStorage = (): Part =>
    defineStorage(() => ({
      ...new MemoryDatabase().driver(),
      async append(records) {
        let total = 0;
        for (const { bytes } of records) {
          note('record', bytes.length);
          note('append', (total += bytes.length));
        }
        await cluster.sleep(20);
      },
      async checkpoint(_role, _covers, chunks) {
        for (const { length } of chunks) note('chunk', length);
      },
    }));
  const cluster: VirtualCluster = new VirtualCluster({ parts: () => [files, slowStorage()] }).autoAdvance();
  const nodes = await Promise.all(cluster.topology.nodes.map((id) => cluster.startAsync(id)));
  // The largest batch is almost full when it gets the largest command. The largest chunk has the recorded results of all sessions.
  const sizes = [65_000, MIB - 100];
  await Promise.all(nodes.flatMap((node) => sizes.map((size) => node.of(files).put(new Uint8Array(size), LONG_DEADLINE))));
  for (const node of nodes) await node.of(files).get(undefined, LONG_DEADLINE);
  await nodes[0]!.stop();
  expect(largest.record).toBeGreaterThan(MIB + 60_000);
  expect(largest.record).toBeLessThan(2 * MIB);
  expect(largest.append).toBeLessThanOrEqual(4 * MIB);
  expect(largest.chunk).toBe(4 * MIB);
});
