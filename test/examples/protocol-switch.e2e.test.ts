import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { GroupStatus, NodeStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { freeAddresses } from '../support/sockets.js';
import { byTier } from '../support/tier.js';

const EXAMPLES = fileURLToPath(new URL('../../examples/', import.meta.url));
const ADDRESS = /127\.0\.0\.1:\d+/g;
const NODES = [...'abcd'];
const POLL = { interval: 500 };

/** Copies the compiled programs of the guide's last page, with free ports. Returns their folder, and the operator ports of the nodes. */
const copyPrograms = async (directory: string) => {
  const [source, copy] = [join(EXAMPLES, 'fast-paxos-plugin'), join(directory, 'example')];
  for (const name of ['dist', 'package.json']) cpSync(join(source, name), join(copy, name), { recursive: true });
  symlinkSync(join(EXAMPLES, 'node_modules'), join(directory, 'node_modules'));
  symlinkSync(join(source, 'node_modules'), join(copy, 'node_modules'));
  const [folder, free] = [join(copy, 'dist/trial'), await freeAddresses(3 * NODES.length)];
  const operators = free.slice(0, NODES.length);
  for (const file of [join(folder, 'node.js'), join(folder, 'transport.js')]) {
    const text = readFileSync(file, 'utf8').replace(ADDRESS, () => free.shift()!);
    writeFileSync(file, text);
  }
  expect(free).toEqual([]);
  // With fewer counters, the client reports sooner.
  const client = join(folder, 'client.js');
  writeFileSync(client, readFileSync(client, 'utf8').replace('length: 20', 'length: 4'));
  return { folder, operators };
};

test.each(byTier(['ZeroMQ'], ['ZeroMQ', 'NATS']))(
  'over %s, processes with durable actors go to Fast Paxos, to homeSite and back, under checked load and with a kill in each roll',
  async (transport) => {
    const environment = { NATS_URL: transport === 'NATS' ? (await runningNatsServer()).url : '' };
    const cluster = await ProcessCluster.open();
    const { folder, operators } = await copyPrograms(cluster.directory);
    const run = (name: string, ...args: string[]): Program =>
      cluster.spawn([process.execPath, join(folder, name), ...args], environment, cluster.directory);
    const nodes = new Map(NODES.map((id) => [id, run('node.js', id, 'classic')]));
    const clients = [run('client.js')];

    const get = (path: string) => Promise.all(operators.map((address) => fetch(`http://${address}${path}`).then((reply) => reply.text())));
    const statuses = async (): Promise<GroupStatus[]> =>
      (await get('/status')).map((text) => (JSON.parse(text) as NodeStatus).groups.actors!);
    const allReady = () => expect.poll(() => get('/readyz'), POLL).toEqual(Array(NODES.length).fill(expect.stringMatching(/^ok/)));
    /** Rejects if a client has ended, which it does on a failed call or a wrong count. */
    const moreWrites = () => Promise.all(clients.map((client) => client.prints('writes checked', client.output.length)));

    /** Node a is the preferred leader, and is killed. */
    const roll = async (stage: string, order: string): Promise<void> => {
      for (const id of order) {
        const code = await nodes.get(id)!.kill(id === 'a' ? 'SIGKILL' : 'SIGINT');
        expect(code).toBe(id === 'a' ? null : 0);
        nodes.set(id, run('node.js', id, stage));
        await nodes.get(id)!.prints('started');
        await allReady();
      }
    };
    const untilActive = async (activeProtocol: string, activeQuorums: string): Promise<void> => {
      await expect.poll(statuses, POLL).toMatchObject(Array(NODES.length).fill({ activeProtocol, activeQuorums }));
      await moreWrites();
    };

    await Promise.all([...nodes.values()].map((node) => node.prints('started')));
    await allReady();
    await moreWrites();

    await roll('fast', 'dcba');
    await untilActive('fastPaxos', 'fastMajority');

    clients.push(run('client.js', 'home'));
    await moreWrites();
    await roll('home', 'bacd');
    await untilActive('fastPaxos', 'fastSets');
    // The writes of two clients collide, and would keep the fast path closed.
    expect(await clients.pop()!.kill()).toBeNull();
    await expect
      .poll(async () => (await get('/metrics')).join(''), POLL)
      .toMatch(/^synod_plugin_value\{group="actors",plugin="lag-reports\/1",role="leader",name="lag of c"\} \d/m);
    await expect.poll(statuses, POLL).toContainEqual(expect.objectContaining({ fast: true }));
    await moreWrites();

    await roll('classic', 'abcd');
    await moreWrites();
    // The second round begins after the roll, and so checks every counter.
    await moreWrites();
    for (const status of await statuses()) expect(status).toMatchObject({ membersVersion: 3, protocol: 'multi-paxos/2' });
  },
);
