import {
  colocated,
  group,
  initialMembers,
  localReplica,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Node,
  type Part,
  partitioned,
  type RestoreOptions,
  replicated,
  restoreNode,
  type Topology,
  topology,
} from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { finalize, map } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { backupOf } from '../support/backup.js';
import { counter } from '../support/counters.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const DEADLINE = { deadline: 60_000 };
const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
const SIX = colocated([...'abcdef']);

/** A part with counters. `increment` adds 1 to each, and returns their totals. */
interface Counters {
  readonly part: Part;
  increment(node: Node): Promise<readonly unknown[]>;
}

const value = (name: string, ...parts: readonly ReturnType<typeof initialMembers>[]): Counters => {
  const part = replicated({ name, initial: { total: 0 }, commands: { increment: (state) => ++state.total } }, ...parts);
  return { part, increment: async (node) => [await node.of(part).increment(undefined, DEADLINE)] };
};

const machine = (name: string, members: string, protocol = multiPaxos()): Counters => {
  const part = group(name, protocol, counter, initialMembers([...members]));
  return { part, increment: async (node) => [await node.of(part).submit({ add: 1 }, DEADLINE)] };
};

const partitions = (name: string, layout: Parameters<typeof partitioned>[1], members: string): Counters => {
  const part = partitioned(name, layout, multiPaxos(), counter, initialMembers([...members]));
  return { part, increment: (node) => Promise.all(node.of(part).all.map((client) => client.submit({ add: 1 }, DEADLINE))) };
};

const on = (members: string) => initialMembers([...members]);

/** An old cluster whose counters are all 1, and the new cluster that replaces it. */
class Disaster {
  readonly old: VirtualCluster;
  readonly next: VirtualCluster;

  constructor(
    cluster: Topology,
    private readonly counters: readonly Counters[],
    mayFail = false,
  ) {
    const parts = counters.map(({ part }) => part);
    this.old = new VirtualCluster({ topology: cluster, parts }).startAll([...cluster.nodes, 'client']);
    this.next = new VirtualCluster({ topology: cluster, parts, seed: 2, mayFail });
  }

  async increment(cluster: VirtualCluster): Promise<readonly unknown[]> {
    return (await cluster.settle(Promise.all(this.counters.map(({ increment }) => increment(cluster.node('client')))))).flat();
  }

  async backup(node: string, ...groups: readonly string[]): Promise<DataCopy> {
    await this.increment(this.old);
    return this.old.settle(backupOf(this.old.node(node), ...groups));
  }

  async directories(nodes = this.old.topology.nodes): Promise<DataCopy[]> {
    await this.increment(this.old);
    this.old.run(1000).stop(...this.old.running);
    return nodes.map((node) => {
      const [storage, owner] = [this.old.storages.get(node) as MemoryStorage, { cluster: 'synod', node }];
      const read = () =>
        storage.open({ ...owner, newGeneration: '' }).pipe(
          map((recovered) => ({ ...recovered, ...owner })),
          finalize(() => storage.close().subscribe()),
        );
      return { label: node, read };
    });
  }

  /** Restores the first of `nodes` as `self`, and the rest as `otherNodes`. */
  restore(nodes: string, copies: readonly DataCopy[], options: Partial<RestoreOptions> = {}, counters = this.counters) {
    const { storages, topology: cluster } = this.next;
    const storageOf = (node: string) => memoryStorage(storages.get(node) ?? storages.set(node, new MemoryStorage()).get(node));
    const [self = '', ...others] = nodes;
    const otherNodes = Object.fromEntries(others.map((node) => [node, storageOf(node)]));
    const parts = counters.map(({ part }) => part);
    return restoreNode({ self, name: 'new', cluster, otherNodes, confirm: () => true, ...options }, copies, storageOf(self), ...parts);
  }

  /** Starts the new cluster, the `late` nodes last, and returns the distinct totals after one more increment. */
  async totals(late: string): Promise<readonly unknown[]> {
    const early = [...this.next.topology.nodes, 'client'].filter((node) => ![...late].includes(node));
    this.next.startAll(early, { name: 'new' }).startAll([...late], { name: 'new' });
    return [...new Set(await this.increment(this.next))];
  }
}

