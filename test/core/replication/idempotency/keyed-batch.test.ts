import { group, multiPaxos, partitioned, RefusedError, replicated, state } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { epaxos } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const silent = { info() {}, warn() {}, error() {}, debug() {} };
const key = (idempotencyKey: string) => ({ idempotencyKey, deadline: 20_000 });

const wallet = (options: { protocol?: ReturnType<typeof multiPaxos>; idempotencyRetention?: number; maxIdempotencyBytes?: number } = {}) =>
  replicated({
    initial: { balance: 0 },
    commands: {
      add: (value, amount: number) => (value.balance += amount),
      echo: (value, data: unknown) => ({ data, balance: ++value.balance }),
      take(value, { amount, isTransient = false }: { amount: number; isTransient?: boolean }) {
        if (amount <= value.balance) return (value.balance -= amount);
        throw isTransient ? new RefusedError('UNAVAILABLE', 'later') : Object.assign(new Error('too little'), { code: 'OVERDRAWN' });
      },
      large: (value) => 'x'.repeat(3_000_000 + value.balance++),
    },
    reads: { balance: ({ balance }) => balance },
    ...options,
  });

const errorOf = (call: () => unknown): unknown => {
  try {
    return call();
  } catch (error) {
    return error;
  }
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('under %s', (_, protocol) => {
  test('a key runs once: in one batch, from a client, after restarts and a migration, and in the change feed', async () => {
    const value = wallet({ protocol: protocol() });
    const cluster = new VirtualCluster({ parts: [value] }).startAll();
    const client = cluster.node('a').of(value);
    const changes: unknown[] = [];
    client.changes$().subscribe({ next: ({ command }) => changes.push(command), error: () => {} });
    await cluster.settle(cluster.sleep(500));
    expect(await cluster.settle(Promise.all([client.add(10, key('k')), client.add(1), client.add(10, key('k'))]))).toEqual([10, 11, 10]);
    expect(await cluster.settle(cluster.start('client').of(value).add(10, key('k')))).toBe(10);
    await cluster.settle(cluster.sleep(500));
    expect(changes.filter(Boolean)).toEqual([
      ['add', 10],
      ['add', 1],
    ]);
    const next = value.next({});
    cluster.stopGracefully('a').stopGracefully('b');
    for (const id of ['a', 'b', 'c']) cluster.restart(id, { parts: [next] });
    await cluster.settle(cluster.node('b').of(next).upgrade({ deadline: 60_000 }));
    expect(await cluster.settle(cluster.node('b').of(next).add(10, key('k')))).toBe(10);
    expect(await cluster.settle(cluster.node('c').of(next).balance(undefined, key('k')))).toBe(11);
  });
});

test('a key belongs to one command, and needs equal arguments in any order', () => {
  const value = testValue(wallet());
  const first = value.echo({ a: 1, b: new Set([1, 2]) }, key('k'));
  expect(value.echo({ b: new Set([2, 1]), a: 1 }, key('k'))).toEqual(first);
  expect(errorOf(() => value.echo({ a: 2 }, key('k')))).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
  expect(value.add(5, key('k'))).toBe(6);
});

test('a repetition gets the first error, unless that was transient', () => {
  const value = testValue(wallet(), { logger: silent });
  const take = (isTransient: boolean) => errorOf(() => value.take({ amount: 5, isTransient }, key(`${isTransient}`)));
  expect([take(false), take(true)]).toMatchObject([{ code: 'COMMAND_THREW' }, { code: 'COMMAND_THREW' }]);
  value.add(20);
  expect([take(false), take(true)]).toMatchObject([{ code: 'COMMAND_THREW', cause: { code: 'OVERDRAWN' } }, 15]);
});

test('a command whose result is withheld runs once', () => {
  const value = testValue(wallet());
  for (let i = 0; i < 2; i++) expect(errorOf(() => value.large(undefined, key('k')))).toMatchObject({ code: 'RESULT_TOO_LARGE' });
  expect(value.balance()).toBe(1);
});

test('keys expire in log time, and new ones are refused while they fill their budget', () => {
  let time = 0;
  const value = testValue(wallet({ idempotencyRetention: 1000, maxIdempotencyBytes: 500 }).next({}), { now: () => time });
  value.add(1, key('k'));
  time = 999;
  expect(errorOf(() => value.add(1, key('other')))).toMatchObject({ code: 'IDEMPOTENCY_KEYS_FULL' });
  expect([value.add(1, key('k')), value.add(1)]).toEqual([1, 2]);
  time = 1000;
  expect(value.add(1, key('k'))).toBe(3);
});

test.each(['', 'x'.repeat(257), null, 5])('the key %j is refused', (given) => {
  expect(errorOf(() => testValue(wallet()).add(1, key(given as string)))).toMatchObject({ code: 'BAD_IDEMPOTENCY_KEY' });
});

test('a limit out of range is refused', () => {
  expect(() => wallet({ idempotencyRetention: 0 })).toThrow('idempotencyRetention is 0');
});

test('each partition of a log has its own keys', async () => {
  const counter = state({ initial: { total: 0 }, apply: (value, amount: number) => (value.total += amount), read: () => 0 });
  const counters = partitioned('counters', { partitions: 2, logs: 1 }, multiPaxos(), counter);
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const submit = () =>
    cluster.settle(
      Promise.all(
        cluster
          .node('a')
          .of(counters)
          .all.map((one, i) => one.submit(i + 1, key('k'))),
      ),
    );
  expect([await submit(), await submit()]).toEqual([
    [1, 2],
    [1, 2],
  ]);
});

test('EPaxos and a value with its own codec refuse a key', async () => {
  const stateCodec = { encode: () => new Uint8Array(1), decode: () => ({}) };
  const [leaderless, coded] = [
    wallet({ protocol: epaxos(undefined, { confirm: false }) }),
    group('g', multiPaxos(), state({ initial: {}, apply: () => 0, read: () => 0, stateCodec })),
  ];
  const node = new VirtualCluster({ parts: [leaderless, coded] }).startAll().node('a');
  await expect(node.of(leaderless).add(1, key('k'))).rejects.toMatchObject({ code: 'BAD_IDEMPOTENCY_KEY' });
  await expect(node.of(coded).submit(1, key('k'))).rejects.toMatchObject({ code: 'BAD_IDEMPOTENCY_KEY' });
});
