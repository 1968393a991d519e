import { getEventListeners } from 'node:events';
import { multiPaxos, replicated, type UnknownOutcomeError } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const LONG = { deadline: 60_000 };

const start = (protocol = multiPaxos()) => {
  const value = replicated({
    initial: { total: 0 },
    commands: { add: (state, amount: number) => (state.total += amount) },
    reads: { total: ({ total }) => total },
    protocol,
  });
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  return { cluster, client: cluster.node('a').of(value) };
};

/** Aborts a call after 100 ms, and returns its error. */
const abortSoon = async (cluster: VirtualCluster, call: (signal: AbortSignal) => Promise<unknown>): Promise<unknown> => {
  const controller = new AbortController();
  const failed = call(controller.signal).catch((error: unknown) => error);
  cluster.run(100);
  controller.abort('the user has left');
  cluster.run(1);
  return failed;
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
  ['EPaxos', () => epaxos(undefined, { confirm: false })],
])('under %s', (_, protocol) => {
  test('a call whose signal is already aborted is refused', async () => {
    const { cluster, client } = start(protocol());
    const signal = AbortSignal.abort('too late');
    await expect(client.add(1, { signal })).rejects.toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE', cause: 'too late' });
    await expect(client.total(undefined, { signal })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await expect(client.add(1, { signal: 5 as never })).rejects.toMatchObject({ code: 'BAD_OPTION' });
    expect(await cluster.settle(client.total())).toBe(0);
  });

  test('a command that is aborted in flight has an unknown outcome, and its retry runs it once', async () => {
    const { cluster, client } = start(protocol());
    await cluster.settle(client.add(1));
    const heal = cluster.isolate('a');
    const error = await abortSoon(cluster, (signal) => client.add(10, { ...LONG, signal }));
    expect(error).toMatchObject({ code: 'UNKNOWN_OUTCOME', cause: 'the user has left' });
    heal();
    expect(await cluster.settle((error as UnknownOutcomeError).retry(LONG))).toBe(11);
    expect(await cluster.settle(client.total())).toBe(11);
  });

  test('an aborted read is refused at once', async () => {
    const { cluster, client } = start(protocol());
    cluster.crash('b', 'c');
    expect(await abortSoon(cluster, (signal) => client.total(undefined, { ...LONG, signal }))).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('calls share one listener, which is removed when they end', async () => {
    const { cluster, client } = start(protocol());
    const { signal } = new AbortController();
    const calls = Promise.all(Array.from({ length: 30 }, () => client.add(1, { signal })));
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    await cluster.settle(calls);
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });
});

test('a command that is aborted before it is sent never runs, and the others of its turn do', async () => {
  const { cluster, client } = start();
  const controller = new AbortController();
  const calls = Promise.allSettled([client.add(1), client.add(10, { signal: controller.signal }), client.add(100)]);
  controller.abort();
  expect(await cluster.settle(calls)).toMatchObject([{ value: 1 }, { reason: { code: 'UNAVAILABLE' } }, { value: 101 }]);
});

test('a command that is aborted while it waits for a leader never runs', async () => {
  const { cluster, client } = start();
  const heal = cluster.isolate('a');
  expect(await abortSoon(cluster, (signal) => client.add(10, { ...LONG, signal }))).toMatchObject({ code: 'UNAVAILABLE' });
  heal();
  cluster.run(10_000);
  expect(await cluster.settle(client.total())).toBe(0);
});

test('settledIn of an aborted command includes the rest of its deadline', async () => {
  const { cluster, client } = start();
  await cluster.settle(client.add(1));
  cluster.isolate('a');
  const error = await abortSoon(cluster, (signal) => client.add(10, { ...LONG, signal }));
  expect((error as UnknownOutcomeError).settledIn).toBeGreaterThan(LONG.deadline);
});
