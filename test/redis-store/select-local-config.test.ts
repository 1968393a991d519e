import { expect, test } from 'vitest';
import { UsageError } from '../../packages/redis-store/src/cli-helpers.js';
import { chosenDeployment, type StartOptions } from '../../packages/redis-store/src/select-local-config.js';

test.each<[options: StartOptions, message: string]>([
  [{ protocol: 'raft' }, '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos'],
  [{ transport: 'udp' }, '--transport: found "udp"; expected one of zmq, tcp, nats'],
  [{ servers: 'nats://127.0.0.1:4222' }, '--servers requires --transport nats'],
  [
    { transport: 'nats', servers: 'nats://[::1]:4222,localhost:4222,tls://nats.invalid:4222' },
    '--servers: tls://nats.invalid:4222 is not on loopback, and all stores named "demo" on one server would mix their data. Use --config with a "cluster" name of your own',
  ],
  [
    { config: 'kv.json', protocol: 'fast-paxos' },
    '--config cannot be combined with --protocol, which the file specifies. Use one or the other',
  ],
  [{ config: 'kv.json', storage: 'level' }, '--config cannot be combined with --storage, which the file specifies. Use one or the other'],
])('npm start refuses the options %j before it looks for ports', async (options, message) => {
  const findPorts = () => Promise.reject(new Error('looked for ports'));
  await expect(chosenDeployment(options, 'unused', findPorts)).rejects.toEqual(new UsageError(message));
});
