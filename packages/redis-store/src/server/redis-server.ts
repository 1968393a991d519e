import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type ServerOpts, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import type { ListenAddress } from '@synod/run/internal/settings';
import { CHECK_INTERVAL_MS } from './availability-check.js';
import type { Backend } from './backend-interface.js';
import { Connection } from './connection.js';
import { assertProtected } from './protected-mode.js';
import { ServerState } from './server-state.js';
import { DEFAULT_SETTINGS, KEEP_ALIVE_SECONDS, type ServerSettings } from './settings.js';

/** Grace period in ms for commands in flight when the server closes: about as long as a leader failover takes. */
const SHUTDOWN_GRACE_MS = 2_500;
const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;

/** The TCP or TLS server that accepts Redis clients and speaks RESP in front of the replicated store. */
export class RedisServer {
  readonly #serverState: ServerState;
  readonly #server: Server;
  /** All open sockets, from the moment they connect. A TLS socket has no session until its handshake completes. */
  readonly #connected = new Set<Socket>();
  /**
   * Sockets that have not completed the TLS handshake, by remote address and port: the only thing that links a raw socket to its TLS
   * socket.
   */
  readonly #handshaking = new Map<string, Socket>();
  #checkTimer: NodeJS.Timeout | undefined;

  constructor(backend: Backend, settings: ServerSettings = DEFAULT_SETTINGS) {
    this.#serverState = new ServerState(backend, settings);
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_SECONDS * 1000 };
    const { tls } = settings;
    this.#server = tls === undefined ? createServer(options) : createReloadingTlsServer(options, tls);
    this.#server.on('connection', (socket) => this.#connect(socket));
    this.#server.on(tls === undefined ? 'connection' : 'secureConnection', (socket) => this.#serve(socket));
    // Node leaves the socket open after a failed handshake.
    this.#server.on('tlsClientError', (_error, socket: Socket) => socket.destroy());
  }

  /**
   * Why the server's own health-check reads show that this node is not ready for Redis clients; undefined if they do not. The node's status
   * may give further reasons.
   */
  get whyNotReady(): string | undefined {
    return this.#serverState.availability.probeFailure;
  }

  get executedCommands(): number {
    return this.#serverState.executedCommands;
  }

  /**
   * Starts listening, and resolves with the port. Rejects with `NO_CREDENTIALS` if anyone could use it from another machine, or with the
   * system's error, such as `EADDRINUSE` if the port is in use.
   */
  async listen({ host, port }: ListenAddress): Promise<number> {
    await assertProtected({ host, port }, this.#serverState.settings);
    await once(this.#server.listen(port, host), 'listening');
    this.#serverState.port = (this.#server.address() as AddressInfo).port;
    this.#checkTimer = setInterval(() => this.#serverState.checkAvailability(), CHECK_INTERVAL_MS).unref();
    this.#serverState.checkAvailability();
    return this.#serverState.port;
  }

  /** Stops accepting clients, and closes each connection once its commands in flight are answered. */
  async close(): Promise<void> {
    clearInterval(this.#checkTimer);
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#serverState.failover.announceDeparture();
    for (const { connection } of this.#serverState.sessions) connection.end();
    // Clients that are still in the TLS handshake have no commands in flight.
    for (const socket of this.#handshaking.values()) socket.destroy();
    const graceTimer = setTimeout(() => {
      for (const socket of this.#connected) socket.destroy();
    }, SHUTDOWN_GRACE_MS);
    await closed;
    clearTimeout(graceTimer);
    this.#serverState.cluster?.close();
  }

  #connect(socket: Socket): void {
    if (this.#connected.size >= this.#serverState.settings.maxclients && !this.#serverState.evictUnauthenticated()) {
      this.#serverState.stats.refused++;
      socket.on('error', () => socket.destroy());
      // A TLS client could not read a plaintext error.
      if (this.#serverState.settings.tls !== undefined) socket.destroy();
      else socket.end('-ERR max number of clients reached\r\n', () => socket.destroy());
      return;
    }
    this.#connected.add(socket);
    const remote = remoteKeyOf(socket);
    if (this.#serverState.settings.tls !== undefined) this.#handshaking.set(remote, socket);
    socket.on('close', () => {
      this.#connected.delete(socket);
      this.#handshaking.delete(remote);
    });
  }

  #serve(socket: Socket): void {
    this.#handshaking.delete(remoteKeyOf(socket));
    // The TLS handshake may have completed after the server was closed.
    if (!this.#server.listening) socket.destroy();
    else if (!socket.writableEnded) new Connection(this.#serverState, socket);
  }
}

/** Creates a TLS server that presents the current certificate to each new client. Established connections are not affected. */
const createReloadingTlsServer = (options: ServerOpts, tls: NonNullable<ServerSettings['tls']>): Server => {
  let active = tls.current();
  const server = createTlsServer({ ...options, ...active, handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS });
  // The listener must precede the one with which Node.js starts the handshake.
  return server.prependListener('connection', () => {
    const current = tls.current();
    if (current !== active) server.setSecureContext(current);
    active = current;
  });
};

const remoteKeyOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
