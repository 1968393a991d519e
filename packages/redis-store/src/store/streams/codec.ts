import { type CollectionCodec, readNumber, readString, writeString, writeStrings } from '../collections/collection-codec.js';
import type { Integer } from '../integers.js';
import type { ChunkDecoder, ChunkReader, ChunkWriter } from '../snapshot-chunks.js';
import { ConsumerGroup } from './consumer-group.js';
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
export const STREAM_CODEC: CollectionCodec<Stream> = {
  tag: 0xffff_fffb,
  *write(writer, stream) {
    writeNumbers(writer, ...numbersOf(stream.last), stream.added, ...numbersOf(stream.deleted), stream.size);
    for (const { id, fields } of stream.entries()) {
      writeNumbers(writer, ...numbersOf(id), fields.length);
      yield* writeStrings(writer, fields);
    }
    writer.f64(stream.groupCount);
    for (const [name, consumerGroup] of stream.groups()) {
      writeString(writer, name);
      yield* writeGroup(writer, consumerGroup);
    }
  },
  *read(reader) {
    const stream = new Stream({});
    const last = yield* readId(reader);
    const [added, deleted] = [yield* readInteger(reader), yield* readId(reader)];
    for (let left = yield* readNumber(reader); left > 0; left--) {
      const id = yield* readId(reader);
      const fields: string[] = [];
      for (let more = yield* readNumber(reader); more > 0; more--) fields.push(yield* readString(reader));
      stream.add({ id, fields });
    }
    Object.assign(stream, { last, added, deleted });
    for (let left = yield* readNumber(reader); left > 0; left--) stream.setGroup(yield* readString(reader), yield* readGroup(reader));
    return stream;
  },
};

function* writeGroup(writer: ChunkWriter, consumerGroup: ConsumerGroup): Generator<Uint8Array> {
  const consumers = consumerGroup.consumers();
  writeNumbers(writer, ...numbersOf(consumerGroup.last), consumerGroup.read ?? -1, consumers.length);
  for (const [name, { seenAt, activeAt = -1 }] of consumers) {
    writeString(writer, name);
    writeNumbers(writer, seenAt, activeAt);
    if (writer.hasFull) yield* writer.takeFull();
  }
  writer.f64(consumerGroup.size);
  for (const { id, consumer, at, deliveries } of consumerGroup.pending(FIRST_ID)) {
    writeNumbers(writer, ...numbersOf(id), at, deliveries);
    writeString(writer, consumer);
    if (writer.hasFull) yield* writer.takeFull();
  }
}

function* readGroup(reader: ChunkReader): ChunkDecoder<ConsumerGroup> {
  const [last, read] = [yield* readId(reader), yield* readInteger(reader)];
  const consumerGroup = new ConsumerGroup(last, read < 0 ? undefined : read);
  const consumers = new Map<string, { readonly seenAt: number; readonly activeAt: number | undefined }>();
  for (let left = yield* readNumber(reader); left > 0; left--) {
    const name = yield* readString(reader);
    const [seenAt, activeAt] = [yield* readNumber(reader), yield* readNumber(reader)];
    consumers.set(name, { seenAt, activeAt: activeAt < 0 ? undefined : activeAt });
  }
  for (let left = yield* readNumber(reader); left > 0; left--) {
    const id = yield* readId(reader);
    const [at, deliveries] = [yield* readNumber(reader), yield* readInteger(reader)];
    consumerGroup.assignPending({ id, at, deliveries, consumer: yield* readString(reader) }, at);
  }
  for (const [name, times] of consumers) consumerGroup.setConsumer(name, { pending: consumerGroup.consumer(name)?.pending ?? 0, ...times });
  return consumerGroup;
}

const numbersOf = ({ ms, seq }: StreamId): readonly [Integer, Integer] => [ms, seq];

const writeNumbers = (writer: ChunkWriter, ...numbers: readonly Integer[]): void => {
  for (const number of numbers) {
    writer.f64(typeof number === 'number' ? number : Number.NaN);
    if (typeof number === 'bigint') writeString(writer, String(number));
  }
};

function* readInteger(reader: ChunkReader): ChunkDecoder<Integer> {
  const number = yield* readNumber(reader);
  return Number.isNaN(number) ? BigInt(yield* readString(reader)) : number;
}

function* readId(reader: ChunkReader): ChunkDecoder<StreamId> {
  return { ms: yield* readInteger(reader), seq: yield* readInteger(reader) };
}
