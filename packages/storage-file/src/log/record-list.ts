import { viewOf } from './frame.js';

const CHUNK_BYTES = 64 << 10;
const LENGTH_BYTES = 4;
/** Up to this many bytes, copying in a loop is faster than creating a view. */
const MAX_LOOP_COPY_BYTES = 64;

interface Chunk {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  used: number;
}

/**
 * An in-memory list of one role's recovered records. Records are copied, so that a small one does not keep a whole segment in memory. They
 * are packed into chunks with length prefixes, because allocating and collecting hundreds of thousands of small arrays takes longer than
 * reading the whole log. Retaining a record retains its chunk.
 */
export class RecordList {
  readonly chunks: Chunk[] = [];
  #last: Chunk = chunkOf(0);

  /** Appends a copy of the record at `source[start, end)`. */
  add(source: Uint8Array, start: number, end: number): void {
    const length = LENGTH_BYTES + end - start;
    if (this.#last.used + length > this.#last.bytes.length) this.chunks.push((this.#last = chunkOf(Math.max(length, CHUNK_BYTES))));
    const { bytes, view, used } = this.#last;
    view.setUint32(used, end - start);
    const to = used + LENGTH_BYTES;
    if (end - start > MAX_LOOP_COPY_BYTES) bytes.set(source.subarray(start, end), to);
    else for (let at = start; at < end; at++) bytes[to + at - start] = source[at] as number;
    this.#last.used += length;
  }
}

/** One role's recovered records, in log order. They are held in memory, or reread from disk on demand. */
export class RecoveredRecords implements Iterable<Uint8Array> {
  readonly #parts: (RecordList | (() => RecordList))[] = [];

  /** The list to which in-memory records are appended. */
  get memoryList(): RecordList {
    const last = this.#parts.at(-1);
    if (last instanceof RecordList) return last;
    const list = new RecordList();
    this.#parts.push(list);
    return list;
  }

  /** Appends records that are loaded lazily: `read` is called on every iteration. */
  add(read: () => RecordList): void {
    this.#parts.push(read);
  }

  *[Symbol.iterator](): Iterator<Uint8Array> {
    // Decode the records inline, because passing millions of them through a nested generator takes longer than reading them.
    for (const part of this.#parts)
      for (const { bytes, view, used } of (typeof part === 'function' ? part() : part).chunks)
        for (let at = 0; at < used;) {
          const start = at + LENGTH_BYTES;
          at = start + view.getUint32(at);
          yield bytes.subarray(start, at);
        }
  }
}

const chunkOf = (length: number): Chunk => {
  const bytes = new Uint8Array(length);
  return { bytes, view: viewOf(bytes), used: 0 };
};
