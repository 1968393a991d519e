import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { logger, memoryStorage, replicated, silentLogger } from '@synod/core';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { redisTransport } from '../../examples/custom-transport/src/index.js';
import { freePorts } from '../../examples/custom-transport/src/testing/free-ports.js';
import { startRedis } from '../../examples/custom-transport/src/testing/index.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const POLL = { timeout: 60_000 };
const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });

const redisForTest = async (...args: string[]) => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-hosted-redis-'));
  const { url, kill } = await startRedis('--dir', directory, '--repl-diskless-sync-delay', '0', ...args);
  const admin = new Redis(url);
  onTestFinished(async () => {
    admin.disconnect();
    await kill();
    rmSync(directory, { recursive: true, force: true });
  });
  return { url, admin, port: Number(new URL(url).port) };
};

const nodesOn = (urlOf: (node: string) => string) => {
  const warnings: string[] = [];
  const log = logger({ ...silentLogger, warn: (line: string) => void warnings.push(line) });
  const nodes = new RealTimeNodes({ ids: ['a', 'b'], parts: (self) => [redisTransport(urlOf(self)), memoryStorage(), counter, log] });
  return { nodes, log: () => warnings.join('\n'), add: (by: number) => nodes.node('a').of(counter).add(by, LONG_DEADLINE) };
};

test('nodes serve on a demoted server until their address leads to the new primary, and then move', async () => {
  const [first, second] = [await redisForTest(), await redisForTest()];
  // Neither ROLE nor INFO is allowed.
  for (const { admin } of [first, second]) await admin.call('ACL', 'SETUSER', 'synod', 'on', '>secret', '+@pubsub', '&synod:*');
  let target = first;
  const proxy = createServer((socket) => {
    const upstream = connect(target.port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  const { nodes, log, add } = nodesOn(() => `redis://synod:secret@127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  await nodes.startAll();
  expect(await add(5)).toBe(5);

  await first.admin.replicaof('127.0.0.1', second.port);
  await expect.poll(log, POLL).toContain('the server is a replica');
  expect(await add(2)).toBe(7);
  target = second;
  await expect.poll(() => first.admin.pubsub('CHANNELS'), POLL).toEqual([]);
  expect(await add(2)).toBe(9);
});

test('a refused subscription fails a start with the remedy, and a running node logs it and recovers', async () => {
  const { url, admin } = await redisForTest();
  const setUser = (...rules: string[]) => admin.call('ACL', 'SETUSER', 'synod', ...rules);
  await setUser('on', '>secret', '+@all', 'resetchannels');
  const { nodes, log, add } = nodesOn(() => url.replace('//', '//synod:secret@'));
  await expect(nodes.start('a')).rejects.toMatchObject({ code: 'TRANSPORT_FAILED', message: expect.stringMatching(/NOPERM.*Grant/) });
  await setUser('&synod:*');
  await nodes.startAll();
  expect(await add(5)).toBe(5);

  await setUser('resetchannels');
  await expect.poll(log, POLL).toMatch(/cannot reach .*NOPERM.*Grant/);
  await setUser('&synod:*');
  expect(await add(2)).toBe(7);
});

test('on Redis Cluster, a node on another server is found by a joining node and by a duplicate', async () => {
  const clustered = async (from: number, to: number) => {
    const [bus] = await freePorts(1);
    const server = await redisForTest('--cluster-enabled', 'yes', '--cluster-port', `${bus}`);
    await server.admin.call('CLUSTER', 'ADDSLOTSRANGE', from, to);
    return { ...server, bus: `${bus}` };
  };
  const [near, far] = [await clustered(0, 8191), await clustered(8192, 16383)];
  await near.admin.call('CLUSTER', 'MEET', '127.0.0.1', far.port, far.bus);
  for (const { admin } of [near, far]) await expect.poll(() => admin.cluster('INFO'), POLL).toContain('cluster_state:ok');
  const { nodes, add } = nodesOn((node) => (node === 'a' ? near : far).url);
  await nodes.startAll();
  expect(await add(5)).toBe(5);
  await expect(nodesOn(() => far.url).nodes.start('a')).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
  await expect(nodes.start({ self: 'd', join: ['a'] })).resolves.toBeDefined();
});

test('each database number has its own channels, and database 0 has those of 0.10', async () => {
  const { url, admin } = await redisForTest();
  const [zero, one] = [nodesOn((node) => (node === 'a' ? url : `${url}/0`)), nodesOn(() => `${url}/1`)];
  await zero.nodes.startAll();
  expect(await admin.pubsub('CHANNELS', '*:a')).toEqual([expect.stringMatching(/^synod:[\w-]+:a$/)]);
  await one.nodes.startAll();
  expect([await zero.add(5), await one.add(70), await zero.add(2)]).toEqual([5, 70, 7]);
});
