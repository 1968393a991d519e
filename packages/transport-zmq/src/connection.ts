import type { Logger } from '@synod/core';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { logStatus, type TransportStatus } from '@synod/core/transport';
import type { Event } from 'zeromq';
import { ConnectionMonitor } from './connection-monitor.js';
import type { CurveKeys, SecurityOptions } from './curve.js';
import { EndpointResolver } from './endpoint-resolver.js';
import { Dealer, type Push } from './load-zeromq.js';
import { Outbox } from './outbox.js';
import { SECRET_MISMATCH_ADVICE } from './secret-keys.js';
import { HANDSHAKE_TIMEOUT_MS } from './socket-factory.js';
import type { ZmqContext } from './zmq-context.js';

/** Delay in ms before reconnecting after a failure that ZeroMQ does not retry itself, such as a rejected key. */
const REDIAL_DELAY_MS = 1_000;

/**
 * Time in ms for which connection attempts must fail before a node is reported as unreachable. It is longer than a start or restart takes,
 * so those are not reported.
 */
const UNREACHABLE_AFTER_MS = 2_000;

/** Number of ping intervals without a first reply after which the other addresses of a host name are tried. */
const MAX_UNCONFIRMED_INTERVALS = 2;

/**
 * The empty frame that a client sends on connect, so that the node can route frames to it. Every node needs that, because the one that
 * replies may not be the one that the client asked.
 */
const CLIENT_HELLO_FRAME = new Uint8Array();

const mechanismMismatchText = (curve: CurveKeys | undefined): string => {
  if (curve === undefined) return `requires CURVE: pass the option curve, or ${SECRET_MISMATCH_ADVICE}`;
  if (curve.fromSecret === undefined) return 'does not use CURVE';
  // With the opt-out, the last attempt is in plain text.
  return `has ${curve.fromSecret.admitsPlaintext ? 'another secret' : 'no secret, but this node has one'}: ${SECRET_MISMATCH_ADVICE}`;
};

/** Lists what the remote end may be, if it closes the connection during the handshake without a reason. */
const closedConnectionGuess = (curve: CurveKeys | undefined): string => {
  const kind = 'another kind of endpoint (nodes connect to "listen", and clients to "clientBind")';
  const others = 'or a node with another transport';
  if (curve === undefined) return `${kind}, or one with CURVE or SYNOD_SECRET, ${others}`;
  if (curve.fromSecret) return `a node with another SYNOD_SECRET or with none, ${kind}, ${others}`;
  return `${kind}, without CURVE, or with a key that curve.nodes does not give for it; ${others}`;
};

export interface ConnectionOptions {
  readonly node: string;
  readonly endpoint: string;
  /** Control frames sent on connect and then periodically: this node's endpoint, and a ping. */
  readonly greetings: readonly Uint8Array[];
  /** With CURVE, the options for each key that the remote node may have. There can be several during key rotation, and they are tried in turn. */
  readonly keys: readonly SecurityOptions[];
  /** Called when the remote end rejects this node. `reason` is the reported reason, if any, and `guess` lists the likely causes. */
  readonly refused: (reason: string | undefined, guess: string) => void;
  readonly report: (status: TransportStatus) => void;
  readonly logger: Logger;
}

