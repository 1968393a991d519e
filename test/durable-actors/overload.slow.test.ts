import type { UnknownOutcomeError } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { actorContext, DurableActor, type DurableActorsOptions, durableActors } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { type Invoke, LoadedCluster, type Spend } from '../support/loaded-cluster.js';
import { byTier, seeds } from '../support/tier.js';

interface Setup {
  readonly seed?: number;
  readonly clients?: number;
  readonly mbitPerSecond?: number;
  readonly delayMs?: number;
  readonly options?: Omit<DurableActorsOptions, 'actors'>;
}

const start = async ({ options, delayMs = 1, ...setup }: Setup = {}) => {
  /** The index of each call whose method has started. */
  const runs: number[] = [];
  const sleep = (ms: number): Promise<void> => cluster.sleep(ms);
  const part = (spend: Spend) => {
    class Account extends DurableActor {
      readonly ctx = actorContext(this);
      state = { turns: 0, text: '', notes: [] as string[] };

      compute(index: number, ms: number) {
        runs.push(index);
        spend(ms);
        this.state.turns++;
      }
      async charge(index: number, ms: number) {
        runs.push(index);
        await sleep(ms);
        this.state.turns++;
      }
      save(text: string) {
        this.state.text = text;
        this.state.turns++;
      }
      countTurns() {
        return this.state.turns;
      }
      planIn(ms: number) {
        this.after(ms).plan();
      }
      plan() {
        this.state.notes.push('timer');
        this.send(Account, this.key).note('message');
        this.ctx.startTask('report').report();
      }
      async report() {
        await this.ctx.call.note('task');
      }
      async note(text: string) {
        this.state.notes.push(text);
      }
    }
    return durableActors({ actors: { Account }, ...options });
  };
  type Call = Invoke<ReturnType<typeof part>>;
  const cluster = new LoadedCluster({ part, network: { ...calm, delay: always(delayMs) }, ...setup });
  const turn =
    (method: 'compute' | 'charge', ms: number, { deadline = 5000, keyOf = (_: number): string => 'hot', isKeyed = false } = {}): Call =>
    (node, own, index) =>
      node
        .of(own)
        .Account(keyOf(index), { deadline, ...(isKeyed && { idempotencyKey: `request-${index}` }) })
        [method](index, ms);
  const save: Call = (node, own, index) => node.of(own).Account(`d${index}`).save('x'.repeat(100_000));
  const refusedRuns = (): number[] => runs.filter((index) => cluster.calls[index]?.error?.code === 'OVERLOADED');
  await cluster.warmUp(turn('compute', 0));
  await cluster.runAsync(1500);
  runs.length = 0;
  return { cluster, runs, turn, save, refusedRuns };
};

