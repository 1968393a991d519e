import { concatBytes } from '../../encoding/concat-bytes.js';

/** A slice of a snapshot chunk that fits into one message. */
export interface Fragment {
  readonly bytes: Uint8Array;
  /** True if this is the last fragment of its chunk. */
  readonly ends: boolean;
}

/** Splits snapshot chunks into fragments of at most `most` bytes. Chunks are consumed lazily. */
export function* fragmentsOf(pieces: Iterable<Uint8Array>, most: number): Generator<Fragment, undefined> {
  for (const piece of pieces) {
    let at = 0;
    do {
      const bytes = piece.subarray(at, at + most);
      at += most;
      yield { bytes, ends: at >= piece.length };
    } while (at < piece.length);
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
    const piece = concatBytes(this.#fragments);
    this.#fragments = [];
    return piece;
  }
}
