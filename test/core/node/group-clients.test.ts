import { colocated, group, multiPaxos, OverloadedError, QueryError, RefusedError, synod, topology, UnknownOutcomeError } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { counterAt } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const counterGroup = (name: string) => group(name, multiPaxos(), counterAt('nobody'));
const counters = counterGroup('counters');

describe('a cluster', () => {
  test('executes commands of every node once, and in one order', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const added = ['a', 'b', 'c', 'a', 'b', 'c'].map((self) => follow(cluster.node(self).of(counters).submit$({ add: 1 })));
    cluster.run(500);
    expect(added.map(({ value }) => value).sort()).toEqual([1, 2, 3, 4, 5, 6]);
  });

  test.each(['linearizable', 'sequential', 'local'] as const)('answers a %s query at every node', (consistency) => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    follow(cluster.node('b').of(counters).submit$({ add: 3 }));
    cluster.run(500);
    const read = ['a', 'b', 'c'].map((self) => follow(cluster.node(self).of(counters).query$('total', { consistency })));
    cluster.run(100);
    expect(read.map(({ value }) => value)).toEqual([3, 3, 3]);
  });

  test('returns the writes of a caller in its next sequential query', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    for (let i = 1; i <= 20; i++) {
      const added = follow(cluster.node(cluster.follower()).of(counters).submit$({ add: 1 }));
      while (!added.completed) cluster.scheduler.step();
      const read = follow(cluster.node(cluster.follower()).of(counters).query$('total', { consistency: 'sequential' }));
      cluster.run(60);
      expect(read.value).toBe(i);
    }
  });

  test('returns a write through another node in a sequential query with its position', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    for (let i = 1; i <= 20; i++) {
      const added = follow(cluster.node(cluster.leader()).of(counters).submit$({ add: 1 }));
      while (!added.completed) cluster.scheduler.step();
      const atLeast = cluster.node(cluster.leader()).of(counters).position;
      const read = follow(cluster.node(cluster.follower()).of(counters).query$('total', { consistency: 'sequential', atLeast }));
      cluster.run(60);
      expect(read.value).toBe(i);
    }
  });

  test('reports the leader, the chosen and applied slots, and the roles in the status of each node', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    cluster.run(500);
    const leader = cluster.leader();
    for (const self of ['a', 'b', 'c']) {
      const { state: is, groups, queue, unsynced } = cluster.node(self).status();
      expect({ is, queue, unsynced }).toEqual({ is: 'running', queue: 0, unsynced: 0 });
      expect(groups.counters).toMatchObject({ leader, roles: ['proposer', 'leader', 'acceptor', 'learner'], ballot: `1.${leader}` });
      expect(groups.counters?.applied).toBeGreaterThan(1);
    }
    const chosen = (self: string) => cluster.node(self).status().groups.counters?.chosen as number;
    const before = chosen(leader);
    for (let add = 1; add <= 20; add++) {
      follow(cluster.node(leader).of(counters).submit$({ add }));
      cluster.run(10);
    }
    cluster.run(100);
    expect(chosen(leader)).toBeGreaterThanOrEqual(before + 20);
    for (const self of ['a', 'b', 'c']) expect(chosen(self)).toBe(chosen(leader));
    const shown: string[] = [];
    const subscription = cluster.node('a').status$.subscribe(({ node }) => shown.push(node));
    cluster.run(1000);
    subscription.unsubscribe();
    expect(shown).toEqual(['a', 'a', 'a', 'a', 'a']);
  });
});

describe('a call fails', () => {
  test('before anything is sent if the command is invalid', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    expect(follow(cluster.node('a').of(counters).submit$({ add: 1.5 })).error).toEqual(new TypeError('add must be whole'));
  });

  test('before anything is sent if an option would weaken a read, or disable the deadline', () => {
    const client = new VirtualCluster({ parts: [counters] }).startAll().node('a').of(counters);
    expect(follow(client.query$('total', { consistency: 'strong' as never })).error).toMatchObject({
      code: 'BAD_OPTION',
      message: 'consistency is "strong"; expected linearizable, sequential, local',
    });
    for (const atLeast of [-1, 0.5, '7'])
      expect(follow(client.query$('total', { atLeast: atLeast as never })).error).toMatchObject({ code: 'BAD_RANGE' });
    for (const deadline of ['5s', Number.NaN])
      expect(follow(client.submit$({ add: 1 }, { deadline: deadline as never })).error).toMatchObject({ code: 'BAD_OPTION' });
  });

  test('if a misspelt option would transfer leadership to an arbitrary node', async () => {
    await expect(
      new VirtualCluster({ parts: [counters] })
        .startAll()
        .node('a')
        .transferLeadership({ too: 'b' } as never),
    ).rejects.toMatchObject({ code: 'BAD_OPTION' });
  });

  test('before anything is sent if the command is too large', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const error = follow(
      cluster
        .node('a')
        .of(counters)
        .submit$({ explode: 'x'.repeat(2_000_000) }),
    ).error;
    expect(error).toBeInstanceOf(RefusedError);
    expect(error).toMatchObject({ code: 'TOO_LARGE' });
  });

  test('with the original message if the query throws', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const asked = follow(cluster.node('a').of(counters).query$('nonsense'));
    cluster.run(200);
    expect(asked.error).toBeInstanceOf(QueryError);
    expect(asked.error).toMatchObject({ message: 'no such query' });
  });

  test('without effect if there is no leader to open a session', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a']);
    const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }, { deadline: 300 }));
    cluster.run(299);
    expect(submitted.error).toBeUndefined();
    cluster.run(100);
    expect(submitted.error).toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE' });
  });

  test('before anything is sent if the queue is full', () => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
    const small = group('small', multiPaxos({ queue: { commands: 3, bytes: 1000 } }), counterAt('a'));
    const node = cluster.start('a', { parts: [counters, small] });
    const calls = Array.from({ length: 5 }, () => follow(node.of(small).submit$({ add: 1 })));
    cluster.run(1);
    expect(calls.map(({ error }) => error instanceof OverloadedError)).toEqual([false, false, false, true, true]);
    cluster.run(2000);
    expect(calls.map(({ value }) => value)).toEqual([1, 2, 3, undefined, undefined]);
  });

  test('if its node has no role that accepts requests, and names the nodes that do', () => {
    const cluster = new VirtualCluster({ topology: topology({ a: ['acceptor'], b: ['*'], c: ['*'] }), parts: [counters] });
    const decree = group('decree', synod<string>());
    const node = cluster.start('a', { parts: [counters, decree] });
    const refused = { name: 'RefusedError', code: 'NO_ENTRY_ROLE', message: expect.stringContaining('Send the request through b or c') };
    const submitted = follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    cluster.run(1);
    expect(submitted.error).toMatchObject(refused);
    expect(follow(node.of(decree).learn$()).error).toMatchObject(refused);
    expect(follow(node.of(decree).decided$).error).toMatchObject(refused);
  });

  test('with an unknown outcome if the quorum is lost, and its retry executes the command once', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const follower = cluster.follower();
    follow(cluster.node(follower).of(counters).submit$({ add: 1 }));
    cluster.run(500);
    for (const self of ['a', 'b', 'c']) if (self !== follower) cluster.stop(self);
    const submitted = follow(cluster.node(follower).of(counters).submit$({ add: 10 }, { deadline: 400 }));
    cluster.run(500);
    expect(submitted.error).toBeInstanceOf(UnknownOutcomeError);
    for (const self of ['a', 'b', 'c']) if (self !== follower) cluster.start(self);
    cluster.run(2000);
    const again = (submitted.error as UnknownOutcomeError<number>).retry();
    cluster.run(2000);
    expect(await again).toBe(11);
    const read = follow(cluster.node(follower).of(counters).query$('total'));
    cluster.run(500);
    expect(read.value).toBe(11);
  });
});

