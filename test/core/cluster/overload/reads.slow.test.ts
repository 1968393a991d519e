import { multiPaxos, type QueryOptions, replicated } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { costlyCounter, type Invoke, LoadedCluster, type LoadedClusterOptions } from '../../../support/loaded-cluster.js';
import { byTier } from '../../../support/tier.js';

type Counter = ReturnType<typeof costlyCounter>;
type Options = Partial<LoadedClusterOptions<Counter>> & { readonly reads?: 'index' | 'lease' | 'quorum' };

const COST_MS = 20;
/** The reads per second of one replica. */
const CAPACITY = 1000 / COST_MS;

const read =
  (options?: QueryOptions, costMs = COST_MS): Invoke<Counter> =>
  (node, part) =>
    node.of(part).count({ costMs }, options);
const write =
  (costMs: number): Invoke<Counter> =>
  (node, part) =>
    node.of(part).add({ costMs });

/** Starts a cluster. `runs` returns the number of executed calls that cost `COST_MS`. */
const start = async ({ reads = 'index', ...options }: Options = {}) => {
  let runs = 0;
  const cluster = new LoadedCluster({
    ...options,
    part: (spend) =>
      costlyCounter((ms) => {
        runs += Number(ms === COST_MS);
        spend(ms);
      }, multiPaxos({ reads })),
  });
  await cluster.warmUp(read({}, 0));
  return { cluster, runs: () => runs };
};

describe('sustained overload', () => {
  const all = [1, 2, 3].flatMap((seed) => [0, 3, 200].flatMap((clients) => [2, 10].map((factor) => ({ seed, clients, factor }))));
  const some = [
    { seed: 1, clients: 3, factor: 10 },
    { seed: 2, clients: 30, factor: 2 },
  ];

  test.each(byTier(some, all))(
    'at $factor times the capacity, $clients clients get 80% of it, and recover (seed $seed)',
    async ({ factor, ...options }) => {
      const { cluster, runs } = await start(options);
      const capacity = options.clients === 0 ? 3 * CAPACITY : CAPACITY;
      await cluster.offer({ perSecond: factor * capacity, seconds: byTier(12, 20) }, read());
      const end = cluster.now;
      expect(cluster.successesPerSecond(end - 5000)).toBeGreaterThan(0.8 * capacity);
      await cluster.offer({ perSecond: capacity / 2, seconds: 7 }, read());
      await cluster.drain();
      expect(cluster.failuresByCode(end + 5000)).toEqual({});
      expect(cluster.elections).toBe(0);
      const errors = cluster.calls.flatMap(({ error }) => error ?? []);
      expect(errors.filter(({ code, message }) => code !== 'UNAVAILABLE' || !message.includes('overloaded'))).toEqual([]);
      expect(runs()).toBeLessThan(1.05 * (cluster.calls.length - errors.length));
    },
  );

  test.each([
    { delayMs: 50, deadline: 2000, consistency: 'linearizable' },
    { delayMs: 75, deadline: 1000, consistency: 'linearizable' },
    { delayMs: 120, deadline: 1000, consistency: 'local' },
  ] as const)('on links of $delayMs ms, $consistency results still arrive within $deadline ms', async ({ delayMs, ...options }) => {
    const { cluster } = await start({ network: { ...calm, delay: always(delayMs) } });
    await cluster.offer({ perSecond: 2 * CAPACITY, seconds: 12 }, read(options));
    expect(cluster.successesPerSecond(cluster.now - 8000)).toBeGreaterThan(0.8 * CAPACITY);
  });
});

describe('a burst that fits', () => {
  test.each([
    { clients: 1, consistency: 'linearizable', reads: 'index' },
    { clients: 20, consistency: 'linearizable', reads: 'lease' },
    { clients: 3, consistency: 'sequential', reads: 'index' },
    { clients: 3, consistency: 'local', reads: 'index' },
    { clients: 0, consistency: 'linearizable', reads: 'quorum' },
  ] as const)('runs each $consistency read of $clients clients once ($reads)', async ({ consistency, ...options }) => {
    const { cluster, runs } = await start(options);
    cluster.burst(4.8 * CAPACITY, read({ consistency }));
    await cluster.drain();
    expect([cluster.failuresByCode(), runs(), cluster.elections]).toEqual([{}, 4.8 * CAPACITY, 0]);
  });

  test('succeeds although a read with a short deadline expires in its midst', async () => {
    const { cluster } = await start();
    await cluster.offer({ perSecond: 1000, seconds: 0.19 }, read());
    const impatient = await cluster.offer({ perSecond: 1, seconds: 0.001 }, read({ deadline: 3000 }));
    cluster.burst(2 * CAPACITY, read());
    await cluster.drain();
    expect(cluster.calls.filter(({ error }) => error)).toEqual(impatient);
  });

  test('may take as long as its deadline allows', async () => {
    const { cluster, runs } = await start();
    cluster.burst(15 * CAPACITY, read({ deadline: 16_000 }));
    await cluster.drain();
    expect([cluster.failuresByCode(), runs()]).toEqual([{}, 15 * CAPACITY]);
  });

  test('gets its share of the time beside long commands', async () => {
    const { cluster } = await start();
    await cluster.warmUp(write(0));
    cluster.burst(2, async (node, part) => {
      for (let i = 0; i < 25; i++) await node.of(part).add({ costMs: 100 });
    });
    await cluster.runAsync(500);
    cluster.burst(250, read({}, 10));
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.elections]).toEqual([{}, 0]);
  });

  test('moves to the next leader', async () => {
    const { cluster } = await start();
    cluster.burst(2 * CAPACITY, read());
    await cluster.runAsync(500);
    await cluster.crash(cluster.leader()).drain();
    expect(cluster.failuresByCode()).toEqual({});
  });

  test('sees states in the order of its calls, and lets commands and other groups pass', async () => {
    const other = replicated({ name: 'other', initial: { count: 3 }, commands: { add: (value) => ++value.count } });
    const { cluster } = await start({ clients: 1, parts: [other] });
    const counts: number[] = [];
    cluster.burst(4 * CAPACITY, async (node, part, i) => (counts[i] = await node.of(part).count({ costMs: COST_MS })));
    const commands = await cluster.offer({ perSecond: 10, seconds: 3 }, (node, part, i) =>
      i % 2 === 0 ? node.of(other).add() : node.of(part).add({ costMs: 0 }),
    );
    const delaysMs = cluster.running.flatMap((id) =>
      Object.values(cluster.node(id).status().groups).map(({ readQueueMs = 0 }) => Number(readQueueMs)),
    );
    expect(Math.max(...delaysMs)).toBeGreaterThan(2900);
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expect(Math.max(...commands.map(({ startedAt, endedAt }) => Number(endedAt) - startedAt))).toBeLessThan(500);
    expect(counts).toEqual(counts.toSorted((a, b) => a - b));
    expect(counts.at(-1)).toBe(15);
  });
});

test('a replica that lags because of slow commands answers cheap reads', async () => {
  const { cluster } = await start({ clients: 0 });
  await cluster.offer({ perSecond: 12, seconds: 8 }, (node, part, i) => (i % 2 === 0 ? write(150) : read({}, 0))(node, part, i));
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
});
