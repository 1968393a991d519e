import { colocated, group, MemoryStorage, memoryStorage, multiPaxos, type RunningNode, type StateMachine, stateMachine } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker, TIMEOUT_MS, timed } from './fake-worker.js';

/** A group that counts its commands. `hooks` are called by its state machines. */
const counterWith = (hooks: { snapshot?(): void; digest?(): void } = {}) =>
  group(
    'counter',
    multiPaxos(),
    stateMachine((): StateMachine<Uint8Array | null, number, null, number> => {
      let count = 0;
      return {
        apply: () => ++count,
        query: () => count,
        snapshot: () => {
          hooks.snapshot?.();
          return [Uint8Array.of(count)];
        },
        restore: ([piece]) => void (count = piece?.[0] ?? 0),
        digest: () => {
          hooks.digest?.();
          return String(count);
        },
      };
    }),
  );

/** Three nodes, of which b has a worker and leads. */
const threeNodes = async () => {
  const counter = counterWith();
  const worker = new FakeWorker({ counter });
  const cluster = new VirtualCluster();
  const nodes: Record<string, RunningNode> = {};
  for (const name of ['a', 'b', 'c'])
    nodes[name] = await cluster.settle(cluster.startAsync(name, { parts: name === 'b' ? [counter, worker.part] : [counter] }));
  const { a, b } = nodes as Record<'a' | 'b', RunningNode>;
  await cluster.settle(a.of(counter).submit(null, { deadline: 30_000 }));
  cluster.run(1000);
  const leader = a.status().groups.counter?.leader as string;
  if (leader !== 'b') await cluster.settle((nodes[leader] as RunningNode).transferLeadership({ to: 'b' }));
  cluster.run(5000);
  expect(a.status().groups.counter?.leader).toBe('b');
  return { counter, worker, cluster, a, b };
};

const oneNode = async (counter = counterWith(), storage = new MemoryStorage()) => {
  const worker = new FakeWorker({ counter });
  const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });

  const node = await cluster.settle(cluster.startAsync('a', { parts: [counter, worker.part, memoryStorage(storage)] }));
  await cluster.settle(node.of(counter).submit(null));
  return { counter, worker, cluster, node, failures: cluster.failures };
};

describe('a blocked worker', () => {
  test('loses the leadership of an idle group, and its node is not ready until it continues', async () => {
    const { counter, worker, cluster, a, b } = await threeNodes();
    worker.block();
    const blockedAt = cluster.scheduler.now();
    expect(await cluster.settle(a.of(counter).submit(null))).toBe(2);
    // The followers may elect a leader before the watchdog, which needs up to three checks of 1 s.
    cluster.run(Math.max(0, blockedAt + 3000 - cluster.scheduler.now()));
    expect(whyNotReady(b.status())).toBe('group counter: the worker thread of group counter is blocked');
    worker.unblock();
    cluster.run(2000);
    expect(whyNotReady(b.status())).toBeUndefined();
    expect(await cluster.settle(b.of(counter).submit(null))).toBe(3);
  });

  test('is sent a bounded number of bytes, and catches up afterwards', async () => {
    const { counter, worker, cluster, a, b } = await threeNodes();
    worker.block();
    for (let i = 0; i < 60; i++) await cluster.settle(a.of(counter).submit(new Uint8Array(900_000)));
    expect(b.status().counters['messages.dropped']).toBeGreaterThan(0);
    // The entries that the worker fetches once it continues must not count.
    const reconnect = cluster.isolate('b');
    worker.unblock();
    cluster.run(0.01);
    expect(worker.receivedBytes).toBeLessThan(34 * 1024 * 1024);
    reconnect();
    expect(await cluster.settle(b.of(counter).query(null, { deadline: 30_000 }))).toBe(61);
  });

  test('does not delay calls beyond their deadlines, and does not act on an expired call later', async () => {
    const { counter, worker, cluster, a, b } = await threeNodes();
    worker.block();
    const deadline = 100;
    const calls = [
      b.transferLeadership({ deadline }),
      b.resyncLogTime({ deadline }),
      b.skip({ group: 'counter', slot: 1, deadline }),
      b.of(counter).query(null, { consistency: 'local', deadline }),
    ];
    const { ms, outcome } = await timed(cluster, Promise.all(calls.map((call) => call.catch(({ code }) => code))));
    expect(outcome).toEqual(['UNAVAILABLE', 'UNAVAILABLE', 'SKIP_PENDING', 'UNAVAILABLE']);
    expect(ms).toBeLessThan(700);
    worker.unblock();
    cluster.run(2000);
    expect(a.status().groups.counter?.leader).toBe('b');
  });

  test('fails the node after the timeout, which ends the calls that wait for it', async () => {
    const { worker, cluster, node, failures } = await oneNode();
    worker.block();
    const { ms, outcome } = await timed(cluster, node.transferLeadership({ deadline: Number.POSITIVE_INFINITY }));
    expect(outcome).toMatchObject({ code: 'STOPPED' });
    expect(ms).toBeGreaterThanOrEqual(TIMEOUT_MS);
    expect(failures).toMatchObject([{ code: 'THREAD_HUNG' }]);
    expect(worker.isTerminated).toBe(true);
  });

  test('delays stop() by about ten seconds', async () => {
    const { worker, cluster, node, failures } = await oneNode();
    worker.block();
    const { ms, outcome } = await timed(cluster, node.stop());
    expect([outcome, failures, worker.isTerminated]).toEqual([undefined, [], true]);
    expect(ms).toBeLessThan(12_000);
    expect(cluster.log).toContainEqual(expect.stringContaining('stops without its final snapshots'));
  });
});

