import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos } from '@synod/core';
import { operator } from '@synod/operator';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../../../packages/operator/src/command/run-cli.js';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { called, runInteractively } from '../command.js';
import { counter } from '../nodes.js';

const TOKEN = ['--token', 'a-long-token'];
const podNames = (count: number): string[] => Array.from({ length: count }, (_, ordinal) => `shop-${ordinal}`);

/** Starts a cluster. `at` stands for the headless service, which lists only the pods. */
const startCluster = async (ids: readonly string[]) => {
  const counters = group('counters', multiPaxos(), counter);
  const addresses = new Map<string, string>();
  const notReady = new Map<string, string>();
  const nodes = new RealTimeNodes({
    ids,
    name: 'orders',
    parts: (self, network) => [
      memoryTransport(network),
      memoryStorage(),
      counters,
      operator({
        listen: addresses.get(self) ?? '127.0.0.1:0',
        token: 'a-long-token',
        notReady: () => notReady.get(self),
        listening: (url) => void addresses.set(self, url),
      }),
    ],
  });
  await nodes.startAll();
  for (const id of ids) await nodes.node(id).of(counters).submit(1, { deadline: 60_000 });
  for (const url of addresses.values()) await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200);
  const at = () => ['--at', [...addresses].flatMap(([id, url]) => (/^shop-\d$/.test(id) ? [url] : [])).join()];
  const members = () =>
    nodes
      .node('shop-0')
      .members.list()
      .map(({ node }) => node)
      .sort();
  const prepare = (replicas: number, ...options: readonly string[]) =>
    called('kubernetes', 'prepare', 'shop', `${replicas}`, ...at(), ...options);
  return { nodes, addresses, notReady, at, members, prepare };
};

test('an update needs a spare voter, unless it is forced, and needs no token', async () => {
  const { nodes, notReady, prepare } = await startCluster(podNames(3));
  expect(await prepare(3)).toMatchObject({ exit: 0 });
  notReady.set('shop-1', 'the program is starting');
  expect(await prepare(3)).toMatchObject({ exit: 1, errors: expect.stringContaining('shop-1 is not ready (the program is starting)') });
  await nodes.stop('shop-1');
  expect(await prepare(5)).toMatchObject({ exit: 1, errors: expect.stringMatching(/shop-1 does not respond.*forceUpdate/) });
  expect(await prepare(3, '--force')).toMatchObject({ exit: 0 });
  expect(await prepare(2, '--force', ...TOKEN)).toMatchObject({ exit: 1, errors: expect.stringContaining('shop-2 cannot be removed') });
  const throughZero = { exit: 1, errors: expect.stringContaining('replicas=0') };
  await nodes.stop('shop-2');
  expect(await prepare(3)).toMatchObject(throughZero);
  await nodes.stopAll();
  expect([await prepare(3), await prepare(3, '--force')]).toMatchObject([throughZero, { exit: 0 }]);
});

test('a rollback to the installation is refused while the pods wait for a cluster', async () => {
  const { prepare } = await startCluster(podNames(1));
  expect(await prepare(1, '--force', '--existing')).toMatchObject({ exit: 0 });
  const listening = Promise.withResolvers<string>();
  const emptied = createNode(
    { self: 'shop-0', cluster: colocated(podNames(1)), init: false },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    group('counters', multiPaxos(), counter),
    operator({ listen: '127.0.0.1:0', token: 'a-long-token', listening: listening.resolve }),
  );
  onTestFinished(() => lastValueFrom(emptied.stop$(), { defaultValue: undefined }));
  emptied.start$().subscribe({ error: () => {} });
  const rollBack = async () => called('kubernetes', 'prepare', 'shop', '1', '--at', await listening.promise, '--force', '--existing');
  await expect
    .poll(rollBack, { timeout: 10_000 })
    .toMatchObject({ exit: 1, errors: expect.stringContaining('would found an empty cluster') });
});

test('an update may start if the pod that it replaces first is the one that is down', async () => {
  const { nodes, prepare } = await startCluster(podNames(3));
  await nodes.stop('shop-2');
  await expect.poll(() => prepare(3)).toMatchObject({ exit: 0 });
  expect(await prepare(4)).toMatchObject({ exit: 1, errors: expect.stringContaining('shop-2 does not respond') });
  const shrinking = await startCluster(podNames(4));
  await shrinking.nodes.stop('shop-2');
  expect(await shrinking.prepare(3, ...TOKEN)).toMatchObject({ exit: 1, errors: expect.stringContaining('cannot spare') });
  const single = await startCluster(podNames(1));
  await single.nodes.stopAll();
  expect([(await single.prepare(1)).exit, (await single.prepare(3)).exit]).toEqual([0, 1]);
});

