import { colocated, multiPaxos, replicated } from '@synod/core';
import { EXTRA_SNAPSHOT_PAUSE } from '@synod/core/internal';
import { Container } from 'inversify';
import { expect, test } from 'vitest';
import { defaultParts } from '../../packages/run/src/default-parts.js';
import { extraSnapshots } from '../../packages/run/src/extra-snapshots.js';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { TlsVariables } from '../../packages/run/src/tls-variables.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const programOf = (factor: number, options: Parameters<typeof multiPaxos>[0] = {}) =>
  replicated({
    name: 'counter',
    protocol: multiPaxos(options),
    initial: { total: 0, ballast: '' },
    commands: {
      add: (value, by: number) => (value.total += factor * by),
      fill: (value, bytes: number) => void (value.ballast = 'x'.repeat(bytes)),
    },
  });

const start = async (program = programOf(1)) => {
  const disk = { name: () => 1, read: () => 1, write: () => 1, sync: () => 2 };
  const cluster = new VirtualCluster({ topology: colocated(['a']), disk }).autoAdvance();
  const run = async (value = program) => (await cluster.startAsync('a', { parts: [value, extraSnapshots()] })).of(value);
  const killAndRun = async (value = program) => {
    await cluster.sleep(500);
    cluster.crash('a');
    return run(value);
  };
  /** Returns the number of snapshots that become durable within `ms`, while `work` runs every 50 ms. */
  const countSnapshots = async (ms: number, work: () => unknown): Promise<number> => {
    const ends = new Set<unknown>();
    for (let passed = 0; passed <= ms; passed += 50) {
      ends.add(cluster.node('a').status().groups.counter?.snapshot);
      await Promise.all([work(), cluster.sleep(50)]);
    }
    return ends.size - 1;
  };
  return { cluster, killAndRun, countSnapshots, counter: await run() };
};

type Counter = Awaited<ReturnType<typeof start>>['counter'];

const firstChange = async (counter: Counter, after?: string) => {
  for await (const change of counter.changes({ after, states: true })) return change;
  throw new Error('the feed has ended');
};

test.each([
  [{}, true],
  [{ SYNOD_DATA: 'data' }, false],
  [{ SYNOD_NODE: 'a', SYNOD_PEERS: 'a=127.0.0.1:7111', SYNOD_DATA: '/data' }, false],
])('with the variables %j, whether runNode writes extra snapshots is %s', (env, expected) => {
  const container = new Container();
  container.load(...defaultParts(deploymentIn(env), env, new TlsVariables(env, 'a')));
  expect(container.isBound(EXTRA_SNAPSHOT_PAUSE)).toBe(expected);
});

test('a command may be edited after each kill', async () => {
  const { counter, killAndRun } = await start();
  for (const by of [1, 2, 3]) await counter.add(by);
  expect(await (await killAndRun(programOf(10))).add(2)).toBe(26);
  expect(await (await killAndRun(programOf(100))).add(3)).toBe(326);
});

test('a change feed resumes after kills, however far behind it is', async () => {
  const { cluster, counter, killAndRun } = await start();
  await counter.add(1);
  const { position } = await firstChange(counter);
  await counter.add(7);
  // These commands make the feed longer than 100 kB.
  await Promise.all(Array.from({ length: 10_000 }, () => counter.add(2 ** 20)));
  await cluster.sleep(3000);
  await (await killAndRun(programOf(10))).add(1);
  await cluster.sleep(3000);
  expect(await firstChange(await killAndRun(programOf(100)), position)).toMatchObject({ command: ['add', 7], result: 8 });
});

test('the snapshot interval still ends the history of the feed, so that it does not grow for ever', async () => {
  const { cluster, counter, killAndRun } = await start(programOf(1, { snapshot: { slots: 20 } }));
  await counter.add(1);
  const { position } = await firstChange(counter);
  for (let i = 0; i < 30; i++) await Promise.all([counter.add(2), cluster.sleep(250)]);
  expect((await firstChange(await killAndRun(), position)).state).toBeDefined();
});

test.each([
  [0, 20],
  [100_000, 4],
  [1_100_000, 0],
])('with %i bytes of state, four seconds of writes cause at most %i snapshots, and idling causes none', async (bytes, most) => {
  const { cluster, counter, countSnapshots } = await start();
  await counter.fill(bytes);
  await cluster.sleep(2000);
  const count = await countSnapshots(4000, () => counter.add(1));
  expect(count).toBeLessThanOrEqual(most);
  expect(count).toBeGreaterThanOrEqual(most * 0.75);
  await cluster.sleep(2000);
  expect(await countSnapshots(2000, () => {})).toBe(0);
});
