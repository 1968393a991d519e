import { connect } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { hostAndPort } from './server-addresses.js';

export const MAX_GREETING_LENGTH = 64 * 1024;
/** Max time in ms to wait for a server's refusal, which it sends unprompted. */
const REFUSAL_TIMEOUT_MS = 250;

/** A server has accepted a plain connection, and sent nothing. It is stalled, or expects the TLS handshake first. */
export class NoGreetingError extends Error {}

/**
 * Checks that a NATS server is responsive, and resolves to its first line. This check keeps the NATS client away from a stalled server,
 * because an attempt of that client cannot be aborted. `tls` is for a server that expects the TLS handshake first.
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
    const timer = setTimeout(() => {
      const isMute = tls === undefined && !socket.connecting && greeting === '';
      end(new (isMute ? NoGreetingError : Error)(`no answer within ${timeout} ms`));
    }, timeout);
    socket.on('data', (bytes) => {
      greeting = (greeting + bytes).slice(0, MAX_GREETING_LENGTH);
      // Wait for the complete first line, as the client does.
      if (bytes.includes('\n')) end();
    });
    socket.on('error', end).once('close', () => end(new Error('the connection was closed')));
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });

/**
 * Resolves to the text with which a server refuses a new connection, or to '' if it keeps the connection. A full server sends that in plain
 * text and closes at once, so the NATS client reports only a broken pipe or a failed TLS handshake.
 */
export const readRefusal = (server: string, signal: AbortSignal): Promise<string> =>
  new Promise((resolve) => {
    let text = '';
    const socket = connect(hostAndPort(server));
    const end = (): void => void socket.destroy();
    const timer = setTimeout(end, REFUSAL_TIMEOUT_MS);
    signal.addEventListener('abort', end);
    socket.on('data', (bytes) => {
      text = (text + bytes).slice(-MAX_GREETING_LENGTH);
    });
    socket.on('error', end).once('close', () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve(/^-ERR (.*)/m.exec(text)?.[1] ?? '');
    });
    if (signal.aborted) end();
  });

/** True if a server's first line makes the NATS client start TLS. */
export const offersTls = (greeting: string): boolean => /"tls_(required|available)":\s*true/.test(greeting);

/** Returns the servers that a server's first line advertises. */
export const advertisedIn = (greeting: string): readonly string[] | undefined =>
  /"connect_urls":\["(.*?)"\]/.exec(greeting)?.[1]?.split('","');