describe('a hot actor', () => {
  /** An async turn also waits for its commit. */
  const CAPACITIES = { compute: 50, charge: 42 };
  const loads = (['compute', 'charge'] as const).flatMap((method) =>
    byTier([method === 'compute' ? 10 : 2], [2, 10]).flatMap((factor) =>
      byTier([3], [3, 200]).flatMap((clients) => seeds(1, 3).map((seed) => ({ method, factor, clients, seed }))),
    ),
  );

  test.each(loads)('keeps serving, and recovers: %j', async ({ method, factor, ...setup }) => {
    const { cluster, turn, runs, refusedRuns } = await start(setup);
    const [capacity, startedAt] = [CAPACITIES[method], cluster.now];
    const deadline = byTier(1500, 5000);
    await cluster.offer({ perSecond: factor * capacity, seconds: byTier(6, 40) }, turn(method, 20, { deadline }));
    expect(cluster.successesPerSecond(startedAt + 3 * deadline)).toBeGreaterThan(0.8 * capacity);
    const calmAt = cluster.now;
    await cluster.offer({ perSecond: capacity / 2, seconds: byTier(3, 15) }, turn(method, 20, { deadline }));
    await cluster.drain();
    expect([cluster.failuresByCode(calmAt + 2000), cluster.elections, refusedRuns()]).toEqual([{}, 0, []]);
    expect(new Set(runs).size).toBe(runs.length);
  });

  test('lets other actors run between its synchronous turns', async () => {
    const { cluster, turn } = await start();
    cluster.burst(150, turn('compute', 20));
    await cluster.offer({ perSecond: 10, seconds: 2 }, turn('compute', 0, { deadline: 500, keyOf: String }));
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.elections]).toEqual([{}, 0]);
  });

  test('refuses no call that fits, although calls with a short deadline expire between them', async () => {
    const { cluster, turn } = await start();
    const fitting = Array.from({ length: 47 }, (_, i) => {
      if (i > 15) cluster.call(turn('charge', 100, { deadline: 1000 }), 'web0');
      return cluster.call(turn('charge', 100), 'web0');
    });
    await cluster.drain();
    expect(cluster.calls.filter(({ error }) => error === undefined)).toEqual(fitting);
  });

  test('refuses no call after one long turn', async () => {
    const { cluster, turn } = await start();
    cluster.call(turn('charge', 7000));
    await cluster.offer({ perSecond: 10, seconds: 8 }, turn('charge', 20));
    await cluster.drain();
    expect(Object.keys(cluster.failuresByCode())).toEqual(['UNKNOWN_OUTCOME']);
  });

  test('causes no refusals on the other actors of its class, nor after its queue has drained', async () => {
    const { cluster, turn } = await start();
    await cluster.offer({ perSecond: 10, seconds: 9 }, turn('charge', 400));
    const othersAt = cluster.now;
    cluster.burst(6 * 12, turn('charge', 400, { keyOf: (index) => `other${index % 6}` }));
    await cluster.drain();
    cluster.burst(12, turn('charge', 400));
    await cluster.drain();
    expect(cluster.failuresByCode().OVERLOADED).toBeGreaterThan(0);
    expect(cluster.failuresByCode(othersAt)).toEqual({});
  });

  test('runs its timers, messages and the calls of its tasks', async () => {
    const { cluster, turn } = await start({ options: { maxAttempts: 1, turnTimeout: 1000, leaseTimeout: 1000 } });
    const charge = turn('charge', 200, { deadline: 3000 });
    let notes: string[] | undefined;
    cluster.call((node, part) => node.of(part).Account('hot').planIn(5000));
    await cluster.offer({ perSecond: 20, seconds: 16 }, charge);
    cluster.call(async (node, part) => (notes = (await node.of(part).Account.state('hot'))?.notes));
    await cluster.drain();
    expect(cluster.failuresByCode().OVERLOADED).toBeGreaterThan(0);
    expect(notes?.sort()).toEqual(['message', 'task', 'timer']);
  });

  test.each(seeds(1, 6))('never runs a refused call or refuses a retry, while callers are cut off: seed %i', async (seed) => {
    const { cluster, turn, runs, refusedRuns } = await start({ seed });
    const retried: number[] = [];
    const charge = turn('charge', 100, { deadline: 2000 });
    for (const caller of cluster.callers) {
      await cluster.offer({ perSecond: 30, seconds: 4 }, (node, part, index) =>
        charge(node, part, index).then(undefined, (error: UnknownOutcomeError) => {
          if (error.code !== 'UNKNOWN_OUTCOME') throw error;
          retried.push(index);
          return error.retry({ deadline: 2000 });
        }),
      );
      void cluster.sleep(300).then(cluster.isolate(caller));
    }
    await cluster.drain();
    expect(Math.min(retried.length, cluster.failuresByCode().OVERLOADED ?? 0)).toBeGreaterThan(0);
    expect([refusedRuns(), retried.filter((index) => cluster.calls[index]?.error?.code === 'OVERLOADED')]).toEqual([[], []]);
    expect(new Set(runs).size).toBe(runs.length);
  });

  test('does not delay the resending of lost calls to other actors', async () => {
    const { cluster, turn } = await start({ clients: 1 });
    cluster.burst(40, turn('charge', 100));
    await cluster.runAsync(500);
    void cluster.sleep(20).then(cluster.isolate('web0'));
    cluster.burst(12, turn('compute', 0, { deadline: 1500, keyOf: String }));
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
  });
});

