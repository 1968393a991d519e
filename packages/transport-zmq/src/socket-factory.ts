import { lstat } from 'node:fs/promises';
import { connect } from 'node:net';
import { SynodError } from '@synod/core';
import type { CurveKeys } from './curve.js';
import { ipcPath, isIpv6 } from './endpoint.js';
import { Context, Dealer, Pull, Push, Router } from './load-zeromq.js';
import type { ZmqLimits } from './options.js';
import type { ZapDomain } from './zap-key-authenticator.js';

/**
 * ZeroMQ's high-water mark: the max number of frames that it buffers per connection, after this transport's own queue. It limits only the
 * count, so a stalled peer holds this many frames plus `queueBytes`. Below 256, waiting for the I/O thread costs throughput (measured: a
 * sixth of 40,000 frames per second at 128).
 */
const SEND_HIGH_WATER_FRAMES = 256;
const RECEIVE_HIGH_WATER_FRAMES = 64;
/**
 * Max frames that ZeroMQ queues per client. All clients share one socket (option `clientBind`), so this transport puts no queue of its own
 * in front of it, where one slow client would block the others.
 */
const CLIENT_HIGH_WATER_FRAMES = 1_000;
const MIN_RECONNECT_DELAY_MS = 20;
const MAX_RECONNECT_DELAY_MS = 1_000;
/** Handshake timeout in ms, after which ZeroMQ closes the connection. */
export const HANDSHAKE_TIMEOUT_MS = 5_000;
const MAX_SILENT_HEARTBEATS = 5;
const SECOND_MS = 1_000;
/** Bytes that CURVE adds to a message: command name, nonce, authenticator and flags. */
const CURVE_OVERHEAD_BYTES = 33;
/**
 * Lower bound for ZeroMQ's message size limit, even if `maxFrameBytes` is smaller. ZeroMQ silently closes a connection that carries a
 * longer message, so oversized frames up to this size are let through for the transport to drop and report.
 */
const MIN_MESSAGE_LIMIT_BYTES = 16 * 1024 * 1024;

/**
 * Pool of unused ZeroMQ contexts. A context's threads live until the process exits, so a new transport reuses the context of a stopped one.
 */
const idleContexts: Context[] = [];

export const takeContext = (ioThreads: number): Context => {
  const at = idleContexts.findIndex((context) => context.ioThreads === ioThreads);
  return at < 0 ? new Context({ ioThreads, blocky: false }) : idleContexts.splice(at, 1)[0]!;
};

/** Returns a context to the pool. Call it only after all its sockets are gone. */
export const returnContext = (context: Context): void => {
  idleContexts.push(context);
};

export interface SocketSettings {
  readonly context: Context;
  readonly limits: Required<ZmqLimits>;
  readonly curve: CurveKeys | undefined;
}

/**
 * Returns the socket options with which TCP detects a dead peer: keepalive probes while idle, and a retransmission timeout while data is in
 * flight. A large or slow transfer therefore does not time out as long as it makes progress.
 *
 * ZeroMQ's own heartbeats (`heartbeatInterval`, `heartbeatTimeout`, `heartbeatTimeToLive`) must stay off. libzmq aborts the process
 * (`Assertion failed: !_io_error`) when one is due on a connection that broke while reading was suspended. That happens when this process
 * is busy or stalled, or when a client reconnects under the same name.
 */
const keepaliveOptions = (heartbeat: number) => {
  const seconds = Math.max(1, Math.round(heartbeat / SECOND_MS));
  return {
    tcpKeepalive: 1,
    tcpKeepaliveIdle: seconds,
    tcpKeepaliveInterval: seconds,
    tcpKeepaliveCount: MAX_SILENT_HEARTBEATS,
    tcpMaxRetransmitTimeout: heartbeat * MAX_SILENT_HEARTBEATS,
  };
};

const commonOptions = ({ context, limits: { maxFrameBytes, heartbeat }, curve }: SocketSettings, endpoint: string) => ({
  context,
  linger: 0,
  ipv6: isIpv6(endpoint),
  maxMessageSize: Math.max(maxFrameBytes, MIN_MESSAGE_LIMIT_BYTES) + (curve === undefined ? 0 : CURVE_OVERHEAD_BYTES),
  handshakeInterval: HANDSHAKE_TIMEOUT_MS,
  ...keepaliveOptions(heartbeat),
});

