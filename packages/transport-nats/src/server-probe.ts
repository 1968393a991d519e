import { connect } from 'node:net';
import { hostAndPort } from './server-addresses.js';

/** Which side sends first on a new connection: the server, unless the TLS handshake comes first. */
export type FirstSender = 'server' | 'client';

/**
 * Checks that a NATS server is responsive: resolves if it sends its first line in time. This check keeps the NATS client away from a
 * stalled server, because that client leaks the socket of an attempt that times out.
 */
export const probe = (server: string, firstSender: FirstSender, timeout: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    const socket = connect(hostAndPort(server));
    const end = (settle: () => void) => (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', aborted);
      socket.removeAllListeners().on('error', () => {});
      socket.destroy();
      settle();
    };
    const fail = (message: string): (() => void) => end(() => reject(new Error(message)));
    const aborted = fail('stopped');
    const timer = setTimeout(fail(`no answer within ${timeout} ms`), timeout);
    signal.addEventListener('abort', aborted);
    if (signal.aborted) return aborted();
    const onResponse = end(resolve);
    if (firstSender === 'client') socket.once('connect', onResponse);
    // Wait for the complete first line, as the client does.
    else socket.on('data', (bytes) => void (bytes.includes('\n') && onResponse()));
    socket.once('close', fail('the connection was closed'));
    socket.once('error', (error: NodeJS.ErrnoException) => fail(error.message || `connect ${error.code}`)());
  });
