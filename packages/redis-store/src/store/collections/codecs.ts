import { HashFields } from '../hash-fields.js';
import { List } from '../lists/list.js';
import { PagedString } from '../paged-string.js';
import { SetMembers } from '../sets/set-members.js';
import type { ChunkDecoder, ChunkReader, ChunkWriter } from '../snapshot-chunks.js';
import { SortedSet } from '../sorted-sets/sorted-set.js';
import { STREAM_CODEC } from '../streams/codec.js';
import type { Collection, CollectionType } from './collection.js';
import { type CollectionCodec, readNumber, readString, writeString, writeStrings } from './collection-codec.js';

const asCodec = <C extends Collection>(codec: CollectionCodec<C>): CollectionCodec<Collection> =>
  codec as unknown as CollectionCodec<Collection>;

/**
 * The snapshot encoding of each collection type. Every sequence starts with its number of elements (f64), and strings are prefixed with
 * their length (u32).
 */
const COLLECTION_CODECS: Readonly<Record<CollectionType, CollectionCodec<Collection>>> = {
  hash: asCodec<HashFields>({
    tag: 0xffff_ffff,
    *write(writer, fields) {
      writer.f64(fields.size);
      for (const { key, value } of fields) {
        // Write each hash field as the length of its name, the length of its value, and then the two strings.
        writer.u32(key.length);
        writer.u32(value.length);
        writer.text(key);
        writer.text(value);
        if (writer.hasFull) yield* writer.takeFull();
      }
    },
    *read(reader) {
      const fields = new HashFields({});
      for (let left = yield* readNumber(reader); left > 0; left--) {
        yield* reader.awaitBytes(8);
        const [nameLength, valueLength] = [reader.u32(), reader.u32()];
        yield* reader.awaitBytes(nameLength + valueLength);
        fields.set(reader.text(nameLength), reader.text(valueLength));
      }
      return fields;
    },
  }),
  list: asCodec<List>({
    tag: 0xffff_fffe,
    *write(writer, list) {
      writer.f64(list.size);
      yield* writeStrings(writer, list.items());
    },
    *read(reader) {
      const list = new List({});
      for (let left = yield* readNumber(reader); left > 0; left--) list.insert(list.size, yield* readString(reader));
      return list;
    },
  }),
  set: asCodec<SetMembers>({
    tag: 0xffff_fffd,
    *write(writer, set) {
      writer.f64(set.size);
      yield* writeStrings(writer, set);
    },
    *read(reader) {
      const set = new SetMembers({});
      for (let left = yield* readNumber(reader); left > 0; left--) set.add(yield* readString(reader));
      return set;
    },
  }),
  /** The snapshot encoding of a sorted set, in which each score precedes its member. */
  zset: asCodec<SortedSet>({
    tag: 0xffff_fffc,
    *write(writer, set) {
      writer.f64(set.size);
      for (const { key, score } of set.items()) {
        writer.f64(score);
        writeString(writer, key);
        if (writer.hasFull) yield* writer.takeFull();
      }
    },
    *read(reader) {
      const set = new SortedSet({});
      for (let left = yield* readNumber(reader); left > 0; left--) {
        const score = yield* readNumber(reader);
        set.set(yield* readString(reader), score);
      }
      return set;
    },
  }),
  stream: asCodec(STREAM_CODEC),
  string: asCodec<PagedString>({
    tag: 0xffff_fffa,
    *write(writer, text) {
      writer.f64(text.size);
      yield* writeStrings(writer, text.pages());
    },
    *read(reader) {
      const text = new PagedString({});
      for (let left = yield* readNumber(reader); left > 0; left--) text.write(text.length, yield* readString(reader));
      return text;
    },
  }),
};

const CODECS_BY_TAG: ReadonlyMap<number, CollectionCodec<Collection>> = new Map(
  Object.values(COLLECTION_CODECS).map((codec) => [codec.tag, codec]),
);

export const typeTagOf = ({ type }: Collection): number => COLLECTION_CODECS[type].tag;

export const writeCollection = (writer: ChunkWriter, collection: Collection): Generator<Uint8Array> =>
  COLLECTION_CODECS[collection.type].write(writer, collection);

/** Returns the decoder for a type tag, or undefined if `tag` is the length of a string value. */
export const collectionReader = (tag: number): ((reader: ChunkReader) => ChunkDecoder<Collection>) | undefined =>
  CODECS_BY_TAG.get(tag)?.read;
