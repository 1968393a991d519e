import { colocated, multiPaxos, RefusedError, type Topology, topology, UnknownOutcomeError } from '@synod/core';
import { always } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { costlyCounter, type Invoke, LoadedCluster, type RecordedCall } from '../../../../support/loaded-cluster.js';

const THREE = colocated(['a', 'b', 'c']);
const WITNESS = topology({ a: ['*'], b: ['*'], c: ['acceptor'] });
/** A few round trips of 2 ms, and far less than any timeout. */
const USUAL_LATENCY_MS = 50;
const RETRY_MS = 300;

type Counter = ReturnType<typeof costlyCounter>;

const writeOrRead: Invoke<Counter> = (node, part, index) => node.of(part)[index % 2 === 0 ? 'add' : 'count']({ costMs: 0 });

const slowestMs = (calls: readonly RecordedCall[]): number =>
  Math.max(...calls.map(({ startedAt, endedAt = Number.POSITIVE_INFINITY }) => endedAt - startedAt));

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Multi-Paxos with quorum reads', () => multiPaxos({ reads: 'quorum' })],
  ['Fast Paxos', fastPaxos],
])('%s', (_, protocol) => {
  const start = async (members: Topology = THREE) => {
    const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend, protocol()), topology: members, clients: 1 });
    if (cluster.leader() !== 'a') await cluster.settle(cluster.node(cluster.leader()).transferLeadership({ to: 'a' }));
    /** Calls at a fixed rate, without waiting for results. */
    const offer = async (caller: string, seconds: number, invoke = writeOrRead, intervalMs = 50): Promise<RecordedCall[]> => {
      const calls: RecordedCall[] = [];
      while (calls.length * intervalMs < seconds * 1000) {
        calls.push(cluster.call(invoke, caller));
        await cluster.runAsync(intervalMs);
      }
      return calls;
    };
    await offer('web0', 0.5);
    return { cluster, offer };
  };

  test.each([
    ['a member', 'both ways'],
    ['a member', 'towards the leader'],
    ['a member', 'from the leader'],
    ['a client', 'both ways'],
    ['a client', 'towards the leader'],
    ['a client', 'from the leader'],
  ])('%s keeps its usual latency while its link is cut %s', async (kind, way) => {
    const { cluster, offer } = await start();
    const [leader, caller] = [cluster.leader(), kind === 'a client' ? 'web0' : cluster.follower()];
    await offer(caller, 0.5);
    if (way !== 'from the leader') cluster.network.sever([[caller, leader]]);
    if (way !== 'towards the leader') cluster.network.sever([[leader, caller]]);
    await offer(caller, 2);
    const steady = await offer(caller, 4);
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.leader()]).toEqual([{}, leader]);
    expect(slowestMs(steady)).toBeLessThan(USUAL_LATENCY_MS);
  });

  test('a client that is cut off from the leader keeps its usual latency for minutes', async () => {
    const { cluster, offer } = await start();
    cluster.network.partition(['web0'], [cluster.leader()]);
    await offer('web0', 2);
    const steady = await offer('web0', 90, (node, part) => node.of(part).add({ costMs: 0 }, { deadline: 1000 }), 200);
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expect(slowestMs(steady)).toBeLessThan(USUAL_LATENCY_MS);
  });

  test('a client whose attempts are shorter than its timeout learns the outcome although the leader does not answer', async () => {
    const { cluster } = await start();
    await cluster.drain();
    cluster.network.partition(['web0'], [cluster.leader()]);
    const options = { deadline: RETRY_MS / 2 };
    const untilKnown = (attempt: Promise<unknown>, retries = 20): Promise<unknown> =>
      attempt.catch((error) => {
        if (error instanceof RefusedError) return;
        if (error instanceof UnknownOutcomeError && retries > 0) return untilKnown(error.retry(options), retries - 1);
        throw error;
      });
    cluster.call((node, part) => untilKnown(node.of(part).add({ costMs: 0 }, options)), 'web0');
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
  });

  test('reads find a relay although the local replica keeps replying to commands', async () => {
    const { cluster, offer } = await start(topology({ a: ['proposer', 'leader', 'acceptor'], b: ['*'], c: ['*'] }));
    await offer('b', 0.5);
    cluster.network.sever([['a', 'b']]);
    await cluster.runAsync(1000);
    await offer('b', 1, (node, part) => node.of(part).add({ costMs: 0 }), 20);
    await offer('b', 6, writeOrRead, 20);
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.leader()]).toEqual([{}, 'a']);
  });

  test('commands leave a relay that cannot reach the leader either, although it serves reads', async () => {
    const { cluster, offer } = await start(colocated(['a', 'b', 'c', 'd', 'e']));
    await offer('b', 0.5);
    cluster.network.sever([
      ['b', 'a'],
      ['c', 'a'],
    ]);
    // The first answer to b's probe comes from c.
    cluster.network.degradeLinks(
      [
        ['d', 'b'],
        ['e', 'b'],
      ],
      (link) => ({ ...link, delay: always(3) }),
    );
    await offer('c', 1);
    await offer('b', 6, writeOrRead, 20);
    await cluster.drain();
    expect([cluster.failuresByCode(), cluster.leader()]).toEqual([{}, 'a']);
  });

  test('a client prefers a relay that can read on its behalf', async () => {
    const { cluster, offer } = await start(topology({ a: ['*'], b: ['leader', 'acceptor', 'learner'], c: ['*'] }));
    await offer('web0', 0.5);
    cluster.network.partition(['web0'], ['a']);
    await offer('web0', 2);
    const steady = await offer('web0', 4);
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expect(slowestMs(steady)).toBeLessThan(USUAL_LATENCY_MS);
  });

  test('a client stays with the new leader when only a witness is left beside it', async () => {
    const { cluster, offer } = await start(WITNESS);
    cluster.crash(cluster.leader());
    await offer('web0', 2);
    const steady = await offer('web0', 6);
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expect(slowestMs(steady)).toBeLessThan(USUAL_LATENCY_MS);
  });

  test('repeated short outages do not lengthen the wait for a lost request', async () => {
    const { cluster, offer } = await start();
    cluster.crash(cluster.follower());
    await offer('web0', 1);
    const calls: RecordedCall[] = [];
    for (let outage = 0; outage < 5; outage++) {
      const heal = cluster.network.partition(['web0'], [cluster.leader()]);
      calls.push(...(await offer('web0', 0.1)));
      heal();
      calls.push(...(await offer('web0', 1.5)));
    }
    await cluster.drain();
    expect(cluster.failuresByCode()).toEqual({});
    expect(slowestMs(calls)).toBeLessThan(3 * RETRY_MS);
  });

  test('a member that reads rarely is served across a cut link after an earlier outage', async () => {
    const { cluster, offer } = await start();
    const caller = cluster.follower();
    const readRarely = (seconds: number) => offer(caller, seconds, (node, part) => node.of(part).count({ costMs: 0 }), 4000);
    await readRarely(4);
    const heal = cluster.isolate(caller);
    await readRarely(8);
    heal();
    await readRarely(4);
    const cutAt = cluster.now;
    cluster.network.partition([caller], [cluster.leader()]);
    await readRarely(20);
    expect(cluster.failuresByCode(cutAt)).toEqual({});
  });

  test('reads whose deadline is shorter than the timeout find a way around a cut link', async () => {
    const { cluster, offer } = await start();
    const hurried: Invoke<Counter> = (node, part) => node.of(part).count({ costMs: 0 }, { deadline: RETRY_MS / 3 });
    cluster.network.partition(['web0'], [cluster.leader()]);
    await offer('web0', 2, hurried);
    const steadyAt = cluster.now;
    await offer('web0', 3, hurried);
    await cluster.drain();
    expect(cluster.failuresByCode(steadyAt)).toEqual({});
  });
});
