import { ByteReader, ByteWriter, sizeOfAscii, sizeOfBlob } from '../../encoding/byte-reader-writer.js';

/** Limits on the size of the session table. */
export interface SessionLimits {
  /** Max number of sessions. */
  readonly sessions: number;
  /** Max total size in bytes of the cached results of all sessions. */
  readonly bytes: number;
  /** Max number of batches per session whose results are cached. This bounds the batches that a client may have in flight. */
  readonly outstanding: number;
}

export const DEFAULT_SESSION_LIMITS: SessionLimits = { sessions: 10_000, bytes: 64 * 1024 * 1024, outstanding: 4096 };

/** Length in bytes of the random nonce with which a client opens a session. */
export const NONCE_BYTES = 16;

interface Session {
  readonly nonce: string;
  floor: number;
  bytes: number;
  /**
   * The cached results of the session's batches, by sequence number. A batch that is missing here, and that the client has not
   * acknowledged, was never executed.
   */
  results: Map<number, Uint8Array>;
  /** An upper bound on the sequence numbers in `results`. */
  highestSeq: number;
}

/** A summary of a session's stored state. */
export interface SessionSummary {
  readonly id: number;
  /** The client's acknowledgment: it knows the outcome of every batch of this session with a sequence number below this one. */
  readonly floor: number;
  /** The sequence numbers whose results are cached. */
  readonly results: readonly number[];
}

/** The session table's verdict on a batch before it is executed. */
export type BatchStatus =
  | { readonly status: 'execute' }
  /** The batch was already executed, with this result. */
  | { readonly status: 'executed'; readonly result: Uint8Array }
  /** A late duplicate: the client has already acknowledged the outcome of this sequence number. */
  | { readonly status: 'stale' }
  /** The session was never opened, or was evicted. The batch is not executed, and it is unknown whether it was executed earlier. */
  | { readonly status: 'no session' }
  /** The client has more batches in flight than the table can hold. The batch was never executed. */
  | { readonly status: 'too many outstanding' };

const EXECUTE: BatchStatus = { status: 'execute' };
const STALE: BatchStatus = { status: 'stale' };
const NO_SESSION: BatchStatus = { status: 'no session' };
const TOO_MANY: BatchStatus = { status: 'too many outstanding' };

/**
 * Exactly-once execution: deduplicates a client's retries by session and sequence number, and caches the results for them. The table is
 * part of the replicated state and must be identical on every replica at a given slot, so sessions are evicted by order of use in the log,
 * never by a clock. (Ongaro, Consensus: Bridging Theory and Practice §6.3)
 */
export class SessionTable {
  /** The sessions in LRU order, least recently used first. */
  #sessions = new Map<number, Session>();
  readonly #byNonce = new Map<string, number>();
  #bytes = 0;
  /** The session that `admit` last moved to the end of the LRU order, unless another has been opened since. */
  #newest: Session | undefined;

  /** `sizeOf` returns the bytes that a result counts towards the limit. All replicas must count alike, to evict the same sessions. */
  constructor(
    private readonly limits: SessionLimits = DEFAULT_SESSION_LIMITS,
    private readonly sizeOf = (result: Uint8Array): number => result.length,
  ) {}

  get size(): number {
    return this.#sessions.size;
  }

