import { between } from '@synod/core/internal/simulation';
import { fastMode } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { equidistant } from '../../simulator/src/regions/regional-costs.js';
import { mean, WideAreaCluster } from '../../simulator/src/regions/wide-area-cluster.js';

const LOCAL = equidistant(3, 1);
/** Two round trips of 20 ms and a sync: the latency of a write that the leader answers. */
const VIA_LEADER_MS = 41;
const SLOW = 'the fast quorum is slow';
const TIMEOUTS = 'too many fast rounds time out';

const pathOf = ({ status }: WideAreaCluster): unknown => status.fastClosedReason ?? (status.fast === true && 'open');
const roundOf = ({ status }: WideAreaCluster): number => Number.parseInt(String(status.ballot), 10);

/** Writes about five times a second, so that most heartbeats meet no sync. Returns the mean latency in ms. */
const trickle = (cluster: WideAreaCluster, node: string, durationMs: number): number =>
  cluster.measure([node], { durationMs, pauseMs: 200 });

/** Returns a function that ends the slowdown. */
const slowDisk = ({ world }: WideAreaCluster, node: string, syncMs: number): (() => void) =>
  world.host(node).disk.slow((latency) => ({ ...latency, sync: between(0.8 * syncMs, 1.2 * syncMs) }));

describe('one slow disk', () => {
  test.each([
    ['another follower', 'b', 50],
    ['the leader', 'a', 50],
    ['another follower, if a sync outlasts the timeout of a slot', 'b', 180],
  ])('costs writes at %s one ballot, and the path reopens when the disk recovers', (_, caller, syncMs) => {
    const cluster = new WideAreaCluster(LOCAL, fastPaxos());
    const before = roundOf(cluster);
    const recover = slowDisk(cluster, 'c', syncMs);
    trickle(cluster, caller, 6000);
    expect(trickle(cluster, caller, 9000)).toBeLessThan(4);
    expect([roundOf(cluster) - before, pathOf(cluster)]).toEqual([1, SLOW]);
    recover();
    trickle(cluster, caller, 6000);
    expect([roundOf(cluster) - before, pathOf(cluster)]).toEqual([1, 'open']);
  });

  test('keeps the path of an idle group closed only until the disk recovers', () => {
    const cluster = new WideAreaCluster(LOCAL, fastPaxos());
    const recover = slowDisk(cluster, 'c', 50);
    trickle(cluster, 'b', 6000);
    const { ballot } = cluster.status;
    cluster.world.runFor(18_000);
    expect(cluster.status).toMatchObject({ ballot, fastClosedReason: SLOW });
    recover();
    cluster.world.runFor(18_000);
    expect(cluster.status).toMatchObject({ ballot, fast: true });
  });

  test('does not keep the path closed after its recovery if the link to its node is nearly too slow', () => {
    const roundTripMs = (from: string, to: string): number => (from === 'c' || to === 'c' ? 85 : 60);
    const cluster = new WideAreaCluster({ ...LOCAL, roundTripMs }, fastPaxos());
    const recover = slowDisk(cluster, 'c', 50);
    cluster.measure(['a'], { durationMs: 9000, pauseMs: 400 });
    expect(pathOf(cluster)).toBe(SLOW);
    recover();
    trickle(cluster, 'a', 7000);
    expect(pathOf(cluster)).toBe('open');
  });

  test.each([
    ['four of five nodes are a fast quorum', equidistant(5, 1), 50],
    ['it costs less than the round trip that the fast path saves', equidistant(3, 60), 25],
  ])('leaves the path open if %s', (_, deployment, syncMs) => {
    const cluster = new WideAreaCluster(deployment, fastPaxos());
    const { ballot } = cluster.status;
    slowDisk(cluster, 'c', syncMs);
    trickle(cluster, 'b', 6000);
    expect(cluster.status).toMatchObject({ ballot, fast: true });
  });

  test('does not reach a custom policy as the latency of a heartbeat', () => {
    const samples: number[][] = [];
    const recording = fastMode(() => ({
      reasonToClose: () => undefined,
      decided: () => {},
      closed: () => {},
      recordQuorumLatency: (...sample) => samples.push(sample),
    }));
    const cluster = new WideAreaCluster(LOCAL, fastPaxos(), recording);
    slowDisk(cluster, 'c', 50);
    samples.length = 0;
    trickle(cluster, 'b', 4000);
    expect(new Set(samples.map(({ length }) => length))).toEqual(new Set([3]));
    expect(samples.filter(([, , fastMs = 0]) => fastMs < 2).length).toBeGreaterThan(samples.length / 2);
  });
});

