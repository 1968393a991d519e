import {
  autoJoin,
  backupCopy,
  colocated,
  group,
  initialMembers,
  type MemberChanges,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Part,
  register,
  restoreNode,
} from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { whyNotReady } from '@synod/operator';
import { from, lastValueFrom, toArray } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findingsOf } from '../../../../packages/operator/src/diagnosis/diagnosis.js';
import { viewOf } from '../../../../packages/operator/src/view/cluster-view.js';
import type { StatusResult } from '../../../../packages/operator/src/view/status-result.js';
import { counter, counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const orders = group('orders', multiPaxos(), counter);

/** A cluster whose members have changed before a release adds a group. */
class Changed extends VirtualCluster {
  constructor(
    founders: string,
    private readonly common: readonly Part[] = [counters],
  ) {
    super({ topology: colocated([...founders]), parts: common });
    this.startAll();
  }

  change(at: string, changes: MemberChanges): this {
    for (const id of changes.add ?? []) this.start(id, { join: [at] });
    expect(this.outcome(this.node(at).members.change$({ ...changes, force: true }, { deadline: 60_000 }))).not.toBeInstanceOf(Error);
    return this.run(1000).crash(...(changes.remove ?? []));
  }

  /** Restarts the nodes one at a time with further groups, and waits until each is ready. */
  deploy(ids: string, ...groups: readonly Part[]): this {
    for (const id of ids) {
      this.restart(id, { ...(!this.topology.nodes.includes(id) && { join: this.running }), parts: [...this.common, ...groups] });
      this.run(1500).runUntil(() => whyNotReady(this.node(id).status()) === undefined, 30_000, 100);
    }
    return this;
  }

  add(at: string, to = orders, deadline = 20_000): unknown {
    return this.outcome(this.node(at).of(to).submit$({ add: 1 }, { deadline }));
  }

  get findings() {
    const answers = this.running.map((id) => {
      const members = { list: this.node(id).members.list(), leaving: [] };
      return { place: { text: id }, status: { ...this.node(id).status(), members, lately: {}, warnings: [], events: [] } };
    });
    return findingsOf(viewOf(answers as unknown as StatusResult[])).filter(({ weight }) => weight !== 'note');
  }

  membersOf(at: string, name = 'orders'): string {
    return this.node(at).status().groups[name]!.members!.toSorted().join('');
  }
}

const grown = (common?: readonly Part[]) => new Changed('a', common).change('a', { add: ['b'] }).change('a', { add: ['c'] });

test.each([
  ['abc', [counters]],
  ['cba', [counters]],
  ['bac', [counters, autoJoin()]],
])('a group that is added to a grown cluster survives the loss of the founder (order %s, case %#)', (order, common) => {
  const cluster = grown(common).deploy(order.slice(0, 2), orders);
  expect(cluster.add(order[0]!, orders, 3000)).toMatchObject({ code: 'UNAVAILABLE' });
  expect(cluster.deploy(order[2]!, orders).add('b')).toBe(1);
  expect(cluster.run(3000).running.map((id) => whyNotReady(cluster.node(id).status()))).toEqual([undefined, undefined, undefined]);
  expect(cluster.node('a').status().groups.orders).toMatchObject({ admitted: true, onRecord: true });
  expect([cluster.membersOf('a'), cluster.wipe('a').add('c')]).toEqual(['abc', 2]);
});

test.each([multiPaxos, fastPaxos])('a group starts after all founders were replaced, and follows later changes (%#)', (protocol) => {
  const added = group('orders', protocol(), counter) as typeof orders;
  const cluster = new Changed('abc');
  for (const [old, next] of ['ad', 'be']) cluster.change('c', { add: [next!], remove: [old!] });
  cluster.change('d', { add: ['f'], remove: ['c'] }).deploy('def', added);
  expect([cluster.add('e', added), cluster.membersOf('e')]).toEqual([1, 'def']);
  cluster.change('d', { remove: ['f'] }).deploy('de', added);
  expect([cluster.add('e', added), cluster.membersOf('e')]).toEqual([2, 'de']);
  cluster.start('web', { isClient: true, join: ['d'], parts: [added] });
  expect(cluster.run(1000).add('web', added)).toBe(3);
});

test('a new group keeps the roles of the members, and a second release starts another one', () => {
  const cluster = grown().change('a', { add: ['w'], roles: { w: ['acceptor'] } });
  const early = group('audit', multiPaxos(), counter);
  expect(cluster.deploy('abcw', early).add('b', early)).toBe(1);
  expect(cluster.deploy('wcba', early, orders).add('b')).toBe(1);
  expect(cluster.node('b').members.list()).toContainEqual(expect.objectContaining({ node: 'w', roles: ['acceptor'] }));
});

test('a new group names a member that is down, and starts once that is removed', () => {
  const cluster = grown()
    .change('a', { add: ['d'] })
    .crash('d')
    .deploy('abc', orders)
    .run(15_000);
  expect(cluster.node('b').status().groups.orders?.obstacle).toContain('Deploy it on d, and start or remove');
  expect([cluster.change('b', { remove: ['d'] }).add('b'), cluster.membersOf('b')]).toEqual([1, 'abc']);
});

test('a group that has formed on the founder is never started again, and synod why names the command that extends it', () => {
  const cluster = new Changed('a').deploy('a', orders);
  expect(cluster.add('a')).toBe(1);
  for (const id of 'bc') {
    cluster.start(id, { join: ['a'] });
    cluster.outcome(
      cluster
        .node('a')
        .of(counters)
        .changeMembers$({ add: [id], force: true }),
    );
  }
  cluster.crash('a');
  for (const id of 'bc') cluster.restart(id, { join: ['a'], parts: [counters, orders] });
  expect(cluster.add('b')).toMatchObject({ code: 'UNAVAILABLE' });
  cluster.start('a');
  expect([cluster.run(15_000).add('b'), cluster.membersOf('b')]).toEqual([2, 'a']);
  expect(cluster.findings).toMatchObject([
    { code: 'MISSING_VOTERS', groups: ['orders'], advice: expect.stringContaining('members add b') },
  ]);
  for (const id of 'bc') cluster.outcome(cluster.node('a').members.change$({ add: [id], force: true }));
  expect([cluster.run(3000).findings, cluster.membersOf('b')]).toEqual([[], 'abc']);
});

test('a register is refused on the founder of a grown cluster, and serves on the members that the error lists', () => {
  const cluster = grown();
  expect(() => cluster.deploy('ba', group('keys', register()))).toThrow(
    expect.objectContaining({ code: 'MISSING_VOTERS', message: expect.stringContaining("initialMembers(['a', 'b', 'c'])") }),
  );
  const keys = group('keys', register(), initialMembers(['a', 'b', 'c']));
  expect(cluster.deploy('abc', keys).run(15_000).findings).toEqual([]);
});

test('the only group of a grown cluster is not replaced by one that starts on the founder', () => {
  vi.stubEnv('SYNOD_RETIRED_GROUPS', counters.name);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => grown().restart('a', { parts: [orders] })).toThrow(expect.objectContaining({ code: 'MISSING_VOTERS' }));
});

