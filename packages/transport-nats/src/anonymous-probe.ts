import { on } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { isCertificateRequired } from './nats-client-api.js';
import { hostAndPort } from './server-addresses.js';
import { MAX_GREETING_LENGTH, offersTls } from './server-probe.js';

const ANONYMOUS_LOGIN = 'CONNECT {"verbose":false,"name":"synod checks that a login is required"}\r\nPING\r\n';

interface ProbeOptions {
  readonly handshakeFirst?: boolean | undefined;
  readonly servername?: string | undefined;
}

/**
 * Resolves to true if a NATS server admits a client that has neither a login nor a certificate, with TLS or without. Its greeting does not
 * show that: a server whose only account is `$SYS` asks for a login, and admits anyone. Rejects if the server gives no clear answer.
 */
export const admitsAnyone = async (server: string, options: ProbeOptions, timeoutMs: number, stop: AbortSignal): Promise<boolean> => {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(timeoutMs)]);
  const sockets: Socket[] = [];
  const tracked = (socket: Socket): Socket => {
    sockets.push(socket.on('error', () => {}));
    return socket;
  };
  const open = (): Socket => tracked(connect(hostAndPort(server)));
  // The probe sends nothing secret, and the connection that does verifies the certificate.
  const secured = (socket: Socket): Socket => tracked(connectTls({ socket, servername: options.servername, rejectUnauthorized: false }));
  const greetingOf = (socket: Socket): Promise<string> => read(socket, /^INFO .*\r?\n/i, signal);
  try {
    const first = options.handshakeFirst ? secured(open()) : open();
    const greeting = await greetingOf(first);
    if (options.handshakeFirst || !offersTls(greeting)) return await isAdmitted(first, signal);
    if (await isAdmitted(secured(first), signal)) return true;
    if (/"tls_required":\s*true/.test(greeting)) return false;
    const plain = open();
    await greetingOf(plain);
    return await isAdmitted(plain, signal);
  } catch (error) {
    if (options.handshakeFirst && isCertificateRequired(error)) return false;
    throw signal.aborted ? new Error(`no answer within ${timeoutMs} ms`) : error;
  } finally {
    for (const socket of sockets) socket.destroy();
  }
};

/** Does the same for a server's WebSocket port, which may have its own users. */
export const admitsAnyWebSocket = async (url: string, timeoutMs: number, stop: AbortSignal): Promise<boolean> => {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(timeoutMs)]);
  const socket = Object.assign(new WebSocket(url), { binaryType: 'arraybuffer' });
  socket.addEventListener('open', () => socket.send(ANONYMOUS_LOGIN));
  try {
    for await (const [{ data }] of on(socket, 'message', { signal, close: ['close'] }))
      if (/^PONG\r?\n/m.test(Buffer.from(data).toString())) return true;
    return false;
  } finally {
    socket.close();
  }
};

const isAdmitted = async (socket: Socket, signal: AbortSignal): Promise<boolean> => {
  socket.write(ANONYMOUS_LOGIN);
  try {
    const answer = await read(socket, /^(PONG|-ERR .*)\r?\n/m, signal);
    if (answer.startsWith('PONG')) return true;
    if (/authorization violation|secure connection/i.test(answer)) return false;
    throw new Error(answer.trim());
  } catch (error) {
    if (isCertificateRequired(error)) return false;
    throw error;
  }
};

/** Resolves to the first match in what a socket receives from now on. */
const read = async (socket: Socket, pattern: RegExp, signal: AbortSignal): Promise<string> => {
  let text = '';
  for await (const [bytes] of on(socket, 'data', { signal, close: ['close'] })) {
    text = (text + bytes).slice(-MAX_GREETING_LENGTH);
    const [match] = pattern.exec(text) ?? [];
    if (match !== undefined) return match;
  }
  throw new Error('the connection was closed');
};
