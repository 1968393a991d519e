import {
  type ChangeProgress,
  counts,
  type Group,
  group,
  initialMembers,
  type MemberChanges,
  multiPaxos,
  type Part,
  partitioned,
  register,
} from '@synod/core';
import type { Observable } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { counterAt } from '../../../support/counters.js';
import { type Followed, follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const logNamed = (name: string, ...parts: Part[]) => group(name, multiPaxos(), counterAt('nobody'), ...parts);
const orders = logNamed('orders');
const invoices = logNamed('invoices');
const flags = group('flags', register<string>());

/** A cluster that began with a, b and c, where each node may run another program. */
class Deployment extends VirtualCluster {
  static of(...parts: Part[]): Deployment {
    return new Deployment().deploy(['a', 'b', 'c'], ...parts);
  }

  /** Starts or restarts these nodes with a program, one at a time. */
  deploy(ids: readonly string[], ...parts: Part[]): this {
    for (const id of ids) {
      this.restart(id, this.topology.nodes.includes(id) ? { parts } : { parts, join: ['c'] });
      this.run(500);
    }
    return this.run(2000);
  }

  client(id: string, ...parts: Part[]): this {
    this.start(id, { parts, join: ['c'], isClient: true });
    return this.run(500);
  }

  members(self: string, name: string): readonly string[] | undefined {
    return this.node(self).status().groups[name]?.members;
  }

  begin(self: string, changes: MemberChanges, deadline = 60_000): Followed<ChangeProgress> {
    return follow(this.node(self).members.change$(changes, { deadline }));
  }

  /** 'done', or the error. */
  change(self: string, changes: MemberChanges, deadline?: number): unknown {
    return this.finish(this.begin(self, changes, deadline));
  }

  /** Advances time until a change ends. Returns 'done', or the error. */
  finish(change: Followed<unknown>): unknown {
    this.runUntil(() => change.completed || change.error !== undefined, 70_000, 100);
    return change.error ?? 'done';
  }

  call<Client, T>(self: string, of: Group<Client>, call$: (client: Client) => Observable<T>): unknown {
    return this.outcome(call$(this.node(self).of(of)));
  }

  increment(self: string, log: typeof orders): unknown {
    return this.call(self, log, (client) => client.submit$({ add: 1 }, { deadline: 15_000 }));
  }
}

describe('a membership change through a client that has one of several groups', () => {
  test('moves all of them, partitions included', () => {
    const shards = partitioned('shards', 2, multiPaxos(), counterAt('nobody'));
    const program = [orders, invoices, shards];
    const cluster = Deployment.of(...program).client('shop', orders);
    expect(cluster.increment('a', invoices)).toBe(1);
    for (const [comes, goes] of [
      ['d', 'a'],
      ['e', 'b'],
    ] as const) {
      cluster.deploy([comes], ...program);
      expect(cluster.change('shop', { add: [comes] })).toBe('done');
      expect(cluster.change('shop', { remove: [goes] })).toBe('done');
      cluster.stop(goes);
    }
    expect(cluster.increment('e', invoices)).toBe(2);
    const groups = Object.values(cluster.node('e').status().groups);
    expect(groups.map(({ members }) => members)).toEqual(new Array(4).fill(['c', 'd', 'e']));
  });

  test('forwards roles and quorums, and returns the refusal of a group that the client does not have', () => {
    const cluster = Deployment.of(orders, invoices).deploy(['d'], orders, invoices).client('shop', invoices);
    expect(cluster.change('shop', { add: ['d'], roles: { d: ['learner'] }, quorums: counts({ phase1: 3, phase2: 1 }) })).toBe('done');
    cluster.run(1000);
    expect(cluster.node('a').members.list().at(-1)).toMatchObject({ node: 'd', roles: ['learner'] });
    // Two voters cannot form a quorum of three.
    expect(cluster.change('shop', { remove: ['b'] })).toMatchObject({ code: 'CHANGE_REFUSED', group: 'orders' });
  });

  test('is refused before any group changes if a group that it does not have cannot follow', () => {
    const cluster = Deployment.of(orders, invoices, flags).client('shop', orders);
    expect(cluster.change('shop', { remove: ['a'] })).toMatchObject({ code: 'FIXED_MEMBERS', group: 'flags' });
    expect(cluster.members('a', 'orders')).toEqual(['a', 'b', 'c']);
  });

  test.each(['a', 'b', 'c'])('continues through another node if %s stops', (stops) => {
    const cluster = Deployment.of(orders, invoices).client('shop', invoices);
    const change = cluster.begin('shop', { add: ['d'] });
    cluster.run(1000);
    expect(change.value).toMatchObject({ group: 'orders', waitsFor: expect.stringContaining('d has not contacted') });
    cluster.deploy([stops], orders, invoices).deploy(['d'], orders, invoices);
    expect(cluster.finish(change)).toBe('done');
    expect(cluster.members('d', 'orders')).toEqual(['a', 'b', 'c', 'd']);
  });

  test('can be repeated at once after a timeout, also with another change', () => {
    const cluster = Deployment.of(orders, invoices).client('shop', invoices);
    expect(cluster.change('shop', { add: ['typo'] }, 1500)).toMatchObject({
      code: 'UNAVAILABLE',
      group: 'orders',
      message: expect.stringContaining('typo has not contacted'),
    });
    expect(cluster.change('shop', { remove: ['b'] })).toBe('done');
  });

  test('does not start while too few members respond to list their groups', () => {
    const cluster = Deployment.of(orders, invoices).client('shop', orders).stop('a', 'b');
    expect(cluster.change('shop', { remove: ['a'] }, 3000)).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('a, b must answer'),
    });
  });

  test('ends when the client stops', () => {
    const cluster = Deployment.of(orders, invoices).client('shop', invoices);
    const change = cluster.begin('shop', { add: ['d'] });
    cluster.run(1000).stop('shop');
    expect(cluster.finish(change)).toMatchObject({ name: 'StoppedError' });
  });
});