test('actors that wait for maxConcurrency keep serving', async () => {
  const { cluster, turn, refusedRuns } = await start({ options: { maxConcurrency: 1 } });
  await cluster.offer({ perSecond: 50, seconds: 9 }, turn('charge', 200, { deadline: 2000, keyOf: String }));
  expect(cluster.successesPerSecond(cluster.now - 4000)).toBeGreaterThan(12);
  await cluster.drain();
  expect(refusedRuns()).toEqual([]);
});

describe('calls keep succeeding at the initial rate', () => {
  const deadline = 1500;
  // A claim takes several delays. With 45 ms, that is more than the tenth of the timeout that the shedder reserves.
  const cases = [
    ['if each needs a claim, because it has an idempotency key', { delayMs: 5, isKeyed: true }],
    ['if each needs a slow claim', { delayMs: 45, isKeyed: true }],
    ['if each needs a slow claim after it has waited for maxConcurrency', { delayMs: 45, keyOf: String }],
    ['from distant clients, whose calls expire in log time first', { clientDelayMs: 100 }],
    ['from distant clients, with idempotency keys and a synchronous method', { clientDelayMs: 200, isKeyed: true, method: 'compute' }],
  ] as const;
  type Case = {
    delayMs?: number;
    clientDelayMs?: number;
    method?: 'compute' | 'charge';
    isKeyed?: boolean;
    keyOf?: (index: number) => string;
  };

  test.each(cases)('%s', async (_, { delayMs = 1, clientDelayMs = delayMs, method = 'charge', ...call }: Case) => {
    const { cluster, turn, runs, refusedRuns } = await start({ delayMs, options: { maxConcurrency: 1 } });
    const links = cluster.callers.flatMap((client) => cluster.topology.nodes.map((member) => [client, member] as const));
    const replyLinks = links.map(([client, member]) => [member, client] as const);
    cluster.network.degradeLinks([...links, ...replyLinks], (base) => ({ ...base, delay: always(clientDelayMs) }));
    const startedAt = cluster.now;
    await cluster.offer({ perSecond: 120, seconds: byTier(7, 30) }, turn(method, 20, { deadline, ...call }));
    const initialRate = cluster.successesPerSecond(startedAt, startedAt + deadline);
    expect(cluster.successesPerSecond(startedAt + 3 * deadline)).toBeGreaterThan(0.8 * initialRate);
    await cluster.drain();
    expect([refusedRuns(), new Set(runs).size]).toEqual([[], runs.length]);
  });
});

describe('on links of 20 Mbit/s', () => {
  test.each(seeds(1, 3))('a burst needs at most 1.5 times its bytes: seed %i', async (seed) => {
    const { cluster, save } = await start({ seed, clients: 1, mbitPerSecond: 20 });
    const sentBefore = cluster.network.sentBytes;
    cluster.burst(75, save);
    await cluster.drain();
    await cluster.runAsync(1000);
    expect([cluster.failuresByCode(), cluster.elections]).toEqual([{}, 0]);
    // A document goes to its owner, from two of three owners to the leader, and to both followers.
    expect(cluster.network.sentBytes - sentBefore).toBeLessThan(1.5 * (1 + 2 / 3 + 2) * 75 * 100_000);
  });

  test('running turns keep their leases and commit, while other actors write twice as much as the links carry', async () => {
    const { cluster, turn, save, runs } = await start({ mbitPerSecond: 20 });
    const running = cluster.burst(6, turn('charge', byTier(8000, 12_000), { deadline: 20_000, keyOf: String }));
    await cluster.offer({ perSecond: 50, seconds: byTier(6, 20) }, save);
    await cluster.drain();
    expect([running.flatMap(({ error }) => error ?? []), runs.length]).toEqual([[], 6]);
  });
});
