import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';

const PROGRAM = fileURLToPath(new URL('drafts-program.mjs', import.meta.url));

const openCluster = async () => {
  const cluster = await ProcessCluster.open();
  const SYNOD_PEERS = cluster.ids.map((id) => `${id}=127.0.0.1:${cluster.peerPort(id)}`).join();
  const shared = { KUBERNETES_SERVICE_HOST: '', SYNOD_PEERS };
  const operatorAt = (id: string): string => `127.0.0.1:${cluster.clientPort(id)}`;
  return {
    ids: cluster.ids,
    startMember: (id: string, FEE: string, thread = 'main'): Program => {
      const own = { SYNOD_NODE: id, SYNOD_DATA: cluster.directory, SYNOD_OPERATOR: operatorAt(id), FEE };
      return cluster.spawn(
        [process.execPath, '--max-old-space-size=400', PROGRAM, 'member', thread],
        { ...shared, ...own },
        cluster.directory,
      );
    },
    startClient: (...args: string[]): Program => cluster.spawn([process.execPath, PROGRAM, ...args], shared, cluster.directory),
    answersProbe: (id: string) => fetch(`http://${operatorAt(id)}/readyz`).then((response) => response.text()),
    untilReady: (id: string) => expect.poll(async () => (await fetch(`http://${operatorAt(id)}/readyz`)).status).toBe(200),
  };
};

const resultOf = async (client: Program) => {
  const [code, output] = await client.ending();
  expect(code, output.slice(-2000)).toBe(0);
  return JSON.parse(/^result (.*)$/m.exec(output)![1]!);
};

test('the rolling deploy of an edited command copies no state, fails no call, and feeds each command once', async () => {
  const { ids, startMember, startClient, untilReady } = await openCluster();
  const members = ids.map((id) => startMember(id, 'old'));
  const client = startClient('load');
  await client.prints(':old:');
  const deployedAt = members.map(({ output }) => output.length);
  for (const [i, id] of ids.entries()) {
    expect(await members[i]!.kill('SIGTERM')).toBe(0);
    members.push(startMember(id, 'new'));
    await untilReady(id);
    await client.prints('charged', client.output.length);
  }
  await client.prints(':new:');
  client.child.kill('SIGUSR2');
  const { acknowledged, fed, charges, items } = await resultOf(client);
  expect(items).toBe(100_000);
  expect(fed).toEqual(charges);
  expect(acknowledged.toSorted()).toEqual(charges.toSorted());
  expect(members.map(({ output }, i) => output.slice(deployedAt[i])).join()).not.toMatch(/snapshot installed|differently/);
});

test.each([
  ['loop', 'main'],
  ['exhaustHeap', 'main'],
  ['loop', 'worker'],
])(
  'after the processes that ran %s in their %s thread have restarted, that command is refused and the rest of its batch succeeds',
  async (name, thread) => {
    const { ids, startMember, startClient, answersProbe } = await openCluster();
    let isSupervised = true;
    const supervise = async (id: string): Promise<void> => {
      while (isSupervised) {
        const member = startMember(id, 'old', thread);
        await member.prints('entered the fatal command');
        // A worker's record reaches the disk through the main thread, as this reply does.
        if (thread === 'worker') await answersProbe(id);
        await (name === 'loop' ? member.kill() : member.code);
      }
    };
    // The end of the test kills the members, which rejects `prints`.
    for (const id of ids) supervise(id).catch(() => {});
    const result = await resultOf(startClient('fatal', name)).finally(() => (isSupervised = false));
    expect(result).toEqual({ codes: ['OK', 'COMMAND_THREW', 'OK'], ids: ['first', 'before', 'after'] });
  },
);
