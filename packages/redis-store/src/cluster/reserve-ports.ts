import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/** The port range to allocate from. It is below the ephemeral ports, which an outgoing connection could take before the port is used. */
const [FIRST_PORT, PORT_COUNT] = [20_000, 12_000];

// Start at a random port so that concurrent programs rarely collide, and count up so that one program gets each port only once.
let next = Math.floor(Math.random() * PORT_COUNT);

/**
 * Reserves a TCP port among the programs that call this function, by binding the UDP port of the same number until this process exits.
 * Otherwise another program could take the port while its node restarts.
 */
const reserve = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => socket.close(() => resolve(false))).bind(port, '127.0.0.1', () => resolve(true));
  });

/** Reserves `count` unused TCP ports of 127.0.0.1. */
export const freePorts = async (count: number): Promise<number[]> => {
  const ports: number[] = [];
  for (let tried = 0; ports.length < count; tried++) {
    if (tried === PORT_COUNT)
      throw new Error(`found ${ports.length} free ports of 127.0.0.1 from ${FIRST_PORT} on, and ${count} are needed`);
    const port = FIRST_PORT + next;
    next = (next + 1) % PORT_COUNT;
    if ((await reserve(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
};

/** True if nothing listens on this TCP port of 127.0.0.1. */
export const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
