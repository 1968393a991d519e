import { ConfigurationError, multiPaxos, partitioned, state } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const GROUPS = 12;
const IDS = ['a', 'b', 'c'];
const KEYS = Array.from({ length: 200 }, (_, i) => `customer ${i}`);

const orders = (groups = GROUPS, name = 'orders') =>
  partitioned(
    name,
    groups,
    multiPaxos(),
    state({
      initial: {} as Record<string, number>,
      apply: (items, { customer, add }: { customer: string; add: number }) => {
        items[customer] = (items[customer] ?? 0) + add;
        return items[customer];
      },
      read: (items, customer: string) => items[customer] ?? 0,
    }),
  );

/** Three nodes in virtual time. */
const setUp = () => {
  const handle = orders();
  const cluster = new VirtualCluster({ parts: [handle] }).startAll().run(3000);
  /** How many groups each node leads, as `witness` sees it. */
  const leaderCounts = (witness: string) => {
    const counts: Record<string, number> = {};
    for (const { leader = 'nobody' } of Object.values(cluster.node(witness).status().groups)) counts[leader] = (counts[leader] ?? 0) + 1;
    return counts;
  };
  return { cluster, handle, leaderCounts };
};

describe('partitioned groups', () => {
  test('refuse a key that is not a string before anything is sent', async () => {
    const { cluster, handle } = setUp();
    const client = cluster.node('a').of(handle);
    const submit = client.submit as (...given: unknown[]) => Promise<unknown>;
    await expect(submit({ customer: 'ada', add: 1 })).rejects.toMatchObject({
      code: 'BAD_KEY',
      message: expect.stringMatching(/^the key is an object/),
    });
    await expect(submit(5, { customer: 'ada', add: 1 })).rejects.toMatchObject({ code: 'BAD_KEY' });
    expect(() => client.at(undefined as never)).toThrow('the key is missing');
  });

  test('route each key to the same group on every node, and use all groups', () => {
    const { cluster, handle } = setUp();
    const [a, b] = [cluster.node('a'), cluster.node('b')];
    const submitted = KEYS.map((customer, i) => follow(a.of(handle).submit$(customer, { customer, add: i })));
    cluster.run(1000);
    expect(submitted.map(({ value }) => value)).toEqual(KEYS.map((_, i) => i));
    const read = KEYS.map((customer) => follow(b.of(handle).query$(customer, customer)));
    const each = b.of(handle).all.map((client) => follow(client.query$('customer 7')));
    cluster.run(1000);
    expect(read.map(({ value }) => value)).toEqual(KEYS.map((_, i) => i));
    // One group has that key, and the others do not.
    expect(each.map(({ value }) => value).sort()).toEqual([...Array(GROUPS - 1).fill(0), 7]);
    expect(new Set(KEYS.map((key) => a.of(handle).at(key))).size).toBe(GROUPS);
  });

  test('spread their leaders evenly over the nodes, also after a node restarts', () => {
    const { cluster, leaderCounts } = setUp();
    const even = { a: GROUPS / 3, b: GROUPS / 3, c: GROUPS / 3 };
    // The leader of a quiescent group transfers leadership to the preferred node, once that node has executed everything.
    const rebalanceMs = 15_000;
    cluster.run(rebalanceMs);
    expect(leaderCounts('a')).toEqual(even);
    cluster.stop('c');
    cluster.run(rebalanceMs);
    expect(leaderCounts('a')).toEqual({ a: GROUPS / 2, b: GROUPS / 2 });
    cluster.start('c');
    cluster.run(rebalanceMs);
    expect(leaderCounts('a')).toEqual(even);
  });

  test('hold one election each, on the preferred node, when nodes start one by one', () => {
    const cluster = new VirtualCluster({ parts: [orders()] });
    const leaderCounts = IDS.map((self) => {
      const node = cluster.create(self);
      let count = 0;
      node.events$.subscribe(({ event }) => {
        if (event === 'leading') count++;
      });
      follow(node.start$());
      cluster.run(700);
      return () => count;
    });
    cluster.run(10_000);
    expect(leaderCounts.map((count) => count())).toEqual(IDS.map(() => GROUPS / IDS.length));
  });

  test('refuse to start with another number of groups, or another name', () => {
    const { cluster } = setUp();
    cluster.stop('c');
    expect(() => cluster.start('c', { parts: [orders(GROUPS + 1)] })).toThrow(expect.objectContaining({ code: 'CHANGED_PARTITIONS' }));
    expect(() => cluster.start('c', { parts: [orders(GROUPS, 'other')] })).toThrow(expect.objectContaining({ code: 'RENAMED_GROUP' }));
  });

  test('refuse an invalid number of groups', () => {
    for (const groups of [0, 1.5, -1, 20_000]) expect(() => orders(groups)).toThrow(ConfigurationError);
  });
});
