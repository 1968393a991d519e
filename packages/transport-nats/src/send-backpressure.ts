/** Bytes sent between the PINGs that measure the server's progress. */
const PING_INTERVAL_BYTES = 256 * 1024;
/** Bytes that the NATS client adds to each frame besides the subject: the protocol verb, the length and line endings. */
const FRAME_OVERHEAD_BYTES = 32;

/**
 * Backpressure for a NATS connection: counts the bytes passed to the client that the server has not confirmed. The client itself buffers
 * without limit when the server is slow. A server answers a PING only after reading everything before it, so each reply confirms the bytes
 * sent before its PING.
 */
export class SendBackpressure {
  readonly #pingIntervalBytes: number;
  #bytes = 0;
  /** Bytes passed to the NATS client since the last PING. The reply to the next PING confirms them. */
  #bytesSincePing = 0;

  /** `flush` sends a PING to the NATS server and resolves on the reply. `maxBytes` limits the bytes that the server has not confirmed. */
  constructor(
    private readonly flush: () => Promise<void>,
    private readonly maxBytes: number,
  ) {
    this.#pingIntervalBytes = Math.min(PING_INTERVAL_BYTES, maxBytes / 4);
  }

  /**
   * Returns false if the frame would exceed the limit on unconfirmed bytes. In that case it also pings the server, whose reply confirms the
   * earlier frames and frees their space.
   */
  hasCapacity(frame: Uint8Array): boolean {
    if (this.#bytes + frame.length <= this.maxBytes) return true;
    if (this.#bytesSincePing > 0) this.#ping();
    return false;
  }

  add(subject: string, frame: Uint8Array): void {
    const size = subject.length + frame.length + FRAME_OVERHEAD_BYTES;
    this.#bytes += size;
    this.#bytesSincePing += size;
    if (this.#bytesSincePing >= this.#pingIntervalBytes) this.#ping();
  }

  #ping(): void {
    const size = this.#bytesSincePing;
    this.#bytesSincePing = 0;
    // Ignore a failed PING: the connection was lost, and its count of unconfirmed bytes is then discarded.
    this.flush().then(
      () => {
        this.#bytes -= size;
      },
      () => {},
    );
  }
}
