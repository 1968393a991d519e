import { concatBytes } from '../../encoding/concat-bytes.js';

/** A slice of a snapshot chunk that fits into one message. */
export interface Fragment {
  readonly bytes: Uint8Array;
  /** True if this is the last fragment of its chunk. */
  readonly ends: boolean;
}

/** Splits snapshot chunks into fragments of at most `maxBytes` bytes. Chunks are consumed lazily. */
export function* fragmentsOf(chunks: Iterable<Uint8Array>, maxBytes: number): Generator<Fragment, undefined> {
  for (const chunk of chunks) {
    let at = 0;
    do {
      const bytes = chunk.subarray(at, at + maxBytes);
      at += maxBytes;
      yield { bytes, ends: at >= chunk.length };
    } while (at < chunk.length);
  }
  return undefined;
}

/** Reassembles fragments into chunks, so that the receiver restores exactly the chunks that the sender's state machine produced. */
export class ChunkAssembler {
  #fragments: Uint8Array[] = [];

  /** Adds a fragment. Returns the chunk if this fragment completes it. */
  add({ bytes, ends }: Fragment): Uint8Array | undefined {
    this.#fragments.push(bytes);
    if (!ends) return undefined;
    const chunk = concatBytes(this.#fragments);
    this.#fragments = [];
    return chunk;
  }
}
