import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { CHECK_INTERVAL_MS } from './availability.js';
import type { Backend } from './backend.js';
import { Connection } from './connection.js';
import { Door } from './door.js';
import { DEFAULT_SETTINGS, type DoorSettings, KEEP_ALIVE } from './settings.js';

/** ms in which commands under way are answered when the server closes: about as long as another leader takes. */
const FAREWELL = 2_500;
/** ms for a client to agree on TLS. */
const HANDSHAKE = 10_000;

export interface ListenAt {
  readonly host: string;
  /** 0 for any that is free. */
  readonly port: number;
}

/** Speaks RESP to Redis clients in front of the replicated store. */
export class RedisServer {
  readonly #door: Door;
  readonly #server: Server;
  /** Each from the moment when it connects: by TLS it is nobody's client for a while. */
  readonly #connected = new Set<Socket>();
  /** Those of them that have not agreed on TLS yet, by where they come from: that is all that their two sockets have in common. */
  readonly #strangers = new Map<string, Socket>();
  #checks: NodeJS.Timeout | undefined;

  constructor(backend: Backend, settings: DoorSettings = DEFAULT_SETTINGS) {
    this.#door = new Door(backend, settings);
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE * 1000 };
    const { tls } = settings;
    this.#server = tls === undefined ? createServer(options) : createTlsServer({ ...options, ...tls, handshakeTimeout: HANDSHAKE });
    this.#server.on('connection', (socket) => this.#connect(socket));
    this.#server.on(tls === undefined ? 'connection' : 'secureConnection', (socket) => this.#serve(socket));
    // Node leaves open what comes to nothing.
    this.#server.on('tlsClientError', (_error, socket: Socket) => socket.destroy());
  }

  /** Why this node is not ready for clients, beyond what its status shows. */
  get whyNotReady(): string | undefined {
    return this.#door.availability.probeFailure;
  }

  /** Resolves with the port. Rejects with what the system said: `EADDRINUSE` if somebody else listens there. */
  listen({ host, port }: ListenAt): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, () => {
        this.#server.off('error', reject);
        const address = this.#server.address();
        this.#door.port = typeof address === 'object' && address !== null ? address.port : port;
        this.#checks = setInterval(() => this.#door.check(), CHECK_INTERVAL_MS).unref();
        this.#door.check();
        resolve(this.#door.port);
      });
    });
  }

  /** Takes no more clients, and lets go of those that are there once they have the replies to what is under way. */
  async close(): Promise<void> {
    clearInterval(this.#checks);
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const { line } of this.#door.sessions) line.end();
    // Nothing of theirs is under way.
    for (const socket of this.#strangers.values()) socket.destroy();
    const patience = setTimeout(() => {
      for (const socket of this.#connected) socket.destroy();
    }, FAREWELL);
    await closed;
    clearTimeout(patience);
    this.#door.cluster?.close();
  }

  #connect(socket: Socket): void {
    if (this.#connected.size >= this.#door.settings.maxclients && !this.#door.dismissStranger()) {
      this.#door.traffic.refused++;
      socket.on('error', () => socket.destroy());
      // Whoever expects TLS cannot read it.
      if (this.#door.settings.tls !== undefined) socket.destroy();
      else socket.end('-ERR max number of clients reached\r\n', () => socket.destroy());
      return;
    }
    this.#connected.add(socket);
    const place = placeOf(socket);
    if (this.#door.settings.tls !== undefined) this.#strangers.set(place, socket);
    socket.on('close', () => {
      this.#connected.delete(socket);
      this.#strangers.delete(place);
    });
  }

  #serve(socket: Socket): void {
    this.#strangers.delete(placeOf(socket));
    // It may have agreed on TLS only after the server was closed.
    if (!this.#server.listening) socket.destroy();
    else if (!socket.writableEnded) new Connection(this.#door, socket);
  }
}

const placeOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