/** Returns the options for outbound sockets. The remote node's key is set separately, before connecting. */
const outboundOptions = ({ curve }: SocketSettings) => ({
  // Queue frames only on established connections. Otherwise ZeroMQ holds them for disconnected peers, and later delivers stale ones.
  immediate: true,
  sendHighWaterMark: SEND_HIGH_WATER_FRAMES,
  reconnectInterval: MIN_RECONNECT_DELAY_MS,
  reconnectMaxInterval: MAX_RECONNECT_DELAY_MS,
  connectTimeout: HANDSHAKE_TIMEOUT_MS,
  ...(curve && { curvePublicKey: curve.publicKey, curveSecretKey: curve.secretKey }),
});

const inboundOptions = ({ curve }: SocketSettings, domain: ZapDomain) => ({
  backlog: 512,
  receiveHighWaterMark: RECEIVE_HIGH_WATER_FRAMES,
  // A CURVE server accepts any key that its ZAP handler does not reject. `zapEnforceDomain` makes it reject all keys if there is no
  // handler.
  ...(curve && { curveServer: true, curveSecretKey: curve.secretKey, zapDomain: domain, zapEnforceDomain: true }),
});

export const pullSocket = (socketSettings: SocketSettings, endpoint: string): Pull =>
  new Pull({ ...commonOptions(socketSettings, endpoint), ...inboundOptions(socketSettings, 'bind') });

export const pushSocket = (socketSettings: SocketSettings, endpoint: string): Push =>
  new Push({ ...commonOptions(socketSettings, endpoint), ...outboundOptions(socketSettings) });

export const routerSocket = (socketSettings: SocketSettings, endpoint: string): Router =>
  new Router({
    ...commonOptions(socketSettings, endpoint),
    ...inboundOptions(socketSettings, 'door'),
    sendHighWaterMark: CLIENT_HIGH_WATER_FRAMES,
    sendTimeout: 0,
    // Make a send to a disconnected client fail instead of dropping the frame silently.
    mandatory: true,
    // A client that reconnects under the same name replaces its older connection.
    handover: true,
  });

export const dealerSocket = (socketSettings: SocketSettings, endpoint: string, self: string): Dealer =>
  new Dealer({
    ...commonOptions(socketSettings, endpoint),
    ...outboundOptions(socketSettings),
    receiveHighWaterMark: RECEIVE_HIGH_WATER_FRAMES,
    // Never block on send, because this socket also receives: while the `zeromq` package polls for capacity, it can miss the wake-up for a
    // reply, which then stays unread. With a timeout of 0 it rejects the send instead, and checks for input after every send.
    sendTimeout: 0,
    routingId: self,
  });

const REMEDIES: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the address is in use; stop the other process (is this node running already?) or choose another endpoint',
  EADDRNOTAVAIL: 'this machine has no such address; use one of its own, or *',
  ENODEV: 'this machine has no such address; use one of its own, or *',
  EACCES: 'permission denied; choose a port above 1023, or a path that this user may write',
  ENOENT: 'the directory does not exist; create it',
};

const bindError = (key: string, endpoint: string, code: string, cause?: unknown): SynodError =>
  new SynodError('BIND_FAILED', `${key}: cannot listen at ${endpoint}: ${REMEDIES[code] ?? code}`, {
    cause,
    diagnosis: { code: 'CANNOT_LISTEN', option: key, errno: code },
  });

/**
 * Throws if an `ipc` path is in use. ZeroMQ would unlink and replace anything at that path, even a running node's socket or a regular file.
 */
const checkPath = async (key: string, endpoint: string, path: string): Promise<void> => {
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined) return;
  if (!found.isSocket())
    throw new SynodError('BIND_FAILED', `${key}: cannot listen at ${endpoint}: the path exists and is not a socket`, {
      diagnosis: { code: 'CANNOT_LISTEN', option: key },
    });
  const inUse = await new Promise<boolean>((resolve) => {
    const probe = connect(path, () => resolve(true)).once('error', () => resolve(false));
    probe.once('connect', () => probe.destroy());
  });
  if (inUse) throw bindError(key, endpoint, 'EADDRINUSE');
};

/** Binds a socket or a proxy. Rejects with `SynodError` `BIND_FAILED`, naming the option, the endpoint and the remedy. */
export const bindSocket = async (key: string, socket: { bind(endpoint: string): Promise<void> }, endpoint: string): Promise<void> => {
  const path = ipcPath(endpoint);
  if (path !== undefined) await checkPath(key, endpoint, path);
  await socket.bind(endpoint).catch((error: { code?: string }) => {
    throw bindError(key, endpoint, error.code ?? String(error), error);
  });
};
