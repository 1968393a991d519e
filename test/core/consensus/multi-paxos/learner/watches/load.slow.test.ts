import { colocated, multiPaxos, partitioned, QueryError, stateMachine, watch$ } from '@synod/core';
import { type Observable, skip } from 'rxjs';
import { describe, expect, test } from 'vitest';
import {
  MAX_PARKED_BYTES,
  READS_FRACTION,
} from '../../../../../../packages/core/src/consensus/multi-paxos/learner/watches/watch-budget.js';
import { Kind } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { LoadedCluster } from '../../../../../support/loaded-cluster.js';
import { record } from '../../../../../support/record.js';
import { startTable } from './watched-cluster.js';

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

describe('after a write', () => {
  test('the affected read runs first, and only its result is sent', () => {
    const { cluster, watch, put, outside, received, msUntil } = startTable();
    const watches = range(300).map((key) => watch('web0', key));
    // The write comes between two ticks, so that no slice of the sweep is due before its own.
    cluster.run(1100);
    [outside.runs.length, received.length, outside.readMs] = [0, 0, 0.01];
    put(250, 9);
    expect(msUntil(() => watches[250]?.values.length === 2)).toBeLessThan(15);
    cluster.run(2000);
    const results = received.flatMap(({ message }) => (message.kind === Kind.watchResponse ? message.results : []));
    expect([outside.runs[0], new Set(outside.runs).size, results.length]).toEqual([250, 300, 1]);
  });

  test('a few hundred cheap watches of an outside variable are updated within a second, without a write', () => {
    const { cluster, watch, outside, msUntil } = startTable();
    const watches = range(400).map((key) => watch('web0', key));
    cluster.run(1000);
    Object.assign(outside, { offset: 2, readMs: 0.02, runs: [] });
    expect(msUntil(() => watches.every(({ values }) => values.at(-1) === 9))).toBeLessThan(1000);
  });

  test('a stream of writes to one read does not keep the sweep from the others', () => {
    const { cluster, watch, put, outside } = startTable();
    const [, other] = [watch('web0', 0), watch('web0', 1)];
    cluster.run(100);
    Object.assign(outside, { offset: 2, readMs: 3 });
    for (let n = 0; n < 300; n++) put(0, n);
    expect(other.values).toEqual([7, 9]);
  });

  test('the identical watches of all clients run once on a replica', () => {
    const { cluster, watch, put, outside, servers, statusOf } = startTable({ clients: 6 });
    const watches = range(60).map((i) => watch(`web${i % 6}`));
    // The first command of a node takes two slots.
    put(1, 9);
    cluster.run(1000);
    outside.runs.length = 0;
    put(0, 9);
    cluster.run(100);
    expect(watches.map(({ values }) => values)).toEqual(Array(60).fill([7, 9]));
    expect(outside.runs).toHaveLength(servers().length);
    expect(servers().reduce((sum, id) => sum + (statusOf(id)?.parked ?? 0), 0)).toBe(6);
  });
});

test('10,000 watches and 100 writes a second delay ordinary calls by less than half, and an affected watch by less than 20 ms', () => {
  const mediansWith = (count: number) => {
    const { cluster, at, outside } = startTable({ clients: 10 });
    const [writes, reads, delays] = [[] as number[], [] as number[], [] as number[]];
    const time = (times: number[], call$: Observable<unknown>, began = cluster.now) =>
      call$.subscribe(() => times.push(cluster.now - began));
    outside.readMs = 0.01;
    // Each row is set to the time of its write.
    for (const key of range(count))
      watch$(at(`web${key % 10}`), 'row', key)
        .pipe(skip(1))
        .subscribe((began) => delays.push(cluster.now - began));
    cluster.run(1500);
    for (const i of range(150)) {
      const client = at(`web${i % 10}`);
      time(writes, client.submit$({ put: [61 * i, cluster.now] }));
      cluster.run(5);
      time(reads, client.query$(['page', 1]));
      cluster.run(5);
    }
    cluster.run(100);
    expect([writes.length, reads.length, delays.length]).toEqual([150, 150, count && 150]);
    const [write = 0, read = 0, delay = 0] = [writes, reads, delays].map((times) => times.sort((a, b) => a - b)[75]);
    return { write, read, delay };
  };
  const [without, watched] = [mediansWith(0), mediansWith(10_000)];
  expect(watched.write).toBeLessThan(1.5 * without.write);
  expect(watched.read).toBeLessThan(1.5 * without.read);
  expect(watched.delay).toBeLessThan(20);
});