describe('a client node', () => {
  test('has only the proposer role, needs no storage, and is served from outside the topology', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const node = cluster.start('x');
    const added = [1, 2, 3].map((add) => follow(node.of(counters).submit$({ add })));
    const read = follow(node.of(counters).query$('total'));
    cluster.run(1000);
    expect(added.map(({ value }) => value)).toEqual([1, 3, 6]);
    expect(read.value).toBeTypeOf('number');
    expect(node.status().groups.counters).toMatchObject({ roles: ['proposer'] });
  });

  test('finds another leader when the one that it knew is gone', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const node = cluster.start('x');
    follow(node.of(counters).submit$({ add: 1 }));
    cluster.run(1000);
    cluster.stop(cluster.leader());
    const added = follow(node.of(counters).submit$({ add: 1 }));
    cluster.run(4000);
    expect(added.value).toBe(2);
  });
});

describe('two groups on one node', () => {
  test('share its transport and storage, and nothing else', () => {
    const cluster = new VirtualCluster({ parts: [counters] });
    const others = ['a', 'b', 'c'].map((self) => {
      const handle = counterGroup('others');
      return { node: cluster.start(self, { parts: [counters, handle] }), handle };
    });
    cluster.run(2000);
    const [first] = others as [(typeof others)[0]];
    follow(cluster.node('a').of(counters).submit$({ add: 1 }));
    const other = follow(first.node.of(first.handle).submit$({ add: 100 }));
    cluster.run(500);
    expect(other.value).toBe(100);
    const reads = others.map(({ node, handle }) => follow(node.of(handle).query$('total')));
    const read = follow(cluster.node('b').of(counters).query$('total'));
    cluster.run(500);
    expect(reads.map(({ value }) => value)).toEqual([100, 100, 100]);
    expect(read.value).toBe(1);
    expect(Object.keys(first.node.status().groups)).toEqual(['counters', 'others']);
  });

  test('are independent if peers lack one of them: it is unavailable, and the peers report its frames', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['b', 'c']);
    const lonely = counterGroup('lonely');
    const node = cluster.start('a', { parts: [counters, lonely] });
    const refused: unknown[] = [];
    cluster.node('b').events$.subscribe(({ event, reason }) => event === 'frame refused' && refused.push(reason));
    cluster.run(2000);
    const [here, there] = [
      follow(node.of(lonely).submit$({ add: 1 }, { deadline: 500 })),
      follow(cluster.node('a').of(counters).submit$({ add: 1 })),
    ];
    cluster.run(1000);
    expect(here.error).toMatchObject({ code: 'UNAVAILABLE' });
    expect(there.value).toBe(1);
    expect(refused).toEqual([
      'group: a message from a for a group that this node does not have, or has with other initial nodes (SYNOD_PEERS), another protocol or other shared options, such as the limits that follow maxFrameBytes',
    ]);
    expect(cluster.node('b').status().counters['frames.refused.group']).toBeGreaterThan(1);
  });
});

describe('a node of another cluster', () => {
  test('is refused, counted, and reported once', () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll(['a', 'b']);
    const events: unknown[] = [];
    cluster.node('a').events$.subscribe(({ event, reason }) => event === 'frame refused' && events.push(reason));
    const stranger = cluster.start('c', { name: 'another' });
    cluster.run(3000);
    expect(events).toEqual(['cluster: a frame of another cluster']);
    expect(cluster.node('a').status().counters['frames.refused.cluster']).toBeGreaterThan(1);
    expect(stranger.status().groups.counters?.leader).toBeUndefined();
  });
});
