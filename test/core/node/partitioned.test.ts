import {
  ConfigurationError,
  colocated,
  createNode,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  partitioned,
  state,
} from '@synod/core';
import { describe, expect, test } from 'vitest';
import { Cluster, follow } from './cluster.js';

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
      query: (items, customer: string) => items[customer] ?? 0,
    }),
  );

/** Three nodes in virtual time. */
const setUp = () => {
  const cluster = new Cluster();
  const network = new MemoryNetwork();
  const handle = orders();
  const storages = new Map(IDS.map((id) => [id, new MemoryStorage()]));
  const start = (self: string, part = handle, seed = self.charCodeAt(0)) => {
    const storage = memoryStorage(storages.get(self) as MemoryStorage);
    const node = createNode({ self, cluster: colocated(IDS) }, cluster.time(seed), memoryTransport(network), storage, part);
    const started = follow(node.start$());
    return { node, started };
  };
  const nodes = new Map(IDS.map((id) => [id, start(id).node]));
  cluster.run(5000);
  /** How many groups each node leads, as `witness` sees it. */
  const led = (witness: string) => {
    const counts: Record<string, number> = {};
    for (const { leader = 'nobody' } of Object.values(nodes.get(witness)?.status().groups ?? {}))
      counts[leader] = (counts[leader] ?? 0) + 1;
    return counts;
  };
  return { cluster, handle, nodes, start, led };
};

describe('keys that are divided among groups', () => {
  test('must be strings: any other first argument is refused before anything is sent', async () => {
    const { nodes, handle } = setUp();
    const client = nodes.get('a')!.of(handle);
    const submit = client.submit as (...given: unknown[]) => Promise<unknown>;
    await expect(submit({ customer: 'ada', add: 1 })).rejects.toMatchObject({
      code: 'BAD_KEY',
      message: expect.stringMatching(/^the key is an object/),
    });
    await expect(submit(5, { customer: 'ada', add: 1 })).rejects.toMatchObject({ code: 'BAD_KEY' });
    expect(() => client.at(undefined as never)).toThrow('the key is missing');
  });

  test('are found again through every node, and all groups have some', () => {
    const { cluster, handle, nodes } = setUp();
    const [a, b] = [nodes.get('a'), nodes.get('b')];
    const told = KEYS.map((customer, i) => follow(a!.of(handle).submit$(customer, { customer, add: i })));
    cluster.run(1000);
    expect(told.map(({ value }) => value)).toEqual(KEYS.map((_, i) => i));
    const read = KEYS.map((customer) => follow(b!.of(handle).query$(customer, customer)));
    const each = b!.of(handle).all.map((client) => follow(client.query$('customer 7')));
    cluster.run(1000);
    expect(read.map(({ value }) => value)).toEqual(KEYS.map((_, i) => i));
    // One group has that key, and the others do not.
    expect(each.map(({ value }) => value).sort()).toEqual([...Array(GROUPS - 1).fill(0), 7]);
    expect(new Set(KEYS.map((key) => a!.of(handle).at(key))).size).toBe(GROUPS);
  });

  test('have leaders that are spread evenly over the nodes, and again after one was away', () => {
    const { cluster, nodes, start, led } = setUp();
    const even = { a: GROUPS / 3, b: GROUPS / 3, c: GROUPS / 3 };
    // The leader of a quiescent group transfers leadership to the preferred node, once that node has executed everything.
    const aWhile = 15_000;
    cluster.run(aWhile);
    expect(led('a')).toEqual(even);
    follow(nodes.get('c')!.stop$());
    cluster.run(aWhile);
    expect(led('a')).toEqual({ a: GROUPS / 2, b: GROUPS / 2 });
    nodes.set('c', start('c', undefined, 7).node);
    cluster.run(aWhile);
    expect(led('a')).toEqual(even);
  });

  test('have one election each when nodes start one after the other, at the node whose turn it is', () => {
    const cluster = new Cluster();
    const network = new MemoryNetwork();
    const handle = orders();
    const led = IDS.map((self) => {
      const node = createNode(
        { self, cluster: colocated(IDS) },
        cluster.time(self.charCodeAt(0)),
        memoryTransport(network),
        memoryStorage(),
        handle,
      );
      let count = 0;
      node.events$.subscribe(({ event }) => {
        if (event === 'leading') count++;
      });
      follow(node.start$());
      cluster.run(700);
      return () => count;
    });
    cluster.run(10_000);
    expect(led.map((count) => count())).toEqual(IDS.map(() => GROUPS / IDS.length));
  });

  test('are not looked for in other groups than before', () => {
    const { nodes, start } = setUp();
    follow(nodes.get('c')!.stop$());
    expect(start('c', orders(GROUPS + 1)).started.error).toMatchObject({ code: 'CHANGED_PARTITIONS' });
    expect(start('c', orders(GROUPS, 'other')).started.error).toBeUndefined();
  });

  test('need a number of groups', () => {
    for (const groups of [0, 1.5, -1, 20_000]) expect(() => orders(groups)).toThrow(ConfigurationError);
  });
});
