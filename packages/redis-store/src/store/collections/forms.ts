import { Fields } from '../fields.js';
import { List } from '../lists/list.js';
import { PagedString } from '../paged-string.js';
import type { PieceReader, PieceWriter, Reading } from '../pieces.js';
import { Members } from '../sets/members.js';
import { SortedSet } from '../sorted-sets/sorted-set.js';
import { STREAM_FORM } from '../streams/form.js';
import type { Collection, CollectionType } from './collection.js';
import { type Form, readNumber, readText, writeText, writeTexts } from './form.js';

const formOf = <C extends Collection>(form: Form<C>): Form<Collection> => form as unknown as Form<Collection>;

/**
 * The snapshot encoding of each collection type. Every sequence starts with its number of elements (f64), and strings are prefixed with
 * their length (u32).
 */
const FORMS: Readonly<Record<CollectionType, Form<Collection>>> = {
  hash: formOf<Fields>({
    mark: 0xffff_ffff,
    *write(writer, fields) {
      writer.f64(fields.size);
      for (const { key, value } of fields) {
        // Both lengths precede the two strings.
        writer.u32(key.length);
        writer.u32(value.length);
        writer.text(key);
        writer.text(value);
        if (writer.hasFull) yield* writer.takeFull();
      }
    },
    *read(reader) {
      const fields = new Fields({});
      for (let left = yield* readNumber(reader); left > 0; left--) {
        yield* reader.need(8);
        const [nameLength, valueLength] = [reader.u32(), reader.u32()];
        yield* reader.need(nameLength + valueLength);
        fields.set(reader.text(nameLength), reader.text(valueLength));
      }
      return fields;
    },
  }),
  list: formOf<List>({
    mark: 0xffff_fffe,
    *write(writer, list) {
      writer.f64(list.size);
      yield* writeTexts(writer, list.items());
    },
    *read(reader) {
      const list = new List({});
      for (let left = yield* readNumber(reader); left > 0; left--) list.insert(list.size, yield* readText(reader));
      return list;
    },
  }),
  set: formOf<Members>({
    mark: 0xffff_fffd,
    *write(writer, set) {
      writer.f64(set.size);
      yield* writeTexts(writer, set);
    },
    *read(reader) {
      const set = new Members({});
      for (let left = yield* readNumber(reader); left > 0; left--) set.add(yield* readText(reader));
      return set;
    },
  }),
  /** Each score precedes its member. */
  zset: formOf<SortedSet>({
    mark: 0xffff_fffc,
    *write(writer, set) {
      writer.f64(set.size);
      for (const { key, score } of set.items()) {
        writer.f64(score);
        writeText(writer, key);
        if (writer.hasFull) yield* writer.takeFull();
      }
    },
    *read(reader) {
      const set = new SortedSet({});
      for (let left = yield* readNumber(reader); left > 0; left--) {
        const score = yield* readNumber(reader);
        set.set(yield* readText(reader), score);
      }
      return set;
    },
  }),
  stream: formOf(STREAM_FORM),
  string: formOf<PagedString>({
    mark: 0xffff_fffa,
    *write(writer, text) {
      writer.f64(text.size);
      yield* writeTexts(writer, text.pages());
    },
    *read(reader) {
      const text = new PagedString({});
      for (let left = yield* readNumber(reader); left > 0; left--) text.write(text.length, yield* readText(reader));
      return text;
    },
  }),
};

const BY_MARK: ReadonlyMap<number, Form<Collection>> = new Map(Object.values(FORMS).map((form) => [form.mark, form]));

/** Returns the type tag of a collection in a snapshot. */
export const markOf = ({ type }: Collection): number => FORMS[type].mark;

export const writeCollection = (writer: PieceWriter, collection: Collection): Generator<Uint8Array> =>
  FORMS[collection.type].write(writer, collection);

/** Returns the decoder for a type tag, or undefined if `mark` is the length of a string value. */
export const collectionReader = (mark: number): ((reader: PieceReader) => Reading<Collection>) | undefined => BY_MARK.get(mark)?.read;
