import { connect } from 'node:net';
import { hostAndPort } from './servers.js';

/** Which side sends first on a new connection: the server, unless the TLS handshake comes first. */
export type FirstSender = 'server' | 'client';

/**
 * Checks that a server is responsive: resolves if it sends a line in time. The NATS client leaks the socket of an attempt that times out,
 * so it is never pointed at a stalled server.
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
    const spoken = end(resolve);
    if (firstSender === 'client') socket.once('connect', spoken);
    // Wait for the complete first line, as the client does.
    else socket.on('data', (bytes) => void (bytes.includes('\n') && spoken()));
    socket.once('close', fail('the connection was closed'));
    socket.once('error', (error: NodeJS.ErrnoException) => fail(error.message || `connect ${error.code}`)());
  });
