import { describe, expect, test } from 'vitest';
import { costlyCounter, type Invoke, LoadedCluster, type RecordedCall } from '../../../support/loaded-cluster.js';

type Counter = ReturnType<typeof costlyCounter>;

const COST_MS = 20;
const CAPACITY = 1000 / COST_MS;
const LONG_DEADLINE_MS = 60_000;

const failuresOf = (calls: readonly RecordedCall[], since = 0): number =>
  calls.filter(({ error, startedAt }) => error !== undefined && startedAt >= since).length;

describe.each(['add', 'count'] as const)('calls of %s', (method) => {
  const invoke =
    (deadline = 5000, results: number[] = []): Invoke<Counter> =>
    async (node, part) =>
      results.push(await node.of(part)[method]({ costMs: COST_MS }, { deadline }));

  /** Starts a cluster with six clients. */
  const start = async () => {
    const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend), clients: 6 });
    for (let i = 0; i < 3; i++) await cluster.warmUp((node, part) => node.of(part).add({ costMs: COST_MS }));
    const burst = (caller: string, seconds: number, call = invoke()): RecordedCall[] =>
      Array.from({ length: seconds * CAPACITY }, () => cluster.call(call, caller));
    /** Spreads calls over `web0` to `web3`. For each, `web5` makes `heavy` more. */
    const web = async (perSecond: number, seconds: number, heavy = 0): Promise<RecordedCall[]> => {
      const calls: RecordedCall[] = [];
      while (calls.length < perSecond * seconds) {
        calls.push(cluster.call(invoke(), `web${calls.length % 4}`));
        for (let i = 0; i < heavy; i++) cluster.call(invoke(), 'web5');
        await cluster.runAsync(1000 / perSecond);
      }
      return calls;
    };
    return { cluster, burst, web };
  };

  test('succeed beside an import once one has missed its deadline, and the import keeps its order', async () => {
    const { cluster, burst, web } = await start();
    const [startedAt, results] = [cluster.now, [] as number[]];
    const rows = burst('web5', 14, invoke(LONG_DEADLINE_MS, results));
    const calls = await web(10, 10);
    await cluster.drain();
    expect([failuresOf(rows), failuresOf(calls, startedAt + 6000)]).toEqual([0, 0]);
    expect(failuresOf(calls)).toBeGreaterThan(0);
    expect(rows.map(({ endedAt }) => endedAt)).toEqual(rows.map(({ endedAt }) => endedAt!).toSorted((x, y) => x - y));
    expect(results).toEqual(results.toSorted((x, y) => x - y));
  });

  test('of light clients succeed beside a client that sends three times the capacity', async () => {
    const { cluster, web } = await start();
    const calls = await web(10, 14, 15);
    expect(cluster.successesPerSecond(cluster.now - 4000)).toBeGreaterThan(0.8 * CAPACITY);
    const since = cluster.now - 7000;
    await cluster.drain();
    expect(failuresOf(calls, since)).toBe(0);
  });

  test('of a client succeed again after its spike has failed beside an import', async () => {
    const { cluster, burst, web } = await start();
    burst('web5', 16, invoke(LONG_DEADLINE_MS));
    await cluster.runAsync(500);
    const spike = burst('web0', 4);
    await cluster.runAsync(6000);
    const later = await web(8, 4);
    await cluster.drain();
    expect(failuresOf(spike)).toBeGreaterThan(0);
    expect(failuresOf(later)).toBe(0);
  });

  test.each([
    { missedBy: undefined, jobSeconds: 0 },
    { missedBy: 'web0', jobSeconds: 0 },
    { missedBy: 'web5', jobSeconds: 0 },
    { missedBy: 'web0', jobSeconds: 1 },
  ])(
    'in a burst that fits all succeed (short deadline missed by $missedBy, behind a job of $jobSeconds s)',
    async ({ missedBy, jobSeconds }) => {
      const { cluster, burst, web } = await start();
      burst('web4', jobSeconds, invoke(LONG_DEADLINE_MS));
      await cluster.runAsync(20);
      burst('web5', 4 - jobSeconds);
      await cluster.runAsync(100);
      const impatient = missedBy === undefined ? [] : [cluster.call(invoke(1000), missedBy)];
      await cluster.runAsync(10);
      await web(0.8 * CAPACITY, 5);
      await cluster.drain();
      expect(cluster.calls.filter(({ error }) => error)).toEqual(impatient);
    },
  );

  test('of an import that needs nearly all of its deadline are not failed by turns', async () => {
    const { cluster, burst, web } = await start();
    const rows = burst('web5', 13, invoke(15_000));
    await web(20, 12);
    await cluster.drain();
    expect(failuresOf(rows)).toBe(0);
  });
});
