import { collectionReader, markOf, writeCollection } from './collections/forms.js';
import { Databases } from './databases.js';
import type { Frozen } from './entries.js';
import type { Keyspace } from './keyspace.js';
import { PieceReader, PieceWriter, type Reading } from './pieces.js';
import type { Announcement } from './subscribers.js';

/**
 * SKV1: magic, log time, number of entries, entries. SKV2: magic, log time, number of databases, and of each its number, the number of
 * its entries, and the entries; then the number of scripts, and of each its length and text; then the number of watched
 * keys, and of each its database, version, until when it is watched, whether it was there, its length, and the key.
 *
 * SKV3: the same, then the number of nodes that have announced subscribers, and of each the length and the text of its `Announcement` in JSON. Only
 * logs with version 2 of the rules have any.
 *
 * An entry: lengths of key and value (u32), deadline or -1, key, value. A collection has a length that no value has, and what is in it
 * in the place of a value (`forms.ts`). Numbers without a type here are f64.
 *
 * SKV1 knows the strings of database 0 alone. It is written whenever it can hold what there is, for nodes that read nothing else.
 */
const [OLD, NEW, WITH_SUBSCRIBERS] = ['SKV1', 'SKV2', 'SKV3'];

interface FrozenDatabase {
  readonly collections: number;
  readonly number: number;
  readonly size: number;
  readonly entries: Frozen;
}

/** The entries are frozen when this is called, and written piece by piece as the caller pulls. A long value may span pieces. */
export const writeSnapshot = (databases: Databases): Iterable<Uint8Array> => {
  const { time } = databases;
  const frozen = Array.from(databases.used(), ([number, keys]) => ({
    number,
    size: keys.size,
    collections: keys.collections,
    entries: keys.freeze(),
  }));
  const others = { scripts: databases.scripts.sources(), watched: databases.watched(), subscribers: databases.subscribers.save() };
  return { [Symbol.iterator]: () => pieces(frozen, others, time) };
};

interface Others {
  readonly scripts: readonly string[];
  readonly watched: ReturnType<Databases['watched']>;
  readonly subscribers: readonly Announcement[];
}

function* pieces(databases: readonly FrozenDatabase[], { scripts, watched, subscribers }: Others, time: number): Generator<Uint8Array> {
  const writer = new PieceWriter();
  const isOld =
    scripts.length + watched.length + subscribers.length === 0 &&
    databases.every(({ number, collections }) => number === 0 && collections === 0);
  writer.text(isOld ? OLD! : subscribers.length > 0 ? WITH_SUBSCRIBERS! : NEW!);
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
      const { key, value, deadline } = entry;
      writer.u32(key.length);
      writer.u32(typeof value === 'string' ? value.length : markOf(value));
      writer.f64(deadline ?? -1);
      writer.text(key);
      if (typeof value === 'string') writer.text(value);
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
  if (subscribers.length > 0) writer.f64(subscribers.length);
  for (const announcement of subscribers) {
    const json = Buffer.from(JSON.stringify(announcement)).toString('latin1');
    writer.f64(json.length);
    writer.text(json);
    yield* writer.takeFull();
  }
  yield* writer.end();
}

/** Reads pieces that `writeSnapshot` made, one after the other. Throws on others. Where one piece ends and the next begins does not matter. */
export class SnapshotReader {
  readonly #reading = read(new PieceReader());
  #state: IteratorResult<undefined, Databases> = this.#reading.next();

  add(piece: Uint8Array): void {
    if (!this.#state.done) this.#state = this.#reading.next(piece);
  }

  /** What the snapshot holds. Throws if pieces are missing. */
  end(): Databases {
    if (!this.#state.done) throw new Error('the snapshot ends early');
    return this.#state.value;
  }
}

/** The same of all pieces at once. */
export const readSnapshot = (pieces: Iterable<Uint8Array>): Databases => {
  const reader = new SnapshotReader();
  for (const piece of pieces) reader.add(piece);
  return reader.end();
};

function* read(reader: PieceReader): Reading<Databases> {
  yield* reader.need(OLD!.length + 8);
  const magic = reader.text(OLD!.length);
  if (magic !== OLD && magic !== NEW && magic !== WITH_SUBSCRIBERS) throw new Error('not a snapshot of this store');
  const time = reader.f64();
  const databases = new Databases();
  if (magic === OLD) yield* readEntries(reader, databases.at(0));
  else {
    for (let left = yield* readNumber(reader); left > 0; left--) yield* readEntries(reader, databases.at(yield* readNumber(reader)));
    for (let left = yield* readNumber(reader); left > 0; left--) databases.scripts.add(yield* readText(reader, yield* readNumber(reader)));
    for (let left = yield* readNumber(reader); left > 0; left--) yield* readWatched(reader, databases);
  }
  for (let left = magic === WITH_SUBSCRIBERS ? yield* readNumber(reader) : 0; left > 0; left--) {
    const json = yield* readText(reader, yield* readNumber(reader));
    databases.subscribers.update(JSON.parse(Buffer.from(json, 'latin1').toString()) as Announcement);
  }
  databases.setTime(time);
  return databases;
}

function* readNumber(reader: PieceReader): Reading<number> {
  yield* reader.need(8);
  return reader.f64();
}

function* readText(reader: PieceReader, length: number): Reading<string> {
  yield* reader.need(length);
  return reader.text(length);
}

function* readEntries(reader: PieceReader, keys: Keyspace): Reading<void> {
  for (let left = yield* readNumber(reader); left > 0; left--) {
    left -= readPacked(reader, keys, left);
    if (left === 0) return;
    yield* reader.need(16);
    const [keyLength, valueLength, at] = [reader.u32(), reader.u32(), reader.f64()];
    const key = yield* readText(reader, keyLength);
    const readCollection = collectionReader(valueLength);
    const value = readCollection === undefined ? yield* readText(reader, valueLength) : yield* readCollection(reader);
    keys.restore(key, value, at < 0 ? undefined : at);
  }
}

/**
 * Reads up to `most` strings, as far as the next entries are that and have come whole; returns how many. V8 makes such a
 * loop fast, and not one in a generator.
 */
const readPacked = (reader: PieceReader, keys: Keyspace, most: number): number => {
  for (let count = 0; count < most; count++) {
    const text = reader.nextText();
    if (text === undefined) return count;
    keys.restoreText(text);
  }
  return most;
};

function* readWatched(reader: PieceReader, databases: Databases): Reading<void> {
  yield* reader.need(5 * 8);
  const { watches } = databases.at(reader.f64());
  const [version, until, present, length] = [reader.f64(), reader.f64(), reader.f64() === 1, reader.f64()];
  watches.restore({ key: yield* readText(reader, length), version, until, present });
}