test('a new group waits while the members would ask different logs to start it', () => {
  const early = group('audit', multiPaxos(), counter);
  const cluster = grown([counters, early]).deploy('ab', orders);
  vi.stubEnv('SYNOD_RETIRED_GROUPS', 'audit');
  onTestFinished(() => void vi.unstubAllEnvs());
  const retire = (id: string) => cluster.restart(id, { ...(id !== 'a' && { join: cluster.running }), parts: [counters, orders] });
  retire('c');
  expect(cluster.add('a')).toMatchObject({ code: 'UNAVAILABLE' });
  for (const id of 'ab') retire(id);
  expect([cluster.add('a'), cluster.membersOf('a')]).toEqual([1, 'abc']);
});

/** Backs up a cluster, and returns a function that restores the first of the given nodes. */
const restorerOf = async (cluster: Changed, ...parts: readonly Part[]) => {
  const bytes = await cluster.settle(lastValueFrom(from(cluster.node('b').backup()).pipe(toArray())));
  return (nodes: string, options = {}, storage = new MemoryStorage()) =>
    restoreNode(
      { self: nodes[0]!, name: 'new', cluster: colocated([...nodes]), ...options },
      [backupCopy('backup', () => bytes)],
      memoryStorage(storage),
      ...parts,
    );
};

const replaced = (common?: readonly Part[]) => new Changed('abc', common).change('b', { add: ['d'], remove: ['a'] });

test.each([
  ['grown', grown, 'a', 'abc'],
  ['shrunk', () => new Changed('abc').change('a', { remove: ['c'] }), 'abc', 'ab'],
  ['replaced', replaced, 'abc', 'bcd'],
])(
  'a %s cluster is restored on its founders only if that is confirmed, and serves on the listed members',
  async (_, open, founders, members) => {
    const cluster = open();
    expect(cluster.add('b', counters)).toBe(1);
    const restore = await restorerOf(cluster, counters);
    const storage = new MemoryStorage();
    await expect(restore(founders, {}, storage)).rejects.toMatchObject({
      code: 'NOT_CONFIRMED',
      message: expect.stringContaining(`SYNOD_PEERS=${[...members]} with`),
    });
    for (const restored of [await restore('xyz'), await restore(founders, { confirmFounders: true })])
      expect(restored.cluster).toBe('synod');

    await restore(members, {}, storage);
    const next = new VirtualCluster({ topology: colocated([...members]), parts: [counters], seed: 2 });
    next.storages.set(members[0]!, storage);
    next.startAll(undefined, { name: 'new' });
    expect(next.outcome(next.node('b').of(counters).submit$({ add: 1 }, { deadline: 20_000 }))).toBe(2);
  },
);

test('automatic joining permits a restore on the founders only if all of them still vote', async () => {
  const options = { membersRejoin: true };
  await expect((await restorerOf(grown(), counters))('a', options)).resolves.toMatchObject({ cluster: 'synod' });
  await expect((await restorerOf(replaced(), counters))('abc', options)).rejects.toThrow('its first start would wait for a.');
});

test('a cluster whose voters are its founders again is restored on them', async () => {
  const cluster = new Changed('abc').change('a', { add: ['d'] }).change('a', { remove: ['d'] });
  await expect((await restorerOf(cluster, counters))('abc')).resolves.toMatchObject({ cluster: 'synod' });
});

test('the members that a refused restore lists include the removed initial members of a placed group', async () => {
  const parts = [counters, group('orders', multiPaxos(), counter, initialMembers([...'abc']))];
  const restore = await restorerOf(replaced(parts), ...parts);
  await expect(restore('bca')).rejects.toThrow(/SYNOD_PEERS=b,c,d,a=HOST:PORT with.* so a must run too/);
  await expect(restore('bcda')).resolves.toMatchObject({ cluster: 'synod' });
});
