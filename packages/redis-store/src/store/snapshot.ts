import { collectionReader, typeTagOf, writeCollection } from './collections/codecs.js';
import { readNumber } from './collections/collection-codec.js';
import { Databases } from './databases.js';
import { UndecodedEntry } from './entry.js';
import type { FrozenEntries } from './entry-table.js';
import type { Keyspace } from './keyspace.js';
import type { DataSize } from './memory/memory-limits.js';
import type { Announcement } from './replicated-subscriber-counts.js';
import { type ChunkDecoder, ChunkReader, ChunkWriter } from './snapshot-chunks.js';

/**
 * The magic strings of the snapshot formats:
 * - SKV1: magic, log time, number of entries, entries.
 * - SKV2: magic, log time, number of databases, and for each its number, its number of entries, and the entries. Then the number of
 *   scripts, and for each its length and source. Then the number of watched keys, and for each its database, its version, when the watch
 *   expires, whether the key existed, its length, and the key.
 * - SKV3: SKV2, followed by the number of nodes that have announced subscribers, and for each the length and JSON of its `Announcement`.
 *   Only logs with version 2 of the command semantics (`behaviour-version.ts`) have announcements.
 * - SKV4: SKV3, followed by the number of nodes that have recorded a memory limit, and for each its total and heap limits, the length of its
 *   name, and the name. Only logs from format 10 on have such records.
 *
 * An entry consists of the lengths of key and value (u32), the deadline or -1, the key, and the value. A collection has a type tag in place
 * of the value's length, and its contents in place of the value (`codecs.ts`). All other numbers are f64.
 *
 * SKV1 holds only the strings of database 0. It is written whenever it can represent the state, for nodes that read no other format.
 */
const [OLD, NEW, WITH_SUBSCRIBERS, WITH_LIMITS] = ['SKV1', 'SKV2', 'SKV3', 'SKV4'];

interface FrozenDatabase {
  readonly collections: number;
  readonly number: number;
  readonly size: number;
  readonly entries: FrozenEntries;
}

/**
 * Serializes the databases. The entries are frozen at the call, and encoded chunk by chunk as the caller iterates. A long value may span
 * chunks.
 */
export const writeSnapshot = (databases: Databases): Iterable<Uint8Array> => {
  const { time } = databases;
  const frozen = Array.from(databases.used(), ([number, keys]) => ({
    number,
    size: keys.size,
    collections: keys.totals.collections,
    entries: keys.freeze(),
  }));
  const auxiliary = {
    scripts: databases.scripts.values(),
    watched: databases.watched(),
    subscribers: databases.subscribers.save(),
    limits: databases.memoryLimits.byNode,
  };
  return { [Symbol.iterator]: () => pieces(frozen, auxiliary, time) };
};

interface AuxiliaryState {
  readonly scripts: readonly string[];
  readonly watched: ReturnType<Databases['watched']>;
  readonly subscribers: readonly Announcement[];
  readonly limits: ReadonlyMap<string, DataSize>;
}

function* pieces(
  databases: readonly FrozenDatabase[],
  { scripts, watched, subscribers, limits }: AuxiliaryState,
  time: number,
): Generator<Uint8Array> {
  const writer = new ChunkWriter();
  const isOld =
    scripts.length + watched.length + subscribers.length + limits.size === 0 &&
    databases.every(({ number, collections }) => number === 0 && collections === 0);
  writer.text(isOld ? OLD! : limits.size > 0 ? WITH_LIMITS! : subscribers.length > 0 ? WITH_SUBSCRIBERS! : NEW!);
  writer.f64(time);
  if (!isOld) writer.f64(databases.length);
  else if (databases.length === 0) writer.f64(0);
  for (const { number, size, entries } of databases) {
    if (!isOld) writer.f64(number);
    writer.f64(size);
    for (const { bytes, from, keyLength, valueLength, deadline } of entries.packed) {
      writer.u32(keyLength);
      writer.u32(valueLength);
      writer.f64(deadline);
      writer.copy(bytes, from, from + keyLength + valueLength);
      if (writer.hasFull) yield* writer.takeFull();
    }
    for (const entry of entries.others) {
      const { key, deadline } = entry;
      const value = entry instanceof UndecodedEntry ? entry.stored : entry.value;
      writer.u32(key.length);
      writer.u32(typeof value === 'string' || Buffer.isBuffer(value) ? value.length : typeTagOf(value));
      writer.f64(deadline ?? -1);
      writer.text(key);
      if (typeof value === 'string') writer.text(value);
      else if (Buffer.isBuffer(value)) writer.appendWithoutCopy(value);
      else yield* writeCollection(writer, value);
      if (writer.hasFull) yield* writer.takeFull();
    }
  }
  if (!isOld) {
    writer.f64(scripts.length);
    for (const source of scripts) {
      writer.f64(source.length);
      writer.text(source);
      yield* writer.takeFull();
    }
    writer.f64(watched.length);
    for (const [number, { key, version, until, present }] of watched) {
      for (const value of [number, version, until, present ? 1 : 0, key.length]) writer.f64(value);
      writer.text(key);
      yield* writer.takeFull();
    }
  }
  if (subscribers.length + limits.size > 0) writer.f64(subscribers.length);
  for (const announcement of subscribers) {
    const json = Buffer.from(JSON.stringify(announcement)).toString('latin1');
    writer.f64(json.length);
    writer.text(json);
    yield* writer.takeFull();
  }
  if (limits.size > 0) writer.f64(limits.size);
  for (const [node, { totalBytes, heapBytes }] of limits) {
    for (const value of [totalBytes, heapBytes, node.length]) writer.f64(value);
    writer.text(node);
  }
  yield* writer.end();
}

