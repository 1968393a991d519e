import { constants } from 'node:crypto';
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { createSecureContext, TLSSocket, type TlsOptions } from 'node:tls';
import type { Credentials } from '../credentials.js';

/** The first byte of a TLS handshake. No HTTP request starts with it. */
const TLS_HANDSHAKE_RECORD = 0x16;
/** Max time in ms from a connection's start until its first byte, or the end of its handshake. */
const HANDSHAKE_TIMEOUT_MS = 10_000;

export interface TlsListener {
  /** From now on, `secure` carries the requests of the connection `socket`. */
  onSecure(socket: Socket, secure: TLSSocket): void;
  /** A client has presented another key. */
  onMismatch(socket: Socket): void;
}

/**
 * Makes a new HTTP server accept TLS 1.3 with a pre-shared key too. Probes, Prometheus and browsers cannot use such a key, so the same port
 * keeps serving plain HTTP.
 */
export const acceptTls = (server: Server, credentials: Credentials, listener: TlsListener): void => {
  const [serveHttp] = server.listeners('connection') as [(this: Server, socket: Socket) => void];
  // A session ticket would admit its holder after the key is revoked.
  const secureContext = createSecureContext({ minVersion: 'TLSv1.3', secureOptions: constants.SSL_OP_NO_TICKET });
  const handshake = (socket: Socket, onDone: (secure: TLSSocket) => void): void => {
    const pskCallback: TlsOptions['pskCallback'] = (_, given) => {
      const key = credentials.admit(given, socket);
      if (key === undefined) listener.onMismatch(socket);
      return key ?? null;
    };
    const options = { isServer: true, secureContext, pskCallback };
    const secure = new TLSSocket(socket, options);
    secure.on('error', () => secure.destroy());
    secure.once('secure', () => {
      listener.onSecure(socket, secure);
      onDone(secure);
    });
  };
  server.off('connection', serveHttp).on('connection', (socket) => {
    const timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    const serve = (ready: Socket): void => {
      clearTimeout(timer);
      serveHttp.call(server, ready);
      ready.resume();
    };
    const destroy = (): void => void socket.destroy();
    socket.on('error', destroy).once('end', destroy);
    socket.once('close', () => clearTimeout(timer));
    socket.once('data', (head: Buffer) => {
      socket.off('end', destroy).pause().unshift(head);
      if (head[0] === TLS_HANDSHAKE_RECORD) handshake(socket, serve);
      else serve(socket);
    });
  });
};