test('the expensive watches of all groups share a quarter of the thread, and each group gets its turn', () => {
  let usedMs = 0;
  const machine = (spend: (ms: number) => void) =>
    stateMachine(() => {
      let n = 7;
      const query = (_key: number): number => {
        spend(5);
        usedMs += 5;
        return n;
      };
      return { apply: (by: number) => (n += by), query, snapshot: () => [], restore: () => {} };
    });
  const shardsOf = (spend: (ms: number) => void) => partitioned('shards', 3, multiPaxos(), machine(spend));
  let shards!: ReturnType<typeof shardsOf>;
  const cluster = new LoadedCluster({ topology: colocated(['a']), clients: 0, part: (spend) => (shards = shardsOf(spend)) });
  const { all } = cluster.node('a').of(shards);
  const watches = all.map((shard) => range(20).map((key) => record(watch$(shard, key))));
  const began = cluster.run(3000).now;
  usedMs = 0;
  while (cluster.now < began + 4000) for (const shard of all) cluster.run(10).outcome(shard.submit$(2));
  expect(usedMs / (cluster.now - began)).toBeCloseTo(0.25, 1);
  for (const { values } of watches.flat()) expect(values.length).toBeGreaterThan(2);
  const loads = Object.values(cluster.node('a').status().groups).map((status) => (status['synod:watches'] as { load: number }).load);
  expect(loads.reduce((a, b) => a + b)).toBeCloseTo(0.25, 1);
});

test('large results that change constantly take turns on a replica, instead of filling its link', () => {
  const { cluster, at, put, taps, received } = startTable({ clients: 0 });
  const server = cluster.follower();
  const clients = range(8).map((i) => `web${i}`);
  cluster.startAll(clients, { readFrom: server });
  const watches = clients.map((id) => record(watch$(at(id), 'page', 140_000)));
  cluster.run(1000);
  // Without further requests, the replica does not learn that results have arrived.
  taps.rewrite = (message) => (message.kind === Kind.changePageRequest ? [] : [message]);
  received.length = 0;
  put(0, 9);
  const updated = () => watches.filter(({ values }) => values.at(-1)?.[0] === 9).length;
  expect(cluster.run(100) && updated()).toBe(2);
  taps.rewrite = (message) => [message];
  expect(cluster.run(2000) && updated()).toBe(8);
});

describe('the memory of a replica', () => {
  test('is bounded, and the watches that do not fit stay up to date, until there is room again', () => {
    const { cluster, watch, put, budgetOf, statusOf } = startTable({ clients: 0 });
    budgetOf('b').bytes = READS_FRACTION * MAX_PARKED_BYTES - 20_000;
    const watches = range(50).map((key) => watch('b', key));
    cluster.run(1000);
    expect(statusOf('b')?.parked).toBeGreaterThan(5);
    expect(statusOf('b')?.bytes).toBeLessThanOrEqual(20_000);
    for (const key of range(50)) put(key, 9);
    cluster.run(2000);
    expect(watches.map(({ values }) => values)).toEqual(Array(50).fill([7, 9]));
    budgetOf('b').bytes -= 1_000_000;
    put(0, 12);
    expect(cluster.run(2000) && statusOf('b')?.parked).toBe(50);
  });

  test('is full, and the expensive watches of many clients still leave ordinary reads prompt', () => {
    const { cluster, at, watch, put, budgetOf, outside } = startTable({ clients: 12 });
    for (const id of 'abc') budgetOf(id).bytes = READS_FRACTION * MAX_PARKED_BYTES;
    const watches = range(120).map((key) => watch(`web${key % 12}`, key));
    cluster.run(1000);
    outside.readMs = 6;
    put(119, 9);
    const readMs = range(41).map((n) => {
      put(1000, n);
      const began = cluster.run(200).now;
      cluster.outcome(at('web0').query$(['page', 1]));
      return cluster.now - began;
    });
    expect(readMs.sort((a, b) => a - b)[20]).toBeLessThan(10);
    expect(watches[119]?.values).toEqual([7, 9]);
  });

  test('counts results, and a client whose session fits nowhere still follows the log', () => {
    const { cluster, at, watch, put, budgetOf, statusOf, servers } = startTable();
    const page = record(watch$(at('b'), 'page', 100_000));
    expect(cluster.run(100) && statusOf('b')?.bytes).toBeGreaterThan(100_000);
    page.subscription.unsubscribe();
    expect(cluster.run(100) && budgetOf('b').bytes).toBe(0);
    for (const id of 'abc') budgetOf(id).bytes = MAX_PARKED_BYTES;
    const { values } = watch('web0');
    cluster.run(2000);
    put(0, 9);
    expect(cluster.run(1000) && [values, servers()]).toEqual([[7, 9], []]);
  });

  test('is freed when a watch ends, and when its client vanishes', () => {
    const { cluster, watch, budgetOf, statusOf, servers } = startTable();
    const watches = range(5).map((key) => watch('web0', key));
    const [server = ''] = cluster.run(100) && servers();
    watches[0]?.subscription.unsubscribe();
    expect(cluster.run(100) && statusOf(server)).toMatchObject({ parked: 4, clients: 1 });
    cluster.crash('web0').run(11_000);
    expect([statusOf(server), budgetOf(server).bytes]).toEqual([undefined, 0]);
  });
});

test('a result above resultBytes fails the read and the watch with its size and the remedy', () => {
  const { cluster, at } = startTable({ settings: { resultBytes: 5000 } });
  const watch = record(watch$(at('web0'), 'page', 6000));
  for (const error of [cluster.outcome(at('web0').query$(['page', 6000])), cluster.run(10) && watch.end]) {
    expect(error).toBeInstanceOf(QueryError);
    expect(String(error)).toMatch(
      /larger than resultBytes: it has more than 5000 bytes, and the limit is 5000\. Return less.*raise .*resultBytes/,
    );
  }
});