test('a rollback adds the pods that a failed scale-down has removed, and goes ahead if it may not', async () => {
  const { members, prepare } = await startCluster(podNames(5));
  expect(await prepare(2, ...TOKEN)).toMatchObject({ exit: 0 });
  await expect.poll(() => prepare(4, '--force')).toMatchObject({ exit: 0, out: expect.stringContaining('"synod members add"') });
  expect(await prepare(4, '--force', ...TOKEN)).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual(podNames(4));
});

test('two voters are not checked, and the name of the cluster is', async () => {
  const { notReady, at, prepare } = await startCluster(podNames(2));
  notReady.set('shop-1', 'the program is starting');
  expect(await prepare(2)).toMatchObject({ exit: 0 });
  const printed: string[] = [];
  const print = (line: string): void => void printed.push(line);
  expect(await run(['kubernetes', 'prepare', 'shop', '2', ...at()], { SYNOD_CLUSTER: 'other' }, { print, printError: print })).toBe(1);
  expect(printed).toEqual([expect.stringContaining('the pods run the cluster "orders"')]);
  const restore = (SYNOD_CLUSTER: string) =>
    run(['kubernetes', 'prepare', 'shop', '0', ...at()], { SYNOD_CLUSTER, SYNOD_RESTORE: 'latest' }, { print, printError: print });
  expect([await restore('other'), await restore('orders')]).toEqual([0, 1]);
});

test("scaling down removes only the set's surplus pods, even if they are down, and none at 0", async () => {
  const others = ['shop-eu-7', 'shop2-7'];
  const { nodes, members, prepare } = await startCluster([...podNames(5), ...others]);
  await nodes.stop('shop-4');
  expect(await prepare(0, ...TOKEN)).toMatchObject({ exit: 0 });
  expect(await prepare(3)).toMatchObject({ exit: 1, errors: expect.stringContaining('"synod members remove shop-3 shop-4 --yes"') });
  expect(members()).toHaveLength(7);
  expect(await prepare(3, ...TOKEN)).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual([...podNames(3), ...others]);
});

test('reconciling adds new and removed pods, and removes surplus members once their pods have stopped', async () => {
  const { nodes, at, members, prepare } = await startCluster(podNames(1));
  const reconcile = (replicas: number) => called('kubernetes', 'reconcile', 'shop', `${replicas}`, ...at(), ...TOKEN);
  await nodes.startAll(['shop-1', 'shop-2']);
  expect(await reconcile(3)).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual(podNames(3));
  await expect.poll(async () => (await prepare(2, ...TOKEN)).exit).toBe(0);
  await expect.poll(members).toEqual(podNames(2));
  expect(await reconcile(3)).toMatchObject({ exit: 0, out: expect.stringContaining('adding shop-2') });
  const lines: string[] = [];
  const shrinking = runInteractively(
    ['kubernetes', 'reconcile', 'shop', '2', ...at(), ...TOKEN],
    undefined,
    (line) => void lines.push(line),
  );
  await expect.poll(() => lines).toContain('waiting: shop-2 must stop');
  expect(members()).toEqual(podNames(3));
  await nodes.stop('shop-2');
  expect(await shrinking).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual(podNames(2));
});

test('reconciling adds no pod on which the majority would depend, and names the voter that is down', async () => {
  const { nodes, at, members } = await startCluster(podNames(3));
  await nodes.stop('shop-1');
  await nodes.start('shop-3');
  const lines: string[] = [];
  const reconciling = runInteractively(
    ['kubernetes', 'reconcile', 'shop', '4', ...at(), ...TOKEN],
    undefined,
    (line) => void lines.push(line),
  );
  await expect.poll(() => lines.join('\n')).toMatch(/members remove shop-1/);
  expect(members()).toEqual(podNames(3));
  await nodes.node('shop-0').members.change({ remove: ['shop-1'] });
  expect(await reconciling).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual(['shop-0', 'shop-2', 'shop-3']);
});

test('a reconciliation that still waits for a pod does not add a member again that the next release removes', async () => {
  const { nodes, addresses, at, members } = await startCluster(podNames(3));
  const [port] = await freePorts(1);
  addresses.set('shop-3', `127.0.0.1:${port}`);
  const lines: string[] = [];
  const args = ['kubernetes', 'reconcile', 'shop', '4', ...at(), ...TOKEN];
  const reconciling = runInteractively(args, undefined, (line) => void lines.push(line));
  await expect.poll(() => lines).toContain('waiting: shop-3 must join');
  await nodes.node('shop-0').members.change({ remove: ['shop-2'] });
  await nodes.start('shop-3');
  expect(await reconciling).toMatchObject({ exit: 0 });
  await expect.poll(members).toEqual(['shop-0', 'shop-1', 'shop-3']);
});

test.each(['prepare', 'shrink shop 3', 'prepare shop three'])('"%s" is a usage error', async (line) => {
  expect(await called('kubernetes', ...line.split(' '))).toMatchObject({ exit: 2, errors: expect.stringContaining('such as') });
});