describe.each([
  ['groups that share a node', SIX, [value('east', on('abc')), value('west', on('cde'))], 'c', 'a'],
  ['groups that share no node', SIX, [value('east', on('abc')), value('west', on('def'))], 'ae', 'ab'],
  ['state machines that also run on non-members', SIX, [machine('east', 'abc'), machine('west', 'def', fastPaxos())], 'ad', 'a'],
  ['a local replica on every node', SIX, [value('all'), value('west', on('def'), localReplica())], 'af', 'a'],
  ['partitions', SIX, [partitions('own', 2, 'abc'), partitions('shared', { partitions: 4, logs: 2 }, 'def')], 'bd', 'd'],
  ['a witness', topology({ a: ALL, b: ALL, c: ['acceptor'] }), [value('all')], 'b', 'c'],
  ['a witness that is restored too', topology({ a: ALL, b: ALL, c: ['acceptor'] }), [value('all')], 'ca', 'c'],
  [
    'acceptors and learners on different nodes',
    topology({ a: ['acceptor'], b: ['acceptor'], c: ['acceptor'], d: ['proposer', 'leader', 'learner'], e: ['leader', 'learner'] }),
    [value('all')],
    'ea',
    'e',
  ],
])('a cluster with %s', (_, cluster, counters, enough, tooFew) => {
  test('is restored from a backup that a client has taken', async () => {
    const disaster = new Disaster(cluster, counters);
    await disaster.restore(enough, [await disaster.backup('client')]);
    expect(await disaster.totals(enough)).toEqual([2]);
  });

  test('is restored from its directories, after a restore onto too few nodes was refused', async () => {
    const disaster = new Disaster(cluster, counters);
    const copies = await disaster.directories();
    await expect(disaster.restore(tooFew, copies)).rejects.toMatchObject({ code: 'MISSING_ROLE' });
    await disaster.restore(enough, copies);
    expect(await disaster.totals(enough)).toEqual([2]);
    expect(disaster.next.log.filter((line) => line.includes('empty'))).toEqual([]);
  });
});

