import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Ports below the ephemeral range, so that no outgoing connection takes one while its node is down. */
const PORT_RANGE = [20_000, 32_000] as const;

/** Checks that a TCP port is free. Its UDP port stays bound until this process exits, so that other examples skip the number. */
const reserve = async (port: number): Promise<boolean> => {
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind(port, '127.0.0.1'), 'listening');
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    await once(server.close(), 'close');
    return true;
  } catch (error) {
    socket.close();
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return false;
    throw error;
  }
};

/** Returns a free `HOST:PORT` on loopback for each node. */
export const freeAddresses = async (nodes: readonly string[]): Promise<Record<string, string>> => {
  const addresses: Record<string, string> = {};
  for (const node of nodes) {
    let port = randomInt(...PORT_RANGE);
    while (!(await reserve(port))) port = randomInt(...PORT_RANGE);
    addresses[node] = `127.0.0.1:${port}`;
  }
  return addresses;
};
