import { colocated, group, MemoryStorage, multiPaxos, type Node, type Part, register, replicated, SynodError, topology } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, writeLegacyFormat } from '../../support/legacy-format.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../support/virtual-cluster.js';
import { FakeWorker } from '../threads/fake-worker.js';

const ALL = ['a', 'b', 'c'];
const DISK = { read: () => 1, write: () => 1, sync: () => 10, name: () => 1 };

const counterUnder = (protocol: ReturnType<typeof multiPaxos>, name = 'counter') =>
  replicated({
    name,
    protocol,
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
const counter = counterUnder(multiPaxos());

const formatsOf = (cluster: VirtualCluster): unknown[] => cluster.running.map((id) => cluster.node(id).status().groups.counter?.format);
const awaitedBy = (cluster: VirtualCluster, id: string) => cluster.node(id).status().legacyLogWait?.nodes;
const add = (cluster: VirtualCluster, id: string, part = counter) => cluster.settle(cluster.node(id).of(part).add(1));

/** Returns a cluster that has added 1 in a log of `format`, and is down. `prepare` runs before that crash. */
const legacyCluster = async (
  format: number,
  options: VirtualClusterOptions & { readonly part?: typeof counter } = {},
  prepare: (cluster: VirtualCluster) => unknown = () => {},
): Promise<VirtualCluster> => {
  const { part = counter } = options;
  writeLegacyFormat(format);
  const cluster = new VirtualCluster({ parts: [part], ...options }).startAll();
  await add(cluster, 'a', part);
  await prepare(cluster.run(1000));
  cluster.crash(...cluster.running);
  endLegacyFormat();
  return cluster;
};

/** Returns a function that counts the writes to all storages from now on. */
const countWrites = (): (() => number) => {
  const spies = [vi.spyOn(MemoryStorage.prototype, 'append'), vi.spyOn(MemoryStorage.prototype, 'checkpoint')];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
  return () => spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
};

test.each([
  [1, 'Multi-Paxos', multiPaxos],
  [4, 'Multi-Paxos', multiPaxos],
  [10, 'Multi-Paxos', multiPaxos],
  [9, 'Fast Paxos', fastPaxos],
])('a log in format %i of %s is left untouched until its last member starts, and then switches', async (format, _, protocol) => {
  const part = counterUnder(protocol());
  const cluster = await legacyCluster(format, { part });
  const writes = countWrites();
  cluster.startAll(['a', 'b']).run(10_000);
  const reason = `the log of group counter has format ${format}, and takes no commands until all members run this release. Waiting for c`;
  await expect(add(cluster, 'a', part)).rejects.toMatchObject({ name: 'RefusedError', message: expect.stringContaining(reason) });
  expect(cluster.log.join('\n')).toContain('remove it under that release, or restore a backup');
  cluster.stopGracefully('b').start('b');
  expect(writes()).toBe(0);

  const waiting = cluster.node('a').of(part).add(1);
  cluster.start('c');
  expect(await cluster.settle(waiting)).toBe(2);
  expect(formatsOf(cluster.run(1000))).toEqual([11, 11, 11]);
  expect(awaitedBy(cluster, 'a')).toBeUndefined();
});

test('a snapshot in an old format makes a read replica wait, and a witness waits for its votes', async () => {
  const placement = topology({ a: ['*'], b: ['*'], witness: ['acceptor'], reader: ['learner', 'proposer'] });
  const cluster = await legacyCluster(10, { topology: placement }, (old) => old.stopGracefully('reader'));
  const writes = countWrites();
  cluster.startAll(['a', 'witness', 'reader']);
  expect(cluster.running.map((id) => awaitedBy(cluster, id))).toEqual([['b'], ['b'], ['b']]);
  expect(writes()).toBe(0);
  cluster.start('b');
  expect(await add(cluster, 'reader')).toBe(2);
});

test('the other groups of a node wait too, whatever their protocol and format', async () => {
  const parts: Part[] = [counter];
  const [registers, newer] = [group('registers', register()), counterUnder(multiPaxos(), 'newer')];
  const cluster = await legacyCluster(10, { parts: () => parts });
  parts.push(registers, newer);
  const writes = countWrites();
  cluster.startAll(['a', 'b']);
  await expect(add(cluster, 'a', newer)).rejects.toMatchObject({ name: 'RefusedError' });
  await expect(cluster.settle(cluster.node('a').of(registers).read('key'))).rejects.toMatchObject({ name: 'RefusedError' });
  expect(writes()).toBe(0);
  cluster.start('c');
  expect(await add(cluster, 'a', newer)).toBe(1);
  expect(await cluster.settle(cluster.node('a').of(registers).read('key'))).toMatchObject({ version: 0 });
});

test.each<[string, (node: Node) => Promise<unknown>]>([
  ['a read', (node) => node.of(counter).total()],
  ['a local read', (node) => node.of(counter).total(undefined, { consistency: 'local' })],
  ['an upgrade', (node) => node.of(counter).upgrade()],
  ['a removal', (node) => node.members.change({ remove: ['c'] }, { deadline: 5000 })],
  ['a backup', (node) => Array.fromAsync(node.backup())],
  ['a skip', (node) => node.skip({ group: 'counter', slot: 1 })],
  ['a repair', (node) => node.repairOthers({ group: 'counter' })],
])('%s fails with a typed error during the wait', async (_, call) => {
  const cluster = await legacyCluster(10);
  await expect(cluster.settle(call(cluster.start('a')))).rejects.toBeInstanceOf(SynodError);
});

test('a member with an empty disk ends the wait', async () => {
  const cluster = (await legacyCluster(9)).wipe('c').startAll();
  expect(await add(cluster, 'a')).toBe(2);
});

test('the wait is for the current members, and not for the founders', async () => {
  const cluster = await legacyCluster(10, {}, async (old) => {
    old.start('d', { joins: true });
    await old.settle(old.node('a').members.change({ add: ['d'], remove: ['c'] }));
    old.run(1000);
  });
  expect(awaitedBy(cluster.startAll(['a', 'b']), 'a')).toEqual(['d']);
  cluster.start('d');
  expect(await add(cluster, 'd')).toBe(2);
});

test('a sole member does not wait', async () => {
  const cluster = await legacyCluster(7, { topology: colocated(['a']) });
  expect(cluster.start('a').status().legacyLogWait).toBeUndefined();
  expect(await add(cluster, 'a')).toBe(2);
});

test('a member that missed the switch needs only one member that is past it', async () => {
  const cluster = await legacyCluster(10);
  for (const id of ALL) cluster.start(id);
  cluster.runUntil(() => awaitedBy(cluster, 'a') === undefined, 1000, 0.01).crash('c');
  expect(await add(cluster, 'a')).toBe(2);
  cluster.crash('a', 'b').startAll(['c']);
  expect(awaitedBy(cluster, 'c')).toEqual(['a', 'b']);
  cluster.start('a');
  expect(await add(cluster, 'c')).toBe(3);
});

test('an undecided command at the end of an old log executes under the old rules', async () => {
  const clock = replicated({
    name: 'counter',
    initial: { usedLogTime: [] as boolean[] },
    commands: { add: (value, _: number) => value.usedLogTime.push(Math.abs(Date.now() - Date.parse('2026-01-01')) < 3_600_000) },
    reads: { all: (value) => [...value.usedLogTime] },
  });
  writeLegacyFormat(10);
  const cluster = new VirtualCluster({ parts: [clock] }).startAll();
  const leader = cluster.leader();
  await cluster.settle(cluster.node(leader).of(clock).add(1));
  cluster.isolate(leader);
  const undecided = cluster.node(leader).of(clock).add(1);
  undecided.catch(() => {});
  cluster.run(10).crash(...ALL);
  endLegacyFormat();
  cluster.network.heal();
  for (const id of ALL) cluster.start(id);
  // Every quorum then includes the only vote for the command.
  cluster.runUntil(() => ALL.every((id) => awaitedBy(cluster, id) === undefined), 1000, 0.01).crash(leader === 'c' ? 'b' : 'c');
  await cluster.settle(cluster.node(leader).of(clock).add(1));
  expect(await cluster.settle(cluster.node(leader).of(clock).all())).toEqual([false, false, true]);
});

test.each([10, 40, 70, 100, 200, 300, 450, 600])('a power cut of all nodes %i ms into the switch loses nothing', async (ms) => {
  const cluster = await legacyCluster(9, { disk: DISK, seed: ms + 1 });
  for (const id of ALL) cluster.start(id);
  cluster.run(ms).crash(...ALL);
  expect(await add(cluster.startAll(), 'b')).toBe(2);
  expect(formatsOf(cluster.run(1000))).toEqual([11, 11, 11]);
});

test('startNode resolves while the node waits, and worker threads start afterwards', async () => {
  const cluster = await legacyCluster(10);
  const start = (id: string) => cluster.settle(cluster.startAsync(id, { parts: [counter, new FakeWorker({ counter }).part] }));
  const writes = countWrites();
  await start('a');
  await start('b');
  expect(writes()).toBe(0);
  await start('c');
  expect(await add(cluster, 'a')).toBe(2);
  expect(formatsOf(cluster.run(1000))).toEqual([11, 11, 11]);
});

test.each([7, 10])('a client loses no command that a leader of an older release executes in format %i', async (format) => {
  const list = replicated({
    name: 'list',
    initial: { items: [] as unknown[] },
    commands: { push: (value, item: unknown) => value.items.push(item) },
    reads: { all: (value) => [...value.items] },
  });
  writeLegacyFormat(format);
  const cluster = new VirtualCluster({ parts: [list] }).startAll();
  const client = cluster.start('client').of(list);
  const set = new Set([1]);
  const calls = [client.push('plain'), client.push('keyed', { idempotencyKey: 'key' }), client.push(set)];
  const refused = { status: 'rejected', reason: { name: 'RefusedError', code: 'COMMAND_REFUSED' } };
  const done = { status: 'fulfilled' };
  expect(await cluster.settle(Promise.allSettled(calls))).toMatchObject([done, refused, format < 8 ? refused : done]);
  cluster.crash(...ALL);
  endLegacyFormat();
  cluster.startAll();
  expect(await cluster.settle(client.all())).toEqual(format < 8 ? ['plain'] : ['plain', set]);
});

test('the option format refuses an old format', () => {
  expect(() => new VirtualCluster({ parts: [counterUnder(multiPaxos({ format: 10 }))] }).start('a')).toThrow('serves formats 11 to 12');
});
