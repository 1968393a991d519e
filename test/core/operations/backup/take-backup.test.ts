import {
  backupCopy,
  colocated,
  decorate,
  group,
  initialMembers,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  readData,
  register,
  restoreNode,
  StoppedError,
} from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import type { DataCopy } from '@synod/core/storage';
import { from, lastValueFrom, map, mergeMap, of, timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counterAt, counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const whole = async (bytes: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> => {
  const all: Uint8Array[] = [];
  for await (const chunk of bytes) all.push(chunk);
  return all;
};

const add = async (cluster: VirtualCluster, node: string, times: number): Promise<void> => {
  for (let i = 0; i < times; i++) await cluster.settle(cluster.node(node).of(counters).submit({ add: 1 }));
};

/** Reads a backup with a pause of `pause` ms after each chunk, during which `meanwhile` runs. */
const slowly = async (cluster: VirtualCluster, pause: number, meanwhile: () => Promise<void>): Promise<Uint8Array[]> => {
  const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
  const all: Uint8Array[] = [];
  for (;;) {
    const { done, value } = await cluster.settle(reading.next());
    if (done) return all;
    all.push(value);
    await meanwhile();
    cluster.run(pause);
  }
};

const copyOf = (backup: readonly Uint8Array[]): DataCopy => backupCopy('the backup', () => backup);

const totalIn = async (copy: DataCopy): Promise<number> => (await readData(copy, counters)).queryOf(counters)('total');

describe('a backup of a running node', () => {
  test('contains every command that any node acknowledged, and can be restored', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    await add(cluster, 'a', 5);
    for (const node of ['a', 'b', 'c']) {
      await add(cluster, 'b', 1);
      const backup = copyOf(await cluster.settle(whole(cluster.node(node).backup())));
      const data = await readData(backup, counters);
      expect(data).toMatchObject({ cluster: 'synod', nodes: [node] });
      expect(data.queryOf(counters)('total')).toBe(6 + ['a', 'b', 'c'].indexOf(node));
      const storage = new MemoryStorage();
      const restored = await restoreNode(
        { self: 'a', name: 'next', cluster: cluster.topology },
        [backup],
        memoryStorage(storage),
        counters,
      );
      expect(restored.groups.get('counters')).toMatchObject({ isQuorum: true, unproven: 0, missing: 0, leftOut: 0 });
    }
  });

  test('waits until the node has executed the commands that other nodes acknowledged', async () => {
    const cluster = new VirtualCluster({ parts: [counters] });
    for (const node of ['a', 'b']) cluster.start(node);
    const isLate = ({ message }: Envelope): boolean => ['chosen', 'decided', 'synod:catchUpResponse'].includes(message.kind);
    const late = (envelope: Envelope) => (isLate(envelope) ? timer(100, cluster.scheduler).pipe(map(() => envelope)) : of(envelope));
    cluster.start('c', {
      parts: [counters, decorate('learner', (actor) => (mailbox$, context) => actor(mailbox$.pipe(mergeMap(late)), context))],
    });
    cluster.run(2000);
    await add(cluster, 'a', 3);
    expect(await totalIn(copyOf(await cluster.settle(whole(cluster.node('c').backup()))))).toBe(3);
  });

  test('is fetched from a member if the node is only a client', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a', 'b', 'c', 'd']);
    await add(cluster, 'd', 3);
    expect(await totalIn(copyOf(await cluster.settle(whole(cluster.node('d').backup()))))).toBe(3);
  });

  test('is restored into a cluster of other nodes, also when its own members had changed', async () => {
    const old = new VirtualCluster({ parts: [counters] }).startAll();
    await add(old, 'a', 3);
    const newcomer = old.start('d', { joins: true });
    await old.settle(old.node('a').members.change({ add: ['d'], remove: ['c'] }));
    const backup = copyOf(await old.settle(whole(newcomer.backup())));
    const { identity } = newcomer.status();
    expect(await readData(backup, counters)).toMatchObject({ identity: expect.any(String) });
    expect(await readData(backup, counters)).toMatchObject({ identity });

    const next = new VirtualCluster({ topology: colocated(['x', 'y', 'z']), seed: 2, parts: [counters] });
    const storage = new MemoryStorage();
    next.storages.set('x', storage);
    await restoreNode({ self: 'x', name: 'next', cluster: next.topology }, [backup], memoryStorage(storage), counters);
    for (const node of next.topology.nodes) next.start(node, { name: 'next' });
    await add(next, 'z', 1);
    expect(await next.settle(next.node('y').of(counters).query('total'))).toBe(4);
    expect(next.node('x').status().identity).toMatch(/^[\da-f]{16}$/);
    expect(next.node('x').status().identity).not.toBe(identity);
    expect(next.node('x').status().groups.counters?.members).toEqual(['x', 'y', 'z']);
  });

  test('names the current members with their roles, and the groups of other programs', async () => {
    const orders = group('orders', multiPaxos(), counterAt('a'), initialMembers(['a']));
    const cluster = new VirtualCluster({ parts: [counters] });
    cluster.start('a', { parts: [counters, orders] });
    for (const node of ['b', 'c']) cluster.start(node);
    await add(cluster, 'a', 1);
    cluster.start('d', { joins: true });
    await cluster.settle(
      cluster
        .node('b')
        .of(counters)
        .changeMembers({ add: ['d'], remove: ['c'], roles: { d: ['learner', 'proposer'] } }),
    );
    const backup = copyOf(await cluster.settle(whole(cluster.node('b').backup(counters))));
    const { members, omittedGroups } = await lastValueFrom(from(backup.read()));
    expect(omittedGroups).toEqual(['orders']);
    expect(members?.map(({ node, roles }) => `${node}=${roles.join('+')}`)).toEqual(['a=*', 'b=*', 'd=learner+proposer']);
    await expect(cluster.settle(whole(cluster.node('b').backup()))).rejects.toThrow(/its program lacks group orders \(on a\)/);
  });

  test('is a point-in-time copy, however slowly it is read, and its reader blocks no command', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    await add(cluster, 'a', 3);
    const backup = await slowly(cluster, 20_000, () => add(cluster, 'a', 1));
    expect(await totalIn(copyOf(backup))).toBeGreaterThanOrEqual(3);
    expect(await totalIn(copyOf(backup))).toBeLessThan(backup.length);
    expect(await cluster.settle(cluster.node('b').of(counters).query('total'))).toBe(3 + backup.length);
  });

  test('must be restarted after a pause in which the node has dropped the snapshot', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    await add(cluster, 'a', 3);
    const reading = slowly(cluster, 90_000, async () => {});
    await expect(reading).rejects.toMatchObject({ code: 'STATE_GONE', group: 'counters' });
    expect(await totalIn(copyOf(await cluster.settle(whole(cluster.node('a').backup()))))).toBe(3);
  });

  test('fails in bounded time without a quorum, before it yields any byte', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    cluster.stop('b', 'c');
    const began = cluster.scheduler.now();
    const first = cluster.node('a').backup()[Symbol.asyncIterator]().next();
    await expect(cluster.settle(first)).rejects.toMatchObject({ code: 'UNAVAILABLE', group: 'counters' });
    expect(cluster.scheduler.now() - began).toBeLessThan(11_000);
  });

  test('fails when its node stops', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
    await cluster.settle(reading.next());
    const next = Promise.all([reading.next(), reading.next(), reading.next()]);
    cluster.stop('a');
    await expect(cluster.settle(next)).rejects.toBeInstanceOf(StoppedError);
    await expect(whole(cluster.node('a').backup())).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('allows two concurrent readers per node, and accepts another after one has closed', async () => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
    cluster.start('a');
    cluster.run(2000);
    const begun = async (): Promise<AsyncIterator<Uint8Array>> => {
      const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
      for (let i = 0; i < 3; i++) await cluster.settle(reading.next());
      return reading;
    };
    const [first] = [await begun(), await begun()];
    await expect(begun()).rejects.toMatchObject({ code: 'OVERLOADED' });
    await first?.return?.();
    await begun();
  });

  test('is refused at once for groups without a log', async () => {
    const cluster = new VirtualCluster({ parts: [counters] });
    const locks = group('locks', register());
    const node = cluster.start('a', { parts: [counters, locks] });
    await expect(whole(node.backup())).rejects.toThrow(/locks \(register.*Back up the other groups by name \(counters\)/);
    await expect(whole(node.backup(group('counters', multiPaxos(), counterAt('a'))))).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  });
});