  /** True if no client session in this table has had a batch of commands executed yet. */
  get isUnused(): boolean {
    if (this.#newest !== undefined && this.#newest.floor > 1) return false;
    for (const { floor, results } of this.#sessions.values()) if (floor > 1 || results.size > 0) return false;
    return true;
  }

  /** @internal Returns true if the session exists, and the table is less than half full. */
  isFarFromEviction(id: number): boolean {
    return this.#sessions.has(id) && 2 * this.#sessions.size < this.limits.sessions && 2 * this.#bytes < this.limits.bytes;
  }

  get summaries(): readonly SessionSummary[] {
    return Array.from(this.#sessions, ([id, { floor, results }]) => ({ id, floor, results: [...results.keys()] }));
  }

  /**
   * Opens a client session and returns its id, which is `index`, the slot of the opening entry. A retry with the same `nonce` returns the
   * existing session instead.
   */
  open(nonce: string, index: number): number {
    const existing = this.#byNonce.get(nonce);
    if (existing !== undefined) return existing;
    this.#sessions.set(index, { nonce, floor: 1, bytes: 0, results: new Map(), highestSeq: 0 });
    this.#newest = undefined;
    this.#byNonce.set(nonce, index);
    this.#evict();
    return index;
  }

  /**
   * Returns true if the session's client understands replies that include the log time. A client signals that by opening the session with a
   * nonce one byte longer than the usual 16.
   */
  acceptsLogTime(id: number): boolean {
    return (this.#sessions.get(id)?.nonce.length ?? 0) > 2 * NONCE_BYTES;
  }

  /**
   * Decides whether to execute a batch. Call it for each batch in the log, before execution. The client knows the outcome of all sequence
   * numbers below `floor`.
   */
  admit(id: number, seq: number, floor: number): BatchStatus {
    const session = this.#sessions.get(id);
    if (session === undefined) return NO_SESSION;
    if (session !== this.#newest) {
      this.#sessions.delete(id);
      this.#sessions.set(id, session);
      this.#newest = session;
    }
    if (floor > session.floor) this.#raiseFloor(session, floor);
    // Never execute a batch whose outcome the client has acknowledged: its result was discarded, so it could not be recognized as a retry.
    // Spec rule "execute: its number is not forgotten"
    if (seq < session.floor) return STALE;
    // Answer a retry of an executed batch with the cached result, instead of executing it again.
    // Spec rule "execute: its number is not known to have happened"
    const result = session.results.get(seq);
    if (result !== undefined) return { status: 'executed', result };
    return session.results.size >= this.limits.outstanding ? TOO_MANY : EXECUTE;
  }

  /** Returns false if the batch was executed or acknowledged, and undefined if its session is unknown. Unlike `admit`, it changes nothing. */
  mayExecute(id: number, seq: number): boolean | undefined {
    const session = this.#sessions.get(id);
    return session && seq >= session.floor && !session.results.has(seq);
  }

  /**
   * Caches the result of a batch that `admit` allowed to execute. Set `ownsBuffer` if `result` is known not to be a view of a larger buffer:
   * checking that makes V8 move a small array off its heap.
   */
  executed(id: number, seq: number, result: Uint8Array, ownsBuffer = false): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    // Copy a view, because it would keep its whole buffer in memory for the lifetime of the session.
    const isView = !ownsBuffer && result.length < result.buffer.byteLength;
    session.results.set(seq, isView ? result.slice() : result);
    session.highestSeq = Math.max(session.highestSeq, seq);
    const bytes = this.sizeOf(result);
    session.bytes += bytes;
    this.#bytes += bytes;
    this.#evict();
  }

  #raiseFloor(session: Session, floor: number): void {
    session.floor = floor;
    // A lone caller acknowledges all results with each batch. V8 empties a `Map` much more slowly than it creates one.
    if (floor > session.highestSeq) {
      this.#bytes -= session.bytes;
      session.bytes = 0;
      session.results = new Map();
      return;
    }
    for (const [seq, result] of session.results)
      if (seq < floor) {
        session.results.delete(seq);
        session.bytes -= this.sizeOf(result);
        this.#bytes -= this.sizeOf(result);
      }
  }

  #evict(): void {
    while (this.#sessions.size > 1 && (this.#sessions.size > this.limits.sessions || this.#bytes > this.limits.bytes)) {
      const [id, session] = this.#sessions.entries().next().value as [number, Session];
      this.#sessions.delete(id);
      this.#byNonce.delete(session.nonce);
      this.#bytes -= session.bytes;
    }
  }

  /** Serializes the whole table in LRU order. It is built as one buffer, because `limits.bytes` bounds its size. */
  snapshot(): Uint8Array {
    let size = 4;
    for (const { nonce, results } of this.#sessions.values()) {
      size += 8 + sizeOfAscii(nonce) + 8 + 4;
      for (const result of results.values()) size += 8 + sizeOfBlob(result);
    }
    const writer = new ByteWriter(size);
    writer.u32(this.#sessions.size);
    for (const [id, { nonce, floor, results }] of this.#sessions) {
      writer.f64(id);
      writer.ascii(nonce);
      writer.f64(floor);
      writer.u32(results.size);
      for (const [seq, result] of results) {
        writer.f64(seq);
        writer.blob(result);
      }
    }
    return writer.bytes;
  }

  /** Replaces the table with the output of `snapshot`. Throws `MalformedError`. */
  restore(bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    this.#sessions = new Map();
    this.#newest = undefined;
    this.#byNonce.clear();
    this.#bytes = 0;
    for (let left = reader.count(21); left > 0; left--) {
      const id = reader.index();
      const nonce = reader.ascii();
      const session: Session = { nonce, floor: reader.index(), bytes: 0, results: new Map(), highestSeq: 0 };
      for (let more = reader.count(12); more > 0; more--) {
        const seq = reader.index();
        const result = reader.blob().slice();
        session.results.set(seq, result);
        session.highestSeq = Math.max(session.highestSeq, seq);
        session.bytes += this.sizeOf(result);
      }
      this.#bytes += session.bytes;
      this.#sessions.set(id, session);
      this.#byNonce.set(nonce, id);
    }
    reader.end();
  }
}
