import {
  clientToken,
  group,
  logger,
  memoryStorage,
  memoryTransport,
  type Part,
  parentContainer,
  register,
  replicated,
  SCHEDULER,
  silentLogger,
  topology,
  watch$,
} from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { remoteActors } from '@synod/durable-actors';
import { fastSynod } from '@synod/fast-paxos';
import { whyNotReady } from '@synod/operator';
import { connect } from '@synod/run';
import { Container } from 'inversify';
import { firstValueFrom, lastValueFrom, toArray } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ignoredRejections } from '../support/ignored-rejections.js';
import { part } from '../support/part.js';
import { record } from '../support/record.js';
import { VirtualCluster, type VirtualClusterOptions } from '../support/virtual-cluster.js';
import { counters, locks, shop } from './shop.js';

const remote = remoteActors<typeof shop>();
const settings = group('settings', register<string>());

/** Connects to a cluster whose nodes have not started. */
const connectEarly = async (
  parts: readonly Part[],
  options: VirtualClusterOptions = { parts: [shop, counters, locks] },
  readFrom?: string,
) => {
  const cluster = new VirtualCluster(options).autoAdvance();
  const scheduler = part(({ bind }) => void bind(SCHEDULER).toConstantValue(cluster.scheduler));
  const environment = [memoryTransport(cluster.memoryNetwork), scheduler, logger(silentLogger)];
  const node = await connect([...parts, ...environment], { env: { SYNOD_PEERS: 'a,b,c' }, readFrom });
  onTestFinished(() => node.stop());
  const startServers = (): void => {
    for (const id of cluster.topology.nodes) cluster.start(id);
  };
  return { cluster, node, startServers };
};

