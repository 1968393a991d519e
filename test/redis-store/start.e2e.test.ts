import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';

const startStore = (cluster: ProcessCluster): Program => cluster.program('start.js', '--config', cluster.configFile);

test('npm start keeps its data across restarts, and reports a second start, an old copy of data, and lost data', async () => {
  const cluster = await ProcessCluster.open();
  const data = cluster.dataOf('b');
  const infoOfB = () => cluster.call('b', 'INFO', 'synod');
  /** Once b may vote, another node has recorded its current start. */
  const bMayVote = () => expect.poll(infoOfB).toMatch(/synod_may_vote:yes\r\nsynod_may_not_vote_because:\r\n/);

  const first = startStore(cluster);
  await first.prints('Ctrl-C stops all nodes');
  const addresses = cluster.ids.map((id) => `127.0.0.1:${cluster.clientPort(id)}`);
  for (const [i, id] of cluster.ids.entries()) expect(first.output).toContain(`node ${id}  Redis on ${addresses[i]}`);
  expect(first.output).toMatch(/node [abc] leads/);
  expect(await cluster.call('a', 'SET', 'run', 'first')).toBe('OK');
  expect(await startStore(cluster).ending()).toEqual([
    1,
    expect.stringContaining(
      `The store did not start. It is already running on the data in ${join(cluster.directory, 'data')}: PID ${first.child.pid}, Redis on ${addresses.join(', ')}. Use it, or stop it`,
    ),
  ]);
  await bMayVote();
  expect(await first.kill('SIGINT')).toBe(0);
  expect(first.output).toMatch(/stopped\n$/);
  cpSync(data, `${data}.copy`, { recursive: true });

  const second = startStore(cluster);
  await second.prints('leads; data');
  expect(await cluster.call('c', 'GETSET', 'run', 'second')).toBe('first');
  await bMayVote();
  expect(await second.kill('SIGTERM')).toBe(0);

  rmSync(data, { recursive: true });
  renameSync(`${data}.copy`, data);
  const withOldCopy = startStore(cluster);
  await withOldCopy.prints(
    /OLD_DATA: the data of node b is an old copy.* Restore its newest data.*Restoring ends the cluster, which the other nodes may still be serving.* --node a --config .*kv\.json --restore .*copies\/a .*copies\/b /,
  );
  await withOldCopy.prints('leads; data');
  expect(await cluster.call('a', 'GET', 'run')).toBe('second');
  await withOldCopy.kill('SIGINT');

  rmSync(data, { recursive: true });
  const withoutData = startStore(cluster);
  await withoutData.prints(/node b may not vote: the data of node b was lost or replaced.*members\.js replace b"/);
  await withoutData.prints('leads; data');
  await expect.poll(infoOfB).toMatch(/synod_may_vote:no\r\nsynod_may_not_vote_because:the cluster has other data on record for it/);
  expect(await cluster.call('b', 'SET', 'k', 'v')).toBe('OK');
  await withoutData.kill('SIGINT');
});

test('npm start reports killed nodes and the next leader, and counts nodes that were restarted outside it', async () => {
  const cluster = await ProcessCluster.open();
  const store = startStore(cluster);
  await store.prints('Ctrl-C stops all nodes');
  const lastLeader = () => [...store.output.matchAll(/node ([abc]) leads(?:;| now\n)/g)].at(-1)?.[1];
  const leader = lastLeader()!;
  const killed = [leader, cluster.ids.find((id) => id !== leader)!];
  for (const id of killed) {
    process.kill(Number(new RegExp(`node ${id} .*PID (\\d+)`).exec(store.output)![1]), 'SIGKILL');
    await store.prints(`node ${id} ended (SIGKILL)\n  2 of 3 voting nodes run here, and 2 are needed: the store is still available\n`);
    await store.prints(new RegExp(`to start it again:  node \\S+main\\.js --node ${id} --config `));
    if (id === leader) await expect.poll(lastLeader).not.toBe(leader);
    await cluster.start(id);
  }

  expect(await store.kill('SIGINT')).toBe(0);
  const pids = killed.sort().map((id) => cluster.node(id).child.pid);
  const running = killed.map((id, i) => `node ${id} (PID ${pids[i]})`).join(', ');
  expect(store.output).toContain(`stopped, except for ${running}: restarted by another program, and still running.`);
  expect(store.output).toMatch(new RegExp(`To stop the rest: kill ${pids.join(' ')}\n$`));
  expect(await startStore(cluster).ending()).toEqual([
    1,
    expect.stringContaining(`It is already running: ${running}. Use it, or stop it: kill ${pids.join(' ')}`),
  ]);
});

test('npm start exits with 2 if a node refuses its configuration', async () => {
  const cluster = await ProcessCluster.open();
  const nodes = [{ id: 'a', address: `ipc://${join(cluster.directory, 'missing/a')}` }];
  const file = cluster.write('ipc.json', { transport: 'zmq', nodes });
  expect(await cluster.program('start.js', '--config', file).ending()).toEqual([
    2,
    expect.stringContaining(`The store did not start. ${file}: nodes[0].address: found`),
  ]);
});

// These tests wait for progress messages, which appear every few seconds.

test.concurrent('npm start reports a slow node as recovering if it has data, and otherwise as starting', async (context) => {
  const { expect } = context;
  const cluster = await ProcessCluster.open({ context });
  const preload = join(cluster.directory, 'slow.mjs');
  writeFileSync(preload, `if (process.argv.includes('a')) await new Promise(() => setInterval(() => {}, 1e9));`);
  const environment = { NODE_OPTIONS: `--import=${pathToFileURL(preload)}` };
  const start = cluster.programWith(environment, 'start.js', '--config', cluster.configFile);
  await start.prints(/node a: still starting \(\d+ s\)\n/);
  expect(start.output).not.toMatch(/still recovering|node b: still/);
  expect(await start.kill('SIGINT')).toBe(0);
  const data = join(cluster.directory, 'data/a');
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, 'IDENTITY'), '');
  const again = cluster.programWith(environment, 'start.js', '--config', cluster.configFile);
  await again.prints(/node a: still recovering its data \(\d+ s\)\n/);
  expect(await again.kill('SIGINT')).toBe(0);
});

test.concurrent('npm start reports that no node leads yet', async (context) => {
  const { expect } = context;
  const cluster = await ProcessCluster.open({ context });
  const taken = createServer().listen(cluster.peerPort('c'), '127.0.0.1');
  try {
    const start = cluster.program('start.js', '--config', cluster.configFile);
    await start.prints(/Node c did not start; the other nodes continue\. node c cannot listen at tcp:.*: the address is in use/);
    await start.prints(
      /no node leads yet \(\d+ s\): waiting for c, which has never run this group: the first start needs every voting node once/,
    );
    expect(await start.kill('SIGINT')).toBe(0);
  } finally {
    taken.close();
  }
});

test.concurrent('npm start reports the address of an unreachable NATS server', async (context) => {
  const { expect } = context;
  const cluster = await ProcessCluster.open({ context });
  const server = `127.0.0.1:${cluster.peerPort('a')}`;
  const file = cluster.write('nats.json', { transport: 'nats', servers: [server], nodes: [{ id: 'a' }] });
  const start = cluster.program('start.js', '--verbose', '--config', file);
  await start.prints(`waiting for a NATS server: ${server}: connection refused (ECONNREFUSED). Start one`);
  await start.prints(`node a: still starting, or finding no NATS server at ${server} (`);
  await start.prints(`or finds no server at ${server} (`);
  expect(await start.kill('SIGINT')).toBe(0);
});
