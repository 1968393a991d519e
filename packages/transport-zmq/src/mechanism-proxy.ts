import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { ClusterSecret } from '@synod/core/internal/text';
import { endpointAt, hostAndPort, ipcPath } from './endpoint.js';
import { HANDSHAKE_TIMEOUT_MS } from './socket-factory.js';

/** The signature and major version of a greeting. A peer waits for them before it names its mechanism. (ZeroMQ RFC 23) */
const GREETING_START = Buffer.from('ff00000000000000017f03', 'hex');
const MECHANISM_OFFSET = 12;
const GREETING_BYTES = 64;
/** More than a greeting and the first command of any mechanism. */
const MAX_HANDSHAKE_BYTES = 4_096;

/** The loopback ports of the ZeroMQ sockets behind a proxy, each with other security options. */
export interface Backends {
  /** One port for each key, in the order in which they are tried. */
  readonly curve: readonly number[];
  readonly plaintext: number | undefined;
  /** The source of the keys, which may revoke one. */
  readonly secret?: ClusterSecret | undefined;
}

/**
 * Serves several security mechanisms or keys at one endpoint, while a cluster adopts or rotates its secret. ZeroMQ has only one per
 * socket. The proxy relays each connection to the first backend that answers its handshake, and decrypts nothing.
 */
export class MechanismProxy {
  readonly #server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: HANDSHAKE_TIMEOUT_MS }, (peer) =>
    this.#accept(peer),
  );
  readonly #peers = new Set<Socket>();
  readonly #plaintextPeers = new WeakSet<Socket>();

  /** The bound endpoint. */
  lastEndpoint: string | null = null;

  constructor(private readonly backends: Backends) {}

  /** The addresses of the peers that are connected without CURVE. */
  get plaintextAddresses(): readonly string[] {
    return [...this.#peers].flatMap((peer) => (this.#plaintextPeers.has(peer) ? (peer.remoteAddress ?? []) : []));
  }

  /** Listens at a ZeroMQ endpoint. Like ZeroMQ, it replaces a file at an `ipc` path. */
  async bind(endpoint: string): Promise<void> {
    const path = ipcPath(endpoint);
    if (path === undefined) {
      const { host, port } = hostAndPort(endpoint)!;
      const ofInterface = networkInterfaces()[host]?.find(({ family }) => family === 'IPv4')?.address;
      this.#server.listen({ host: host === '*' ? '0.0.0.0' : (ofInterface ?? host), port: Number(port) || 0, exclusive: true });
    } else {
      await rm(path, { force: true });
      this.#server.listen(path.replace(/^@/, '\0'));
    }
    await once(this.#server, 'listening');
    // A later error, such as too many open files, affects only one connection, whose peer retries.
    this.#server.on('error', () => {});
    const bound = this.#server.address() as AddressInfo | string;
    this.lastEndpoint = typeof bound === 'string' ? endpoint : endpointAt(bound.address, String(bound.port));
  }

  close(): void {
    this.#server.close();
    for (const peer of this.#peers) peer.destroy();
  }

  #accept(peer: Socket): void {
    this.#peers.add(peer);
    const timer = setTimeout(() => peer.destroy(), HANDSHAKE_TIMEOUT_MS);
    let backend: Socket | undefined;
    /** The peer's bytes so far, which are replayed to each backend. */
    let received = Buffer.alloc(0);
    let relayedBytes = GREETING_START.length;

    const onHandshakeData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (received.length > MAX_HANDSHAKE_BYTES) peer.destroy();
      else if (backend !== undefined) backend.write(chunk);
      else if (received.length >= GREETING_BYTES) {
        const { curve, plaintext, secret } = this.backends;
        const isPlaintext = plaintext !== undefined && received.toString('latin1', MECHANISM_OFFSET).startsWith('NULL\0');
        if (isPlaintext) this.#plaintextPeers.add(peer);
        relayTo(isPlaintext ? [plaintext] : curve.filter((_, index) => secret?.accepts(index) ?? true));
      }
    };

    const relayTo = ([port, ...others]: readonly number[]): void => {
      if (port === undefined || peer.destroyed) return void peer.destroy();
      const socket = (backend = connect({ host: '127.0.0.1', port, noDelay: true }));
      const keyIndex = this.backends.curve.indexOf(port);
      if (keyIndex >= 0 && this.backends.secret?.admit(keyIndex, socket) === false) socket.destroy();
      let repliedBytes = 0;
      const onReply = (chunk: Buffer): void => {
        repliedBytes += chunk.length;
        // All backends of one mechanism send the same greeting, and the peer must receive it once.
        const newBytes = repliedBytes - relayedBytes;
        if (newBytes <= 0) return;
        peer.write(chunk.subarray(-newBytes));
        relayedBytes += newBytes;
        // A backend that cannot decrypt the handshake sends nothing after its greeting.
        if (relayedBytes <= GREETING_BYTES) return;
        clearTimeout(timer);
        peer.off('data', onHandshakeData).pipe(socket.off('data', onReply)).pipe(peer);
      };
      socket.on('data', onReply).on('error', ignore);
      socket.once('close', () => relayTo(relayedBytes > GREETING_BYTES ? [] : others));
      socket.write(received);
    };

    peer.on('data', onHandshakeData).on('error', ignore);
    peer.once('close', () => {
      clearTimeout(timer);
      this.#peers.delete(peer);
      backend?.destroy();
    });
    peer.write(GREETING_START);
  }
}

/** A `close` event follows each error. */
const ignore = (): void => {};