describe('a restore of groups on different nodes', () => {
  const [east, west] = [value('east', on('abc')), value('west', on('def'))];

  test('names the nodes that can take a group, and refuses a client or an unknown node', async () => {
    const disaster = new Disaster(SIX, [east, west]);
    const copies = [await disaster.backup('a')];
    await expect(disaster.restore('a', copies)).rejects.toThrow(/node a does not have the role learner in group west.*\(d, e, f\)/);
    await expect(disaster.restore('x', copies)).rejects.toMatchObject({ code: 'MISSING_ROLE' });
    await expect(disaster.restore('ax', copies)).rejects.toMatchObject({ code: 'BAD_OPTION' });
    await expect(disaster.restore('aa', copies)).rejects.toMatchObject({ code: 'BAD_OPTION' });
  });

  test('puts a group on its initial members again, after its replicas were moved', async () => {
    const moved = group('moved', multiPaxos(), counter, on('abc'));
    const disaster = new Disaster(SIX, [{ part: moved, increment: async (node) => [await node.of(moved).submit({ add: 1 }, DEADLINE)] }]);
    const change = { add: ['d'], remove: ['a'] };
    await disaster.old.settle(disaster.old.node('b').of(moved).changeMembers(change, DEADLINE));
    const copies = await disaster.directories(['b', 'd']);
    await expect(disaster.restore('d', copies)).rejects.toMatchObject({ code: 'MISSING_ROLE' });
    await disaster.restore('a', copies);
    expect(await disaster.totals('a')).toEqual([2]);
  });

  test('refuses directories of which none belongs to a member of some group', async () => {
    const disaster = new Disaster(SIX, [east, west]);
    await expect(disaster.restore('ad', await disaster.directories([...'abc']))).rejects.toMatchObject({
      code: 'NO_DATA',
      message: expect.stringContaining('group west'),
    });
  });

  test('refuses a backup that leaves out a group, unless another backup has it', async () => {
    const disaster = new Disaster(SIX, [east, west]);
    const ofEast = await disaster.backup('a', 'east');
    await expect(disaster.restore('ad', [ofEast])).rejects.toMatchObject({ code: 'NO_DATA' });
    await disaster.restore('ad', [ofEast, await disaster.old.settle(backupOf(disaster.old.node('a'), 'west'))]);
    expect(await disaster.totals('ad')).toEqual([2]);
  });

  test.each(['backup', 'directories'])('accepts a group that is newer than the %s, and warns that it starts empty', async (source) => {
    const old = new Disaster(SIX, [east]);
    const disaster = new Disaster(SIX, [east, west]);
    await disaster.restore('ad', source === 'backup' ? [await old.backup('a')] : await old.directories());
    expect(await disaster.totals('ad')).toEqual([2, 1]);
    expect(disaster.next.log).toContainEqual(expect.stringContaining('restored without data of group west'));
  });

  test.each(['ad', 'da'])('stops one of the nodes %s if the other runs without its restored data', async ([node = '', other = '']) => {
    const disaster = new Disaster(SIX, [east, west], true);
    const copies = [await disaster.backup('a')];
    await disaster.restore('ad', copies);
    const { next } = disaster;
    next.storages.delete(node);
    next.startAll([...SIX.nodes, 'client'], { name: 'new' }).run(5000);
    expect(next.failures).toMatchObject([{ code: 'HALF_RESTORED', message: expect.stringContaining(`node ${node} was`) }]);
    expect(next.node(other).status().state).toBe('failed');
    next.stop(...next.running);
    next.storages.clear();
    await disaster.restore('ad', copies);
    expect(await disaster.totals('ad')).toEqual([2]);
  });

  test('stops a node that meets one from another restore, and works once that is emptied', async () => {
    const disaster = new Disaster(SIX, [east], true);
    await disaster.restore('b', [await disaster.backup('a')]);
    await disaster.restore('a', [await disaster.backup('a')]);
    const { next } = disaster;
    next.startAll(SIX.nodes, { name: 'new' }).run(5000);
    expect(next.failures[0]).toMatchObject({ code: 'OTHER_CLUSTER', message: expect.stringContaining('restored separately') });
    next.stop(...next.running);
    next.storages.delete('b');
    expect(await disaster.totals('a')).toEqual([3]);
  });

  test('leaves no node that starts if it is interrupted, and can be repeated', async () => {
    const disaster = new Disaster(SIX, [east, west]);
    const copies = [await disaster.backup('a')];
    const onProgress = (progress: object): void => {
      if ('writing' in progress && progress.writing === 'west/acceptor') throw new Error('the power failed');
    };
    await expect(disaster.restore('ad', copies, { onProgress })).rejects.toThrow('the power failed');
    for (const node of 'ad') expect(() => disaster.next.start(node, { name: 'new' })).toThrow('its restore was interrupted');
    await disaster.restore('ad', copies);
    await expect(disaster.restore('bd', copies)).rejects.toMatchObject({ code: 'NOT_EMPTY' });
    expect(await disaster.totals('ad')).toEqual([2]);
  });
});

test.each([
  ['learner', ['acceptor']],
  ['acceptor', ['learner', 'proposer']],
])('a node that was restored with all roles refuses to start without the role %s', async (role, c) => {
  const disaster = new Disaster(topology({ a: ALL, b: ALL, c }), [value('all')]);
  await disaster.restore('c', [await disaster.backup('a')], { cluster: colocated([...'abc']) });
  expect(() => disaster.next.start('c', { name: 'new' })).toThrow(`was restored with the role ${role}, but starts without it`);
});

test('a restore with another number of partitions is refused', async () => {
  const disaster = new Disaster(SIX, [partitions('orders', 2, 'abc')]);
  const restoring = disaster.restore('a', [await disaster.backup('a')], {}, [partitions('orders', 4, 'abc')]);
  await expect(restoring).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
});