describe('while the cluster is down', () => {
  test('each call fails with UNAVAILABLE at its own deadline', async () => {
    const { cluster, node } = await connectEarly([shop, counters, settings]);
    const { Account, deadLetters } = node.of(shop);
    const start = cluster.scheduler.now();
    const calls: Promise<unknown>[] = [
      Account('ada', { deadline: 100 }).topUp(1),
      firstValueFrom(Account.call$('ada', 'topUp', [1], { deadline: 200 })),
      Account.history('ada', 'payments', { timeout: 300 }).next(),
      Account.state('ada', { deadline: 400 }),
      deadLetters.list({ deadline: 500 }),
      node.of(counters).add(1, { deadline: 600 }),
      node.of(settings).setOnce('colour', 'red', { deadline: 700 }),
      node.of(counters).add(1),
      firstValueFrom(Account.history$('ada', 'payments', { limit: 3 })),
    ];
    const ends = await Promise.all(calls.map((call) => call.catch(({ code }) => [code, Math.round(cluster.scheduler.now() - start)])));
    expect(ends).toEqual([100, 200, 300, 400, 500, 600, 700, 5000, 5000].map((ms) => ['UNAVAILABLE', ms]));
    expect(whyNotReady(node.status())).toBeDefined();
    expect(() => node.of(locks)).toThrow(expect.objectContaining({ code: 'UNKNOWN_GROUP' }));
  });

  test('injected clients wait for the cluster', async () => {
    const app = new Container();
    const { startServers } = await connectEarly([parentContainer(app), remote, counters, locks]);
    const calls = [
      app.get(clientToken(remote)).Account('ada').topUp(1),
      app.get(clientToken(counters)).add(2),
      app.get(clientToken(locks)).lock('import', () => 3),
    ];
    startServers();
    expect(await Promise.all(calls)).toEqual([1, 2, 3]);
  });

  test('the client keeps trying, and then runs the calls that still wait, with their original arguments', async () => {
    const { cluster, node, startServers } = await connectEarly([remote, counters, locks]);
    const [{ Account }, total, coordinator] = [node.of(remote), node.of(counters), node.of(locks)];
    const [options, value] = [{ deadline: 200_000 }, { text: 'original' }];
    const ada = Account('ada', options);
    const calls = [ada.topUp(3), ada.topUp(4), Account('bob', options).echo(value), total.add(5, options)];
    value.text = 'changed';
    const payment = Account.history('ada', 'payments').next();
    Account.call$('ada', 'topUp', [100], options).subscribe().unsubscribe();
    await expect(Account('ada').topUp(200)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await cluster.sleep(100_000);
    startServers();
    expect(await Promise.all(calls)).toEqual([3, 7, 'original', 5]);
    expect((await payment).value.entry).toBe(3);
    expect(await coordinator.lock('import', () => ada.topUp(1))).toBe(8);
    expect(total.position).toBeGreaterThan(0);
    expect(whyNotReady(node.status())).toBeUndefined();
  });

  test('a watch waits for the cluster without a deadline', async () => {
    const { cluster, node, startServers } = await connectEarly([counters], { parts: [counters] });
    const client = node.of(counters);
    const early = record(watch$(client, 'total'));
    await cluster.sleep(10_000);
    startServers();
    await client.add(5, { deadline: 60_000 });
    await cluster.until(() => early.values.includes(5));
    expect(await firstValueFrom(watch$(client, 'total'))).toBe(5);
  });

  test('a watch with a timeout waits for the cluster only that long', async () => {
    const { cluster, node } = await connectEarly([counters]);
    const early = record(watch$(node.of(counters), 'total', undefined, { timeout: 3000 }));
    await cluster.sleep(2900);
    expect(early.end).toBeUndefined();
    await cluster.sleep(200);
    expect(early.end).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('a watch completes at a stop', async () => {
    const { node } = await connectEarly([counters]);
    const totals$ = watch$(node.of(counters), 'total').pipe(toArray());
    const early = lastValueFrom(totals$);
    await node.stop();
    expect([await early, await lastValueFrom(totals$)]).toEqual([[], []]);
  });

  test('a watch fails with its node', async () => {
    const { node, startServers } = await connectEarly([counters], { parts: [counters], topology: topology({ a: ['*'], client: ['*'] }) });
    const total = firstValueFrom(watch$(node.of(counters), 'total'));
    startServers();
    await expect(total).rejects.toMatchObject({ cause: { code: 'CANNOT_JOIN' } });
  });

  test('the wait counts towards the deadline of a call', async () => {
    const { cluster, node } = await connectEarly([remote]);
    const start = cluster.scheduler.now();
    const call = node.of(remote).Account('ada', { deadline: 30_000 }).topUp(1);
    await cluster.sleep(10_000);
    cluster.start('a');
    await expect(call).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    expect(node.status().state).toBe('running');
    expect(cluster.scheduler.now() - start).toBeCloseTo(30_000, -1);
  });

  test('a probe of a client causes no unhandled rejection, before or after the cluster answers', async () => {
    const { cluster, node, startServers } = await connectEarly([settings], { parts: [settings] });
    const client = node.of(settings) as unknown as Record<string, (argument: unknown) => unknown>;
    expect([client.getter, client.setter, client.onModuleInit, client.then, client.toJSON]).toEqual(Array(5).fill(undefined));
    const { unhandled, warnings } = await ignoredRejections(async () => {
      client.asymmetricMatch?.(7);
      await cluster.sleep(6000);
      client.inspect?.(2);
      startServers();
      await cluster.sleep(6000);
    });
    expect([unhandled, warnings]).toEqual([[], [expect.stringContaining('asymmetricMatch'), expect.stringContaining('inspect')]]);
  });

  test('a stop fails the calls and completes the streams', async () => {
    const { node } = await connectEarly([remote, counters]);
    const { Account } = node.of(remote);
    const closed = Account.history('ada', 'payments');
    const ends = Promise.all([
      Account('ada')
        .topUp(1)
        .catch(({ code }) => code),
      lastValueFrom(Account.history$('ada', 'payments').pipe(toArray())),
      closed.next(),
    ]);
    await closed.return?.();
    await node.stop();
    expect(await ends).toEqual(['STOPPED', [], { done: true }]);
    await expect(node.of(counters).add(1)).rejects.toMatchObject({ code: 'STOPPED' });
  });

  test('an error that shows only once the cluster answers reaches failure$ and the calls', async () => {
    const { node, startServers } = await connectEarly([remote], { parts: [shop], topology: topology({ a: ['*'], client: ['*'] }) });
    const call = node.of(remote).Account('ada', { deadline: 60_000 }).topUp(1);
    startServers();
    await expect(call).rejects.toMatchObject({ code: 'NOT_RUNNING', cause: { code: 'CANNOT_JOIN' } });
    expect(await firstValueFrom(node.failure$)).toMatchObject({ code: 'CANNOT_JOIN' });
  });
});

test('the servers may have roles, and groups of a protocol that the client lacks', async () => {
  const { node, startServers } = await connectEarly([remote], {
    parts: [group('choice', fastSynod()), counters, shop],
    topology: topology({ a: ['acceptor', 'coordinator'], b: ['*'], c: ['*'] }),
  });
  startServers();
  expect(await node.of(remote).Account('ada', { deadline: 60_000 }).topUp(2)).toBe(2);
});

test('a waiting client does not delay the start of a single node', async () => {
  const { cluster, node, startServers } = await connectEarly([remote], { parts: [shop], topology: topology({ a: ['*'] }) });
  const call = node.of(remote).Account('ada', { deadline: 3000 }).topUp(2);
  startServers();
  expect(await Promise.all([call, cluster.node('a').of(shop).Account('bob', { deadline: 1000 }).topUp(3)])).toEqual([2, 3]);
});

test('the replica in readFrom answers local reads', async () => {
  const valueAt = (id: string) => replicated({ initial: {}, commands: { touch: () => 1 }, reads: { replica: () => id } });
  const value = valueAt('client');
  const servers = { parts: (id: string) => [valueAt(id)], topology: topology({ a: ['*'], near: ['proposer', 'learner'] }) };
  const { node, startServers } = await connectEarly([value], servers, 'near');
  startServers();
  expect(await node.of(value).replica(undefined, { deadline: 60_000 })).toBe('a');
  expect(await node.of(value).replica(undefined, { consistency: 'local' })).toBe('near');
});

describe('remoteActors', () => {
  test('the compiler and the servers refuse a name that does not exist', async () => {
    const { node, startServers } = await connectEarly([remote]);
    startServers();
    const actors = await node.of(remote);
    expect(JSON.stringify(await actors.Account('ada'))).toBe('{}');
    await actors.Account('ada', { deadline: 60_000 }).topUp(2);
    // @ts-expect-error
    await expect(actors.Account('ada').topDown(1)).rejects.toMatchObject({ code: 'NO_SUCH_METHOD' });
    // @ts-expect-error
    await expect(actors.Acount('ada').topUp(1)).rejects.toThrow('Acount');
    // @ts-expect-error
    expect(() => actors.Account.state('ada')).toThrow('needs the class');
    expect(await actors.Account.keys()).toEqual(['ada']);
  });

  test('a wrong method name is refused with any deadline, and has no unknown outcome', async () => {
    const cluster = new VirtualCluster({ parts: [shop], network: { ...calm, delay: always(10) } }).startAll().autoAdvance();
    const { Account } = cluster.start('web', { parts: [remote] }).of(remote);
    await Account('ada', { deadline: 60_000 }).topUp(2);
    // @ts-expect-error
    const calls: Promise<unknown>[] = Array.from({ length: 20 }, (_, i) => Account('ada', { deadline: 500 + 5 * i }).topDown(1));
    expect(new Set(await Promise.all(calls.map((call) => call.catch(({ code }) => code))))).toEqual(new Set(['NO_SUCH_METHOD']));
  });

  test('a member refuses the part', () => {
    expect(() => new VirtualCluster({ parts: [remote] }).start('a')).toThrow('remoteActors is for clients');
  });
});

test.each<[string, Part[], Record<string, string>]>([
  ['SYNOD_PEERS: not set', [remote], { NODE_ENV: 'production', SYNOD_CLUSTER: 'shop' }],
  ['SYNOD_PEERS: not set', [remote], { SYNOD_PEERS: '' }],
  ['SYNOD_PEERS: found', [remote], { SYNOD_PEERS: 'a=127.0.0.1' }],
  ['SYNOD_PEER is not a known variable', [remote], { SYNOD_PEER: 'a' }],
  ['SYNOD_TLS_CERT: found nothing', [remote], { SYNOD_TLS_KEY: 'web.key' }],
  ['was given a storage', [remote, memoryStorage()], {}],
  ['an array of parts', [], {}],
])('connect rejects a wrong configuration: %s', async (text, parts, env) => {
  await expect(connect(parts, { env })).rejects.toMatchObject({ name: 'ConfigurationError', message: expect.stringContaining(text) });
});