describe('a group that runs on some nodes only', () => {
  const withLocal = (...hosts: string[]) => {
    const local = logNamed('local', initialMembers(hosts));
    const others = ['a', 'b', 'c'].filter((node) => !hosts.includes(node));
    return { local, cluster: new Deployment().deploy(others, orders).deploy(hosts, orders, local) };
  };

  test('adds only the new nodes that run it, whichever node coordinates the change', () => {
    const { local, cluster } = withLocal('b', 'c');
    expect(cluster.increment('b', local)).toBe(1);
    cluster.deploy(['d'], orders).deploy(['e'], orders, local);
    for (const change of [{ add: ['d'] }, { add: ['e'] }, { remove: ['b'] }]) expect(cluster.change('a', change)).toBe('done');
    cluster.stop('b');
    expect(cluster.increment('e', local)).toBe(2);
    expect([cluster.members('e', 'local'), cluster.members('e', 'orders')]).toEqual([
      ['c', 'e'],
      ['a', 'c', 'd', 'e'],
    ]);
  });

  test('does not wait for a newcomer that starts after the change has begun, and does not run it', () => {
    const { cluster } = withLocal('b', 'c');
    const change = cluster.begin('a', { add: ['d'] });
    cluster.run(1000).deploy(['d'], orders);
    expect(cluster.finish(change)).toBe('done');
    expect([cluster.members('b', 'local'), cluster.members('b', 'orders')]).toEqual([
      ['b', 'c'],
      ['a', 'b', 'c', 'd'],
    ]);
  });

  test('does not add a replaced node that never ran it', () => {
    const { cluster } = withLocal('b', 'c');
    cluster.wipe('a').deploy(['a'], orders);
    expect(cluster.change('b', { replace: ['a'] })).toBe('done');
    expect(cluster.members('b', 'local')).toEqual(['b', 'c']);
  });

  test('prevents the removal of its last node', () => {
    const { cluster } = withLocal('c');
    expect(cluster.change('a', { remove: ['c'] })).toMatchObject({ code: 'CHANGE_REFUSED', group: 'local' });
    expect(cluster.members('a', 'orders')).toEqual(['a', 'b', 'c']);
  });

  test('blocks a change while its nodes are down, also after restarts, unless the change is forced', () => {
    const { cluster } = withLocal('c');
    cluster.stop('c').deploy(['a', 'b'], orders);
    expect(cluster.change('a', { remove: ['c'] }, 3000)).toMatchObject({ code: 'UNAVAILABLE', group: 'local' });
    expect(cluster.change('a', { remove: ['c'], force: true })).toBe('done');
  });
});

