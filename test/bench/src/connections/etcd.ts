import { join } from 'node:path';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { Served } from './server.js';
import { ServerProcess } from './server-process.js';
import { until } from './until.js';

/** ms without a leader's heartbeat until another is elected. On a busy machine the usual second passes, and commands fail after some more. */
const PATIENCE = 10_000;

/** Three members of etcd, which sync every write unless they are told not to, and the port of the one that leads. */
export const startEtcd = async (directory: string): Promise<Served> => {
  const ports = await freePorts(6);
  const members = ['a', 'b', 'c'].map((name, i) => ({
    name,
    client: `http://127.0.0.1:${ports[i]}`,
    peer: `http://127.0.0.1:${ports[i + 3]}`,
  }));
  const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const start = ({ name, client, peer }: (typeof members)[number]): Promise<ServerProcess> => {
    const settings = {
      name,
      'data-dir': join(directory, name),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': cluster,
      'election-timeout': PATIENCE,
    };
    const args = Object.entries(settings).map(([option, value]) => `--${option}=${value}`);
    return ServerProcess.start('etcd', args, /ready to serve client requests/, 'apt-get install etcd-server');
  };
  const servers = await Promise.all(members.map(start));
  const port = await until('etcd had no leader', async () => {
    for (const [i, { client }] of members.entries()) if (await leads(client)) return ports[i];
    return undefined;
  });
  return { servers, port };
};

const leads = async (client: string): Promise<boolean> => {
  const response = await fetch(`${client}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  const { header, leader } = (await response.json()) as { header?: { member_id: string }; leader?: string };
  return leader !== undefined && leader === header?.member_id;
};
