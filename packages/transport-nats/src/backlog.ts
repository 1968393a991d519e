/** Bytes sent between the PINGs that measure the server's progress. */
const PING_INTERVAL_BYTES = 256 * 1024;
/** Bytes that the client adds to each frame besides the subject: verb, length and line endings. */
const FRAME_OVERHEAD_BYTES = 32;

/**
 * Backpressure for a NATS connection: counts the bytes passed to the client that the server has not confirmed. The client itself buffers
 * without limit when the server is slow. A server answers a PING only after reading everything before it, so each reply confirms the bytes
 * sent before its PING.
 */
export class Backlog {
  readonly #flush: () => Promise<void>;
  readonly #most: number;
  readonly #askEvery: number;
  #bytes = 0;
  /** Backlog bytes sent since the last PING. */
  #unasked = 0;
  #asked = 0;
  #heartbeats = 0;

  /** `flush` sends a PING and resolves on the reply. */
  constructor(flush: () => Promise<void>, most: number) {
    this.#flush = flush;
    this.#most = most;
    this.#askEvery = Math.min(PING_INTERVAL_BYTES, most / 4);
  }

  /**
   * Returns false if the frame would exceed the limit. In that case it also pings the server, so that space frees up if the earlier frames
   * have arrived.
   */
  hasRoom(frame: Uint8Array): boolean {
    if (this.#bytes + frame.length <= this.#most) return true;
    if (this.#unasked > 0) this.#ask();
    return false;
  }

  add(subject: string, frame: Uint8Array): void {
    const size = subject.length + frame.length + FRAME_OVERHEAD_BYTES;
    this.#bytes += size;
    this.#unasked += size;
    if (this.#unasked >= this.#askEvery) this.#ask();
  }

  /**
   * Counts a heartbeat tick, pinging the server if no PING is pending. Returns the number of earlier ticks since the server last responded.
   */
  heartbeat(): number {
    if (this.#asked === 0) this.#ask();
    return this.#heartbeats++;
  }

  /** Resets the silence counter after a message from the server, which proves that it is alive, even if slow. */
  heard(): void {
    this.#heartbeats = 0;
  }

  #ask(): void {
    const size = this.#unasked;
    this.#unasked = 0;
    this.#asked++;
    // The flush rejects when the connection is lost, and this backlog is then discarded.
    this.#flush().then(
      () => {
        this.#bytes -= size;
        this.#asked--;
        this.#heartbeats = 0;
      },
      () => {},
    );
  }
}