describe('during a rollout', () => {
  test('a change includes a group that is deployed while it waits', () => {
    const cluster = Deployment.of(orders).client('shop', orders);
    const change = cluster.begin('shop', { add: ['d'] });
    cluster.deploy(['a', 'd'], orders, invoices).run(5000);
    expect(cluster.members('a', 'orders')).toEqual(['a', 'b', 'c', 'd']);
    expect(change).toMatchObject({ completed: false, value: { group: 'invoices' } });
    cluster.deploy(['b', 'c'], orders, invoices);
    expect(cluster.finish(change)).toBe('done');
    expect(cluster.members('d', 'invoices')).toEqual(['a', 'b', 'c', 'd']);
  });

  test('a change waits for a newcomer that has an older program', () => {
    const cluster = Deployment.of(orders, invoices).deploy(['d'], orders);
    const change = cluster.begin('d', { add: ['d'] });
    cluster.run(2000);
    expect(change.value).toEqual({ group: 'invoices', waitsFor: expect.stringContaining('missing from the program of d') });
    expect(cluster.members('a', 'orders')).toEqual(['a', 'b', 'c']);
  });

  test('a change waits until every leader has a new register, which then follows', () => {
    const cluster = Deployment.of(orders).deploy(['a'], orders, flags);
    const change = cluster.begin('b', { remove: ['c'] });
    cluster.run(2000);
    expect(change.value).toMatchObject({ group: 'flags' });
    cluster.deploy(['c'], orders, flags).stop('b').deploy(['b'], orders, flags);
    expect(cluster.change('b', { remove: ['c'] })).toBe('done');
    expect(cluster.run(1000).members('a', 'flags')).toEqual(['a', 'b']);
  });

  test('a retired group does not block a change, even if a dead node had it last', () => {
    const cluster = Deployment.of(orders, invoices).stop('c').deploy(['a', 'b'], orders);
    expect(cluster.change('a', { remove: ['c'] })).toBe('done');
  });
});

describe('a register', () => {
  const owner = (cluster: Deployment, self: string): unknown =>
    cluster.call(self, flags, (client) => client.read$('owner', { deadline: 15_000 }));
  const afterOneChange = (): Deployment => {
    const cluster = Deployment.of(orders, flags).deploy(['d'], orders, flags);
    cluster.call('a', flags, (client) => client.setOnce$('owner', 'ada'));
    expect(cluster.change('a', { add: ['d'] })).toBe('done');
    return cluster;
  };
  const later = logNamed('later', initialMembers(['a', 'b', 'c', 'd']));

  test('keeps following its log after a second log is deployed, also on a node that lost its disk', () => {
    const cluster = afterOneChange().deploy(['a', 'b', 'c', 'd'], later, orders, flags);
    expect(owner(cluster, 'a')).toMatchObject({ value: 'ada' });
    cluster.wipe('b').deploy(['b'], later, orders, flags);
    for (const change of [{ replace: ['b'] }, { remove: ['a'] }, { remove: ['c'] }]) expect(cluster.change('d', change)).toBe('done');
    expect(owner(cluster.stop('a', 'c'), 'b')).toMatchObject({ value: 'ada' });
  });

  test('serves, and asks for membersOf, if the second log comes before the first change', () => {
    const cluster = Deployment.of(orders, flags);
    cluster.call('a', flags, (client) => client.setOnce$('owner', 'ada'));
    cluster.deploy(['a', 'b', 'c'], orders, flags, invoices);
    expect(owner(cluster, 'b')).toMatchObject({ value: 'ada' });
    expect(cluster.log.join('\n')).toContain('group flags needs membersOf: "orders"');
    expect(cluster.change('a', { remove: ['c'] })).toMatchObject({ code: 'FIXED_MEMBERS', group: 'flags' });
  });

  test.each([
    ['without its log', [later, flags]],
    ['with another log', [orders, later, group('flags', register({ membersOf: 'later' }))]],
  ])('does not start %s', (_, program) => {
    const cluster = afterOneChange();
    // Otherwise, the node refuses `later` as a new name of `orders`.
    vi.stubEnv('SYNOD_RETIRED_GROUPS', 'orders');
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(() => cluster.deploy(['a'], ...program)).toThrow(expect.objectContaining({ code: 'CANNOT_FOLLOW' }));
    expect(owner(cluster.deploy(['a'], orders, flags), 'a')).toMatchObject({ value: 'ada' });
  });

  test('that was added after the first membership change refuses a change that it cannot follow', () => {
    const cluster = Deployment.of(orders).deploy(['d'], orders);
    expect(cluster.change('a', { add: ['d'] })).toBe('done');
    cluster.deploy(['a', 'b', 'c', 'd'], orders, group('flags', register(), initialMembers(['a', 'b', 'c'])));
    expect(cluster.log.join('\n')).toContain('group flags cannot follow group orders');
    expect(cluster.change('a', { remove: ['b'] })).toMatchObject({ code: 'FIXED_MEMBERS', group: 'flags' });
    expect(cluster.change('a', { remove: ['d'] })).toBe('done');
  });
});
