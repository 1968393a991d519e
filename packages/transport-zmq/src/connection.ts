import type { Logger } from '@synod/core';
import type { ConnectionDiagnosis } from '@synod/core/text';
import type { TransportStatus } from '@synod/core/transport';
import type { Event } from 'zeromq';
import type { ConnectionMonitor } from './connection-monitor.js';
import type { CurveKeys } from './curve.js';
import { EndpointResolver } from './endpoint-resolver.js';
import type { Outbox } from './outbox.js';
import { HANDSHAKE_TIMEOUT_MS } from './sockets.js';
import { Dealer, type Push } from './zeromq.js';

/** Delay in ms before redialing a connection that ZeroMQ does not retry itself. */
const REDIAL_DELAY_MS = 1_000;

/** Time in ms for which attempts must fail before a node is reported as unreachable. A node that is starting or restarting needs less. */
const UNREACHABLE_AFTER_MS = 2_000;

/**
 * An empty frame that registers a client with a node on connect, because the node that replies may not be the one that the client asked.
 */
const CLIENT_HELLO_FRAME = new Uint8Array();

export interface ConnectionDependencies {
  readonly node: string;
  readonly endpoint: string;
  readonly socket: Push | Dealer;
  readonly outbox: Outbox;
  readonly pulse: ConnectionMonitor;
  /** Control frames sent on connect and then periodically: this node's endpoint, and a ping. */
  readonly greetings: readonly Uint8Array[];
  readonly curve: CurveKeys | undefined;
  /** With CURVE, the remote node's candidate public keys. It uses one of them. */
  readonly keys: readonly string[];
  /** Called when the remote end rejects this node. `said` is the reported reason, if any, and `guess` lists the likely causes. */
  readonly refused: (said: string | undefined, guess: string) => void;
  readonly report: (status: TransportStatus) => void;
  readonly logger: Logger;
}

