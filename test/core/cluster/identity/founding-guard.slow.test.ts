import { backupCopy, colocated, group, initialMembers, MemoryStorage, memoryStorage, multiPaxos, restoreNode, topology } from '@synod/core';
import { from, lastValueFrom, toArray } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { counter, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { type StartOptions, VirtualCluster, type VirtualClusterOptions } from '../../../support/virtual-cluster.js';

/** A cluster that node a founds alone. */
class Grown extends VirtualCluster {
  constructor(options: VirtualClusterOptions = {}) {
    super({ topology: colocated(['a']), parts: [counters], mayFail: true, ...options });
  }

  /** Founds the cluster, adds 5 to its counter, and adds the given members. */
  grow(ids: readonly string[] = ['b', 'c'], options: StartOptions = {}): this {
    this.startAll();
    expect(this.add('a', 5)).toBe(5);
    for (const id of ids) {
      this.start(id, { ...options, join: ['a'] });
      this.change('a', { add: [id], force: true });
    }
    return this.run(1000);
  }

  change(at: string, changes: Parameters<ReturnType<Grown['node']>['members']['change$']>[0]): void {
    expect(this.outcome(this.node(at).members.change$(changes))).not.toBeInstanceOf(Error);
  }

  add(at: string, amount: number): unknown {
    return this.outcome(this.node(at).of(counters).submit$({ add: amount }));
  }

  /** Starts a node, and returns the error with which its start fails, if any. */
  tryStart(id: string, options?: StartOptions): unknown {
    return this.outcome(this.create(id, options).start$());
  }

  noVote(id: string, name = 'counters'): string | undefined {
    return this.node(id).status().groups[name]?.noVoteDiagnosis?.code;
  }
}

describe('a lone founder that has lost its data', () => {
  test.each([0, 7_300])('rejoins its grown cluster after %i ms, and serves no empty state meanwhile', (downMs) => {
    const cluster = new Grown().grow();
    cluster.run(5000).wipe('a').run(downMs);
    expect(cluster.tryStart('a')).toBeUndefined();
    expect(cluster.add('a', 1)).toBe(6);
    expect(cluster.noVote('a')).toBe('DATA_REPLACED');
    expect(cluster.node('a').status().identity).toBe(cluster.node('b').status().identity);
    cluster.change('b', { replace: ['a'] });
    expect(cluster.crash('b').add('a', 1)).toBe(7);
  });

  test.each([0, 1, 20, 60])('can be replaced after a crash %i events into its first run', (events) => {
    const cluster = new Grown().grow().run(5000).wipe('a');
    const node = cluster.create('a');
    follow(node.start$());
    while (node.status().state !== 'running') cluster.scheduler.step();
    for (let i = 0; i < events; i++) cluster.scheduler.step();
    cluster.crash('a').start('a');
    cluster.run(3000).change('b', { replace: ['a'] });
    expect(cluster.crash('b').add('a', 1)).toBe(6);
  });

  test('is called every second, however long it has been down', () => {
    const cluster = new Grown().grow().wipe('a').run(610_000);
    const lookUps = vi.spyOn(cluster.memoryNetwork, 'find');
    for (let second = 0; second < 12; second++) {
      lookUps.mockClear();
      cluster.run(1100);
      expect(lookUps).toHaveBeenCalledWith('a');
    }
  });

  test('does not found a cluster at its next start either, while the others are down', () => {
    const cluster = new Grown().grow().wipe('a');
    cluster.tryStart('a');
    cluster.crash('b', 'c').run(100).restart('a');
    expect(cluster.run(3000).add('a', 1)).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('keeps waiting while a caller does not receive its requests', () => {
    const cluster = new Grown().grow().wipe('a');
    cluster.network.sever([
      ['a', 'b'],
      ['a', 'c'],
    ]);
    const node = cluster.start('a');
    expect(cluster.run(15_000).node('a').status().state).toBe('starting');
    cluster.network.heal();
    cluster.runUntil(() => node.status().state === 'running');
    expect(cluster.add('a', 1)).toBe(6);
  });

  test('asks its seeds, which no longer call it once it was removed', () => {
    const cluster = new Grown().grow(['b', 'c', 'd']);
    cluster.change('b', { remove: ['a'] });
    cluster.wipe('a');
    expect(cluster.tryStart('a', { seeds: ['nowhere', 'a', 'c'] })).toBeUndefined();
    expect(cluster.add('a', 1)).toBe(6);
    expect(cluster.noVote('a')).toBe('NOT_YET_MEMBER');
  });

  test('does not start beside the non-voting members of its cluster', () => {
    const cluster = new Grown({ topology: topology({ a: ['*'], b: ['proposer', 'learner'] }) }).grow([]).wipe('a');
    expect(cluster.tryStart('a')).toMatchObject({ code: 'OTHER_CLUSTER', message: expect.stringContaining('it is the only voter') });
  });

  test('does not start on a restored backup beside its cluster', async () => {
    const cluster = new Grown().grow();
    const bytes = await cluster.settle(lastValueFrom(from(cluster.node('a').backup()).pipe(toArray())));
    const restore = async (): Promise<void> => {
      const storage = new MemoryStorage();
      const options = { self: 'a', name: 'restored', cluster: cluster.topology, confirmFounders: true };
      await restoreNode(options, [backupCopy('backup', () => bytes)], memoryStorage(storage), counters);
      cluster.storages.set('a', storage);
    };
    for (const id of ['a', 'b', 'c']) cluster.wipe(id);
    await restore();
    cluster.start('a', { name: 'restored' });
    for (const id of ['b', 'c']) {
      cluster.start(id, { name: 'restored', join: ['a'] });
      cluster.change('a', { add: [id], force: true });
    }
    cluster.wipe('a');
    await restore();
    expect(cluster.tryStart('a')).toMatchObject({ code: 'OTHER_CLUSTER' });
    expect(cluster.add('b', 1)).toBe(6);
  });

  test('does not found a group again that began on it alone', () => {
    const solo = group('solo', multiPaxos(), counter, initialMembers(['a']));
    const cluster = new Grown({ topology: colocated(['a', 'b', 'c']), parts: [counters, solo] }).grow([]);
    expect(cluster.outcome(cluster.node('a').of(solo).submit$({ add: 7 }))).toBe(7);
    for (const id of ['b', 'c'])
      cluster.outcome(
        cluster
          .node('a')
          .of(solo)
          .changeMembers$({ add: [id], force: true }),
      );
    cluster.run(1000).wipe('a').isolate('a');
    cluster.start('a');
    expect(cluster.run(900).node('a').status().groups.solo?.leader).toBeUndefined();
    cluster.network.heal();
    cluster.runUntil(() => cluster.running.includes('a'));
    expect(cluster.outcome(cluster.node('a').of(solo).submit$({ add: 1 }))).toBe(8);
  });
});

test('several founders that have all lost their data ask their seeds', () => {
  const cluster = new Grown({ topology: colocated(['a', 'b']) }).grow(['c', 'd', 'e']);
  cluster.wipe('a').wipe('b');
  for (const id of ['a', 'b']) cluster.start(id, { seeds: ['c'] });
  expect(cluster.run(3000).add('a', 1)).toBe(6);
});

describe('a first start', () => {
  test('waits two seconds if the node may have callers, and later starts do not', () => {
    const cluster = new Grown();
    cluster.tryStart('a', { seeds: ['b'] });
    expect(cluster.scheduler.now()).toBe(2000);
    expect(cluster.run(100).restart('a').status().state).toBe('running');
  });

  test('does not wait on a memory network that the node has not been on', () => {
    expect(new Grown().start('a').status().state).toBe('running');
  });

  test('ignores nodes that are waiting to join, and clients of an earlier cluster', () => {
    const cluster = new Grown().grow([]);
    cluster.start('client');
    cluster
      .run(1000)
      .wipe('a')
      .start('b', { join: ['a'] });
    expect(cluster.tryStart('a', { seeds: ['b', 'client'] })).toBeUndefined();
    cluster.run(3000).change('a', { add: ['b'], force: true });
    expect(cluster.add('b', 1)).toBe(1);
  });

  test('rejects invalid seeds', () => {
    expect(() => new Grown().start('a', { seeds: 'b' as never })).toThrow('"seeds" is "b"');
    expect(new Grown().tryStart('a', { seeds: ['no such address'] })).toMatchObject({ code: 'BAD_ADDRESS' });
  });

  test('can be stopped while it waits', () => {
    const cluster = new Grown();
    const started = follow(cluster.create('a', { seeds: ['b'] }).start$());
    cluster.run(500).stop('a').run(5000);
    expect([started.completed, cluster.node('a').status().state]).toEqual([true, 'stopped']);
    expect([...cluster.memoryNetwork.transports]).toEqual([]);
  });
});
