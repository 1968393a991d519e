import { connect } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { hostAndPort } from './server-addresses.js';

const MAX_GREETING_LENGTH = 64 * 1024;

/**
 * Checks that a NATS server is responsive, and resolves to its first line. This check keeps the NATS client away from a stalled server,
 * because that client leaks the socket of an attempt that times out. `tls` is for a server that expects the TLS handshake first.
 */
export const probe = (server: string, tls: ConnectionOptions | undefined, timeout: number, signal: AbortSignal): Promise<string> =>
  new Promise((resolve, reject) => {
    const socket = tls === undefined ? connect(hostAndPort(server)) : connectTls({ ...tls, ...hostAndPort(server) });
    let greeting = '';
    const end = (error?: Error): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      socket.destroy();
      if (error === undefined) resolve(greeting);
      else reject(error);
    };
    const onAbort = (): void => end(new Error('stopped'));
    const timer = setTimeout(() => end(new Error(`no answer within ${timeout} ms`)), timeout);
    socket.on('data', (bytes) => {
      greeting = (greeting + bytes).slice(0, MAX_GREETING_LENGTH);
      // Wait for the complete first line, as the client does.
      if (bytes.includes('\n')) end();
    });
    socket.on('error', end).once('close', () => end(new Error('the connection was closed')));
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });

/** True if a server's first line makes the NATS client start TLS. */
export const offersTls = (greeting: string): boolean => /"tls_(required|available)":\s*true/.test(greeting);
