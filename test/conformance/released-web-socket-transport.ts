// The example transport of release 0.9. Apart from its import paths, it must stay unchanged: it stands for the adapters that users copied.
import { once } from 'node:events';
import { ConfigurationError, LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity, SynodError } from '@synod/core';
import { DROP_REASONS, type DropReason, Lifecycle, onNetwork, TRANSPORT, type Transport, TransportStreams } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { WebSocket, WebSocketServer } from 'ws';

export interface WebSocketOptions {
  /** The port on which this node listens. A client has none. */
  readonly port?: number;
  /** The interface on which this node listens. Default: all. */
  readonly host?: string;
  /** Where each node of the topology listens, such as `ws://10.0.0.1:7101`. This node's own entry is ignored. */
  readonly peers: Readonly<Record<string, string>>;
}

/** Max size of a frame, and of the send queue for one node, in bytes. */
const MAX_BYTES = { frame: 4 * 1024 * 1024, queue: 32 * 1024 * 1024 };
/** The heartbeat interval in ms. A connection is closed after too many missed heartbeats. */
const HEARTBEAT_MS = 1_000;
const MAX_MISSED_HEARTBEATS = 5;
/** Min and max delay before a node is redialed, in ms. */
const REDIAL_MS = { min: 20, max: 1_000 };
const SETTINGS = { maxPayload: MAX_BYTES.frame, perMessageDeflate: false };

