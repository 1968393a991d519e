import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createSecureServer } from 'node:tls';
import type { PreSharedKeys } from './pre-shared-keys.js';
import type { TcpTransportContext } from './tcp-transport-context.js';
import { describeTlsError, SECRET_MISMATCH_ADVICE, startsTlsHandshake } from './tls-errors.js';
import { writeRefusal } from './wire.js';

const MISMATCH = { code: 'SECRET_MISMATCH' } as const;

/** Creates the server of a node that has a secret. The first bytes of a connection show whether it uses TLS. */
export const secretServer = (
  keys: PreSharedKeys,
  { handshakeTimeoutMs, recordRefusal }: TcpTransportContext,
  accept: (socket: Socket) => void,
): Server => {
  const secure = createSecureServer({ ...keys.serverOptions, handshakeTimeout: handshakeTimeoutMs }, accept);
  secure.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    const from = `from ${socket.remoteAddress ?? 'an unknown address'}`;
    if (error.code?.startsWith('ERR_SSL_'))
      recordRefusal(`${from}: it has another secret, or uses certificates: ${SECRET_MISMATCH_ADVICE}`, MISMATCH);
    else if (error.code !== 'ECONNRESET') recordRefusal(`${from}: the TLS handshake failed: ${describeTlsError(error)}`);
    socket.destroy();
  });

  const onPlaintext = (socket: Socket): void => {
    if (keys.admitsPlaintext) accept(socket);
    else {
      recordRefusal(`from ${socket.remoteAddress}: it has no secret, but this node has one: ${SECRET_MISMATCH_ADVICE}`, MISMATCH);
      socket.end(writeRefusal(`it requires a secret, but this node has none: ${SECRET_MISMATCH_ADVICE}`, MISMATCH));
      const timer = setTimeout(() => socket.destroy(), handshakeTimeoutMs);
      socket.once('close', () => clearTimeout(timer));
    }
    socket.resume();
  };

  return createServer({ noDelay: true }, (socket) => {
    const onFirstBytes = (chunk: Buffer): void => {
      clearTimeout(timer);
      socket.pause().unshift(chunk);
      if (startsTlsHandshake(chunk)) secure.emit('connection', socket);
      else onPlaintext(socket);
    };
    const onSilence = (): void => {
      if (socket.bytesRead > 0 || socket.destroyed) return;
      recordRefusal(`from ${socket.remoteAddress}: it sent nothing within ${handshakeTimeoutMs} ms`);
      socket.destroy();
    };
    // After a pause of this process, timers run before the input that has arrived meanwhile is read.
    const timer = setTimeout(() => setImmediate(onSilence), handshakeTimeoutMs);
    socket.once('data', onFirstBytes).once('close', () => clearTimeout(timer));
    // A `close` event follows.
    socket.on('error', () => {});
  });
};
