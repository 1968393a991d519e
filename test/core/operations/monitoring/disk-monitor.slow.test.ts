import {
  type Group,
  group,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Part,
  type ReplicatedClient,
  type Topology,
  topology,
} from '@synod/core';
import type { LogRecord } from '@synod/core/storage';
import { epaxos } from '@synod/epaxos';
import { METRICS, whyNotReady } from '@synod/operator';
import { concat, defer, EMPTY, ignoreElements, type Observable, Subject, timer } from 'rxjs';
import { expect, test } from 'vitest';
import { PodMembership } from '../../../../packages/operator/src/command/kubernetes/pod-membership.js';
import type { Pod } from '../../../../packages/operator/src/command/kubernetes/pods.js';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, counters } from '../../../support/counters.js';
import { findingsIn } from '../../../support/findings.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { FakeWorker } from '../../threads/fake-worker.js';

/** A storage whose appends wait for the completion of `delay$`. */
class DelayedStorage extends MemoryStorage {
  delay$: Observable<unknown> = EMPTY;

  override append(records: readonly LogRecord[]): Observable<never> {
    return concat(
      this.delay$.pipe(ignoreElements()),
      defer(() => super.append(records)),
    );
  }
}

interface Setup {
  readonly written?: Group<ReplicatedClient<{ add: number }, number, 'total', number>>;
  readonly others?: () => readonly Part[];
  readonly roles?: Topology;
}

const start = async ({ written = counters, others = () => [], roles }: Setup = {}) => {
  const disks = new Map(['a', 'b', 'c'].map((id) => [id, new DelayedStorage()]));
  const cluster = new VirtualCluster({
    ...(roles && { topology: roles }),
    parts: (id) => [written, ...others(), memoryStorage(disks.get(id))],
  });
  await cluster.settle(Promise.all([...disks.keys()].map((id) => cluster.startAsync(id))));
  const write = (id: string) => cluster.node(id).of(written).submit({ add: 1 }, { deadline: 60_000 });
  await cluster.settle(write('a'));
  cluster.run(3000);
  const hang = (id: string): (() => void) => {
    const released$ = new Subject<never>();
    disks.get(id)!.delay$ = released$;
    return () => released$.complete();
  };
  const reportsOn = (id: string) => {
    const status = cluster.node(id).status();
    const [sample] = METRICS.find(({ name }) => name === 'synod_disk_stalled_seconds')!.read({ status, measures: undefined as never });
    return { notReady: whyNotReady(status), findings: findingsIn(cluster).map(({ code, nodes }) => `${code} ${nodes}`), sample };
  };
  return { cluster, disks, write, hang, reportsOn, warnings: () => cluster.log.filter((line) => line.includes('has been pending')) };
};

const FAST_PAXOS: Setup = { written: group('counters', fastPaxos(), counter) };
const EPAXOS: Setup = { written: group('counters', epaxos(counter, undefined, { confirm: false })) };
const HEALTHY = { notReady: undefined, findings: [], sample: { labels: {}, value: 0 } };
const follower = (cluster: VirtualCluster): string => cluster.follower('counters');

test.each<[string, Setup, (cluster: VirtualCluster) => string]>([
  ['a follower', {}, follower],
  ['the leader', {}, (cluster) => cluster.leader()],
  ['a witness', { roles: topology({ a: ['*'], b: ['*'], c: ['acceptor'] }) }, () => 'c'],
  ['a node with two groups', { others: () => [group('idle', multiPaxos(), counter)] }, follower],
  ['a node with threads', { others: () => [new FakeWorker({ counters }).part] }, follower],
  ['a node of Fast Paxos', FAST_PAXOS, follower],
  ['a node of EPaxos', EPAXOS, () => 'b'],
])('the first write after idleness reveals the hung disk of %s', async (_, setup, pick) => {
  const { cluster, write, hang, reportsOn, warnings } = await start(setup);
  const id = pick(cluster);
  const events: string[] = [];
  cluster.node(id).events$.subscribe(({ event }) => event.startsWith('disk ') && events.push(event));
  cluster.run(35_000);
  const release = hang(id);
  const written = write(id === 'a' ? 'b' : 'a');
  cluster.run(4000);
  expect(warnings()).toEqual([]);
  cluster.run(3000);
  expect(reportsOn(id).findings).toEqual([`DISK_STALLED ${id}`]);
  cluster.run(22_000);
  expect(reportsOn(id).notReady).toBeUndefined();
  cluster.run(3000);
  expect(reportsOn(id)).toMatchObject({
    notReady: expect.stringMatching(/^no write to disk has completed for 3\d s/),
    sample: { value: expect.closeTo(31, -0.5) },
  });
  expect(await cluster.settle(written)).toBe(2);

  release();
  cluster.run(3000);
  expect(reportsOn(id)).toEqual(HEALTHY);
  expect(events).toEqual(['disk stalled', 'disk recovered']);
  expect(warnings()).toEqual([expect.stringContaining('thread pool')]);
});

