import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createSecureServer, type TLSSocket } from 'node:tls';
import { SynodError } from '@synod/core';
import type { ConnectionDiagnosis, Diagnosed } from '@synod/core/text';
import type { CertificateReloader } from './certificate-reloader.js';
import { type Endpoint, formatEndpoint } from './endpoint.js';
import { connectionKeyOf, HandshakeLimiter } from './handshake-limiter.js';
import { secretServer } from './secret-server.js';
import type { TcpTransportContext } from './tcp-transport-context.js';
import { describeTlsError, isPlaintextPeerError, TLS_MISMATCH_ADVICE } from './tls-errors.js';

const REMEDIES: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use; stop the other process (is this node running already?)',
  EADDRNOTAVAIL: 'this machine has no such address; use one of its own, or 0.0.0.0',
  EACCES: 'permission denied; choose a port above 1023',
};

export class Listener {
  /** All inbound sockets, including any that are still in the TLS handshake. */
  readonly #sockets = new Set<Socket>();

  private constructor(readonly server: Server) {
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
    });
  }

  get bound(): AddressInfo {
    return this.server.address() as AddressInfo;
  }

  /**
   * Starts listening. `onConnection` is called after the TLS handshake. The socket counts towards `maxHandshakes`, and may be evicted, until
   * `admit` is called. On failure, rejects with `SynodError` `BIND_FAILED` and leaves nothing open.
   */
  static async open(
    endpoint: Endpoint,
    context: TcpTransportContext,
    maxHandshakes: number,
    onConnection: (socket: Socket, admit: () => void) => void,
  ): Promise<Listener> {
    const { certificates, keys, recordRefusal } = context;
    const handshaking = new Set<string>();
    const limiter = new HandshakeLimiter(maxHandshakes, (key, address) => {
      handshaking.delete(key);
      recordRefusal(`from ${address}: its handshake was the oldest of ${maxHandshakes} unfinished ones`);
    });
    const accept = (socket: Socket): void => onConnection(socket, () => limiter.release(socket));
    const secure = certificates ? secureServer(certificates, context, handshaking, accept) : keys && secretServer(keys, context, accept);
    const server = secure ?? createServer({ noDelay: true }, accept);
    server.prependListener('connection', (socket: Socket) => limiter.add(socket));
    const port = new Listener(server);
    const { host, port: number } = endpoint;
    await new Promise<void>((bound, failed) => {
      server.once('error', (cause: NodeJS.ErrnoException) => {
        const reason = REMEDIES[cause.code ?? ''] ?? cause.message;
        const diagnosis = { code: 'CANNOT_LISTEN', option: 'listen', errno: cause.code } as const;
        failed(new SynodError('BIND_FAILED', `listen: cannot listen at ${formatEndpoint(endpoint)}: ${reason}`, { cause, diagnosis }));
      });
      // For `*`, omit the host to listen on both IPv4 and IPv6.
      server.listen({ port: number, exclusive: true, ...(host !== '*' && { host }) }, bound);
    });
    // Once the server is listening, an error such as too many open files affects only one connection, so report it as a refusal.
    server.on('error', (error) => recordRefusal(`a connection: ${error.message}`));
    return port;
  }

  async close(): Promise<void> {
    const closed = new Promise((done) => this.server.close(done));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }
}

const handshakeFailure = (error: Error): Diagnosed<ConnectionDiagnosis> =>
  isPlaintextPeerError(error)
    ? { text: `it does not use TLS, but this node does: ${TLS_MISMATCH_ADVICE}`, diagnosis: { code: 'TLS_MISMATCH' } }
    : { text: `the TLS handshake failed: ${describeTlsError(error)}`, diagnosis: { code: 'TLS_UNTRUSTED' } };

/** `handshaking` holds the keys of the connections in a TLS handshake, because a closed TLS socket does not report its address. */
const secureServer = (
  certificates: CertificateReloader,
  { handshakeTimeoutMs, recordRefusal }: TcpTransportContext,
  handshaking: Set<string>,
  accept: (socket: Socket) => void,
): Server => {
  const refuse = (socket: TLSSocket, { text, diagnosis }: Diagnosed<ConnectionDiagnosis>): void => {
    recordRefusal(`from ${socket.remoteAddress}: ${text}`, diagnosis);
    socket.destroy();
  };
  let active = certificates.current();
  const server = createSecureServer(
    // Verify client certificates in the callback below, because Node would reject unauthorized clients without reporting their address.
    { ...active, noDelay: true, requestCert: true, rejectUnauthorized: false, minVersion: 'TLSv1.3', handshakeTimeout: handshakeTimeoutMs },
    (socket) => {
      handshaking.delete(connectionKeyOf(socket));
      if (socket.authorized) accept(socket);
      else refuse(socket, { text: `no trusted certificate: ${socket.authorizationError}`, diagnosis: { code: 'TLS_UNTRUSTED' } });
    },
  );
  // Prepend this listener, so that renewed certificates are installed before the TLS server handles the connection.
  server.prependListener('connection', (socket: Socket) => {
    const current = certificates.current();
    if (current !== active) server.setSecureContext({ ...current, minVersion: 'TLSv1.3' });
    active = current;
    const [key, { remoteAddress = 'an unknown address' }] = [connectionKeyOf(socket), socket];
    handshaking.add(key);
    socket.once('close', () => {
      if (handshaking.delete(key) && server.listening)
        recordRefusal(`from ${remoteAddress}: it closed the connection during the TLS handshake`);
    });
  });
  server.on('tlsClientError', (error, socket) => {
    if (handshaking.delete(connectionKeyOf(socket))) refuse(socket, handshakeFailure(error));
  });
  return server;
};
