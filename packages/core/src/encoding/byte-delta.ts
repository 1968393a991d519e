import { ByteReader, ByteWriter, MalformedError, sizeOfBlob } from './byte-reader-writer.js';
import { concatBytes } from './concat-bytes.js';

/*
 * A delta describes bytes by the ranges that they share with a source. It is a sequence of steps, each a blob of new bytes followed by the
 * offset and the length of a range of the source. This encoding is persisted.
 */

/** The source is indexed at this interval, so a shared range is found if it is a little longer. */
const BLOCK_BYTES = 128;
const KEY_BYTES = 8;
const MIN_RANGE_BYTES = 32;

interface Step {
  readonly added: Uint8Array;
  readonly offset: number;
  readonly length: number;
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);

const hashAt = (view: DataView, at: number): number =>
  Math.imul(Math.imul(view.getInt32(at), 0x9e37_79b1) ^ view.getInt32(at + 4), 0x85eb_ca6b);

const stepsOf = (bytes: Uint8Array, source: Uint8Array): readonly Step[] => {
  const [view, sourceView] = [viewOf(bytes), viewOf(source)];
  const shift = Math.clz32(Math.ceil((4 * source.length) / BLOCK_BYTES) + 1);
  const offsets = new Int32Array(2 ** (32 - shift)).fill(-1);
  for (let offset = 0; offset + KEY_BYTES <= source.length; offset += BLOCK_BYTES) {
    const key = hashAt(sourceView, offset) >>> shift;
    if (offsets[key] === -1) offsets[key] = offset;
  }
  const steps: Step[] = [];
  let covered = 0;
  for (let at = 0; at + KEY_BYTES <= bytes.length; at++) {
    const offset = offsets[hashAt(view, at) >>> shift] as number;
    if (offset === -1) continue;
    const maxAhead = Math.min(bytes.length - at, source.length - offset);
    let [behind, ahead] = [0, 0];
    while (ahead + 4 <= maxAhead && view.getInt32(at + ahead) === sourceView.getInt32(offset + ahead)) ahead += 4;
    if (ahead < MIN_RANGE_BYTES) continue;
    while (behind < Math.min(at - covered, offset) && bytes[at - behind - 1] === source[offset - behind - 1]) behind++;
    steps.push({ added: bytes.subarray(covered, at - behind), offset: offset - behind, length: behind + ahead });
    covered = at + ahead;
    at = covered - 1;
  }
  return [...steps, { added: bytes.subarray(covered), offset: 0, length: 0 }];
};

/** Encodes `bytes` relative to `source`, in linear time. */
export const encodeDelta = (bytes: Uint8Array, source: Uint8Array): Uint8Array => {
  const steps = stepsOf(bytes, source);
  const writer = new ByteWriter(steps.reduce((size, { added }) => size + sizeOfBlob(added) + 8, 0));
  for (const { added, offset, length } of steps) {
    writer.blob(added);
    writer.u32(offset);
    writer.u32(length);
  }
  return writer.bytes;
};

/** Throws `MalformedError`. */
export const decodeDelta = (delta: Uint8Array, source: Uint8Array): Uint8Array => {
  const reader = new ByteReader(delta);
  const pieces: Uint8Array[] = [];
  while (reader.remaining > 0) {
    const [added, offset, length] = [reader.blob(), reader.u32(), reader.u32()];
    if (offset + length > source.length) throw new MalformedError('a delta refers to bytes beyond its source');
    pieces.push(added, source.subarray(offset, offset + length));
  }
  return concatBytes(pieces);
};
