import { once } from 'node:events';
import { createServer } from 'node:http';
import { isIPv6 } from 'node:net';
import { ConfigurationError, type Part } from 'synod';
import { DROP_REASONS, type DropReason, defineTransport, type TransportDriver, type TransportHost } from 'synod/core/transport';
import { WebSocket, WebSocketServer } from 'ws';

export interface WebSocketOptions {
  /** The port on which this node listens. A client has none. */
  readonly port?: number;
  /** The interface on which this node listens. Default: loopback, because this driver admits anyone who can reach it. */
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
class WebSocketDriver implements TransportDriver {
  readonly kind = 'WebSocket';
  readonly maxFrameBytes = MAX_BYTES.frame;
  /** The address of each other node. */
  readonly #peers: ReadonlyMap<string, string>;
  /** The connection over which each node or client is reached. */
  readonly #routes = new Map<string, WebSocket>();
  /** All connections, with the number of heartbeats since each last received data. */
  readonly #missedHeartbeats = new Map<WebSocket, number>();
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #server = createServer((_, response) => response.writeHead(426).end());
  private readonly host: TransportHost;
  private readonly options: WebSocketOptions;

  constructor(host: TransportHost, options: WebSocketOptions) {
    this.host = host;
    this.options = options;
    this.#peers = new Map(Object.entries(options.peers).filter(([node]) => node !== host.self));
    for (const [node, at] of this.#peers)
      if (!/^wss?:\/\/./.test(at))
        throw new ConfigurationError('BAD_OPTION', `webSocketTransport: peers.${node} is ${at}; expected ws://HOST:PORT`);
    if (Object.hasOwn(options.peers, host.self) && options.port === undefined)
      throw new ConfigurationError('BAD_OPTION', 'webSocketTransport: a node that is listed in "peers" needs "port"');
  }

  async open(signal: AbortSignal): Promise<void> {
    if (this.options.port !== undefined) await this.#listen(this.options.port);
    for (const node of this.#peers.keys()) this.#dial(node, REDIAL_MS.min, signal);
    this.#timers.add(setInterval(() => this.#sendHeartbeats(), HEARTBEAT_MS));
  }

  send(node: string, frame: Uint8Array): DropReason | undefined {
    const socket = this.#routes.get(node);
    if (socket?.readyState !== WebSocket.OPEN) return DROP_REASONS.notConnected;
    if (socket.bufferedAmount + frame.length > MAX_BYTES.queue) return 'queue full';
    socket.send(frame);
    return undefined;
  }

  async close(): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer);
    const sockets = [...this.#missedHeartbeats.keys()];
    const closed = sockets.map((socket) => new Promise((done) => socket.once('close', done)));
    for (const socket of sockets) socket.terminate();
    const serverClosed = new Promise((done) => this.#server.close(done));
    // The server would wait indefinitely for a connection that has not finished its handshake.
    this.#server.closeAllConnections();
    await Promise.all([...closed, serverClosed]);
  }

  async #listen(port: number): Promise<void> {
    const { host } = this;
    const address = this.options.host ?? '127.0.0.1';
    const verifyClient: WebSocketServer['options']['verifyClient'] = ({ req }, answer) => {
      const { cluster, from, to } = parseHandshake(req.url);
      const isAccepted = cluster === host.cluster && to === host.self && from !== '' && from !== host.self;
      if (!isAccepted) host.report({ status: 'refused', reason: `${from} looked for ${to} of the cluster ${cluster}` });
      answer(isAccepted, 403);
    };
    const server = new WebSocketServer({ server: this.#server.listen(port, address), verifyClient, ...SETTINGS });
    server.on('connection', (socket, { url }) => {
      const { from } = parseHandshake(url);
      // Frames to nodes use outbound connections. Frames to a client use its inbound connection: the newest, if it reconnects.
      if (!this.#peers.has(from)) {
        this.#routes.get(from)?.terminate();
        this.#routes.set(from, socket);
      }
      this.#attach(socket, () => this.#routes.get(from) === socket && this.#routes.delete(from));
    });
    // A port that is in use rejects this, which also keeps a second node of this name from starting.
    await once(server, 'listening');
    server.on('error', ({ message }) => host.report({ status: 'refused', reason: message }));
    host.report({ status: 'listening', at: `ws://${isIPv6(address) ? `[${address}]` : address}:${port}` });
  }

  #dial(node: string, delayMs: number, signal: AbortSignal): void {
    const query = new URLSearchParams({ cluster: this.host.cluster, from: this.host.self, to: node });
    const handshakeTimeout = MAX_MISSED_HEARTBEATS * HEARTBEAT_MS;
    const socket = new WebSocket(`${this.#peers.get(node)}?${query}`, { handshakeTimeout, ...SETTINGS });
    let next = Math.min(2 * delayMs, REDIAL_MS.max);
    socket.on('open', () => {
      next = REDIAL_MS.min;
      this.#routes.set(node, socket);
      this.host.report({ status: 'connected', node });
    });
    this.#attach(socket, () => {
      if (this.#routes.delete(node)) this.host.report({ status: 'disconnected', node });
      if (signal.aborted) return;
      const timer = setTimeout(() => this.#timers.delete(timer) && this.#dial(node, next, signal), delayMs * (0.5 + Math.random() / 2));
      this.#timers.add(timer);
    });
  }

  #attach(socket: WebSocket, closed: () => void): void {
    const markAlive = () => this.#missedHeartbeats.set(socket, 0);
    markAlive();
    socket.on('ping', markAlive).on('pong', markAlive);
    socket.on('message', (frame: Buffer) => {
      markAlive();
      this.host.receive(frame);
    });
    // `close` follows. An unreachable node is routine; only a protocol error is reported.
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (!code?.startsWith('E')) this.host.report({ status: 'refused', reason: message });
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
}

/** Parses the URL's query, which names the cluster, the dialing node and the target. */
const parseHandshake = (url = '') => {
  const query = new URLSearchParams(url.split('?')[1]);
  return { cluster: query.get('cluster'), from: query.get('from') ?? '', to: query.get('to') };
};

/** The transport as a part of a deployment. */
export const webSocketTransport = (options: WebSocketOptions): Part => defineTransport((host) => new WebSocketDriver(host, options));
