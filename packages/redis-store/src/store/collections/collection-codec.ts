import type { ChunkDecoder, ChunkReader, ChunkWriter } from '../snapshot-chunks.js';
import type { Collection } from './collection.js';

/** Writes one Redis collection type, such as lists or hashes, to a snapshot of the store, and reads it back. */
export interface CollectionCodec<C extends Collection> {
  /**
   * The number that identifies this collection type in a snapshot. It is written where a string value has its length, and is larger than
   * any valid length.
   */
  readonly tag: number;
  write(writer: ChunkWriter, collection: C): Generator<Uint8Array>;
  read(reader: ChunkReader): ChunkDecoder<C>;
}

/** Writes length-prefixed strings, and yields each snapshot chunk as it fills. */
export function* writeStrings(writer: ChunkWriter, texts: Iterable<string>): Generator<Uint8Array> {
  for (const text of texts) {
    writeString(writer, text);
    if (writer.hasFull) yield* writer.takeFull();
  }
}

export const writeString = (writer: ChunkWriter, text: string): void => {
  writer.u32(text.length);
  writer.text(text);
};

export function* readNumber(reader: ChunkReader): ChunkDecoder<number> {
  yield* reader.awaitBytes(8);
  return reader.f64();
}

export function* readString(reader: ChunkReader): ChunkDecoder<string> {
  yield* reader.awaitBytes(4);
  const length = reader.u32();
  yield* reader.awaitBytes(length);
  return reader.text(length);
}
