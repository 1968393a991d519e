import { multiPaxos, RefusedError, replicated, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { type Cost, type Invoke, LoadedCluster, type LoadedClusterOptions, type Spend } from '../../../support/loaded-cluster.js';
import { byTier } from '../../../support/tier.js';

const PROTOCOLS = { 'Multi-Paxos': multiPaxos, 'Fast Paxos': fastPaxos };
type Protocol = keyof typeof PROTOCOLS;
const COST_MS = 20;
const CAPACITY = 1000 / COST_MS;

/** A counter that records in `executed` the index of the call at each position. */
const recorder = (spend: Spend, protocol: Protocol, executed: number[]) =>
  replicated({
    protocol: PROTOCOLS[protocol](),
    initial: { count: 0 },
    commands: {
      add: (value, { costMs, index }: Cost & { index: number }) => {
        spend(costMs);
        if (index >= 0) executed[value.count++] = index;
      },
    },
  });
type Recorder = ReturnType<typeof recorder>;

const add =
  ({ costMs = COST_MS, bytes = 40, deadline = 5000 } = {}): Invoke<Recorder> =>
  (node, part, index) =>
    node.of(part).add({ costMs, index, payload: new Uint8Array(bytes) }, { deadline });

const start = async (options: Partial<LoadedClusterOptions<Recorder>> = {}, protocol: Protocol = 'Multi-Paxos') => {
  const executed: number[] = [];
  const cluster = new LoadedCluster({ part: (spend) => recorder(spend, protocol, executed), ...options });
  await cluster.warmUp(add({ costMs: 0 }));
  return Object.assign(cluster, { executed });
};
type Cluster = Awaited<ReturnType<typeof start>>;

const expectTrueOutcomes = ({ calls, executed }: Cluster): void => {
  const ran = new Set(executed);
  expect(ran.size).toBe(executed.length);
  expect(calls.filter(({ error }, i) => (ran.has(i) ? error instanceof RefusedError : error === undefined))).toEqual([]);
};

const expectOrderOfEachCaller = ({ callers, calls, executed }: Cluster): void => {
  for (const caller of callers) {
    const own = executed.filter((index) => calls[index]?.caller === caller);
    expect(own).toEqual(own.toSorted((x, y) => x - y));
  }
};

/** Offers `load` times the capacity, and then half of it. */
const expectToServeAndRecover = async (cluster: Cluster, load: number, invoke = add(), capacity = CAPACITY): Promise<void> => {
  const startedAt = cluster.now;
  const leaders = new Set([cluster.leader()]);
  for (const id of cluster.topology.nodes) cluster.node(id).events$.subscribe(({ event }) => event === 'leading' && leaders.add(id));
  await cluster.offer({ perSecond: load * capacity, seconds: byTier(19, 25) }, invoke);
  expect(cluster.successesPerSecond(startedAt + 15_000)).toBeGreaterThanOrEqual(0.8 * capacity);
  const endedAt = cluster.now;
  await cluster.offer({ perSecond: capacity / 2, seconds: 13 }, invoke);
  await cluster.drain();
  expect(cluster.failuresByCode(endedAt + 10_000)).toEqual({});
  // Fast Paxos closes its path with a new ballot of the same leader.
  expect(leaders.size).toBe(1);
  expectTrueOutcomes(cluster);
};

describe('sustained overload', () => {
  type Row = [Protocol, load: number, clients: number, seed: number];
  const all = (Object.keys(PROTOCOLS) as Protocol[]).flatMap((protocol) =>
    [2, 10].flatMap((load) => [3, 200].flatMap((clients) => [1, 2, 3].map((seed): Row => [protocol, load, clients, seed]))),
  );
  const sample: Row[] = [
    ['Multi-Paxos', 2, 20, 1],
    ['Fast Paxos', 10, 3, 2],
  ];

  test.each(byTier(sample, all))(
    '%s serves %i times its capacity from %i clients, and recovers (seed %i)',
    async (protocol, load, clients, seed) => {
      const cluster = await start({ clients, seed }, protocol);
      await expectToServeAndRecover(cluster, load);
      const refusals = cluster.calls.flatMap(({ error }) => (error instanceof RefusedError ? [error] : []));
      expect(new Set(refusals.map(({ code }) => code))).toEqual(new Set(['UNAVAILABLE']));
      expect(refusals[0]).toMatchObject({ isShed: true, message: expect.stringContaining('overloaded') });
      if (protocol === 'Fast Paxos') return;
      expect(cluster.elections).toBe(0);
      expectOrderOfEachCaller(cluster);
    },
  );

  test('a leader without a replica paces its proposals by the replicas that reply', async () => {
    const replica = ['proposer', 'acceptor', 'learner'] as const;
    const cluster = await start({ topology: topology({ a: ['leader', 'acceptor'], b: replica, c: replica }) });
    await expectToServeAndRecover(cluster, 3);
    expectOrderOfEachCaller(cluster);
  });

  test.each([1, 4])('%i clients keep slow links busy with calls that succeed', async (clients) => {
    await expectToServeAndRecover(await start({ clients, mbitPerSecond: 20 }), 2, add({ costMs: 0, bytes: 100_000 }), 25);
  });

  test('the leader names the bottleneck, and a membership change completes', async () => {
    const cluster = await start();
    const leader = cluster.node(cluster.leader());
    const status = () => Object.values(leader.status().groups)[0];
    await cluster.offer({ perSecond: 4 * CAPACITY, seconds: 9 }, add());
    expect(status()).toMatchObject({ overloaded: 'execution' });
    const removal = cluster.call(() => leader.members.change({ remove: [cluster.follower()] }));
    await cluster.offer({ perSecond: 4 * CAPACITY, seconds: 8 }, add());
    expect(removal).toEqual({ caller: removal.caller, startedAt: removal.startedAt, endedAt: expect.any(Number) });
    await cluster.runAsync(8000);
    expect(status()?.overloaded).toBeUndefined();
  });

  test('outcomes stay true when the leader crashes, and the next one serves', async () => {
    const cluster = await start();
    await cluster.offer({ perSecond: 3 * CAPACITY, seconds: 9 }, add());
    cluster.crash(cluster.leader());
    await cluster.offer({ perSecond: 3 * CAPACITY, seconds: 13 }, add());
    expect(cluster.successesPerSecond(cluster.now - 4000)).toBeGreaterThan(0.8 * CAPACITY);
    await cluster.drain();
    expectTrueOutcomes(cluster);
  });
});

describe('work that fits', () => {
  const startSlow = async (...options: Parameters<typeof start>): Promise<Cluster> => {
    const cluster = await start(...options);
    await cluster.offer({ perSecond: 10, seconds: 2 }, add());
    await cluster.drain();
    return cluster;
  };

  test.each(Object.keys(PROTOCOLS) as Protocol[])('%s runs a burst of slow commands in order, without an election', async (protocol) => {
    const cluster = await startSlow({ clients: 1 }, protocol);
    const leader = cluster.leader();
    cluster.burst(4.6 * CAPACITY, add());
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.leader()]).toEqual([{}, leader]);
    expectOrderOfEachCaller(cluster);
  });

  test('the parts of a split batch keep their order if the first frame is lost', async () => {
    const cluster = await startSlow({ clients: 1 });
    await cluster.offer({ perSecond: 10, seconds: 4 }, add({ costMs: 70 }));
    const send = cluster.network.send.bind(cluster.network);
    let largeFrames = 0;
    cluster.network.send = (from, to, bytes) => (from === 'web0' && bytes.length > 5000 && largeFrames++ === 0) || send(from, to, bytes);
    cluster.burst(1000, add({ costMs: 0, bytes: 10 }));
    await cluster.drain();
    expect(largeFrames).toBeGreaterThan(2);
    expect(cluster.failuresByCode()).toEqual({});
    expectOrderOfEachCaller(cluster);
  });

  test('a client that cannot reach a busy leader is served through another node', async () => {
    const cluster = await startSlow({ clients: 2 });
    cluster.network.cut('web1', cluster.leader());
    for (let i = 0; i < 2 * CAPACITY; i++) cluster.call(add(), 'web0');
    const relayed = cluster.call(add(), 'web1');
    while (relayed.endedAt === undefined) {
      cluster.call(add(), 'web0');
      await cluster.runAsync(COST_MS);
    }
    expect(relayed.error).toBeUndefined();
  });

  test.each([1, 2, 3])('a large command goes to a new leader at once (seed %i)', async (seed) => {
    const cluster = await start({ clients: 1, seed });
    cluster.isolate(cluster.leader());
    const call = cluster.call(add({ costMs: 0, bytes: 900_000 }));
    while (cluster.elections === 0) await cluster.runAsync(5);
    const electedAt = cluster.now;
    await cluster.drain();
    expect([call.error, call.endedAt! < electedAt + 120]).toEqual([undefined, true]);
  });

  test('a queue that takes nearly all of a long timeout keeps its order', async () => {
    const cluster = await startSlow();
    cluster.burst(28 * CAPACITY, add({ deadline: 30_000 }));
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expectOrderOfEachCaller(cluster);
  });

  test('a call with a short deadline fails alone', async () => {
    const cluster = await startSlow({ clients: 1 });
    cluster.burst(3 * CAPACITY, add());
    const impatient = cluster.call(add({ deadline: 800 }));
    cluster.burst(1.5 * CAPACITY, add());
    await cluster.offer({ perSecond: 0.9 * CAPACITY, seconds: 6 }, add());
    await cluster.drain();
    expect(cluster.calls.filter(({ error }) => error)).toEqual([impatient]);
    expectOrderOfEachCaller(cluster);
  });

  test('latency is not mistaken for a queue', async () => {
    const cluster = await start({ network: { ...calm, delay: always(160) } });
    await cluster.offer({ perSecond: 0.8 * CAPACITY, seconds: 6 }, add({ deadline: 1000 }));
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
  });

  test('slow commands do not delay a later burst of cheap ones for long', async () => {
    const cluster = await startSlow({ clients: 1 });
    cluster.burst(5000, add({ costMs: 0, deadline: 300 }));
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
  });

  test.each([1, 8])('%i clients send large commands only once, although small ones overtake them', async (clients) => {
    const cluster = await start({ clients, mbitPerSecond: 20 });
    const before = cluster.network.sentBytes;
    cluster.burst(16, add({ costMs: 0, bytes: 400_000 }));
    await cluster.offer({ perSecond: 40, seconds: 3 }, add({ costMs: 0 }));
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.elections]).toEqual([{}, 0]);
    // A command travels to the leader, and from there to two followers.
    expect((cluster.network.sentBytes - before) / (3 * 16 * 400_000)).toBeLessThan(1.5);
  });
});
