import { type Form, readNumber, readText, writeText, writeTexts } from '../collections/form.js';
import type { Integer } from '../integers.js';
import type { PieceReader, PieceWriter, Reading } from '../pieces.js';
import { Group } from './group.js';
import { FIRST_ID, type StreamId } from './ids.js';
import { Stream } from './stream.js';

/**
 * The snapshot encoding of a stream:
 * - the last id, the number of entries ever added, and the highest deleted id;
 * - the entries, each with its id, its number of strings, and the strings;
 * - the groups, each with its name, its last id, its number of entries read (-1 if unknown), its consumers, and its pending entries.
 *
 * A number is an f64. An integer that needs a bigint is written as NaN, followed by its decimal string.
 */
export const STREAM_FORM: Form<Stream> = {
  mark: 0xffff_fffb,
  *write(writer, stream) {
    writeNumbers(writer, ...numbersOf(stream.last), stream.added, ...numbersOf(stream.deleted), stream.size);
    for (const { id, fields } of stream.entries()) {
      writeNumbers(writer, ...numbersOf(id), fields.length);
      yield* writeTexts(writer, fields);
    }
    writer.f64(stream.groupCount);
    for (const [name, group] of stream.groups()) {
      writeText(writer, name);
      yield* writeGroup(writer, group);
    }
  },
  *read(reader) {
    const stream = new Stream({});
    const last = yield* readId(reader);
    const [added, deleted] = [yield* readInteger(reader), yield* readId(reader)];
    for (let left = yield* readNumber(reader); left > 0; left--) {
      const id = yield* readId(reader);
      const fields: string[] = [];
      for (let more = yield* readNumber(reader); more > 0; more--) fields.push(yield* readText(reader));
      stream.add({ id, fields });
    }
    Object.assign(stream, { last, added, deleted });
    for (let left = yield* readNumber(reader); left > 0; left--) stream.setGroup(yield* readText(reader), yield* readGroup(reader));
    return stream;
  },
};

function* writeGroup(writer: PieceWriter, group: Group): Generator<Uint8Array> {
  const consumers = group.consumers();
  writeNumbers(writer, ...numbersOf(group.last), group.read ?? -1, consumers.length);
  for (const [name, { seenAt, activeAt = -1 }] of consumers) {
    writeText(writer, name);
    writeNumbers(writer, seenAt, activeAt);
    if (writer.hasFull) yield* writer.takeFull();
  }
  writer.f64(group.size);
  for (const { id, consumer, at, deliveries } of group.pending(FIRST_ID)) {
    writeNumbers(writer, ...numbersOf(id), at, deliveries);
    writeText(writer, consumer);
    if (writer.hasFull) yield* writer.takeFull();
  }
}

function* readGroup(reader: PieceReader): Reading<Group> {
  const [last, read] = [yield* readId(reader), yield* readInteger(reader)];
  const group = new Group(last, read < 0 ? undefined : read);
  const consumers = new Map<string, { readonly seenAt: number; readonly activeAt: number | undefined }>();
  for (let left = yield* readNumber(reader); left > 0; left--) {
    const name = yield* readText(reader);
    const [seenAt, activeAt] = [yield* readNumber(reader), yield* readNumber(reader)];
    consumers.set(name, { seenAt, activeAt: activeAt < 0 ? undefined : activeAt });
  }
  for (let left = yield* readNumber(reader); left > 0; left--) {
    const id = yield* readId(reader);
    const [at, deliveries] = [yield* readNumber(reader), yield* readInteger(reader)];
    group.give({ id, at, deliveries, consumer: yield* readText(reader) }, at);
  }
  for (const [name, times] of consumers) group.setConsumer(name, { pending: group.consumer(name)?.pending ?? 0, ...times });
  return group;
}

const numbersOf = ({ ms, seq }: StreamId): readonly [Integer, Integer] => [ms, seq];

const writeNumbers = (writer: PieceWriter, ...numbers: readonly Integer[]): void => {
  for (const number of numbers) {
    writer.f64(typeof number === 'number' ? number : Number.NaN);
    if (typeof number === 'bigint') writeText(writer, String(number));
  }
};

function* readInteger(reader: PieceReader): Reading<Integer> {
  const number = yield* readNumber(reader);
  return Number.isNaN(number) ? BigInt(yield* readText(reader)) : number;
}

function* readId(reader: PieceReader): Reading<StreamId> {
  return { ms: yield* readInteger(reader), seq: yield* readInteger(reader) };
}