test('the report on a later outage names the node whose disk hangs', async () => {
  const { cluster, write, hang } = await start();
  const leader = cluster.leader();
  const [hung, other] = cluster.running.filter((id) => id !== leader) as [string, string];
  hang(hung);
  await cluster.settle(write(leader));
  cluster.run(10_000).stop(other);
  write(leader).catch(() => {});
  const [outage, ...rest] = findingsIn(cluster.run(15_000));
  expect(outage?.text).toMatch(new RegExp(`^Nothing can be decided.*Writes to disk have stalled on ${hung}\\.$`));
  expect(rest).toContainEqual(expect.objectContaining({ code: 'DISK_STALLED', advice: expect.stringContaining('UV_THREADPOOL_SIZE') }));
});

test('a rolling update does not count on a voter whose disk is stalled, although it is still ready', async () => {
  const { cluster, write, hang, reportsOn } = await start();
  const whyNoSpareVoter = () => {
    const nodes = cluster.running.map((each) => cluster.node(each));
    const pods = nodes.map((node) => ({ status: { ...node.status(), members: { list: node.members.list() } } }));
    return PodMembership.of(pods as unknown as Pod[], { name: 'shop', replicas: 3 })!.whyNoSpareVoter();
  };
  expect(whyNoSpareVoter()).toBeUndefined();
  const id = cluster.follower();
  hang(id);
  await cluster.settle(write(cluster.leader()));
  cluster.run(7000);
  expect(reportsOn(id).notReady).toBeUndefined();
  expect(whyNoSpareVoter()).toContain(`${id} is waiting for its disk`);
});

test('a slow disk that always has a pending write is not stalled', async () => {
  const { cluster, disks, write, reportsOn, warnings } = await start();
  const id = cluster.follower();
  disks.get(id)!.delay$ = timer(3000, cluster.scheduler);
  for (let second = 0; second < 35; second++) {
    await cluster.settle(write(cluster.leader()));
    expect(cluster.run(1000).node(id).status().unsynced).toBeGreaterThan(0);
  }
  expect([reportsOn(id), warnings()]).toEqual([HEALTHY, []]);
});

test.each(['pause', 'spend'] as const)('time in which the process does not run is not attributed to its disk: %s', async (freeze) => {
  const { cluster, write, hang, warnings } = await start();
  const id = cluster.follower();
  hang(id);
  await cluster.settle(write(cluster.leader()));
  cluster.run(100)[freeze](id, 40_000);
  cluster.run(42_000);
  expect(warnings()).toEqual([]);
  cluster.run(5000);
  expect(warnings()).toHaveLength(1);
});

test.each<[string, Setup]>([
  ['Multi-Paxos', {}],
  ['Fast Paxos', FAST_PAXOS],
  ['EPaxos', EPAXOS],
])('a short burst on all nodes leaves them ready under %s', async (_, setup) => {
  const { cluster, write, hang } = await start(setup);
  const releases = cluster.running.map(hang);
  const written = write('a');
  const problems = () => cluster.running.flatMap((id) => whyNotReady(cluster.node(id).status()) ?? []);
  for (let ms = 250; ms <= 8000; ms += 250) {
    cluster.run(250);
    expect(problems(), `after ${ms} ms`).toEqual([]);
  }
  for (const release of releases) release();
  expect(await cluster.settle(written)).toBe(2);
  cluster.run(1000);
  expect(problems()).toEqual([]);
});

test.each<[string, number, Setup]>([
  ['Multi-Paxos', 2000, {}],
  ['Fast Paxos', 700, FAST_PAXOS],
])('nodes of %s stay ready through a burst that delays each write by %i ms, but not if it lasts', async (_, delayMs, setup) => {
  const { cluster, disks, write } = await start(setup);
  const problems = () => cluster.running.flatMap((id) => whyNotReady(cluster.node(id).status()) ?? []);
  const expectReadyWith = (delay$: Observable<unknown>, durationMs: number): void => {
    for (const disk of disks.values()) disk.delay$ = delay$;
    write('a').catch(() => {});
    for (let ms = 250; ms <= durationMs; ms += 250) {
      cluster.run(250);
      expect(problems(), `after ${ms} ms`).toEqual([]);
    }
  };
  expectReadyWith(timer(delayMs, cluster.scheduler), 7000);
  expectReadyWith(EMPTY, 4000);
  expectReadyWith(timer(4000, cluster.scheduler), 1000);
  // One write until every node has lost the leader, and 30 s.
  for (let second = 0; second < 4 + 30 && problems().length < 3; second++) cluster.run(1000);
  expect(problems()).toEqual(Array(3).fill(expect.stringContaining('no node leads')));
});

test('a late write excuses a missing leader only while the members are connected, and only for 30 s', async () => {
  const { cluster, write, hang, reportsOn } = await start();
  for (const id of cluster.running) hang(id);
  write('a').catch(() => {});
  const cutOff = { ...cluster.run(3000).node('a').status(), peers: { b: 'disconnected' } };
  expect(whyNotReady(cutOff)).toContain('no node leads');
  cluster.run(29_000);
  expect(reportsOn('a').notReady).toContain('no write to disk has completed');
});

test('a late write does not excuse an outage that began before it', async () => {
  const { cluster, hang, reportsOn } = await start();
  const heals = cluster.running.map((id) => cluster.isolate(id));
  cluster.run(3000);
  for (const id of cluster.running) hang(id);
  for (const heal of heals) heal();
  cluster.runUntil(() => cluster.node('a').status().diskStalledMs !== undefined, 20_000);
  expect(reportsOn('a').notReady).toContain('no node leads');
});
