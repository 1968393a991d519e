import { type NodeIdentity, StoppedError } from '@synod/core';
import { ControlFrames, DROP_REASONS, type DropCounter, noResponseError, type Signal, type TransportStatus } from '@synod/core/transport';
import { endpointIn } from './address.js';
import type { ClientRouter } from './client-router.js';
import type { Connection } from './connection.js';
import { ANNOUNCE_ENDPOINT, CLUSTER_NAME, IDENTITY_REQUEST, IDENTITY_RESPONSE, PING, PONG } from './control-frames.js';
import type { Dialer, ReplySource } from './dialer.js';
import { isConnectable } from './endpoint.js';
import { IdentityProbe } from './identity-probe.js';
import type { ZmqOptions } from './options.js';
import { Peers } from './peers.js';
import { UnknownPeers } from './unknown-peers.js';

/**
 * Tracks every destination that this node can send to: known peers, unknown nodes that contacted it, and clients at its `clientBind`
 * endpoint. Also handles their control frames, such as pings and endpoint announcements.
 */
export class ConnectionManager {
  readonly peers: Peers;
  readonly #callerKind: 'node' | 'client';
  readonly #controlFrames: ControlFrames;
  readonly #identityProbe = new IdentityProbe();
  readonly #unknownPeers = new UnknownPeers((node, endpoint) => this.#dialer?.toUnknownPeer(node, endpoint));
  /** Defined while the transport is open. */
  #dialer: Dialer | undefined;
  #clients: ClientRouter | undefined;

  constructor(
    private readonly identity: NodeIdentity,
    options: ZmqOptions,
    private readonly dropCounter: DropCounter,
    report: (status: TransportStatus) => void,
  ) {
    const { [identity.self]: _, ...others } = options.servers ?? options.peers ?? {};
    this.#callerKind = options.bind === undefined ? 'client' : 'node';
    this.#controlFrames = new ControlFrames(identity.self, identity.cluster);
    this.peers = new Peers(others, (node, reason) => report({ status: 'disconnected', node, reason }));
  }

  /** Connects to the known peers. From then on, `identify` can probe addresses. */
  open(dialer: Dialer, clients: ClientRouter | undefined): void {
    this.#dialer = dialer;
    this.#clients = clients;
    this.peers.open(dialer.toPeer);
  }

  /** True for this node, its peers, and the joining nodes that have announced their endpoints. */
  isNode(name: string): boolean {
    return name === this.identity.self || this.peers.has(name) || this.#unknownPeers.has(name);
  }

  /** Sends a frame to a node or client. Returns false if it was dropped. */
  send(node: string, frame: Uint8Array): boolean {
    const connection = this.peers.get(node);
    if (connection !== undefined) return connection.outbox.send(frame);
    if (node !== this.identity.self && !this.peers.has(node)) {
      const sent = this.#unknownPeers.send(node, frame) ?? this.#clients?.send(node, frame);
      if (sent !== undefined) return sent;
    }
    this.dropCounter.dropped(node, DROP_REASONS.unknownNode);
    return false;
  }

  reach(node: string, at: string): void {
    const endpoint = endpointIn(at, this.#callerKind);
    if (node !== this.identity.self) this.peers.reach(node, endpoint, this.#unknownPeers.forget(node));
  }

  forget(node: string): void {
    this.peers.forget(node);
    this.#unknownPeers.forget(node);
    this.dropCounter.forget(node);
  }

  async identify(at: string): Promise<string> {
    const endpoint = endpointIn(at, this.#callerKind) ?? at;
    const dialer = this.#dialer;
    if (dialer === undefined) throw new StoppedError('NOT_RUNNING', 'the transport is not running: it has not started, or has stopped');
    const { advertised } = dialer;
    if (this.#callerKind === 'node' && advertised === undefined)
      throw noResponseError(at, 'no reply can arrive, because this node does not know its own address; set the option host');
    const returnPathHint = this.#callerKind === 'client' ? '' : `, and that it can reach this node at ${advertised}`;
    const noReplyReason = `the address accepts connections, but the handshake got no reply. Check that it is a node of this cluster and runs a recent version${returnPathHint}`;
    return this.#identityProbe.identify(at, noReplyReason, dialer.probesFor(endpoint));
  }

  /** Handles a control frame. Returns false if the frame is an ordinary one, to be delivered to the node. */
  handleControlFrame(frame: Uint8Array, source?: ReplySource): boolean {
    const signal = (source?.signals ?? this.#controlFrames).read(frame);
    if (signal === undefined) return false;
    const { sign, from, text } = signal;
    if (sign === PING) this.#sendPong(from);
    else if (sign === PONG) this.#connectionTo(from)?.onPong();
    else if (sign === IDENTITY_RESPONSE) this.#identityProbe.onResponse(text, from);
    else if (sign === ANNOUNCE_ENDPOINT) this.#onEndpointAnnounced(from, text);
    else if (sign === IDENTITY_REQUEST) this.#answerIdentityRequest(signal);
    else if (sign === CLUSTER_NAME) source?.connection.onOtherCluster(text ?? '', this.identity.cluster);
    return true;
  }

  /** Runs the connections' liveness checks. Call it every `PING_INTERVAL_HEARTBEATS` heartbeat intervals. */
  heartbeat(): void {
    this.peers.heartbeat();
    this.#unknownPeers.heartbeat();
  }

  close(): void {
    this.#identityProbe.close();
    this.peers.close();
    this.#unknownPeers.close();
    this.#dialer = undefined;
    this.#clients = undefined;
  }

  #connectionTo(node: string): Connection | undefined {
    return this.peers.get(node) ?? this.#unknownPeers.get(node);
  }

  #sendPong(node: string): void {
    const answer = this.#controlFrames.write(PONG, node);
    const connection = this.#connectionTo(node);
    if (connection !== undefined) connection.sendControlFrame(answer);
    else if (this.#clients?.has(node)) this.#clients.send(node, answer);
  }

  /**
   * Records the endpoint that an unknown node announced, so that it can be answered. A known peer keeps its configured address, because the
   * announcement could date from before that peer's restart.
   */
  #onEndpointAnnounced(node: string, endpoint = ''): void {
    if (isConnectable(endpoint) && !this.peers.has(node)) this.#unknownPeers.register(node, endpoint);
  }

  #answerIdentityRequest({ from, text = '' }: Signal): void {
    const [number = '', ...endpoint] = text.split(' ');
    const at = endpoint.join(' ');
    this.#dialer?.shared.refusals.onProbed();
    const answer = this.#controlFrames.write(IDENTITY_RESPONSE, from, number);
    if (from === this.identity.self) this.#identityProbe.onResponse(number, from);
    else if (at === '') this.#clients?.send(from, answer);
    else if (this.peers.get(from)?.endpoint === at) this.peers.get(from)?.outbox.send(answer);
    else if (isConnectable(at)) {
      this.#unknownPeers.register(from, at);
      this.#unknownPeers.send(from, answer);
    }
  }
}
