import { lengthOf, piecesOf } from '../actor/byte-chunks.js';
import { concatBytes } from '../encoding/concat-bytes.js';
import { crc32 } from '../encoding/crc32.js';
import type { LogRecord } from './storage.js';
import { MAX_WRITE_BYTES, type StoredRecord } from './storage-driver.js';
import { checkedBytes, damagedStore, type LoadedCheckpoint, type StoreFormat } from './store-format.js';

const utf8 = new TextEncoder();

/**
 * Identifies version 2 of a driver's store.
 *
 * | Version | Commit | Records and chunks |
 * |---|---|---|
 * | 1 | 80031bbb | as they are (`PLAIN_FORMAT`) |
 * | 2 | 51a9df04 | this mark, a checksum and the content; a checkpoint has an end chunk |
 *
 * 0.10 knows no versions. It takes these bytes for data encrypted with a key named ">=0.11", which it refuses before any role reads or
 * writes. The mark of a later version must differ in at least three bytes, because `hasMark` allows a wrong one.
 */
const MARK = Uint8Array.of(0xe1, 6, ...utf8.encode('>=0.11'));
const HEADER_BYTES = MARK.length + 4;
const END_CONTENT_BYTES = 12;
const MAX_CHUNK_CONTENT_BYTES = MAX_WRITE_BYTES - HEADER_BYTES;

/** The kind of a frame is not stored, but its checksum includes it. The content of a `PartialChunk` continues in the next frame. */
const Kind = { Record: 0, Chunk: 1, PartialChunk: 2, EndChunk: 3 } as const;
type Kind = (typeof Kind)[keyof typeof Kind];
const CHUNK_KINDS = [Kind.Chunk, Kind.PartialChunk, Kind.EndChunk];

const wrongMarkBytes = (bytes: Uint8Array): number => {
  let wrong = 0;
  for (let i = 0; i < MARK.length; i++) if (bytes[i] !== MARK[i]) wrong++;
  return wrong;
};

/** True if the bytes begin with the mark. One byte may be wrong, so that damage cannot turn off the checksums of a store with one record. */
export const hasMark = (bytes: Uint8Array | undefined): boolean => ArrayBuffer.isView(bytes) && wrongMarkBytes(bytes) <= 1;

/** Continues `digest` with the checksum of a frame. */
const withChecksumOf = (frame: Uint8Array, digest: number): number => crc32(frame, digest, MARK.length, HEADER_BYTES);

/**
 * The format of new stores. Every record and chunk is a frame, with numbers in big-endian order:
 *
 *     mark (8) | CRC-32 (4) | content
 *
 * The CRC is that of the role in UTF-8, the kind (1), the position or index (float64), and the content. A checkpoint ends with a further
 * chunk. Its content is `covers` (float64) and the CRC of the other chunks' CRCs (4), which reveals a chunk of another checkpoint.
 * A large chunk takes several frames, because no option bounds it: a replica writes all recorded results as one chunk.
 */
export class ChecksumFormat implements StoreFormat {
  readonly headerBytes = HEADER_BYTES;
  readonly #roleChecksums = new Map<string, number>();
  readonly #location = new Uint8Array(9);
  readonly #locationView = new DataView(this.#location.buffer);

  encodeRecord(position: number, record: LogRecord): Uint8Array {
    return this.#frame(record.role, Kind.Record, position, piecesOf(record) ?? [record.bytes]);
  }

  *encodeChunks(role: string, covers: number, chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
    let [index, digest] = [0, 0];
    for (const chunk of chunks) {
      let at = 0;
      do {
        const content = chunk.subarray(at, (at += MAX_CHUNK_CONTENT_BYTES));
        const frame = this.#frame(role, at < chunk.length ? Kind.PartialChunk : Kind.Chunk, index++, [content]);
        digest = withChecksumOf(frame, digest);
        yield frame;
      } while (at < chunk.length);
    }
    const end = new DataView(new ArrayBuffer(END_CONTENT_BYTES));
    end.setFloat64(0, covers);
    end.setUint32(8, digest);
    yield this.#frame(role, Kind.EndChunk, index, [new Uint8Array(end.buffer)]);
  }

  decodeRecord({ position, role, bytes }: StoredRecord, label: string): StoredRecord {
    if (!this.#isIntact(role, Kind.Record, position, bytes))
      throw damagedStore(label, `a damaged record of ${role} at position ${position}`);
    return { position, role, bytes: bytes.subarray(HEADER_BYTES) };
  }

  /** Ignores the driver's `covers`, which may be derived from the remaining records. */
  decodeCheckpoint({ role, chunks }: LoadedCheckpoint, label: string): LoadedCheckpoint {
    const damaged = (problem: string) => damagedStore(label, `a damaged checkpoint of ${role}: ${problem}`);
    const contents: Uint8Array[] = [];
    const parts: Uint8Array[] = [];
    let digest = 0;
    for (const [index, frame] of chunks.entries()) {
      const kind = CHUNK_KINDS.find((each) => this.#isIntact(role, each, index, frame));
      if (kind === undefined) throw damaged(`chunk ${index} is corrupt or misplaced`);
      if (kind === Kind.EndChunk) {
        if (index < chunks.length - 1) throw damaged(`chunk ${index + 1} follows its end`);
        const end = new DataView(frame.buffer, frame.byteOffset + HEADER_BYTES, END_CONTENT_BYTES);
        if (end.getUint32(8) !== digest) throw damaged('its chunks belong to different checkpoints');
        return { role, covers: end.getFloat64(0), chunks: contents };
      }
      digest = withChecksumOf(frame, digest);
      parts.push(frame.subarray(HEADER_BYTES));
      if (kind === Kind.Chunk) contents.push(concatBytes(parts.splice(0)));
    }
    throw damaged(`chunk ${chunks.length} is missing`);
  }

  #frame(role: string, kind: Kind, index: number, pieces: readonly Uint8Array[]): Uint8Array {
    const frame = new Uint8Array(HEADER_BYTES + lengthOf(pieces));
    frame.set(MARK);
    let at = HEADER_BYTES;
    for (const piece of pieces) {
      frame.set(piece, at);
      at += piece.length;
    }
    const checksum = this.#checksum(role, kind, index, frame);
    for (let i = 0; i < 4; i++) frame[MARK.length + i] = checksum >>> (24 - 8 * i);
    return frame;
  }

  #isIntact(role: string, kind: Kind, index: number, frame: Uint8Array): boolean {
    if (checkedBytes(frame).length < HEADER_BYTES || wrongMarkBytes(frame) > 0) return false;
    let stored = 0;
    for (let at = MARK.length; at < HEADER_BYTES; at++) stored = stored * 256 + frame[at]!;
    return stored === this.#checksum(role, kind, index, frame);
  }

  #checksum(role: string, kind: Kind, index: number, frame: Uint8Array): number {
    let ofRole = this.#roleChecksums.get(role);
    if (ofRole === undefined) this.#roleChecksums.set(role, (ofRole = crc32(utf8.encode(role))));
    this.#location[0] = kind;
    this.#locationView.setFloat64(1, index);
    return crc32(frame, crc32(this.#location, ofRole), HEADER_BYTES);
  }
}
