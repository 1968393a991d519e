import { between } from '@synod/core/internal/simulation';
import { SeededRandom } from '@synod/core/simulation';
import { CollisionRate, fastMode } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { copiesOf, equidistant, inRegions } from '../../simulator/src/regions/regional-costs.js';
import { type Deployment, WideAreaCluster } from '../../simulator/src/regions/wide-area-cluster.js';

const DELAY_MS = 30;
const EQUAL = equidistant(3, 2 * DELAY_MS);
const UNEQUAL = inRegions('virginia', 'ohio', 'oregon');
const LARGE_BYTES = 70_000;
const SLOW = 'the fast quorum is slow';

const pathOf = ({ status }: WideAreaCluster): unknown => status.fastClosedReason ?? (status.fast === true && 'open');

const delaysAt = (cluster: WideAreaCluster, node: string, commandBytes = 1): number =>
  Math.round(cluster.measure([node], { durationMs: 300, pauseMs: 20, commandBytes }) / DELAY_MS);

/** Returns a deployment in which the links of the nodes in `far` take `farMs()` for a round trip. */
const withFar = (base: Deployment, far: readonly string[], farMs: () => number): Deployment => ({
  ...base,
  roundTripMs: (from, to) => (far.includes(from) || far.includes(to) ? farMs() : base.roundTripMs(from, to)),
});

describe('the latency of the fast quorum', () => {
  test('is measured again after lost heartbeats, and the status names each stage', () => {
    let farMs = 60;
    const deployment = withFar(EQUAL, ['c'], () => farMs);
    const cluster = new WideAreaCluster(deployment, fastPaxos({ fast: { holdOff: 5000 } }));
    const heal = cluster.world.network.partition(['a', 'b'], ['c']);
    cluster.world.runFor(3000);
    expect(pathOf(cluster)).toBe('no fast quorum answers');
    heal();
    cluster.world.runFor(500);
    expect(pathOf(cluster)).toBe('the leader is backing off');
    farMs = 200;
    // The path may open and close before that, and a new ballot first waits for its heartbeats' replies.
    expect(cluster.world.runUntil(() => pathOf(cluster) === SLOW, 6000, 100)).toBe(true);
  });

  const random = new SeededRandom(7);
  test.each<[string, (now: number) => number]>([
    ['a node in another zone', () => 4],
    // About half of these round trips exceed the limit.
    ['jitter', () => between(0.2, 10)(random)],
    ['bursts of congestion', (now) => (now % 2300 > 800 ? 40 : 0.3)],
  ])('leaves the path open on a local network with %s', (_, farMs) => {
    let now = (): number => 0;
    const deployment = withFar(equidistant(3, 0.3), ['c'], () => farMs(now()));
    const cluster = new WideAreaCluster(deployment, fastPaxos());
    now = () => cluster.world.now();
    const { ballot } = cluster.status;
    cluster.measure(['b'], { durationMs: 15_000, pauseMs: 500 });
    expect(cluster.status).toMatchObject({ fast: true, ballot });
  });
});

describe('large batches', () => {
  test.each([
    ['a', 2],
    ['b', 2],
    // A client has no replica that could draft its batch.
    ['client', 4],
  ])('from %s close the path before the votes copy them, until they cease', (node, delays) => {
    const cluster = new WideAreaCluster({ ...equidistant(5, 2 * DELAY_MS), clients: ['client'] }, fastPaxos());
    expect(copiesOf(cluster, node, LARGE_BYTES)).toBeLessThanOrEqual(5);
    expect(pathOf(cluster)).toBe('batches are large');
    cluster.world.runFor(10_100);
    expect([pathOf(cluster), delaysAt(cluster, node)]).toEqual(['open', delays]);
  });

  test('take two delays below a raised largeBatchBytes', () => {
    const cluster = new WideAreaCluster(EQUAL, fastPaxos({ fast: { largeBatchBytes: 100_000 } }));
    expect([delaysAt(cluster, 'b', LARGE_BYTES), pathOf(cluster)]).toEqual([2, 'open']);
  });

  test.each([0, -1, 1.5])('a limit of %d is refused', (largeBatchBytes) => {
    expect(() => fastPaxos({ fast: { largeBatchBytes } })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  });
});

describe('a custom policy', () => {
  const collisionsOnly = fastMode((options) => new CollisionRate(options));

  test('that ignores the measurements keeps the path open for a slow quorum and for large batches', () => {
    expect(pathOf(new WideAreaCluster(UNEQUAL, fastPaxos(), collisionsOnly))).toBe('open');
    expect(delaysAt(new WideAreaCluster(EQUAL, fastPaxos(), collisionsOnly), 'b', LARGE_BYTES)).toBe(2);
  });

  test('receives large batches through the leader if largeBatchBytes is set', () => {
    const cluster = new WideAreaCluster(EQUAL, fastPaxos({ fast: { largeBatchBytes: 1000 } }), collisionsOnly);
    expect([delaysAt(cluster, 'b', 2000), pathOf(cluster)]).toEqual([4, 'open']);
  });

  test.each([undefined, 'maintenance'])('receives the measurements while its reason to close is %s', (reason) => {
    const latest: Record<string, unknown> = {};
    const recording = fastMode(() => ({
      reasonToClose: () => reason,
      decided: () => {},
      closed: () => {},
      recordQuorumLatency: (_, classicMs, fastMs) => Object.assign(latest, { classicMs, fastMs }),
      recordBatch: (_, bytes, origin) => Object.assign(latest, { bytes, origin }),
    }));
    const cluster = new WideAreaCluster(UNEQUAL, fastPaxos(), recording);
    cluster.write('ohio', 3000);
    expect(latest).toEqual({
      classicMs: expect.closeTo(12, -1),
      fastMs: expect.closeTo(66, -1),
      bytes: expect.closeTo(3000, -2),
      origin: 'ohio',
    });
    expect(pathOf(cluster)).toBe(reason ?? 'open');
  });
});