describe('the watchdog does not fire', () => {
  test('while the whole process is paused or starved', async () => {
    const { worker, cluster, failures } = await oneNode();
    worker.block();
    for (const ms of [10 * TIMEOUT_MS, ...Array.from({ length: 50 }, () => 3000)]) {
      cluster.pause('a', ms);
      cluster.run(ms + 1);
    }
    worker.unblock();
    cluster.run(2 * TIMEOUT_MS);
    expect(failures).toEqual([]);
  });

  test('during a slow start', async () => {
    const counter = counterWith();
    const worker = new FakeWorker({ counter });
    const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
    worker.block();
    cluster.scheduler.schedule(() => worker.unblock(), 1.5 * TIMEOUT_MS);
    const node = await cluster.settle(cluster.startAsync('a', { parts: [counter, worker.part] }));
    expect(await cluster.settle(node.of(counter).submit(null))).toBe(1);
  });

  test('during a slow snapshot, for which stop() waits', async () => {
    let isSlow = false;
    const { worker, cluster, node, failures } = await oneNode(counterWith({ snapshot: () => isSlow && worker.block() }));
    isSlow = true;
    cluster.scheduler.schedule(() => worker.unblock(), 1.5 * TIMEOUT_MS);
    const { ms } = await timed(cluster, node.stop());
    expect(ms).toBeGreaterThanOrEqual(1.5 * TIMEOUT_MS);
    expect([failures, cluster.log.filter((line) => line.includes('final snapshots'))]).toEqual([[], []]);
  });
});

test('the storage stays locked until the worker has ended', async () => {
  const storage = new MemoryStorage();
  const { worker, cluster, node } = await oneNode(counterWith(), storage);
  const close = storage.close.bind(storage);
  const terminatedAtClose: boolean[] = [];
  storage.close = () => {
    terminatedAtClose.push(worker.isTerminated);
    return close();
  };
  await cluster.settle(node.stop());
  expect(terminatedAtClose).toEqual([true]);
});

test('a worker computes digests for the status only when the status is read', async () => {
  const digestsWith = async (hasWorker: boolean) => {
    let calls = 0;
    const counter = counterWith({ digest: () => calls++ });
    const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
    const node = await cluster.settle(
      cluster.startAsync('a', { parts: hasWorker ? [counter, new FakeWorker({ counter }).part] : [counter] }),
    );
    for (let i = 0; i < 50; i++) {
      await cluster.settle(node.of(counter).submit(null));
      cluster.run(60);
    }
    const unasked = calls;
    node.status();
    cluster.run(1);
    return { unasked, digests: node.status().groups.counter?.digests as { digest: string }[] };
  };
  const [plain, threaded] = [await digestsWith(false), await digestsWith(true)];
  expect(threaded.unasked).toBeLessThan(plain.unasked + 10);
  expect(threaded.digests.at(-1)?.digest).toBe('50');
});
