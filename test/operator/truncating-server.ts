import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/** Starts a fake admin server that disconnects, or else hangs, in the middle of a backup. Resolves with its address. */
export const truncatingServer = async (disconnects = true): Promise<string> => {
  const status = { node: 'a', cluster: 'shop', state: 'running', groups: {}, peers: {} };
  const server = createServer(({ url }, response) => {
    if (url === '/status') response.end(JSON.stringify(status));
    else response.write('synod', () => void (disconnects && response.destroy()));
  });
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
};
