import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { delimiter, join } from 'node:path';

/** Returns a free loopback address for each name. */
export const freeAddresses = async <Name extends string>(names: readonly Name[]): Promise<Record<Name, string>> => {
  const servers = names.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const entries = servers.map((server, i) => [names[i], `127.0.0.1:${(server.address() as AddressInfo).port}`]);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return Object.fromEntries(entries);
};

/** Starts a NATS server that ends with this process. */
export const startNatsServer = (address: string, maxPayloadBytes: number, directory: string): Promise<void> => {
  const file = join(directory, 'nats.conf');
  writeFileSync(file, `listen: "${address}"\nmax_payload: ${maxPayloadBytes}\n`);
  // Debian installs the server in /usr/sbin.
  const env = { ...process.env, PATH: `${process.env.PATH}${delimiter}/usr/sbin` };
  const server = spawn('nats-server', ['-c', file], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  process.once('exit', () => server.kill());
  return new Promise((resolve, reject) => {
    let log = '';
    server.stderr.on('data', (text) => {
      log += text;
      if (log.includes('Server is ready')) resolve();
    });
    server.once('error', () => reject(new Error('This example needs nats-server. Install it with apt-get or brew.')));
    server.once('exit', () => reject(new Error(`nats-server has ended:\n${log}`)));
  });
};
