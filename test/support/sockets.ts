import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { freePorts } from './machine.js';
import { type Probe, reported } from './probe.js';

export const freeAddresses = async (count: number): Promise<string[]> => (await freePorts(count)).map((port) => `127.0.0.1:${port}`);

/** Returns a `peers` option with free addresses for nodes a, b and c. */
export const freePeers = async (): Promise<Record<'a' | 'b' | 'c', string>> => {
  const [a, b, c] = (await freeAddresses(3)) as [string, string, string];
  return { a, b, c };
};

/** Resolves once a frame for `node` has been dropped for `reason`. */
export const dropped = (from: Probe, node: string, reason: string) =>
  reported(from, 'dropped', (event) => event.node === node && event.reason === reason);

export const refused = (from: Probe, reason: RegExp) => reported(from, 'refused', (event) => reason.test(event.reason));

export const textOf = (frame: Uint8Array): string => Buffer.from(frame).toString();

/** Yields to the event loop. */
export const nextTurn = (): Promise<void> => new Promise((done) => setImmediate(done));

const lengthOf = (length: number): Buffer => {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(length);
  return bytes;
};

/** The bytes that the TCP transport writes on an idle connection. */
export const HEARTBEAT = lengthOf(0xffffffff);

/** Encodes frames in the wire format of the TCP transport. */
export const framed = (...frames: readonly (Uint8Array | string)[]): Buffer =>
  Buffer.concat(
    frames.flatMap((frame) => {
      const bytes = Buffer.from(frame);
      return [lengthOf(bytes.length), bytes];
    }),
  );

const parts = (address: string): { host: string; port: number } => {
  const [host, port] = address.split(':') as [string, string];
  return { host, port: Number(port) };
};

/** Opens a raw TCP connection, which closes when the test ends. */
export const dial = async (address: string): Promise<Socket> => {
  const socket = connect(parts(address)).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket;
};

/** Resolves once the socket has closed. */
export const closed = (socket: Socket): Promise<void> =>
  new Promise((done) => {
    socket.resume().once('close', () => done());
    if (socket.closed) done();
  });

/** Starts a raw TCP server, which closes when the test ends. */
export const listen = async (address: string, accept: (socket: Socket) => void): Promise<void> => {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => {}));
    accept(socket);
  });
  server.listen(parts(address));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server, 'listening');
};
