import { colocated, createNode, group, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, UnknownOutcomeError } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { counterAt, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { settingsFor } from '../../../support/legacy-format.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const FIRST_START =
  'waiting for c, which has never run this group: the first start needs every voting node once (a, b, c); later starts need a majority';

describe('an unavailable group', () => {
  test('reports which nodes it waits for at its first start: in the log, in the status, and to callers', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a', 'b']);
    expect(cluster.log).toEqual([]);
    const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }, { deadline: 1000 }));
    cluster.run(2500);
    expect(submitted.error).toMatchObject({
      code: 'UNAVAILABLE',
      message: `no leader accepted the command in time (${FIRST_START}; calls with a longer { deadline } wait for that); nothing happened`,
    });
    expect(cluster.node('b').status().groups.counters?.obstacle).toBe(FIRST_START);
    const line = `group counters has been unavailable for 3 s: ${FIRST_START}`;
    expect(cluster.log).toEqual([line, line]);
    cluster.start('c');
    cluster.run(3000);
    const NOW = 'group counters is available again after 5 s';
    expect(cluster.log.slice(2)).toEqual([NOW, NOW]);
    expect(cluster.node('b').status().groups.counters).not.toHaveProperty('obstacle');
  });

  test('reports the outage at growing intervals, and at once when it waits for another node', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a']);
    const events: unknown[] = [];
    cluster.node('a').events$.subscribe(({ event, reason, seconds }) => {
      if (event === 'unavailable') events.push([seconds, String(reason).split(',')[0]]);
    });
    cluster.run(600_000);
    expect(events.map((each) => (each as [number])[0])).toEqual([3, 33, 93, 213, 453]);
    cluster.start('b');
    cluster.run(5_000);
    expect(events.slice(5)).toEqual([[expect.any(Number), 'waiting for c']]);
  });

  test('advises keeping the remaining data if a majority has lost its data', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    cluster.run(1000);
    cluster.stop('a', 'b', 'c');
    for (const self of ['b', 'c']) {
      const empty = new MemoryStorage();
      follow(empty.open({ cluster: 'synod', node: self, newGeneration: `another ${self}` }));
      empty.close();
      cluster.storages.set(self, empty);
    }
    for (const self of ['a', 'b', 'c']) cluster.start(self);
    cluster.run(5000);
    for (const self of ['b', 'c'])
      expect(cluster.node(self).status().groups.counters?.obstacle).toContain(
        'a has the data of an existing cluster: do not delete that data',
      );
  });

  test('reports after a restart how many nodes it needs, and which cannot vote because they lost their data', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    cluster.stop('a', 'b', 'c');
    cluster.start('a');
    cluster.run(1000);
    const obstacle = (): unknown => cluster.node('a').status().groups.counters?.obstacle;
    expect(obstacle()).toBe('1 of 3 voting nodes can vote, and 2 are needed; waiting for b and c');
    const empty = new MemoryStorage();
    follow(empty.open({ cluster: 'synod', node: 'b', newGeneration: 'another' }));
    empty.close();
    cluster.storages.set('b', empty);
    cluster.start('b');
    cluster.run(1000);
    expect(obstacle()).toBe(
      '1 of 3 voting nodes can vote, and 2 are needed; waiting for b and c; in the last 10 s, this node refused a frame: node b does not know its cluster id, since it is new or because of lost data, and is waiting to learn it from a majority of the other nodes',
    );
    cluster.start('c');
    cluster.run(1000);
    expect(cluster.log.filter((line) => line.includes('was lost or replaced'))).toEqual([
      expect.stringMatching(/^the data of node b was lost or replaced.*memoryStorage\(\) loses its data at every restart/),
    ]);
  });

  test('reports that there is no leader once the other nodes have stopped', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    cluster.stop('b', 'c');
    cluster.run(20_000);
    expect(cluster.log).toEqual([
      expect.stringMatching(/^group counters has been unavailable for \d+ s: no node leads: a quorum of the voting/),
    ]);
  });
});

test('a group that differs on one node reports this to its callers, and which nodes it waits for', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a', 'b']);
  cluster.start('c', { parts: [group('counter', multiPaxos(), counterAt('c'))] });
  const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }, { deadline: 1000 }));
  cluster.run(1500);
  expect((submitted.error as Error).message).toContain(
    'in the last 10 s, this node refused a frame: a message from c for a group that this node does not have',
  );
});

describe('a node that failed', () => {
  test('reports the cause to pending calls, later calls and retries', () => {
    const healthy = group('counters', multiPaxos(settingsFor(9)), counterAt('no node'));
    const cluster = new VirtualCluster({ parts: [healthy], mayFail: true }).startAll();
    const follower = cluster.follower();
    const faulty = group('counters', multiPaxos(settingsFor(9)), counterAt(follower));
    const client = cluster.restart(follower, { parts: [faulty] }).of(faulty);
    cluster.run(2000);
    const waiting = follow(client.submit$({ explode: follower }));
    const behind = follow(client.query$('total'));
    while (cluster.node(follower).status().state === 'running') cluster.scheduler.step();
    const cause = follow(cluster.node(follower).failure$).value as Error;
    const because = expect.stringContaining(`failed because ${cause.message}`);
    const late = follow(client.submit$({ add: 1 }));
    expect(late.error).toMatchObject({ code: 'NOT_RUNNING', cause, message: because });
    for (const { error, value } of [waiting, behind]) if (value === undefined) expect(error).toMatchObject({ cause, message: because });
    if (waiting.error instanceof UnknownOutcomeError)
      expect(follow(waiting.error.retry$()).error).toMatchObject({ code: 'STOPPED', cause });
  });
});

test('a node that is given a storage and is not in the topology warns that it joins as a client: its name may be misspelt', () => {
  const cluster = new VirtualCluster({ topology: colocated(['node-a', 'node-b']), parts: [counters] });
  const join = (...storage: ReturnType<typeof memoryStorage>[]) => {
    const node = cluster.create('nodea', { parts: [...storage, counters] });
    expect(follow(node.start$()).completed).toBe(true);
    follow(node.stop$());
  };
  join();
  expect(cluster.log).toEqual([]);
  join(memoryStorage());
  expect(cluster.log).toEqual([expect.stringMatching(/^node nodea was given a storage, but is not in the topology \(node-a, node-b\)/)]);
});

test('a node without a logger of its own prints its warnings, and nothing else, to the console', () => {
  const warned = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const informed = vi.spyOn(console, 'info').mockImplementation(() => {});
  const cluster = new VirtualCluster({ parts: [counters] });
  const node = createNode({ self: 'd', cluster: cluster.topology }, memoryTransport(cluster.memoryNetwork), memoryStorage(), counters);
  expect(follow(node.start$()).completed).toBe(true);
  follow(node.stop$());
  expect(warned.mock.calls).toEqual([[expect.stringMatching(/^synod, node d: node d was given a storage/)]]);
  expect(informed).not.toHaveBeenCalled();
  vi.restoreAllMocks();
});
