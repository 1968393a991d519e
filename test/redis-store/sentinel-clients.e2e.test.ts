import { spawnSync } from 'node:child_process';
import { generate } from 'selfsigned';
import { test } from 'vitest';
import { installServer } from '../support/apt-get.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { addClientLibraries } from './support/client-libraries.js';
import { Cluster } from './support/cluster.js';

const PYTHON = '/usr/bin/python3';
const CLIENTS = [
  [process.execPath, 'sentinel.mjs', 'ioredis'],
  [process.execPath, 'sentinel.mjs', 'node-redis'],
  [PYTHON, 'sentinel.py'],
];

test('ioredis, node-redis and redis-py connect with TLS to the announced name, and leave a node that is cut off', async () => {
  if (spawnSync(PYTHON, ['-c', 'import redis']).status !== 0) installServer('python3-redis');
  const processes = await ProcessCluster.open();
  addClientLibraries(processes.directory);
  // The certificate is not valid for the address 127.0.0.1.
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'localhost' }], {
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }],
  });
  const announce = { host: 'localhost' };
  const tls = { cert, key };
  const cluster = await Cluster.start(() => ({ tls: { current: () => tls }, announce, address: announce }));
  const ports = cluster.ids.map((id) => String(cluster.node(id).port));
  const clients = CLIENTS.map((command) => processes.spawn([...command, cert, ...ports], {}, processes.directory));
  await Promise.all(clients.map((client) => client.prints('wrote at a')));
  const offsets = clients.map(({ output }) => output.length);
  cluster.isolated.add('a');
  await Promise.all(clients.map((client, i) => client.prints(/wrote at [bc]/, offsets[i])));
});
