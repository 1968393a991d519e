import type { ChunkDecoder, ChunkReader, ChunkWriter } from '../chunks.js';
import type { Collection } from './collection.js';

/** The snapshot encoding of one type of collection. */
export interface CollectionCodec<C extends Collection> {
  /** The type tag. It is written in place of a string value's length, and is larger than any valid length. */
  readonly mark: number;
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
  yield* reader.need(8);
  return reader.f64();
}

export function* readString(reader: ChunkReader): ChunkDecoder<string> {
  yield* reader.need(4);
  const length = reader.u32();
  yield* reader.need(length);
  return reader.text(length);
}