/** The outbound connection to one node, with its send queue. */
export class Connection {
  readonly outbox: Outbox;
  readonly socket: Push | Dealer;
  readonly #parts: ConnectionDependencies;
  readonly #endpointResolver: EndpointResolver;
  /** The resolved endpoint that was passed to ZeroMQ, once there is one. */
  #at: string | undefined;
  /** The last reported reason why the node cannot be located. */
  #lost: string | undefined;
  #phase: 'away' | 'reached' | 'connected' = 'away';
  /** The time at which the remote end last accepted the connection. */
  #reachedAt = 0;
  /** The time since which connection attempts have been failing; `Infinity` once that was reported. */
  #unanswered: number | undefined;
  /** The reason why the handshake failed, if ZeroMQ reported one. */
  #why: string | undefined;
  /** Index of the node's public key that is being tried. */
  #key = 0;
  #keyFailed = false;
  #redial: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  constructor(parts: ConnectionDependencies) {
    this.#parts = parts;
    this.socket = parts.socket;
    this.outbox = parts.outbox;
    this.#endpointResolver = new EndpointResolver(parts.endpoint, {
      found: (at) => {
        this.#hangUp();
        this.#at = at;
        this.#dial();
      },
      lost: (why) => this.#tellLost(why),
    });
  }

  get endpoint(): string {
    return this.#parts.endpoint;
  }

  get connected(): boolean {
    return this.#phase === 'connected';
  }

  connect(): void {
    this.#endpointResolver.open();
  }

  /** Queues the greetings ahead of any frame, so that the node can reply to the very first one. */
  introduce(): void {
    for (const greeting of this.#parts.greetings) this.outbox.send(greeting);
  }

  /** Closes the connection and stops reporting status. Returns the queued frames. */
  close(): readonly Uint8Array[] {
    this.#closed = true;
    this.#endpointResolver.settled();
    this.#cancelRedial();
    return this.outbox.close();
  }

  /** Pings the node, or reconnects if it has stopped answering. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  beat(): void {
    if (this.#phase !== 'connected') return;
    if (this.#parts.pulse.beat(this.outbox.sent)) this.#greet();
    else this.#renew('it is connected, but has stopped responding');
  }

  /** Sends a control frame only while connected, so that it never evicts a frame queued for a disconnected node. */
  signal(frame: Uint8Array): void {
    if (this.#phase === 'connected') this.outbox.send(frame);
  }

  /** Records a ping reply, which shows that the node has read the frames sent to it. */
  answered(): void {
    this.#parts.pulse.answered(this.outbox.sent);
  }

  /** Handles the socket's monitor events. */
  readonly on = (event: Event): void => {
    if (this.#closed) return;
    switch (event.type) {
      case 'connect':
        this.#phase = 'reached';
        this.#reachedAt = performance.now();
        this.#unanswered = undefined;
        this.#why = undefined;
        return;
      case 'handshake':
        this.#phase = 'connected';
        this.#lost = undefined;
        this.#endpointResolver.settled();
        this.#cancelRedial();
        this.outbox.connected();
        if (this.socket instanceof Dealer) this.outbox.send(CLIENT_HELLO_FRAME);
        this.#parts.pulse.begin(this.outbox.sent);
        this.#greet();
        return this.#parts.report({ status: 'connected', node: this.#parts.node });
      case 'handshake:error:auth':
        this.#why = `${this.#parts.endpoint} rejects the key of this node`;
        return;
      case 'handshake:error:protocol':
        // After data that cannot be decrypted, ZeroMQ stops reading from the connection but keeps it open, so reconnect.
        if (this.#phase === 'connected') return this.#renew('its messages cannot be decrypted');
        if (event.error.code === 'ERR_ZMTP_MECHANISM_MISMATCH')
          this.#why = `${this.#parts.endpoint} ${this.#parts.curve ? 'does not use' : 'requires'} CURVE`;
        return;
      case 'connect:retry':
        this.#endpointResolver.failed();
        if (!this.#keyFailed) this.#cancelRedial();
        this.#reachedNobody();
        return;
      case 'disconnect':
        return this.#disconnected();
    }
  };

  #greet(): void {
    for (const greeting of this.#parts.greetings) this.signal(greeting);
  }

  #reachedNobody(): void {
    const now = performance.now();
    this.#unanswered ??= now;
    if (now - this.#unanswered < UNREACHABLE_AFTER_MS) return;
    this.#unanswered = Number.POSITIVE_INFINITY;
    const { node, endpoint, report } = this.#parts;
    report({ status: 'disconnected', node, reason: `nobody answers at ${endpoint}`, diagnosis: { code: 'NO_RESPONSE', at: endpoint } });
  }

  #disconnected(): void {
    const { node, endpoint, curve, keys, refused, report } = this.#parts;
    const was = this.#phase;
    this.#phase = 'away';
    if (was === 'away' || this.socket.closed) return;
    if (was === 'connected') {
      this.outbox.disconnected();
      report({ status: 'disconnected', node: node });
    } else if (performance.now() - this.#reachedAt > 0.9 * HANDSHAKE_TIMEOUT_MS) {
      this.#tellLost(`${endpoint} accepts connections, but sends nothing; if it is a node, its process is suspended or overloaded`, {
        code: 'HANDSHAKE_TIMEOUT',
        at: endpoint,
      });
    } else {
      const kind = 'another kind of endpoint (nodes connect to what a node binds, clients to its door)';
      const others = 'or a node with another transport';
      const guess = curve
        ? `${kind}, without CURVE, or with a key that curve.nodes does not give for it; ${others}`
        : `${kind}, or one with CURVE, ${others}`;
      refused(this.#why, `${endpoint} closes the connection: is it ${guess}?`);
    }
    // ZeroMQ retries a broken connection, and emits an event for that. But it does not retry after a protocol error, such as a rejected
    // key, and it never tries another key.
    this.#keyFailed = was === 'reached' && keys.length > 1;
    this.#redial ??= setTimeout(this.#again, REDIAL_DELAY_MS).unref();
  }

  /** Drops and redials a connection that ZeroMQ would keep open. */
  #renew(reason: string): void {
    this.#phase = 'away';
    this.outbox.disconnected();
    this.#parts.report({ status: 'disconnected', node: this.#parts.node, reason });
    this.#hangUp();
    this.#dial();
  }

  #cancelRedial(): void {
    clearTimeout(this.#redial);
    this.#redial = undefined;
  }

  readonly #again = (): void => {
    this.#redial = undefined;
    if (this.#phase === 'connected' || this.socket.closed) return;
    this.#phase = 'away';
    if (this.#keyFailed) this.#key++;
    this.#keyFailed = false;
    this.#hangUp();
    this.#dial();
  };

  #dial(): void {
    const { keys } = this.#parts;
    if (keys.length > 0) this.socket.curveServerKey = keys[this.#key % keys.length]!;
    this.socket.connect(this.#at!);
  }

  #hangUp(): void {
    if (this.#at === undefined) return;
    try {
      this.socket.disconnect(this.#at);
    } catch {
      // ZeroMQ has already removed the endpoint.
    }
  }

  #tellLost(why: string, diagnosis?: ConnectionDiagnosis): void {
    if (why === this.#lost) return;
    this.#lost = why;
    const { node, report, logger } = this.#parts;
    report({ status: 'disconnected', node, reason: why, ...(diagnosis && { diagnosis }) });
    logger.warn(`transport-zmq: cannot connect to ${node}: ${why}`);
  }
}
