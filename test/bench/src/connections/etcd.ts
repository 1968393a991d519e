import { join } from 'node:path';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { Served } from './server.js';
import { ServerProcess } from './server-process.js';
import { until } from './until.js';

export const DEFAULT_ELECTION_TIMEOUT_MS = 1000;
/** A saturated machine exceeds the default, and commands then fail. */
const LONG_ELECTION_TIMEOUT_MS = 10_000;

/** Starts three members of etcd, which sync every write by default. Returns them with the leader's port. */
export const startEtcd = async (directory: string, electionTimeoutMs = LONG_ELECTION_TIMEOUT_MS): Promise<Served> => {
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
      'election-timeout': electionTimeoutMs,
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

const statusOf = async (client: string) => {
  const response = await fetch(`${client}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  return (await response.json()) as { header?: { member_id: string }; leader?: string; raftTerm?: string };
};

export const raftTermAt = async (port: number): Promise<number> => Number((await statusOf(`http://127.0.0.1:${port}`)).raftTerm);

const leads = async (client: string): Promise<boolean> => {
  const { header, leader } = await statusOf(client);
  return leader !== undefined && leader === header?.member_id;
};
