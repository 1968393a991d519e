import { type NodeIdentity, StoppedError } from '@synod/core';
import { ControlFrames, type DropCounter, noResponseError, type Signal, type TransportStatus } from '@synod/core/transport';
import { endpointIn } from './address.js';
import type { ClientRouter } from './client-router.js';
import type { Connection } from './connection.js';
import { ANNOUNCE_ENDPOINT, IDENTITY_REQUEST, IDENTITY_RESPONSE, PING, PONG } from './control-frames.js';
import type { Dialer } from './dialer.js';
import { isConnectable } from './endpoint.js';
import { IdentityProbe } from './identity-probe.js';
import type { ZmqOptions } from './options.js';
import { Peers } from './peers.js';
import type { UnknownPeers } from './unknown-peers.js';

/** The components that become available once the transport can connect. */
export interface ConnectionServices {
  readonly dialer: Dialer;
  readonly callers: UnknownPeers;
  readonly door: ClientRouter | undefined;
  /** This node's advertised endpoint. */
  readonly here: string | undefined;
}

/**
 * Connection manager: tracks every destination that this node can send to, namely known peers, unknown nodes that contacted it, and clients
 * at its `clientBind` endpoint. Also handles their control frames (signals).
 */
export class ConnectionManager {
  readonly peers: Peers;
  readonly #self: string;
  readonly #caller: 'node' | 'client';
  readonly #dropCounter: DropCounter;
  readonly #controlFrames: ControlFrames;
  readonly #identityProbe = new IdentityProbe();
  #connectionServices: ConnectionServices | undefined;

  constructor({ self, cluster }: NodeIdentity, options: ZmqOptions, dropCounter: DropCounter, report: (status: TransportStatus) => void) {
    const { [self]: _, ...others } = options.doors ?? options.peers ?? {};
    this.#self = self;
    this.#caller = options.bind === undefined ? 'client' : 'node';
    this.#dropCounter = dropCounter;
    this.#controlFrames = new ControlFrames(self, cluster);
    this.peers = new Peers(others, (node, reason) => report({ status: 'disconnected', node, reason }));
  }

  /** Connects to the peers, and enables `whoIs`. */
  open(ways: ConnectionServices): void {
    this.#connectionServices = ways;
    this.peers.open(ways.dialer.toPeer);
  }

  /** Sends a frame to a node or client. Returns false if it was dropped. */
  send(node: string, frame: Uint8Array): boolean {
    const connection = this.peers.get(node);
    if (connection !== undefined) return connection.outbox.send(frame);
    const { callers, door } = this.#connectionServices ?? {};
    if (node !== this.#self && !this.peers.has(node)) {
      const sent = callers?.send(node, frame) ?? door?.send(node, frame);
      if (sent !== undefined) return sent;
    }
    this.#dropCounter.dropped(node, 'unknown node');
    return false;
  }

  reach(node: string, at: string): void {
    const endpoint = endpointIn(at, this.#caller);
    if (node !== this.#self) this.peers.reach(node, endpoint, this.#connectionServices?.callers.forget(node));
  }

  forget(node: string): void {
    this.peers.forget(node);
    this.#connectionServices?.callers.forget(node);
    this.#dropCounter.forget(node);
  }

  async whoIs(at: string): Promise<string> {
    const endpoint = endpointIn(at, this.#caller) ?? at;
    const ways = this.#connectionServices;
    if (ways === undefined) throw new StoppedError('NOT_RUNNING', 'the transport is not running: it has not started, or has stopped');
    const { here, dialer } = ways;
    if (this.#caller === 'node' && here === undefined)
      throw noResponseError(at, 'no reply can arrive, because this node does not know its own address; set the option host');
    const back = this.#caller === 'client' ? '' : `, and that it can reach this node at ${here}`;
    const silence = `the address accepts connections, but the handshake got no reply. Check that it is a node of this cluster and runs a recent version${back}`;
    return this.#identityProbe.ask(at, silence, dialer.waysTo(endpoint));
  }

  /** Handles a control frame. Returns false if the frame is an ordinary one, to be delivered to the node. */
  hear(frame: Uint8Array, signals = this.#controlFrames): boolean {
    const signal = signals.read(frame);
    if (signal === undefined) return false;
    const { sign, from, text } = signal;
    if (sign === PING) this.#answer(from);
    else if (sign === PONG) this.#connectionTo(from)?.answered();
    else if (sign === IDENTITY_RESPONSE) this.#identityProbe.answered(text, from);
    else if (sign === ANNOUNCE_ENDPOINT) this.#isAt(from, text);
    else if (sign === IDENTITY_REQUEST) this.#tellName(signal);
    return true;
  }

  /** Runs the connections' liveness checks. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  beat(): void {
    this.peers.beat();
    this.#connectionServices?.callers.beat();
  }

  close(): void {
    this.#identityProbe.close();
    this.peers.close();
    this.#connectionServices?.callers.close();
    this.#connectionServices = undefined;
  }

  #connectionTo(node: string): Connection | undefined {
    return this.peers.get(node) ?? this.#connectionServices?.callers.get(node);
  }

  #answer(node: string): void {
    const answer = this.#controlFrames.write(PONG, node);
    const connection = this.#connectionTo(node);
    if (connection !== undefined) connection.signal(answer);
    else if (this.#connectionServices?.door?.knows(node)) this.#connectionServices.door.send(node, answer);
  }

  /**
   * Records the endpoint that an unknown node announced. A known peer keeps its configured address, since the announcement could be from a
   * previous incarnation.
   */
  #isAt(node: string, endpoint = ''): void {
    if (isConnectable(endpoint) && !this.peers.has(node)) this.#connectionServices?.callers.heard(node, endpoint);
  }

  #tellName({ from, text = '' }: Signal): void {
    const [number = '', ...endpoint] = text.split(' ');
    const at = endpoint.join(' ');
    const { callers, door } = this.#connectionServices ?? {};
    const answer = this.#controlFrames.write(IDENTITY_RESPONSE, from, number);
    if (from === this.#self) this.#identityProbe.answered(number, from);
    else if (at === '') door?.send(from, answer);
    else if (this.peers.get(from)?.endpoint === at) this.peers.get(from)?.outbox.send(answer);
    else if (isConnectable(at)) {
      callers?.heard(from, at);
      callers?.send(from, answer);
    }
  }
}
