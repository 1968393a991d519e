import { strictEqual } from 'node:assert';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startNode } from 'synod';
import { zmqTransport } from 'synod/transport-zmq';
import { compose } from './composition.ts';
import { type Deployment, LEADER } from './deployments.ts';
import { freeAddresses } from './free-addresses.ts';
import type { NodeSettings, Report } from './node.ts';
import { NodeProcess } from './node-process.ts';

const COMMANDS = 5;
const STEP_TIMEOUT_MS = 120_000;

/** Starts each node of a deployment as a process, kills as many as it tolerates, and restarts them. A client sends commands. */
export const runDeployment = async (name: string, deployment: Deployment, directory: string): Promise<void> => {
  const { cluster, counters } = compose(deployment);
  const peers = await freeAddresses(cluster.nodes);
  const servers = await freeAddresses(cluster.nodes);
  const nodes = new Map<string, NodeProcess<Report>>();
  const start = async (self: string): Promise<void> => {
    const settings: NodeSettings = { deployment: name, self, peers, clientBind: servers[self]!, directory: join(directory, self) };
    nodes.set(self, await NodeProcess.start(new URL('node.ts', import.meta.url), settings));
  };
  const reportsOf = (ids: readonly string[], query = false) => Promise.all(ids.map((id) => nodes.get(id)!.request({ query })));
  const findLeader = () => waitFor('a leader', async () => (await reportsOf([...nodes.keys()])).find(({ isLeader }) => isLeader)?.self);

  await Promise.all(cluster.nodes.map(start));
  console.log(`started ${nodes.size} processes; the leader is ${await findLeader()}`);

  // A client is outside the topology, and has neither a port nor a storage.
  const client = await startNode({ self: 'client', cluster }, zmqTransport({ servers }), counters);
  let total = 0;
  const write = async (): Promise<void> => {
    for (let i = 0; i < COMMANDS; i++) strictEqual(await client.of(counters).submit({ add: 1 }, { deadline: STEP_TIMEOUT_MS }), ++total);
    console.log(`the client counted to ${total}`);
  };
  await write();

  const leader = await findLeader();
  const killed = deployment.loses.map((id) => (id === LEADER ? leader : id));
  await Promise.all(killed.map((id) => nodes.get(id)!.kill()));
  for (const id of killed) nodes.delete(id);
  console.log(`killed ${killed.join(', ')}; the leader is ${await findLeader()}`);
  await write();

  await Promise.all(killed.map(start));
  console.log(`restarted ${killed.join(', ')}`);
  await write();

  const learners = cluster.playing('learner');
  await waitFor('the learners', async () => new Set((await reportsOf(learners)).map(({ applied }) => applied)).size === 1);
  console.log(`all learners have caught up: ${learners.join(', ')}`);
  const readers = learners.filter((id) => cluster.plays(id, 'proposer'));
  for (const report of await reportsOf(readers, true)) console.log(`${report.self} reads ${report.total} from its own replica`);
  await client.stop();
};

const waitFor = async <T>(description: string, poll: () => Promise<T | undefined>): Promise<T> => {
  const deadline = performance.now() + STEP_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const result = await poll();
    if (result) return result;
    await sleep(100);
  }
  throw new Error(`Timed out waiting for ${description}.`);
};
