import { relative } from 'node:path';
import { logger, replicated, silentLogger } from '@synod/core';
import { runNode } from '@synod/run';
import { freePort } from './support/free-port.mjs';
import { PATIENT, print } from './support/index.mjs';

const counter = replicated({ initial: { total: 40 }, commands: { add: (value, by) => (value.total += by) } });
const env = { SYNOD_CLUSTER: 'shop', SYNOD_DATA: "ada's data", SYNOD_OPERATOR: `127.0.0.1:${await freePort()}` };
const statusOf = async (path) => (await fetch(`http://${env.SYNOD_OPERATOR}${path}`)).status;

const node = await runNode(
  ({ self, cluster, peers, listen, directory }) => {
    print('settings', [self, cluster, peers, listen, relative('.', directory)]);
    return [counter, logger(silentLogger)];
  },
  (running, stopping) => async () => {
    print('signal while closing', stopping.aborted);
    print('/readyz while closing', await statusOf('/readyz'));
    print('write while closing', await running.of(counter).add(3, PATIENT));
  },
  { env },
);
print('write', await node.of(counter).add(2, PATIENT));
for (const path of ['/livez', '/startupz', '/metrics', '/unknown']) print(path, await statusOf(path));
process.kill(process.pid, 'SIGTERM');
