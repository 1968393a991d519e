import { colocated, decorate, type MemberChanges, type MultiPaxosSettings, multiPaxos, type Node, replicated } from '@synod/core';
import { tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { follow } from '../../../../support/follow.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const counterOf = (settings: MultiPaxosSettings = {}) =>
  replicated({ name: 'counter', initial: { total: 0 }, commands: { add: (value) => ++value.total }, protocol: multiPaxos(settings) });
const counter = counterOf();
const statusOf = (node: Node) => node.status().groups.counter;
const DEADLINE = { deadline: 10_000 };

/** Starts four members, and a client that knows the leader. */
const withClient = async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a', 'b', 'c', 'd']), parts: [counter] }).startAll();
  const client = cluster.start('client');
  for (let i = 0; i < 2; i++) await cluster.settle(client.of(counter).add(undefined));
  return { cluster, client, leader: cluster.run(3000).leader() };
};

describe('a client-only node finds the next leader within seconds, without sending a command,', () => {
  test.each([
    ['to change the cluster', (client: Node, dead: string) => client.members.change({ remove: [dead] }, DEADLINE)],
    ['to change one group', (client: Node, dead: string) => client.of(counter).changeMembers({ remove: [dead] }, DEADLINE)],
    ['to upgrade', (client: Node) => client.of(counter).upgrade(DEADLINE)],
  ])('%s', async (_, request) => {
    const { cluster, client, leader } = await withClient();
    const start = cluster.crash(leader).scheduler.now();
    await cluster.settle<unknown>(request(client, leader));
    expect(cluster.scheduler.now() - start).toBeLessThan(5000);
  });
});

test.each([300, 4000])('a leader that responds keeps getting the request, with a retry interval of %i ms', (retry) => {
  const asked = new Set<string>();
  const observer = decorate(
    'proposer',
    (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(
        tap((effect) => effect.effect === 'send' && effect.message.kind === 'changeMembers' && asked.add(effect.to.node)),
      ),
  );
  const cluster = new VirtualCluster({ parts: [counterOf({ retry }), observer] }).startAll().run(10_000);
  follow(cluster.node(cluster.follower()).members.change$({ add: ['absent'] }));
  cluster.run(20_000);
  expect([...asked]).toEqual([cluster.leader()]);
});

describe('a change is done only if its purpose is achieved:', () => {
  /** Returns a cluster in which a follower has lost its disk, after it responded to the current leader. */
  const withLostDisk = () => {
    const cluster = new VirtualCluster({ parts: [counter] }).startAll();
    const [leader, lost] = [cluster.leader(), cluster.follower()];
    const change = (changes: MemberChanges) => cluster.settle(cluster.node(leader).members.change(changes, DEADLINE));
    return { cluster: cluster.wipe(lost), lost, change };
  };

  test.each([[[]], [['d']]])('adding a member that lost its disk, and %j, makes it vote', async (others) => {
    const { cluster, lost, change } = withLostDisk();
    cluster.start(lost);
    cluster.startAll(others, { joins: true });
    await change({ add: [lost, ...others], force: true });
    expect(statusOf(cluster.run(100).node(lost))).toMatchObject({ admitted: true, noVote: undefined });
  });

  test('adding a member that is down fails, and names the remedy', async () => {
    const { lost, change } = withLostDisk();
    await expect(change({ add: [lost] })).rejects.toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining('replace it') });
  });

  test('giving the vote to a member that lost its disk fails, and names the remedy', async () => {
    const { cluster, lost, change } = withLostDisk();
    cluster.startAll([lost]);
    await expect(change({ roles: { [lost]: ['*'] } })).rejects.toMatchObject({ message: expect.stringContaining('replace it') });
  });

  test('adding a healthy member changes nothing, and takes no retry', async () => {
    const cluster = new VirtualCluster({ parts: [counter] }).startAll();
    const start = cluster.scheduler.now();
    await cluster.settle(
      cluster
        .node('a')
        .of(counter)
        .changeMembers({ add: ['b'] }),
    );
    expect(cluster.scheduler.now() - start).toBeLessThan(100);
    expect(statusOf(cluster.node('a'))?.membersVersion).toBe(0);
  });

  test('a deposed leader does not report the removal of a node that was added without its knowledge', async () => {
    const cluster = new VirtualCluster({ parts: [counter] }).startAll().startAll(['d'], { joins: true });
    const [deposed, other] = [cluster.leader(), cluster.follower()];
    cluster.pause(deposed, 20_000);
    const reconnect = cluster.isolate(deposed);
    await cluster.settle(
      cluster
        .node(other)
        .of(counter)
        .changeMembers({ add: ['d'] }),
    );
    const removal = follow(
      cluster
        .node(deposed)
        .of(counter)
        .changeMembers$({ remove: ['d'] }),
    );
    cluster.run(25_000);
    expect(removal.completed).toBe(false);
    reconnect();
    cluster.runUntil(() => removal.completed).run(1000);
    expect(statusOf(cluster.node(other))?.members).toEqual(['a', 'b', 'c']);
  });
});
