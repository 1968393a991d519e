import nodeCrypto, { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { group, multiPaxos, partitioned, replicated, state } from '@synod/core';
import { appliedTwice } from '@synod/core/simulation';
import { testValue } from '@synod/core/testing';
import { epaxos } from '@synod/epaxos';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, settingsFor } from '../../../support/legacy-format.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;
const silent = { info() {}, warn() {}, error() {}, debug() {} };

const stamp = () => ({ id: crypto.randomUUID(), other: nodeCrypto.randomUUID(), dice: Math.random(), at: new Date(), now: Date.now() });
type Stamp = ReturnType<typeof stamp>;

const stamps = (protocol = multiPaxos(), ...parts: ReturnType<typeof appliedTwice>[]) =>
  replicated(
    {
      initial: { all: [] as Stamp[] },
      commands: {
        add: (value) => value.all[value.all.push(stamp()) - 1] as Stamp,
        now: (_value, _: undefined, { time }) => time - Date.now(),
      },
      reads: { all: ({ all }) => all },
      protocol,
    },
    ...parts,
  );

/** Runs `body` as a command at the time 1000. */
const inCommand = <Result>(body: () => Result): Result =>
  testValue(replicated({ initial: {}, commands: { run: (): unknown => body() }, reads: {} }), {
    now: () => 1000,
    logger: silent,
  }).run() as Result;