/** The outbound connection to one node, with its send queue. */
export class Connection {
  readonly outbox: Outbox;
  readonly #monitor: ConnectionMonitor;
  readonly #endpointResolver: EndpointResolver;
  /** The resolved endpoint that was passed to ZeroMQ, once there is one. */
  #resolvedEndpoint: string | undefined;
  /** The last reported reason why the remote node is unreachable, kept so that the same reason is not reported twice in a row. */
  #reportedReason: string | undefined;
  #phase: 'away' | 'reached' | 'connected' = 'away';
  /** The time at which the remote end last accepted a connection attempt. */
  #reachedAt = 0;
  /** When the current series of failed connection attempts began; `Infinity` once the failure has been reported. */
  #failingSince: number | undefined;
  /** The reason why the handshake failed, if ZeroMQ reported one. */
  #handshakeError: string | undefined;
  /** Index in `keys` of the remote node's public key that the current connection attempt uses. */
  #keyIndex = 0;
  #keyFailed = false;
  /**
   * True if the last connection that ended had completed its handshake. An exiting process closes its sockets in any order, so it may still
   * accept the next connection, and then close it. That is no refusal, which would recur.
   */
  #mayBeExiting = false;
  #redialTimer: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  /** Starts connecting. */
  constructor(
    readonly socket: Push | Dealer,
    private readonly options: ConnectionOptions,
    private readonly shared: ZmqContext,
  ) {
    this.outbox = new Outbox(options.node, socket, shared.limits, shared.tally);
    this.#monitor = new ConnectionMonitor(shared.limits.heartbeat);
    this.#endpointResolver = new EndpointResolver(options.endpoint, {
      found: (at) => {
        if (this.connected) this.#markDisconnected(`it has not replied at ${this.#resolvedEndpoint}, so ${at} is tried`);
        this.#disconnect();
        this.#resolvedEndpoint = at;
        this.#dial();
      },
      lost: (why) => {
        if (!this.connected) this.#reportUnreachable(why);
      },
    });
    shared.sockets.watch(socket, (event) => this.#onEvent(event));
    this.#endpointResolver.open();
  }

  get endpoint(): string {
    return this.options.endpoint;
  }

  get connected(): boolean {
    return this.#phase === 'connected';
  }

  /**
   * Queues this node's endpoint announcement and a ping ahead of any other frame, so that a node that does not know this one can reply to
   * the very first frame.
   */
  queueGreetings(): void {
    for (const greeting of this.options.greetings) this.outbox.send(greeting);
  }

  /** Closes the connection and stops reporting status. Returns the queued frames. */
  close(): readonly Uint8Array[] {
    this.#closed = true;
    this.#endpointResolver.cancel();
    this.#cancelRedial();
    return this.outbox.close();
  }

  /** Pings the node, or reconnects if it has stopped answering. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  heartbeat(): void {
    if (this.#phase !== 'connected') return;
    if (!this.#monitor.heartbeat(this.outbox.bytesSent)) return this.#reconnect('it is connected, but has stopped responding');
    this.#greet();
    // Unless each node has its own key, any node completes the handshake, and only a reply identifies it. A reply also needs the peer's
    // connection to this node, so the choice to move on is random: two nodes that changed addresses in step might never both have the right
    // one.
    if (this.#monitor.unconfirmedIntervals > 0 && !this.shared.curve?.nodes.size)
      this.#endpointResolver.scheduleLookup(this.#monitor.unconfirmedIntervals <= MAX_UNCONFIRMED_INTERVALS || Math.random() < 0.5);
  }

  /**
   * Sends a control frame if the node is connected, and drops it otherwise. In the short queue of a disconnected node, it could evict an
   * ordinary frame.
   */
  sendControlFrame(frame: Uint8Array): void {
    if (this.#phase === 'connected') this.outbox.send(frame);
  }

  /** Records a ping reply, which shows that the node has read the frames sent to it. */
  onPong(): void {
    this.#monitor.onPong(this.outbox.bytesSent);
    if (this.connected) this.#endpointResolver.cancel();
  }

  /** Reports the node as unreachable, because its cluster is named `theirs`. It sends that name in place of each ping reply. */
  onOtherCluster(theirs: string, ours: string): void {
    if (this.#closed) return;
    const reason = `it is a member of another cluster, named ${JSON.stringify(theirs)} instead of ${JSON.stringify(ours)}`;
    this.#reportUnreachable(reason, { code: 'OTHER_CLUSTER' });
  }

  #onEvent(event: Event): void {
    if (this.#closed) return;
    switch (event.type) {
      case 'connect':
        this.#phase = 'reached';
        this.#reachedAt = performance.now();
        this.#failingSince = undefined;
        this.#handshakeError = undefined;
        return;
      case 'handshake':
        this.#phase = 'connected';
        this.#reportedReason = undefined;
        this.#endpointResolver.cancel();
        this.#cancelRedial();
        this.outbox.onConnected();
        if (this.socket instanceof Dealer) this.outbox.send(CLIENT_HELLO_FRAME);
        this.#monitor.reset(this.outbox.bytesSent);
        this.#greet();
        return this.options.report({ status: 'connected', node: this.options.node });
      case 'handshake:error:auth':
        this.#handshakeError = `${this.options.endpoint} rejects the key of this node`;
        return;
      case 'handshake:error:protocol':
        // After data that cannot be decrypted, ZeroMQ stops reading from the connection but keeps it open, so reconnect.
        if (this.#phase === 'connected') return this.#reconnect('its messages cannot be decrypted');
        if (event.error.code === 'ERR_ZMTP_MECHANISM_MISMATCH')
          this.#handshakeError = `${this.options.endpoint} ${mechanismMismatchText(this.shared.curve)}`;
        return;
      case 'connect:retry':
        this.#endpointResolver.scheduleLookup();
        if (!this.#keyFailed) this.#cancelRedial();
        this.#onConnectFailed();
        return;
      case 'disconnect':
        return this.#onDisconnected();
    }
  }

  #greet(): void {
    for (const greeting of this.options.greetings) this.sendControlFrame(greeting);
  }

  #onConnectFailed(): void {
    const now = performance.now();
    this.#failingSince ??= now;
    if (now - this.#failingSince < UNREACHABLE_AFTER_MS) return;
    this.#failingSince = Number.POSITIVE_INFINITY;
    const { node, endpoint, report } = this.options;
    report({ status: 'disconnected', node, reason: `no response from ${endpoint}`, diagnosis: { code: 'NO_RESPONSE', at: endpoint } });
  }

  #onDisconnected(): void {
    const [{ node, endpoint, keys, refused, report }, { curve }] = [this.options, this.shared];
    const was = this.#phase;
    const isLastKey = (this.#keyIndex + 1) % keys.length === 0;
    this.#phase = 'away';
    if (was === 'away' || this.socket.closed) return;
    if (was === 'connected') {
      this.outbox.onDisconnected();
      report({ status: 'disconnected', node });
    } else if (performance.now() - this.#reachedAt > 0.9 * HANDSHAKE_TIMEOUT_MS) {
      const reason = `${endpoint} accepts connections, but sends nothing; if it is a node, its process is suspended or overloaded`;
      this.#reportUnreachable(reason, { code: 'HANDSHAKE_TIMEOUT', at: endpoint });
    } else if (!this.#mayBeExiting || this.#handshakeError !== undefined) {
      // While a secret is adopted or rotated, only the failure of the last attempt is a refusal.
      if (curve?.fromSecret && !isLastKey) return this.#redialWith(this.#keyIndex + 1);
      refused(this.#handshakeError, `${endpoint} closes the connection: is it ${closedConnectionGuess(curve)}?`);
    }
    this.#mayBeExiting = was === 'connected';
    this.#endpointResolver.scheduleLookup();
    // The node may restart with the next step of an adoption or a rotation, and then no longer accept the fallback.
    if (curve?.fromSecret && was === 'connected' && this.#keyIndex % keys.length > 0) return this.#redialWith(0);
    // Schedule a reconnect, with the next key if this one may have been rejected. ZeroMQ retries a broken connection by itself, and emits
    // an event for that. But it does not retry after a protocol error, such as a rejected key, and it never tries another key.
    this.#keyFailed = was === 'reached' && keys.length > 1 && (isLastKey || !curve?.fromSecret);
    this.#redialTimer ??= setTimeout(this.#redialNow, REDIAL_DELAY_MS).unref();
  }

  /** Forces a reconnect, for problems after which ZeroMQ would keep an unusable connection open. */
  #reconnect(reason: string): void {
    this.#markDisconnected(reason);
    this.#disconnect();
    this.#dial();
  }

  #markDisconnected(reason: string): void {
    this.#phase = 'away';
    this.outbox.onDisconnected();
    this.options.report({ status: 'disconnected', node: this.options.node, reason });
  }

  #cancelRedial(): void {
    clearTimeout(this.#redialTimer);
    this.#redialTimer = undefined;
  }

  readonly #redialNow = (): void => {
    this.#redialTimer = undefined;
    if (this.#phase === 'connected' || this.socket.closed) return;
    this.#phase = 'away';
    this.#redialWith(this.#keyIndex + Number(this.#keyFailed));
  };

  #redialWith(keyIndex: number): void {
    if (this.socket.closed) return;
    this.#cancelRedial();
    this.#keyIndex = keyIndex;
    this.#keyFailed = false;
    this.#disconnect();
    this.#dial();
  }

  #dial(): void {
    const { keys } = this.options;
    if (keys.length > 0) Object.assign(this.socket, keys[this.#keyIndex % keys.length]);
    this.socket.connect(this.#resolvedEndpoint!);
  }

  #disconnect(): void {
    if (this.#resolvedEndpoint === undefined) return;
    try {
      this.socket.disconnect(this.#resolvedEndpoint);
    } catch {
      // Ignore the error, which means that ZeroMQ has already removed the endpoint.
    }
  }

  #reportUnreachable(why: string, diagnosis?: ConnectionDiagnosis): void {
    if (why === this.#reportedReason) return;
    this.#reportedReason = why;
    const { node, report, logger } = this.options;
    report({ status: 'disconnected', node, reason: why, ...(diagnosis && { diagnosis }) });
    logStatus(logger, 'disconnected', `transport-zmq: cannot connect to ${node}: ${why}`);
  }
}