test('equally slow disks leave the path open between regions', () => {
  const cluster = new WideAreaCluster(equidistant(3, 60), fastPaxos());
  const { ballot } = cluster.status;
  for (const node of 'abc') slowDisk(cluster, node, 45);
  trickle(cluster, 'b', 8000);
  expect(cluster.status).toMatchObject({ ballot, fast: true });
});

test('a slow link between a busy caller and one acceptor is retried ever more rarely, and reported as slow', () => {
  const roundTripMs = (from: string, to: string): number => (from === 'a' || to === 'a' ? 4 : 40);
  const cluster = new WideAreaCluster({ ...LOCAL, roundTripMs }, fastPaxos());
  const before = roundOf(cluster);
  const paths = new Set<unknown>();
  for (let i = 0; i < 30; i++) {
    cluster.measure(['b'], { durationMs: 1000, pauseMs: pathOf(cluster) === 'open' ? 1 : 150 });
    paths.add(pathOf(cluster));
  }
  paths.delete('the ballot is starting');
  expect([roundOf(cluster) - before, paths]).toEqual([4, new Set(['open', SLOW])]);
});

test('an idle group appends nothing while a slow link keeps the path closed', () => {
  const roundTripMs = (from: string, to: string): number => (from === 'c' || to === 'c' ? 140 : 10);
  const cluster = new WideAreaCluster({ ...LOCAL, roundTripMs }, fastPaxos());
  trickle(cluster, 'b', 4000);
  // The follower has answered its last write before the leader knows it.
  cluster.world.runFor(100);
  const { applied } = cluster.status;
  cluster.world.runFor(4000);
  expect(cluster.status).toMatchObject({ applied, fastClosedReason: SLOW });
});

test('a member that is cut off from one acceptor writes through the leader, and the path stays open for the others', () => {
  const deployment = equidistant(3, 20);
  const cluster = new WideAreaCluster(deployment, fastPaxos());
  const before = roundOf(cluster);
  const heal = cluster.world.network.partition(['b'], ['c']);
  trickle(cluster, 'b', 1500);
  expect(trickle(cluster, 'b', 6000) / VIA_LEADER_MS).toBeLessThan(1.3);
  expect([roundOf(cluster) - before, pathOf(cluster)]).toEqual([0, 'open']);
  heal();
  // The heartbeats to a silent peer are up to 5 s apart.
  trickle(cluster, 'b', 6000);
  expect(trickle(cluster, 'b', 1500)).toBeLessThan(25);
});

test('with confirmation, such a member writes in about one and a half times the time of a write through the leader', () => {
  const deployment = equidistant(3, 20);
  const cluster = new WideAreaCluster(deployment, fastPaxos());
  cluster.world.network.partition(['b'], ['c']);
  trickle(cluster, 'b', 1500);
  expect(trickle(cluster, 'b', 3000) / VIA_LEADER_MS).toBeLessThan(1.6);
});

test('the loss of all proposals to one acceptor is retried ever more rarely, and not reported as collisions', () => {
  const deployment = { ...equidistant(3, 20), tracesMessages: true };
  const cluster = new WideAreaCluster(deployment, fastPaxos());
  const before = roundOf(cluster);
  const { network } = cluster.world;
  network.limitFrames(['b', 'c'], 0, 'lost', { kind: 'fastPropose' });
  const paths = new Set<unknown>();
  const latencies = Array.from({ length: 40 }, () => {
    paths.add(pathOf(cluster));
    return trickle(cluster, 'b', 1500);
  });
  paths.delete('the ballot is starting');
  expect(paths).toEqual(new Set(['open', SLOW, TIMEOUTS]));
  expect(roundOf(cluster) - before).toBeLessThanOrEqual(5);
  expect(mean(latencies.slice(20)) / VIA_LEADER_MS).toBeLessThan(1.3);
  network.limitFrames(['b', 'c'], Number.POSITIVE_INFINITY, 'lost');
  cluster.world.runUntil(() => pathOf(cluster) === 'open', 32_000, 100);
  expect(trickle(cluster, 'b', 1500)).toBeLessThan(25);
});
