import { DROP_REASONS, logStatus } from '@synod/core/transport';
import { type ConnectFailure, explainConnectFailure } from './connect-failure.js';
import { Connection, type ConnectionEvents } from './connection.js';
import { type Credential, dial } from './dial.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import type { TcpTransportContext } from './tcp-transport-context.js';
import { type Frame, WireError } from './wire.js';

/** Initial reconnect delay in ms. It doubles with each attempt, up to `MAX_RECONNECT_DELAY_MS`. */
const MIN_RECONNECT_DELAY_MS = 20;
const MAX_RECONNECT_DELAY_MS = 1_000;
/**
 * Max reconnect delay in ms of a client that a node refuses at its limit. That delay starts at `MAX_RECONNECT_DELAY_MS`. With TLS, each
 * attempt costs the node milliseconds of CPU.
 */
const MAX_SURPLUS_DELAY_MS = { plain: 5_000, tls: 20_000 };
/** Max frames queued for a disconnected node: enough to cover connection setup, and few enough not to go stale. */
const MAX_DISCONNECTED_FRAMES = 64;
/**
 * Time in ms after a connection failure with a definite cause, such as a TLS error, during which failures with a vague cause are not
 * reported.
 */
const DEFINITE_FAILURE_TTL_MS = 10_000;
/**
 * Time in ms for which connection attempts must fail before a node is reported as unreachable. It is longer than a start or restart takes,
 * so those are not reported.
 */
const UNREACHABLE_AFTER_MS = 2_000;

/** The outbound connection to a known node. Reconnects with backoff whenever the connection is lost. */
export class Peer {
  /** The connection attempt in progress, or the connection that it established. */
  #dialled: Connection | undefined;
  /** The established connection, set once the remote node's handshake message has arrived. */
  #connection: Connection | undefined;
  #waiting: Frame[] = [];
  #waitingBytes = 0;
  #reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
  #redialTimer: ReturnType<typeof setTimeout> | undefined;
  /** The time since which connection attempts have been failing. */
  #failingSince: number | undefined;
  /** The last reported reason why the node is unreachable. */
  #reportedReason: string | undefined;
  /** The time of the last connection failure with a definite cause, such as finding a different node at the peer's address. */
  #definiteFailureAt = Number.NEGATIVE_INFINITY;
  #closed = false;
  /** The node's reason, if it refused the last connection because it has too many clients. */
  limitReason: string | undefined;

  constructor(
    private readonly node: string,
    readonly endpoint: Endpoint,
    private readonly context: TcpTransportContext,
    private readonly onFrame: ConnectionEvents['frame'],
  ) {}

  get connected(): boolean {
    return this.#connection !== undefined;
  }

  /** Connects immediately, unless already connected or connecting. */
  dial(credential: Credential = this.context.credential): void {
    if (this.#dialled !== undefined || this.#closed) return;
    clearTimeout(this.#redialTimer);
    const socket = dial(this.endpoint, credential);
    let taken = false;
    socket.once('connect', () => {
      taken = true;
    });
    const connection = new Connection(socket, `at ${this.node}`, this.context, {
      hello: ({ node, supportsInstances = false }) => {
        if (node !== this.node) throw new WireError(`node ${node} is at ${formatEndpoint(this.endpoint)}; check the address`);
        this.context.clientInstance?.recordServer(node, supportsInstances);
        this.#onConnected(connection);
      },
      frame: this.onFrame,
      closed: (cause) => this.#onClosed(cause, credential, taken, connection.hasTimedOut),
    });
    this.#dialled = connection;
  }

  /**
   * Sends a frame, and returns false if it was dropped. While disconnected, only the newest frames are queued, since older ones would be
   * stale.
   */
  send(frame: Frame): boolean {
    if (this.#connection !== undefined) return this.#connection.send(frame);
    const { limits, streams } = this.context;
    this.#waiting.push(frame);
    this.#waitingBytes += frame.length;
    let count = 0;
    for (; this.#waiting.length > Math.min(MAX_DISCONNECTED_FRAMES, limits.queueFrames) || this.#waitingBytes > limits.queueBytes; count++)
      this.#waitingBytes -= this.#waiting.shift()!.length;
    if (count > 0) streams.tally.dropped(this.node, DROP_REASONS.notConnected, count);
    return true;
  }

  /** Closes the connection and stops reporting status. Returns the queued frames. */
  close(): readonly Frame[] {
    this.#closed = true;
    clearTimeout(this.#redialTimer);
    return [...(this.#dialled?.destroyAndTakeQueued() ?? []), ...this.#waiting.splice(0)];
  }

  #onConnected(connection: Connection): void {
    this.#connection = connection;
    this.limitReason = undefined;
    this.#reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
    this.#failingSince = undefined;
    this.#reportedReason = undefined;
    this.#definiteFailureAt = Number.NEGATIVE_INFINITY;
    this.context.streams.reportStatus({ status: 'connected', node: this.node });
    for (const frame of this.#waiting.splice(0)) connection.send(frame);
    this.#waitingBytes = 0;
  }

  #onClosed(cause: Error | undefined, credential: Credential, taken: boolean, silent: boolean): void {
    if (this.#closed) return;
    const wasConnected = this.connected;
    this.#dialled = undefined;
    this.#connection = undefined;
    const fallback = wasConnected ? undefined : this.context.keys?.fallback(credential, cause);
    if (fallback !== undefined) return this.dial(fallback);
    this.limitReason = cause instanceof WireError && cause.diagnosis?.code === 'TOO_MANY_CLIENTS' ? cause.message : undefined;
    if (wasConnected)
      this.context.streams.reportStatus({
        status: 'disconnected',
        node: this.node,
        ...(cause instanceof WireError && { reason: cause.message, ...(cause.diagnosis && { diagnosis: cause.diagnosis }) }),
      });
    else this.#reportUnreachable(explainConnectFailure(cause, this.endpoint, { taken, silent: taken && silent, credential }));
    const maxSurplusDelayMs = MAX_SURPLUS_DELAY_MS[credential === 'plaintext' ? 'plain' : 'tls'];
    const [minDelayMs, maxDelayMs] =
      this.limitReason === undefined ? [0, MAX_RECONNECT_DELAY_MS] : [MAX_RECONNECT_DELAY_MS, maxSurplusDelayMs];
    const delayMs = Math.min(Math.max(this.#reconnectDelayMs, minDelayMs), maxDelayMs);
    // Add jitter, so that the peers of a failed node do not all reconnect at once.
    this.#redialTimer = setTimeout(() => this.dial(), delayMs * (0.5 + Math.random() / 2));
    this.#reconnectDelayMs = 2 * delayMs;
  }

  /**
   * Reports why the node is unreachable, at once if the cause is definite and otherwise when the failure persists. Reports again if the
   * reason changes.
   */
  #reportUnreachable({ reason, diagnosis, certain }: ConnectFailure): void {
    const now = performance.now();
    this.#failingSince ??= now;
    if (certain) this.#definiteFailureAt = now;
    else if (now - this.#failingSince < UNREACHABLE_AFTER_MS || now - this.#definiteFailureAt < DEFINITE_FAILURE_TTL_MS) return;
    if (reason === this.#reportedReason) return;
    this.#reportedReason = reason;
    if (certain) logStatus(this.context.logger, 'disconnected', `transport-tcp: cannot connect to ${this.node}: ${reason}`);
    this.context.streams.reportStatus({ status: 'disconnected', node: this.node, reason, ...(diagnosis && { diagnosis }) });
  }
}
