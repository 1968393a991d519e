import { once } from 'node:events';
import { ConfigurationError, LOGGER, type Logger, NODE_IDENTITY, type NodeIdentity, SynodError } from '@synod/core';
import { Lifecycle, onNetwork, TRANSPORT, type Transport, TransportStreams } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { WebSocket, WebSocketServer } from 'ws';

export interface WebSocketOptions {
  /** The port on which this node listens. A client has none. */
  readonly port?: number;
  /** Where each node of the topology listens, such as `ws://10.0.0.1:7101`. This node's own entry is ignored. */
  readonly peers: Readonly<Record<string, string>>;
}

/** Max size of a frame, and of the send queue for one node, in bytes. */
const MOST = { frame: 4 * 1024 * 1024, waiting: 32 * 1024 * 1024 };
/** The heartbeat interval in ms. A connection is closed after too many missed heartbeats. */
const HEARTBEAT = 1_000;
const SILENT = 5;
/** Min and max delay before a node is redialed, in ms. */
const REDIAL = { first: 20, most: 1_000 };
const SETTINGS = { maxPayload: MOST.frame, perMessageDeflate: false };

/** Each node dials the others to send its own frames. A client dials too, and receives replies over the connection that it opened. */
export class WebSocketTransport implements Transport {
  readonly kind = 'WebSocket';
  readonly capabilities = { maxFrameBytes: MOST.frame, clients: true, tellsPeers: true };
  readonly self: string;
  readonly #outlets: TransportStreams;
  readonly #lifetime = new Lifecycle(
    () => this.#open(),
    () => this.#close(),
  );
  /** The connection over which each node is reached. */
  readonly #ways = new Map<string, WebSocket>();
  /** All connections, with the number of heartbeats since each last received data. */
  readonly #silences = new Map<WebSocket, number>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #server: WebSocketServer | undefined;

  constructor(
    private readonly identity: NodeIdentity,
    private readonly options: WebSocketOptions,
    logger: Logger,
  ) {
    this.self = identity.self;
    this.#outlets = new TransportStreams('webSocketTransport', logger);
    const { nodes } = identity.topology;
    const wrong = nodes.find((node) => node !== this.self && !/^wss?:\/\/./.test(options.peers[node] ?? ''));
    if (wrong !== undefined)
      throw new ConfigurationError('BAD_OPTION', `webSocketTransport: peers.${wrong} is ${options.peers[wrong]}; expected ws://HOST:PORT`);
    if (nodes.includes(this.self) !== (options.port !== undefined))
      throw new ConfigurationError('BAD_OPTION', 'webSocketTransport: nodes of the topology need "port", and clients have none');
  }

  readonly start = () => this.#lifetime.start();
  readonly stop = () => this.#lifetime.stop();
  readonly unwrap = () => this.#server;

  get inbound$() {
    return this.#outlets.inbound$;
  }

  get status$() {
    return this.#outlets.status$;
  }

  send(node: string, frame: Uint8Array): boolean {
    if (!this.#lifetime.running) return false;
    const socket = this.#ways.get(node);
    if (frame.length > MOST.frame) return this.#drop(node, 'frame too large');
    if (socket?.readyState !== WebSocket.OPEN) return this.#drop(node, 'not connected');
    if (socket.bufferedAmount + frame.length > MOST.waiting) return this.#drop(node, 'queue full');
    socket.send(frame);
    return true;
  }

  #drop(node: string, reason: string): false {
    this.#outlets.tally.dropped(node, reason);
    return false;
  }

  async #open(): Promise<void> {
    const { port, peers } = this.options;
    if (port !== undefined) await this.#listen(port);
    for (const node of this.identity.topology.nodes) if (node !== this.self) this.#dial(node, peers[node] as string, REDIAL.first);
    this.#timers.add(setInterval(() => this.#beat(), HEARTBEAT));
  }

  async #listen(port: number): Promise<void> {
    const verifyClient: WebSocketServer['options']['verifyClient'] = ({ req }, answer) => {
      const { cluster, from, to } = saidIn(req.url);
      const isRight = cluster === this.identity.cluster && to === this.self && from !== '' && from !== this.self;
      if (!isRight) this.#outlets.tally.refused(`${from} looked for ${to} of the cluster ${cluster}`);
      answer(isRight, 403);
    };
    const server = new WebSocketServer({ port, verifyClient, ...SETTINGS });
    server.on('connection', (socket, { url }) => {
      const { from } = saidIn(url);
      // Frames to nodes use outbound connections. Frames to a client use its inbound connection: the newest, if it reconnects.
      if (!this.identity.topology.nodes.includes(from)) this.#ways.get(from)?.terminate();
      if (!this.identity.topology.nodes.includes(from)) this.#ways.set(from, socket);
      this.#use(socket, () => this.#ways.get(from) === socket && this.#ways.delete(from));
    });
    await once(server, 'listening').catch((cause: Error) => {
      throw new SynodError('BIND_FAILED', `cannot listen at port ${port}: ${cause.message}`, { cause });
    });
    this.#server = server.on('error', ({ message }) => this.#outlets.tally.refused(message));
    this.#outlets.reportStatus({ status: 'listening', at: `port ${port}` });
  }

  #dial(node: string, at: string, pause: number): void {
    const who = new URLSearchParams({ cluster: this.identity.cluster, from: this.self, to: node });
    const socket = new WebSocket(`${at}?${who}`, { handshakeTimeout: SILENT * HEARTBEAT, ...SETTINGS });
    let next = Math.min(2 * pause, REDIAL.most);
    socket.on('open', () => {
      next = REDIAL.first;
      this.#ways.set(node, socket);
      this.#outlets.reportStatus({ status: 'connected', node });
    });
    this.#use(socket, () => {
      if (this.#ways.delete(node)) this.#outlets.reportStatus({ status: 'disconnected', node });
      if (this.#lifetime.stopped) return;
      const timer = setTimeout(() => this.#timers.delete(timer) && this.#dial(node, at, next), pause * (0.5 + Math.random() / 2));
      this.#timers.add(timer);
    });
  }

  #use(socket: WebSocket, closed: () => void): void {
    const heard = () => this.#silences.set(socket, 0);
    heard();
    socket.on('ping', heard).on('pong', heard);
    socket.on('message', (frame: Buffer) => {
      heard();
      if (this.#lifetime.running) this.#outlets.deliver(frame);
    });
    // `close` follows. An unreachable node is routine; only a protocol error is reported.
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (!this.#lifetime.stopped && !code?.startsWith('E')) this.#outlets.tally.refused(message);
    });
    socket.on('close', () => {
      this.#silences.delete(socket);
      closed();
    });
  }

  #beat(): void {
    for (const [socket, silence] of this.#silences) {
      this.#silences.set(socket, silence + 1);
      if (silence >= SILENT) socket.terminate();
      else if (socket.readyState === WebSocket.OPEN) socket.ping();
    }
  }

  async #close(): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer);
    const closed = [...this.#silences.keys()].map((socket) => new Promise((done) => socket.once('close', done)));
    for (const socket of this.#silences.keys()) socket.terminate();
    await Promise.all(closed);
    const server = this.#server;
    if (server !== undefined) await new Promise((done) => server.close(done));
    this.#outlets.close();
  }
}

/** The URL path, which names the cluster, the dialing node and the target. */
const saidIn = (url = '') => {
  const said = new URL(url, 'ws://here').searchParams;
  return { cluster: said.get('cluster'), from: said.get('from') ?? '', to: said.get('to') };
};

/** The transport as a part of a deployment. */
export const webSocketTransport = (options: WebSocketOptions): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue((identity, logger) => new WebSocketTransport(onNetwork(identity), options, logger), [NODE_IDENTITY, LOGGER])
      .inSingletonScope();
  });
