import { group, initialMembers, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, type Part } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { Volume } from '../../../operator-week/volume.js';
import { counter, counters } from '../../../support/counters.js';
import { findingsIn } from '../../../support/findings.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const JOIN = { join: ['a', 'b'] };

const withAddedMember = (): VirtualCluster => {
  const cluster = new VirtualCluster({ parts: [counters], mayFail: true }).startAll().startAll(['d'], JOIN);
  expect(cluster.outcome(cluster.node('a').members.change$({ add: ['d'] }))).not.toBeInstanceOf(Error);
  return cluster.run(1000);
};

/** Restarts a node on its data with `cluster` in place of `join`, on a transport that gives each client a name of its own. */
const restartWithoutJoin = (cluster: VirtualCluster, id: string, groups: readonly Part[] = [counters]): void => {
  const parts = [...groups, memoryStorage(cluster.storages.get(id)), memoryTransport(cluster.memoryNetwork)];
  cluster.restart(id, { parts });
  cluster.run(3000);
};

const add = (cluster: VirtualCluster, id: string): unknown => cluster.outcome(cluster.node(id).of(counters).submit$({ add: 3 }));

test.each([[[]], [['a', 'b', 'c']]])('an added member without join refuses to start while %j are down, and votes with join', (down) => {
  const cluster = withAddedMember().crash(...down);
  restartWithoutJoin(cluster, 'd');
  expect(cluster.failures).toMatchObject([{ code: 'MISSING_JOIN', message: expect.stringMatching(/^node d .* add "join"/) }]);
  cluster.startAll(down).startAll(['d'], JOIN).crash('a');
  expect(add(cluster, 'd')).toBe(3);
});

test.each(['renames', 'does not rename'])('an emptied member without join is not ready on a transport that %s clients', (kind) => {
  const cluster = withAddedMember().wipe('d');
  cluster.storages.set('d', new MemoryStorage());
  const transport = kind === 'renames' ? [memoryTransport(cluster.memoryNetwork)] : [];
  cluster.start('d', { parts: [counters, memoryStorage(cluster.storages.get('d')), ...transport] });
  for (let ms = 0; ms < 1000; ms += 20)
    expect(
      whyNotReady(
        cluster
          .run(ms && 20)
          .node('d')
          .status(),
      ),
    ).toBeDefined();
  expect(whyNotReady(cluster.run(3000).node('d').status())).toMatch(/runs as a client.*"join"/);
  expect(findingsIn(cluster.run(40_000))).toMatchObject([{ code: 'MISSING_JOIN', nodes: ['d'] }]);
  cluster.restart('d', JOIN);
  expect(findingsIn(cluster.run(5000))).toMatchObject([{ code: 'NO_VOTE', nodes: ['d'] }]);
});

test.each(['has not been added', 'has no record of its addition'])('a joining node that %s is advised to add a missing join', (state) => {
  const cluster = new VirtualCluster({ parts: [counters], mayFail: true }).startAll();
  const volume = new Volume('7'.repeat(32), () => false);
  cluster.storages.set('d', volume);
  cluster.startAll(['d'], JOIN).run(1000);
  const beforeAddition = volume.clone();
  if (state !== 'has not been added') expect(cluster.outcome(cluster.node('a').members.change$({ add: ['d'] }))).not.toBeInstanceOf(Error);
  cluster.crash('d').storages.set('d', beforeAddition);
  restartWithoutJoin(cluster, 'd');
  expect([cluster.failures, add(cluster, 'd')]).toEqual([[], 3]);
  expect(whyNotReady(cluster.node('d').status())).toMatch(/runs as a client.*"join"/);
  expect(findingsIn(cluster.run(40_000))).toMatchObject([{ code: 'MISSING_JOIN', nodes: ['d'] }]);
});

test('a node that has joined as an initial member of a group refuses to start without join', () => {
  const parts = [counters, group('placed', multiPaxos(), counter, initialMembers(['a', 'b', 'd']))];
  const cluster = new VirtualCluster({ parts, mayFail: true }).startAll().startAll(['d'], JOIN);
  restartWithoutJoin(cluster, 'd', parts);
  expect(cluster.failures).toMatchObject([{ code: 'MISSING_JOIN' }]);
});

test.each(['running', 'down'])('a node that was removed while it was %s starts without join, and can call', (state) => {
  const cluster = withAddedMember();
  if (state === 'down') cluster.crash('d');
  expect(cluster.outcome(cluster.node('a').members.change$({ remove: ['d'] }))).not.toBeInstanceOf(Error);
  restartWithoutJoin(cluster.run(1000), 'd');
  expect([cluster.failures, add(cluster, 'd')]).toEqual([[], 3]);
  expect(cluster.node('d').status().groups.counters?.noVoteDiagnosis).toEqual({ code: 'REMOVED' });
  expect(whyNotReady(cluster.node('d').status())).toMatch(/no longer a member/);
});

test.each(['web', 'd'])('a client named %s restarts on a storage of its own', (id) => {
  const cluster = withAddedMember().wipe('d');
  cluster.storages.set(id, new MemoryStorage());
  cluster.start(id, { parts: [counters], isClient: true, ...JOIN });
  for (const total of [3, 6]) {
    restartWithoutJoin(cluster, id);
    expect([cluster.failures, add(cluster, id)]).toEqual([[], total]);
    expect(whyNotReady(cluster.node(id).status()) === undefined).toBe(id === 'web');
  }
});