/** Each node dials the others to send its own frames. A client dials too, and receives replies over the connection that it opened. */
export class WebSocketTransport implements Transport {
  readonly kind = 'WebSocket';
  readonly capabilities = { maxFrameBytes: MAX_BYTES.frame, clients: true, tellsPeers: true };
  readonly self: string;
  readonly #streams: TransportStreams;
  readonly #lifecycle = new Lifecycle(
    () => this.#open(),
    () => this.#close(),
  );
  /** The connection over which each node is reached. */
  readonly #routes = new Map<string, WebSocket>();
  /** All connections, with the number of heartbeats since each last received data. */
  readonly #missedHeartbeats = new Map<WebSocket, number>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #server: WebSocketServer | undefined;

  constructor(
    private readonly identity: NodeIdentity,
    private readonly options: WebSocketOptions,
    logger: Logger,
  ) {
    this.self = identity.self;
    this.#streams = new TransportStreams('webSocketTransport', logger);
    const { nodes } = identity.topology;
    const invalid = nodes.find((node) => node !== this.self && !/^wss?:\/\/./.test(options.peers[node] ?? ''));
    if (invalid !== undefined)
      throw new ConfigurationError(
        'BAD_OPTION',
        `webSocketTransport: peers.${invalid} is ${options.peers[invalid]}; expected ws://HOST:PORT`,
      );
    if (nodes.includes(this.self) !== (options.port !== undefined))
      throw new ConfigurationError('BAD_OPTION', 'webSocketTransport: nodes of the topology need "port", and clients have none');
  }

  readonly start = () => this.#lifecycle.start();
  readonly stop = () => this.#lifecycle.stop();
  readonly unwrap = () => this.#server;

  get inbound$() {
    return this.#streams.inbound$;
  }

  get status$() {
    return this.#streams.status$;
  }

  send(node: string, frame: Uint8Array): boolean {
    if (!this.#lifecycle.running) return false;
    const socket = this.#routes.get(node);
    if (frame.length > MAX_BYTES.frame) return this.#drop(node, DROP_REASONS.frameTooLarge);
    if (socket?.readyState !== WebSocket.OPEN) return this.#drop(node, DROP_REASONS.notConnected);
    if (socket.bufferedAmount + frame.length > MAX_BYTES.queue) return this.#drop(node, 'queue full');
    socket.send(frame);
    return true;
  }

  #drop(node: string, reason: DropReason): false {
    this.#streams.tally.dropped(node, reason);
    return false;
  }

  async #open(): Promise<void> {
    const { port, peers } = this.options;
    if (port !== undefined) await this.#listen(port);
    for (const node of this.identity.topology.nodes) if (node !== this.self) this.#dial(node, peers[node] as string, REDIAL_MS.min);
    this.#timers.add(setInterval(() => this.#sendHeartbeats(), HEARTBEAT_MS));
  }

  async #listen(port: number): Promise<void> {
    const verifyClient: WebSocketServer['options']['verifyClient'] = ({ req }, answer) => {
      const { cluster, from, to } = parseHandshake(req.url);
      const isAccepted = cluster === this.identity.cluster && to === this.self && from !== '' && from !== this.self;
      if (!isAccepted) this.#streams.tally.refused(`${from} looked for ${to} of the cluster ${cluster}`);
      answer(isAccepted, 403);
    };
    const server = new WebSocketServer({ port, host: this.options.host, verifyClient, ...SETTINGS });
    server.on('connection', (socket, { url }) => {
      const { from } = parseHandshake(url);
      // Frames to nodes use outbound connections. Frames to a client use its inbound connection: the newest, if it reconnects.
      if (!this.identity.topology.nodes.includes(from)) this.#routes.get(from)?.terminate();
      if (!this.identity.topology.nodes.includes(from)) this.#routes.set(from, socket);
      this.#attach(socket, () => this.#routes.get(from) === socket && this.#routes.delete(from));
    });
    await once(server, 'listening').catch((cause: Error) => {
      throw new SynodError('BIND_FAILED', `cannot listen at port ${port}: ${cause.message}`, { cause });
    });
    this.#server = server.on('error', ({ message }) => this.#streams.tally.refused(message));
    this.#streams.reportStatus({ status: 'listening', at: `port ${port}` });
  }

  #dial(node: string, at: string, delayMs: number): void {
    const query = new URLSearchParams({ cluster: this.identity.cluster, from: this.self, to: node });
    const socket = new WebSocket(`${at}?${query}`, { handshakeTimeout: MAX_MISSED_HEARTBEATS * HEARTBEAT_MS, ...SETTINGS });
    let next = Math.min(2 * delayMs, REDIAL_MS.max);
    socket.on('open', () => {
      next = REDIAL_MS.min;
      this.#routes.set(node, socket);
      this.#streams.reportStatus({ status: 'connected', node });
    });
    this.#attach(socket, () => {
      if (this.#routes.delete(node)) this.#streams.reportStatus({ status: 'disconnected', node });
      if (this.#lifecycle.stopped) return;
      const timer = setTimeout(() => this.#timers.delete(timer) && this.#dial(node, at, next), delayMs * (0.5 + Math.random() / 2));
      this.#timers.add(timer);
    });
  }

  #attach(socket: WebSocket, closed: () => void): void {
    const markAlive = () => this.#missedHeartbeats.set(socket, 0);
    markAlive();
    socket.on('ping', markAlive).on('pong', markAlive);
    socket.on('message', (frame: Buffer) => {
      markAlive();
      if (this.#lifecycle.running) this.#streams.deliver(frame);
    });
    // `close` follows. An unreachable node is routine; only a protocol error is reported.
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (!this.#lifecycle.stopped && !code?.startsWith('E')) this.#streams.tally.refused(message);
    });
    socket.on('close', () => {
      this.#missedHeartbeats.delete(socket);
      closed();
    });
  }

  #sendHeartbeats(): void {
    for (const [socket, missed] of this.#missedHeartbeats) {
      this.#missedHeartbeats.set(socket, missed + 1);
      if (missed >= MAX_MISSED_HEARTBEATS) socket.terminate();
      else if (socket.readyState === WebSocket.OPEN) socket.ping();
    }
  }

  async #close(): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer);
    const closed = [...this.#missedHeartbeats.keys()].map((socket) => new Promise((done) => socket.once('close', done)));
    for (const socket of this.#missedHeartbeats.keys()) socket.terminate();
    await Promise.all(closed);
    const server = this.#server;
    if (server !== undefined) await new Promise((done) => server.close(done));
    this.#streams.close();
  }
}

/** Parses the URL's query, which names the cluster, the dialing node and the target. */
const parseHandshake = (url = '') => {
  const query = new URL(url, 'ws://here').searchParams;
  return { cluster: query.get('cluster'), from: query.get('from') ?? '', to: query.get('to') };
};

/** The transport as a part of a deployment. */
export const webSocketTransport = (options: WebSocketOptions): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue((identity, logger) => new WebSocketTransport(onNetwork(identity), options, logger), [NODE_IDENTITY, LOGGER])
      .inSingletonScope();
  });
