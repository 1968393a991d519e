import { ByteReader, ByteWriter, sizeOfAscii, sizeOfBlob } from '../encoding/bytes.js';

export interface SessionLimits {
  /** Sessions kept at most. */
  readonly sessions: number;
  /** Bytes of results kept at most, over all sessions. */
  readonly bytes: number;
  /** Batches of one session whose results are kept at most: what a client may have outstanding. */
  readonly outstanding: number;
}

export const DEFAULT_SESSION_LIMITS: SessionLimits = { sessions: 10_000, bytes: 64 * 1024 * 1024, outstanding: 4096 };

/** The length of the random value with which a client opens a session. */
export const NONCE_BYTES = 16;

interface Session {
  readonly nonce: string;
  floor: number;
  bytes: number;
  /** Results by seq; a seq at or above the floor that is not here was never executed. */
  readonly results: Map<number, Uint8Array>;
}

/** What is remembered of a session. */
export interface RememberedSession {
  readonly id: number;
  /** The client knows the outcome of all numbers below it. */
  readonly floor: number;
  /** The numbers whose results are kept. */
  readonly results: readonly number[];
}

/** What the table says of a batch before it is executed. */
export type BatchStatus =
  | { readonly status: 'execute' }
  /** Executed before, with this result. */
  | { readonly status: 'executed'; readonly result: Uint8Array }
  /** Below the floor: the client itself said that it knows the outcome. A late duplicate. */
  | { readonly status: 'stale' }
  /**
   * There is no such session: it was never opened, or it was evicted. Whether the batch was executed before is unknown; it is not
   * executed now.
   */
  | { readonly status: 'no session' }
  /** The client has more outstanding than the table keeps. Never executed. */
  | { readonly status: 'too many outstanding' };

const EXECUTE: BatchStatus = { status: 'execute' };
const STALE: BatchStatus = { status: 'stale' };
const NO_SESSION: BatchStatus = { status: 'no session' };
const TOO_MANY: BatchStatus = { status: 'too many outstanding' };

/**
 * Exactly-once execution: recognizes the retries of a client by session and number, and keeps the results for them. It is part of the
 * replicated state: every replica has the same table at the same index, so sessions are evicted by the order of their use in the log,
 * never by a clock. (Ongaro, Consensus: Bridging Theory and Practice §6.3)
 */
export class SessionTable {
  /** In the order of use, the longest unused first. */
  #sessions = new Map<number, Session>();
  readonly #byNonce = new Map<string, number>();
  #bytes = 0;

  constructor(private readonly limits: SessionLimits = DEFAULT_SESSION_LIMITS) {}

  get size(): number {
    return this.#sessions.size;
  }

  /** Whether no session has had a batch executed. */
  get isUnused(): boolean {
    for (const { floor, results } of this.#sessions.values()) if (floor > 1 || results.size > 0) return false;
    return true;
  }

  get remembered(): readonly RememberedSession[] {
    return Array.from(this.#sessions, ([id, { floor, results }]) => ({ id, floor, results: [...results.keys()] }));
  }

  /** Opens a session whose id is `index`; a nonce that was seen before names the session that it opened then. */
  open(nonce: string, index: number): number {
    const existing = this.#byNonce.get(nonce);
    if (existing !== undefined) return existing;
    this.#sessions.set(index, { nonce, floor: 1, bytes: 0, results: new Map() });
    this.#byNonce.set(nonce, index);
    this.#evict();
    return index;
  }

  /** Whether the client marked its nonce by one more byte than the usual 16: it understands replies with the log time. */
  isMarked(id: number): boolean {
    return (this.#sessions.get(id)?.nonce.length ?? 0) > 2 * NONCE_BYTES;
  }

  /** Call it for each batch of the log, before it is executed. `floor`: the client knows the outcome of all numbers below it. */
  admit(id: number, seq: number, floor: number): BatchStatus {
    const session = this.#sessions.get(id);
    if (session === undefined) return NO_SESSION;
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
    if (floor > session.floor) this.#raise(session, floor);
    // execute: its number is not forgotten
    if (seq < session.floor) return STALE;
    // execute: its number is not known to have happened
    const result = session.results.get(seq);
    if (result !== undefined) return { status: 'executed', result };
    return session.results.size >= this.limits.outstanding ? TOO_MANY : EXECUTE;
  }

  /** Keeps the result of a batch that `admit` let execute. */
  executed(id: number, seq: number, result: Uint8Array): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    // Copied: a view would keep everything that was written beside it in memory, as long as the session lives.
    session.results.set(seq, result.length < result.buffer.byteLength ? result.slice() : result);
    session.bytes += result.length;
    this.#bytes += result.length;
    this.#evict();
  }

  #raise(session: Session, floor: number): void {
    session.floor = floor;
    for (const [seq, result] of session.results)
      if (seq < floor) {
        session.results.delete(seq);
        session.bytes -= result.length;
        this.#bytes -= result.length;
      }
  }

  #evict(): void {
    for (const [id, session] of this.#sessions) {
      if (this.#sessions.size <= this.limits.sessions && this.#bytes <= this.limits.bytes) return;
      if (this.#sessions.size === 1) return;
      this.#sessions.delete(id);
      this.#byNonce.delete(session.nonce);
      this.#bytes -= session.bytes;
    }
  }

  /** The whole table, in its order. Made in one go, since `limits.bytes` bounds it. */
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

  /** Throws `MalformedError`. */
  restore(bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    this.#sessions = new Map();
    this.#byNonce.clear();
    this.#bytes = 0;
    for (let left = reader.count(21); left > 0; left--) {
      const id = reader.index();
      const nonce = reader.ascii();
      const session: Session = { nonce, floor: reader.index(), bytes: 0, results: new Map() };
      for (let more = reader.count(12); more > 0; more--) {
        const seq = reader.index();
        const result = reader.blob().slice();
        session.results.set(seq, result);
        session.bytes += result.length;
      }
      this.#bytes += session.bytes;
      this.#sessions.set(id, session);
      this.#byNonce.set(nonce, id);
    }
    reader.end();
  }
}
