import type { PieceReader, PieceWriter, Reading } from '../pieces.js';
import type { Collection } from './collection.js';

/** The snapshot encoding of one type of collection. */
export interface Form<C extends Collection> {
  /** The type tag. It is written in place of a string value's length, and is larger than any valid length. */
  readonly mark: number;
  write(writer: PieceWriter, collection: C): Generator<Uint8Array>;
  read(reader: PieceReader): Reading<C>;
}

/** Writes length-prefixed strings, and yields each snapshot chunk as it fills. */
export function* writeTexts(writer: PieceWriter, texts: Iterable<string>): Generator<Uint8Array> {
  for (const text of texts) {
    writeText(writer, text);
    if (writer.hasFull) yield* writer.takeFull();
  }
}

export const writeText = (writer: PieceWriter, text: string): void => {
  writer.u32(text.length);
  writer.text(text);
};

export function* readNumber(reader: PieceReader): Reading<number> {
  yield* reader.need(8);
  return reader.f64();
}

export function* readText(reader: PieceReader): Reading<string> {
  yield* reader.need(4);
  const length = reader.u32();
  yield* reader.need(length);
  return reader.text(length);
}
