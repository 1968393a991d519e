import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer, type Server } from 'node:net';

/** Ports below the ephemeral range, so that no outgoing connection takes one before it is used. */
const PORTS = [20_000, 32_000] as const;

const listening = (port: number): Promise<Server | undefined> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined)).listen(port, '127.0.0.1', () => resolve(server));
  });

/**
 * Reserves a TCP port among the programs that call this function, by binding the UDP port of the same number until this process exits.
 * Otherwise another program could take the port while its node restarts.
 */
const reserve = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => socket.close(() => resolve(false))).bind(port, '127.0.0.1', () => resolve(true));
  });

/** The endpoints of the nodes of a deployment: for peers, and for clients. */
export interface Places {
  readonly peers: Readonly<Record<string, string>>;
  readonly doors: Readonly<Record<string, string>>;
}

/** Finds two free local endpoints for each node. */
export const freePlaces = async (nodes: readonly string[]): Promise<Places> => {
  const servers = new Map<number, Server>();
  while (servers.size < 2 * nodes.length) {
    const port = randomInt(...PORTS);
    const server = (await reserve(port)) ? await listening(port) : undefined;
    if (server !== undefined) servers.set(port, server);
  }
  await Promise.all([...servers.values()].map((server) => new Promise((resolve) => server.close(resolve))));
  const ports = [...servers.keys()];
  const from = (first: number) => Object.fromEntries(nodes.map((node, i) => [node, `tcp://127.0.0.1:${ports[first + i]}`]));
  return { peers: from(0), doors: from(nodes.length) };
};