/** Incrementally decodes the chunks from `writeSnapshot`, and throws on other input. Chunk boundaries do not matter. */
export class SnapshotReader {
  readonly #decoder = read(new ChunkReader());
  #state: IteratorResult<undefined, Databases> = this.#decoder.next();

  add(chunk: Uint8Array): void {
    if (!this.#state.done) this.#state = this.#decoder.next(chunk);
  }

  /** Finishes decoding a snapshot, and returns the databases that it contained. Throws if chunks are missing. */
  end(): Databases {
    if (!this.#state.done) throw new Error('the snapshot ends early');
    return this.#state.value;
  }
}

export const readSnapshot = (chunks: Iterable<Uint8Array>): Databases => {
  const reader = new SnapshotReader();
  for (const chunk of chunks) reader.add(chunk);
  return reader.end();
};

function* read(reader: ChunkReader): ChunkDecoder<Databases> {
  yield* reader.awaitBytes(OLD!.length + 8);
  const magic = reader.text(OLD!.length);
  if (![OLD, NEW, WITH_SUBSCRIBERS, WITH_LIMITS].includes(magic)) throw new Error('not a snapshot of this store');
  const time = reader.f64();
  const databases = new Databases();
  if (magic === OLD) yield* readEntries(reader, databases.at(0));
  else {
    for (let left = yield* readNumber(reader); left > 0; left--) yield* readEntries(reader, databases.at(yield* readNumber(reader)));
    for (let left = yield* readNumber(reader); left > 0; left--) databases.scripts.add(yield* readText(reader, yield* readNumber(reader)));
    for (let left = yield* readNumber(reader); left > 0; left--) yield* readWatched(reader, databases);
  }
  for (let left = magic === WITH_SUBSCRIBERS || magic === WITH_LIMITS ? yield* readNumber(reader) : 0; left > 0; left--) {
    const json = yield* readText(reader, yield* readNumber(reader));
    databases.subscribers.update(JSON.parse(Buffer.from(json, 'latin1').toString()) as Announcement);
  }
  for (let left = magic === WITH_LIMITS ? yield* readNumber(reader) : 0; left > 0; left--) {
    const limit = { totalBytes: yield* readNumber(reader), heapBytes: yield* readNumber(reader) };
    databases.memoryLimits.record(yield* readText(reader, yield* readNumber(reader)), limit);
  }
  databases.setTime(time);
  return databases;
}

function* readText(reader: ChunkReader, length: number): ChunkDecoder<string> {
  yield* reader.awaitBytes(length);
  return reader.text(length);
}

function* readEntries(reader: ChunkReader, keys: Keyspace): ChunkDecoder<void> {
  for (let left = yield* readNumber(reader); left > 0; left--) {
    left -= readPacked(reader, keys, left);
    if (left === 0) return;
    yield* reader.awaitBytes(16);
    const [keyLength, valueLength, at] = [reader.u32(), reader.u32(), reader.f64()];
    const key = yield* readText(reader, keyLength);
    const readCollection = collectionReader(valueLength);
    const value = readCollection === undefined ? yield* readText(reader, valueLength) : yield* readCollection(reader);
    keys.update({ key, deadline: at < 0 ? undefined : at }, value);
  }
}

/**
 * Restores up to `limit` consecutive string entries that are completely buffered, and returns their number. This is a separate function
 * because V8 optimizes such a loop, but not within a generator.
 */
const readPacked = (reader: ChunkReader, keys: Keyspace, limit: number): number => {
  for (let count = 0; count < limit; count++) {
    const text = reader.nextText();
    if (text === undefined) return count;
    keys.restoreText(text);
  }
  return limit;
};

function* readWatched(reader: ChunkReader, databases: Databases): ChunkDecoder<void> {
  yield* reader.awaitBytes(5 * 8);
  const { watches } = databases.at(reader.f64());
  const [version, until, present, length] = [reader.f64(), reader.f64(), reader.f64() === 1, reader.f64()];
  watches.restore({ key: yield* readText(reader, length), version, until, present });
}
