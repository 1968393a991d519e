/** Heartbeat intervals between pings to a connected node. */
export const PING_INTERVAL_HEARTBEATS = 5;
/** Number of unanswered pings after which a connection is redialed. */
const MAX_UNANSWERED_PINGS = 6;
/** Slowest assumed link speed in bytes per second. The ping timeout is extended by the time that the bytes in flight need at this speed. */
const MIN_LINK_BYTES_PER_SECOND = 64 * 1024;

/**
 * Connection monitor: detects whether the remote process is still reading. TCP only shows that the remote OS accepts data. The process may
 * have stalled, or ZeroMQ may have dropped the connection on one side, as a server does with the older of two clients with the same name.
 *
 * So the node is pinged, and replies once it has read all earlier frames. A node that has never replied is not timed out, since its reply
 * needs its own connection to this node.
 */
export class ConnectionMonitor {
  readonly #pingIntervalSeconds: number;
  #hasReplied = false;
  #unansweredPings = 0;
  /** Total bytes that had been sent when the last reply arrived. */
  #ackedBytes = 0;

  constructor(heartbeat: number) {
    this.#pingIntervalSeconds = (heartbeat * PING_INTERVAL_HEARTBEATS) / 1_000;
  }

  /** The number of ping intervals for which a new connection has had no reply; 0 once it has had one. */
  get unconfirmedIntervals(): number {
    return this.#hasReplied ? 0 : this.#unansweredPings;
  }

  /**
   * Returns false if the remote end has stopped reading. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals, with the total bytes sent so
   * far.
   */
  heartbeat(sent: number): boolean {
    const extraPings = (sent - this.#ackedBytes) / MIN_LINK_BYTES_PER_SECOND / this.#pingIntervalSeconds;
    return this.#unansweredPings++ < MAX_UNANSWERED_PINGS + extraPings || !this.#hasReplied;
  }

  onPong(sent: number): void {
    this.#hasReplied = true;
    this.#unansweredPings = 0;
    this.#ackedBytes = sent;
  }

  /** Resets the monitor for a new connection, which may also lead to a different process. */
  reset(sent: number): void {
    this.#hasReplied = false;
    this.#unansweredPings = 0;
    this.#ackedBytes = sent;
  }
}
