import { sizeOfEntry } from '../../../replication/log/entry.js';
import type { Prepare, Promise1b, Vote } from '../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../shared/message-size-limits.js';

/** Max bytes of votes in a reply that the candidate has no size for. The slowest link carries them within an election timeout. */
const MAX_UNANNOUNCED_BYTES = 64 * 1024;
/** A window of chunks is closed once it reaches this size. */
const WINDOW_BYTES = 2 * 1024 * 1024;

const sizeOfVotes = (votes: readonly Vote[]): number => votes.reduce((bytes, { entry }) => bytes + sizeOfEntry(entry), 0);

/** Returns the bytes that a link must carry before a chunk arrives. A small chunk may share its frame with the following one. */
const bytesUntilArrival = (sizes: readonly number[], chunk: number): number => {
  const size = sizes[chunk] ?? 0;
  return size < MESSAGE_CHUNK_BYTES / 2 ? size + (sizes[chunk + 1] ?? 0) : size;
};

/**
 * A promise as of one moment, split into chunks. Its content never changes, so the replies to several `Prepare`s amount to one delayed
 * message, whatever happens to the log in between. (`RULES.md` §4.2)
 */
export class PromiseSnapshot {
  readonly #chunks: readonly (readonly Vote[])[];
  /** The size of each chunk in bytes. Undefined if the promise is always sent whole. */
  readonly #sizes: readonly number[] | undefined;
  /** When the candidate last asked for a part of this promise. */
  polledAt = Number.NEGATIVE_INFINITY;

  /** `fields` are common to all chunks, and `chunks` hold the votes from the slot `prepare.from` on. */
  constructor(
    readonly prepare: Prepare,
    private readonly fields: Omit<Promise1b, 'chunk' | 'chunks' | 'votes'>,
    chunks: readonly (readonly Vote[])[],
  ) {
    const sizes = chunks.map(sizeOfVotes);
    const isWindowed = sizes.reduce((sum, size) => sum + size) > MAX_UNANNOUNCED_BYTES;
    // The first chunk of a large promise is empty. It only announces the next, so repeating it costs nothing.
    this.#chunks = isWindowed ? [[], ...chunks] : chunks;
    this.#sizes = isWindowed ? [0, ...sizes] : undefined;
  }

  get isWindowed(): boolean {
    return this.#sizes !== undefined;
  }

  /** Returns the reply to a `Prepare` that names the chunk `first`. */
  replyTo(first = 0): readonly Promise1b[] {
    const sizes = this.#sizes;
    if (sizes === undefined) return this.#chunks.map((_, chunk) => this.#message(chunk));
    let windowEnd = first === 0 ? 1 : first;
    if (first > 0) for (let bytes = 0; windowEnd < sizes.length && bytes < WINDOW_BYTES;) bytes += sizes[windowEnd++] as number;
    const window: Promise1b[] = [];
    for (let chunk = first; chunk < windowEnd; chunk++)
      window.push({ ...this.#message(chunk), windowEnd, nextBytes: bytesUntilArrival(sizes, chunk + 1) });
    return window;
  }

  #message(chunk: number): Promise1b {
    return { ...this.fields, chunk, chunks: this.#chunks.length, votes: this.#chunks[chunk] as readonly Vote[] };
  }
}
