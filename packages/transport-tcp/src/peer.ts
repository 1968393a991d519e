import type { TransportStatus } from '@synod/core/transport';
import { type ConnectFailure, explainConnectFailure } from './connect-failure.js';
import { Connection } from './connection.js';
import { dial } from './dial.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import type { TcpTransportContext } from './transport-context.js';
import { type Frame, WireError } from './wire.js';

/** Initial reconnect delay in ms. It doubles with each attempt, up to `MAX_RECONNECT_DELAY_MS`. */
const MIN_RECONNECT_DELAY_MS = 20;
const MAX_RECONNECT_DELAY_MS = 1_000;
/** Max frames queued for a disconnected node: enough to cover connection setup, and few enough not to go stale. */
const MAX_DISCONNECTED_FRAMES = 64;
/** Time in ms after a definite connection failure during which vaguer reasons from other attempts are not reported. */
const DEFINITE_FAILURE_TTL_MS = 10_000;
/** Time in ms for which attempts must fail before a node is reported as unreachable. A node that is starting or restarting needs less. */
const UNREACHABLE_AFTER_MS = 2_000;

export interface PeerEvents {
  status(status: TransportStatus): void;
  frame(frame: Uint8Array, connection: Connection): void;
}

/** The outbound connection to a known node. Reconnects with backoff whenever the connection is lost. */
export class Peer {
  /** The connection attempt in progress, or the connection that it established. */
  #dialled: Connection | undefined;
  /** The established connection, set once the node's hello has arrived. */
  #connection: Connection | undefined;
  #waiting: Frame[] = [];
  #waitingBytes = 0;
  #delay = MIN_RECONNECT_DELAY_MS;
  #redial: ReturnType<typeof setTimeout> | undefined;
  /** The time since which connection attempts have been failing. */
  #awaySince: number | undefined;
  /** The last reported reason why the node is unreachable. */
  #told: string | undefined;
  /** The time of the last definite failure, such as finding something other than the node at its address. */
  #strangerAt = Number.NEGATIVE_INFINITY;
  #closed = false;

  constructor(
    private readonly node: string,
    readonly endpoint: Endpoint,
    private readonly tcpTransportContext: TcpTransportContext,
    private readonly events: PeerEvents,
  ) {}

  get connected(): boolean {
    return this.#connection !== undefined;
  }

  /** Connects immediately, unless already connected or connecting. */
  dial(): void {
    if (this.#dialled !== undefined || this.#closed) return;
    clearTimeout(this.#redial);
    const socket = dial(this.endpoint, this.tcpTransportContext.parts.certificates);
    let taken = false;
    socket.once('connect', () => {
      taken = true;
    });
    const connection = new Connection(socket, `at ${this.node}`, this.tcpTransportContext, {
      hello: ({ node }) => {
        if (node !== this.node) throw new WireError(`node ${node} is at ${formatEndpoint(this.endpoint)}; check the address`);
        this.#connected(connection);
      },
      frame: this.events.frame,
      closed: (why) => this.#lost(why, taken, connection.fellSilent),
    });
    this.#dialled = connection;
  }

  /**
   * Sends a frame, and returns false if it was dropped. While disconnected, only the newest frames are queued, since older ones would be
   * stale.
   */
  send(frame: Frame): boolean {
    if (this.#connection !== undefined) return this.#connection.send(frame);
    const { limits, tally } = this.tcpTransportContext.parts;
    this.#waiting.push(frame);
    this.#waitingBytes += frame.length;
    let count = 0;
    for (; this.#waiting.length > Math.min(MAX_DISCONNECTED_FRAMES, limits.queueFrames) || this.#waitingBytes > limits.queueBytes; count++)
      this.#waitingBytes -= this.#waiting.shift()!.length;
    if (count > 0) tally.dropped(this.node, 'not connected', count);
    return true;
  }

  /** Closes the connection and stops reporting status. Returns the queued frames. */
  close(): readonly Frame[] {
    this.#closed = true;
    clearTimeout(this.#redial);
    return [...(this.#dialled?.abandon() ?? []), ...this.#waiting.splice(0)];
  }

  #connected(connection: Connection): void {
    this.#connection = connection;
    this.#delay = MIN_RECONNECT_DELAY_MS;
    this.#awaySince = undefined;
    this.#told = undefined;
    this.#strangerAt = Number.NEGATIVE_INFINITY;
    this.events.status({ status: 'connected', node: this.node });
    for (const frame of this.#waiting.splice(0)) connection.send(frame);
    this.#waitingBytes = 0;
  }

  #lost(why: Error | undefined, taken: boolean, silent: boolean): void {
    if (this.#closed) return;
    const wasConnected = this.connected;
    this.#dialled = undefined;
    this.#connection = undefined;
    if (wasConnected)
      this.events.status({
        status: 'disconnected',
        node: this.node,
        ...(why instanceof WireError && { reason: why.message, ...(why.diagnosis && { diagnosis: why.diagnosis }) }),
      });
    else
      this.#notReached(
        explainConnectFailure(why, this.endpoint, {
          taken,
          silent: taken && silent,
          secure: this.tcpTransportContext.parts.certificates !== undefined,
        }),
      );
    // Add jitter, so that the peers of a failed node do not all reconnect at once.
    this.#redial = setTimeout(() => this.dial(), this.#delay * (0.5 + Math.random() / 2));
    this.#delay = Math.min(2 * this.#delay, MAX_RECONNECT_DELAY_MS);
  }

  /** Reports why the node is unreachable once the failure is definite or persistent, and again if the reason changes. */
  #notReached({ reason, diagnosis, certain }: ConnectFailure): void {
    const now = performance.now();
    this.#awaySince ??= now;
    if (certain) this.#strangerAt = now;
    else if (now - this.#awaySince < UNREACHABLE_AFTER_MS || now - this.#strangerAt < DEFINITE_FAILURE_TTL_MS) return;
    if (reason === this.#told) return;
    this.#told = reason;
    if (certain) this.tcpTransportContext.parts.logger.warn(`transport-tcp: cannot connect to ${this.node}: ${reason}`);
    this.events.status({ status: 'disconnected', node: this.node, reason, ...(diagnosis && { diagnosis }) });
  }
}
