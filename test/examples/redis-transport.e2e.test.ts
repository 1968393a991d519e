import { fileURLToPath } from 'node:url';
import { colocated, logger, memoryStorage, replicated, silentLogger, startNode } from '@synod/core';
import { connect } from '@synod/run';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { redisTransport } from '../../examples/custom-transport/src/index.js';
import { startRedis } from '../../examples/custom-transport/src/testing/index.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const PROGRAM = fileURLToPath(new URL('redis-transport-program.mjs', import.meta.url));
const IDS = ['a', 'b', 'c'];
const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });

const redisForTest = async (...args: string[]) => {
  const redis = await startRedis(...args);
  onTestFinished(async () => void (await redis.kill()));
  return redis;
};

test('members that use runNode move from TCP to Redis, and serve a client through a restart of Redis', { timeout: 300_000 }, async () => {
  const redis = await redisForTest();
  const cluster = await ProcessCluster.open();
  const env = { KUBERNETES_SERVICE_HOST: '', SYNOD_PEERS: IDS.map((id) => `${id}=${cluster.peerUrl(id)}`).join() };
  const running = new Map<string, Program>();
  const restart = async (id: string, step: number): Promise<void> => {
    await running.get(id)?.kill('SIGTERM');
    const operator = `127.0.0.1:${cluster.clientPort(id)}`;
    const own = { ...env, SYNOD_NODE: id, SYNOD_DATA: cluster.directory, SYNOD_OPERATOR: operator };
    const program = cluster.spawn([process.execPath, PROGRAM, redis.url, `${step}`], own);
    running.set(id, program);
    await program.prints('has started');
    await expect.poll(async () => (await fetch(`http://${operator}/readyz`)).status, { timeout: 120_000, interval: 100 }).toBe(200);
  };
  const connectWith = async (...parts: ReturnType<typeof redisTransport>[]) => {
    const client = await connect([counter, logger(silentLogger), ...parts], { env });
    onTestFinished(() => client.stop());
    return client;
  };

  await Promise.all(IDS.map((id) => restart(id, 1)));
  const overTcp = await connectWith();
  expect(await overTcp.of(counter).add(7, LONG_DEADLINE)).toBe(7);
  await overTcp.stop();
  for (const id of IDS) await restart(id, 2);
  const overRedis = (await connectWith(redisTransport(redis.url))).of(counter);
  for (const [i, id] of IDS.entries()) {
    expect(await overRedis.add(7, LONG_DEADLINE)).toBe(14 + 7 * i);
    await restart(id, 3);
  }
  const restartRedis = await redis.kill();
  await restartRedis();
  expect(await overRedis.add(7, LONG_DEADLINE)).toBe(35);
});

test('a wrong password fails the start, and is not in the message', async () => {
  const { url } = await redisForTest('--requirepass', 'right');
  const transport = redisTransport(url.replace('//', '//:mistaken@'));
  const starting = startNode({ self: 'a', cluster: colocated(['a']) }, transport, memoryStorage(), counter, logger(silentLogger));
  await expect(starting).rejects.toMatchObject({ code: 'TRANSPORT_FAILED', message: expect.stringMatching(/^(?!.*mistaken).*WRONGPASS/) });
});

test('two nodes that start together under one name do not both run', async () => {
  const { url } = await redisForTest();
  const admin = new Redis(url);
  onTestFinished(() => admin.disconnect());
  const transport = redisTransport(url, 60_000);
  const start = () => startNode({ self: 'a', cluster: colocated(['a']) }, transport, memoryStorage(), counter, logger(silentLogger));
  // Redis holds back both probes, so that neither node finishes its start before the other has begun.
  await admin.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
  const starting = Promise.allSettled([start(), start()]);
  await expect.poll(() => admin.info('clients'), { timeout: 30_000 }).toContain('blocked_clients:2');
  await admin.call('CLIENT', 'UNPAUSE');
  const outcomes = await starting;
  for (const outcome of outcomes) if (outcome.status === 'fulfilled') await outcome.value.stop();
  expect(outcomes).toContainEqual({ status: 'rejected', reason: expect.objectContaining({ code: 'DUPLICATE_NODE' }) });
});
