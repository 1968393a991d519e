import { topology } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FailureDetector } from '../../../../packages/core/src/cluster/failure-detector/failure-detector.js';
import { counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const REPLICA = ['proposer', 'learner'] as const;
const REPLICAS = ['r0', 'r1', 'r2', 'r3', 'r4'];
/** A heartbeat that is older than this marks its sender as down. */
const MAX_AGE_MS = 350;

/** Starts an idle cluster. `ageOf` returns the age of a peer's last heartbeat, as the roles of the node `at` see it. */
const startIdleCluster = (replicas = REPLICAS) => {
  const starts = vi.spyOn(FailureDetector.prototype, 'start');
  onTestFinished(() => starts.mockRestore());
  const placed = topology({ a: ['*'], b: ['*'], c: ['*'], ...Object.fromEntries(replicas.map((node) => [node, REPLICA])) });
  const cluster = new VirtualCluster({ topology: placed, parts: [counters] }).startAll().run(4000);
  const ageOf = (peer: string, at: string): number => {
    const detector = starts.mock.contexts[cluster.running.indexOf(at)] as FailureDetector;
    return cluster.scheduler.now() - (detector.lastHeartbeat(peer)?.at ?? 0);
  };
  return { cluster, ageOf };
};

test('idle read replicas never suspect each other, although their heartbeats are rare', () => {
  const { cluster, ageOf } = startIdleCluster();
  for (let i = 0; i < 120; i++) {
    cluster.run(70);
    for (const peer of REPLICAS.slice(1)) expect(ageOf(peer, 'r0')).toBeLessThan(MAX_AGE_MS);
  }
});

test('a read replica detects the failure of another as soon as the cluster has work', async () => {
  const { cluster, ageOf } = startIdleCluster();
  cluster.isolate('r4');
  await cluster.settle(cluster.node('a').of(counters).submit({ add: 2 }));
  cluster.run(MAX_AGE_MS + 50);
  expect(REPLICAS.slice(1).filter((peer) => ageOf(peer, 'r0') >= MAX_AGE_MS)).toEqual(['r4']);
});

test('idle read replicas that have suspected each other need no long interval to find each other again', () => {
  const { cluster, ageOf } = startIdleCluster(Array.from({ length: 12 }, (_, i) => `r${i}`));
  const heal = cluster.network.partition(['r0'], ['r1']);
  cluster.runUntil(() => Math.min(ageOf('r0', 'r1'), ageOf('r1', 'r0')) >= MAX_AGE_MS, 30_000).run(1000);
  heal();
  cluster.run(4000);
  expect(Math.max(ageOf('r0', 'r1'), ageOf('r1', 'r0'))).toBeLessThan(MAX_AGE_MS);
});

test('a read replica that becomes a voter is monitored like one in an idle cluster', async () => {
  const { cluster, ageOf } = startIdleCluster();
  cluster.start('d', { joins: true });
  await cluster.settle(cluster.node('a').members.change({ add: ['d'], roles: { d: REPLICA } }));
  await cluster.settle(cluster.node('a').members.change({ roles: { d: ['*'] } }));
  cluster.run(4000).isolate('d');
  cluster.run(1000 + MAX_AGE_MS);
  for (const node of REPLICAS) expect(ageOf('d', node)).toBeGreaterThanOrEqual(MAX_AGE_MS);
});
