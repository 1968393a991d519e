import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/** Below the ports that systems give to outgoing connections: such a port may be gone before somebody comes to use it. */
const [FIRST, COUNT] = [20_000, 12_000];

// Two programs that look at the same time begin at different ports, and one program gets a port once.
let next = Math.floor(Math.random() * COUNT);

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
    if (tried === COUNT) throw new Error(`found ${ports.length} free ports of 127.0.0.1 from ${FIRST} on, and ${count} are needed`);
    const port = FIRST + next;
    next = (next + 1) % COUNT;
    if ((await reserve(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
};

/** Whether nobody listens there at 127.0.0.1. */
export const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