/** Runs `body` as a command in log format 11, where every replica runs it. */
const inReplayedCommand = (body: () => unknown): Promise<unknown> => {
  const value = replicated({ protocol: multiPaxos({ format: 11 }), initial: {}, commands: { run: () => body() }, reads: {} });
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  return cluster.settle(cluster.node('a').of(value).run());
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('under %s', (_, protocol) => {
  test('all replicas draw the same ids and times, also in a replay and after a snapshot', async () => {
    const value = stamps(protocol());
    const cluster = new VirtualCluster({ parts: [value] }).startAll();
    const add = () => cluster.settle(Promise.all([1, 2, 3].map(() => cluster.node('a').of(value).add())));
    const added = await add();
    cluster.restart('b');
    cluster.stopGracefully('c').start('c');
    added.push(...(await add()));
    expect(new Set(added.flatMap(({ id, other, dice }) => [id, other, dice])).size).toBe(18);
    expect(added.map(({ id }) => id)).toEqual(Array(6).fill(expect.stringMatching(UUID)));
    cluster.run(5000);
    for (const id of ['a', 'b', 'c'])
      expect(await cluster.settle(cluster.node(id).of(value).all(undefined, { consistency: 'local' }))).toEqual(added);
    expect(cluster.log).toEqual([]);
  });
});

test('in log format 11, the ids follow from the seed of a simulation, and not from the slot and the time', async () => {
  const idWith = async (seed: number): Promise<string> => {
    const value = stamps(multiPaxos({ format: 11 }));
    const cluster = new VirtualCluster({ parts: [value], seed }).startAll();
    return (await cluster.settle(cluster.node('a').of(value).add())).id;
  };
  expect(await idWith(1)).toBe(await idWith(1));
  expect(await idWith(1)).not.toBe(await idWith(2));
});

test('the partitions of a log draw different ids in one slot', async () => {
  const ids = partitioned(
    'ids',
    { partitions: 4, logs: 1 },
    multiPaxos(),
    state({ initial: {}, apply: () => crypto.randomUUID(), read: () => 0 }),
  );
  const cluster = new VirtualCluster({ parts: [ids] }).startAll();
  const drawn = await cluster.settle(
    Promise.all(
      cluster
        .node('a')
        .of(ids)
        .all.map((partition) => partition.submit(0)),
    ),
  );
  expect(new Set(drawn).size).toBe(4);
});

test('appliedTwice accepts a batch of commands that draw ids', async () => {
  const value = stamps(multiPaxos({ format: 11 }), appliedTwice()).next({});
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  expect(await cluster.settle(Promise.all([1, 2, 3].map(() => cluster.node('a').of(value).add())))).toHaveLength(3);
});

test('a migration has log time and the same ids on all replicas', async () => {
  const first = stamps();
  const second = first.next({ migrate: () => ({ all: [stamp(), stamp()] }) });
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  for (const id of ['a', 'b', 'c']) cluster.restart(id, { parts: [second] });
  await cluster.settle(cluster.node('a').of(second).upgrade({ deadline: 60_000 }));
  cluster.run(1000);
  const read = (id: string) => cluster.settle(cluster.node(id).of(second).all(undefined, { consistency: 'local' }));
  const migrated = await read('a');
  expect(migrated[0]?.id).not.toBe(migrated[1]?.id);
  expect([await read('b'), await read('c')]).toEqual([migrated, migrated]);
});

test('dates behave as usual in a command', () => {
  const outside = new Date(5);
  expect(
    inCommand(() => [
      new Date().getUTCSeconds() * 1000,
      Date.now(),
      Date(),
      +new (class extends Date {})(),
      +new Date(7),
      Date.UTC(1970, 0),
    ]),
  ).toEqual([1000, 1000, new Date(1000).toString(), 1000, 7, 0]);
  expect(inCommand(() => [outside instanceof Date, outside.constructor === Date])).toEqual([true, true]);
});

test('the globals are restored after a command, also if it throws and with fake timers', () => {
  vi.useFakeTimers({ now: 77 });
  onTestFinished(() => void vi.useRealTimers());
  const globals = () => [
    Date,
    Date.now,
    Date.prototype.constructor,
    Math.random,
    crypto.randomUUID,
    crypto.getRandomValues,
    nodeCrypto.randomBytes,
  ];
  const before = globals();
  expect(inCommand(() => [Date.now(), new Date().getUTCSeconds() * 1000])).toEqual([1000, 1000]);
  expect(() => inCommand(() => JSON.parse('{'))).toThrow();
  expect(globals()).toEqual(before);
  expect(Date.now()).toBe(77);
});

test('a read-only global stays as it is, and the others are replaced', () => {
  const { random } = Math;
  Object.defineProperty(Math, 'random', { writable: false });
  onTestFinished(() => void Object.defineProperty(Math, 'random', { writable: true }));
  expect(inCommand(() => [Math.random === random, Date.now()])).toEqual([true, 1000]);
});

test('a read, and a function that a command has captured, see the real globals', () => {
  let captured = (): number => 0;
  inCommand(() => void (captured = Date.now));
  expect(captured()).toBeGreaterThan(1000);
  const value = replicated({ initial: {}, commands: {}, reads: { now: () => Date.now() } });
  expect(testValue(value, { now: () => 1000 }).now()).toBeGreaterThan(1000);
  expect(randomUUID()).not.toBe(randomUUID());
  expect([randomBytes(16).length, randomInt(1)]).toEqual([16, 0]);
});

test.each<[string, () => unknown]>([
  ['getRandomValues', () => crypto.getRandomValues(new Uint8Array(16))],
  ['randomBytes', () => randomBytes(16)],
  ['randomInt', () => randomInt(6)],
  ['randomFillSync', () => nodeCrypto.randomFillSync(new Uint8Array(16))],
])('in log format 11, %s fails in a command, and names the remedy', async (name, body) => {
  await expect(inReplayedCommand(body)).rejects.toThrow(new RegExp(`${name}.*crypto.randomUUID`));
  expect(body).not.toThrow();
});

test('in log format 11, a command that refills a pool fails, and leaves the pool intact', async () => {
  const pool = { bytes: new Uint8Array(2048), offset: Number.NaN };
  const refill = (): void => {
    crypto.getRandomValues(pool.bytes);
    pool.offset = 0;
  };
  await expect(inReplayedCommand(refill)).rejects.toThrow('getRandomValues');
  expect(pool.offset).toBe(0);
  expect(new Set(pool.bytes).size).toBeGreaterThan(200);
});

test('under EPaxos, a command has log time, and randomness is refused', async () => {
  const value = stamps(epaxos(undefined, { confirm: false }));
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  expect(await cluster.settle(cluster.node('a').of(value).now())).toBeLessThan(1);
  await expect(cluster.settle(cluster.node('a').of(value).add())).rejects.toThrow('needs multiPaxos() or fastPaxos()');
});

test('commands in log format 10 see the real globals, and those after the switch do not', async () => {
  const clock = state({ initial: {}, apply: () => Date === RealDate, read: () => 0 });
  const RealDate = Date;
  const [old, current] = [group('g', multiPaxos(settingsFor(10)), clock), group('g', multiPaxos(), clock)];
  const cluster = new VirtualCluster({ parts: [old] }).startAll();
  expect(await cluster.settle(cluster.node('a').of(old).submit(0))).toBe(true);
  endLegacyFormat();
  for (const id of ['a', 'b', 'c']) cluster.restart(id, { parts: [current] });
  const client = cluster.run(5000).node('a').of(current);
  expect(await cluster.settle(client.submit(0))).toBe(false);
});
