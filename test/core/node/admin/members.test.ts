import {
  type ChangeProgress,
  createNode,
  group,
  METRICS,
  type MemberChanges,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type NodeEvent,
  synod,
} from '@synod/core';
import { describe, expect, test } from 'vitest';
import { Cluster, counterAt, counters, follow, type Part, part } from '../cluster.js';

const stockAt = (self: string) => group('stock', multiPaxos(), counterAt(self));

/** Three nodes with two groups, `counters` and `stock`. */
class TwoGroups extends Cluster {
  constructor(...parts: Part[]) {
    super();
    for (const self of this.topology.nodes) this.add(self, stockAt(self), ...parts);
    this.run(3000);
  }

  /** A node that is to come in; without a storage it is a client. */
  outside(self: string, ...storage: Part[]): void {
    const { topology: cluster, network } = this;
    const handle = counters(self);
    const about = { self, cluster, joins: storage.length > 0 };
    const node = createNode(about, this.time(self.charCodeAt(0)), memoryTransport(network), handle, stockAt(self), ...storage);
    this.nodes.set(self, { node, counters: handle });
    follow(node.start$());
    this.run(3000);
  }

  /** Requests a change at the given node, and collects its progress reports until it ends. */
  change(at: string, changes: MemberChanges, options?: { deadline: number }) {
    const told: ChangeProgress[] = [];
    const ended: { error?: unknown } = {};
    let isOver = false;
    this.node(at)
      .members.change$(changes, options)
      .subscribe({
        next: (progress) => told.push(progress),
        error: (error) => {
          ended.error = error;
          isOver = true;
        },
        complete: () => {
          isOver = true;
        },
      });
    for (let i = 0; i < 60 && !isOver; i++) this.run(500);
    expect(isOver).toBe(true);
    return { told, ...ended };
  }

  members(at: string): readonly string[] {
    return this.node(at)
      .members.list()
      .map(({ node }) => node);
  }
}

describe('the members of a deployment', () => {
  test('are listed with their roles, their addresses, and whether they answer', () => {
    const cluster = new TwoGroups();
    follow(cluster.node('c').stop$());
    cluster.run(40_000);
    const roles = ['proposer', 'leader', 'acceptor', 'learner'];
    expect(cluster.node('a').members.list()).toEqual([
      { node: 'a', roles, at: 'a', answers: true },
      { node: 'b', roles, at: 'b', answers: true },
      { node: 'c', roles, at: 'c', answers: false },
    ]);
  });

  test('change in all groups by one call, which reports the progress and completion of each group', () => {
    const cluster = new TwoGroups();
    cluster.outside('d', memoryStorage());
    const { told, error } = cluster.change('a', { add: ['d'], remove: ['c'] });
    expect(error).toBeUndefined();
    expect(told.filter(({ waitsFor }) => waitsFor === undefined)).toEqual([{ group: 'counters' }, { group: 'stock' }]);
    expect([...new Set(told.map(({ group }) => group))]).toEqual(['counters', 'stock']);
    expect(told.length).toBeGreaterThan(2);
    follow(cluster.node('c').stop$());
    cluster.run(1000);
    for (const { members } of Object.values(cluster.node('a').status().groups)) expect(members).toEqual(['a', 'b', 'd']);
    expect(cluster.members('b')).toEqual(['a', 'b', 'd']);
  });

  test('also change through a client, which learns the new members', () => {
    const cluster = new TwoGroups();
    cluster.outside('d', memoryStorage());
    cluster.outside('shop');
    expect(cluster.members('shop')).toEqual(['a', 'b', 'c']);
    expect(cluster.change('shop', { add: ['d'] }).error).toBeUndefined();
    cluster.run(1000);
    expect(cluster.members('shop')).toEqual(['a', 'b', 'c', 'd']);
  });

  test('are known by name when they have left, too, and others are not', () => {
    const cluster = new TwoGroups();
    cluster.outside('d', memoryStorage());
    cluster.change('a', { add: ['d'] });
    expect(cluster.change('a', { remove: ['d'] }).error).toBeUndefined();
    follow(cluster.node('d').stop$());
    cluster.run(1000);
    for (const at of ['a', 'b']) expect(['c', 'd', 'cc'].map((node) => cluster.node(at).members.knows(node))).toEqual([true, true, false]);
  });

  test('continue to change after the call was cancelled, and repeating the call reports the completed groups', () => {
    const cluster = new TwoGroups();
    follow(cluster.node('c').stop$());
    const told: ChangeProgress[] = [];
    const call = cluster
      .node('a')
      .members.change$({ remove: ['c'] })
      .subscribe((progress) => {
        told.push(progress);
        if (progress.waitsFor === undefined) call.unsubscribe();
      });
    cluster.run(10_000);
    expect(told.at(-1)).toEqual({ group: 'counters' });
    const again = cluster.change('b', { remove: ['c'] });
    expect(again.error).toBeUndefined();
    expect(again.told[0]).toEqual({ group: 'counters' });
    expect(again.told.at(-1)).toEqual({ group: 'stock' });
  });

  test('stay as they are in every group if one of them can never change its members, and the error names it', () => {
    const cluster = new Cluster();
    // The group does not specify which of the two logs it follows.
    for (const self of cluster.topology.nodes) cluster.add(self, stockAt(self), group('winner', synod<string>()));
    cluster.run(3000);
    const changing = follow(cluster.node('a').members.change$({ remove: ['c'] }));
    cluster.run(1000);
    expect(changing.error).toMatchObject({
      code: 'FIXED_MEMBERS',
      group: 'winner',
      message: expect.stringMatching(/^group winner: it .* does not specify whose members it follows .* nothing was changed in any group$/),
    });
    cluster.run(5000);
    expect(cluster.node('a').status().groups.counters).toMatchObject({ members: ['a', 'b', 'c'] });
  });

  test('stay as they are if the change is invalid, or a group refuses it, which the error names', () => {
    const cluster = new TwoGroups();
    expect(cluster.change('a', {}).error).toMatchObject({ code: 'BAD_CHANGE', group: 'counters' });
    expect(cluster.change('a', { remove: ['a', 'b', 'c'] }).error).toMatchObject({ code: 'CHANGE_REFUSED', group: 'counters' });
    expect(cluster.change('a', { add: ['nobody'] }, { deadline: 2000 }).error).toMatchObject({
      code: 'UNAVAILABLE',
      group: 'counters',
      message: expect.stringContaining('nobody has not contacted'),
    });
  });
});

describe('the operator view of a change of members', () => {
  const ofCounters = (cluster: Cluster, at: string) => cluster.node(at).status().groups.counters;

  test('is in the status of every node: the pending condition, the members, and the membership version', () => {
    const cluster = new TwoGroups();
    expect(ofCounters(cluster, 'a')).toMatchObject({ members: ['a', 'b', 'c'], membersVersion: 0, change: undefined });
    const changing = follow(cluster.client(cluster.follower).changeMembers$({ add: ['d'] }));
    cluster.run(1500);
    const WAITS = 'd has not contacted the cluster yet. Start it with an empty data directory, or wait a few seconds if it is running';
    for (const at of [cluster.leader, cluster.follower]) expect(ofCounters(cluster, at)).toMatchObject({ change: WAITS });
    cluster.outside('d', memoryStorage());
    cluster.run(5000);
    expect(changing.completed).toBe(true);
    for (const at of ['a', 'b', 'c', 'd'])
      expect(ofCounters(cluster, at)).toMatchObject({ members: ['a', 'b', 'c', 'd'], membersVersion: 1, change: undefined });
  });

  test('names only the node that is down, and not the nodes that wait for it', () => {
    const cluster = new TwoGroups();
    const { leader, follower: leaves } = cluster;
    const isDown = cluster.topology.nodes.find((node) => node !== leader && node !== leaves) as string;
    follow(cluster.node(isDown).stop$());
    cluster.run(10_000);
    follow(cluster.client(leader).changeMembers$({ remove: [leaves] }));
    cluster.run(5000);
    expect(ofCounters(cluster, leader)?.change).toMatch(new RegExp(`^${isDown} must answer first`));
  });

  test('explains how to replace a lost member, and that another name needs another change', () => {
    const cluster = new TwoGroups();
    const { leader, follower: gone } = cluster;
    follow(cluster.node(gone).stop$());
    cluster.run(3000);
    const stopped = cluster
      .client(leader)
      .changeMembers$({ replace: [gone] })
      .subscribe();
    cluster.run(2000);
    expect(ofCounters(cluster, leader)?.change).toMatch(
      new RegExp(`^${gone} does not answer yet.* start it with an empty.* remove ${gone}$`),
    );
    // The operator cancels the wrong change, and requests the right one.
    stopped.unsubscribe();
    cluster.outside('d', memoryStorage());
    const changing = follow(cluster.client(leader).changeMembers$({ add: ['d'] }));
    cluster.run(5000);
    expect(changing.completed).toBe(true);
    expect(ofCounters(cluster, leader)).toMatchObject({ members: ['a', 'b', 'c', 'd'], change: undefined });
  });

  test('is reported by events: each pending condition once, and finally the nodes that may be shut down', () => {
    const cluster = new TwoGroups();
    const events: NodeEvent[] = [];
    cluster.node(cluster.leader).events$.subscribe((event) => event.group === 'counters' && events.push(event));
    follow(cluster.client('a').changeMembers$({ add: ['d'], remove: [cluster.follower] }));
    const left = cluster.follower;
    cluster.run(4000);
    cluster.outside('d', memoryStorage());
    cluster.run(5000);
    const waits = events.filter(({ event }) => event === 'change waits').map(({ reason }) => reason);
    expect(waits).toEqual([
      'd has not contacted the cluster yet. Start it with an empty data directory, or wait a few seconds if it is running',
    ]);
    expect(events.filter(({ event }) => event === 'members changed').at(-1)).toMatchObject({ left: [left], settled: true });
  });

  test('goes to metrics as numbers, each time that one has changed', () => {
    const told: string[] = [];
    const gauge = (name: string, value: number, of: string): void => void (of === 'counters' && told.push(`${name} ${value}`));
    const cluster = new TwoGroups(part(({ bind }) => void bind(METRICS).toConstantValue({ count: () => {}, gauge })));
    expect([...new Set(told)]).toEqual(['members 3', 'members.version 0', 'members.changing 0']);
    told.length = 0;
    cluster.change('a', { remove: ['c'] });
    cluster.run(2000);
    expect(told).toEqual(expect.arrayContaining(['members 2', 'members.version 1']));
  });

  test('names the new leader at a leader that another node has removed', () => {
    const cluster = new Cluster();
    for (const self of cluster.topology.nodes) cluster.add(self);
    cluster.run(3000);
    const { leader, follower } = cluster;
    follow(cluster.client(follower).changeMembers$({ remove: [leader] }));
    cluster.run(3000);
    expect(cluster.node(leader).status().groups.counters?.leader).toBe(cluster.node(follower).status().groups.counters?.leader);
  });

  test('names the node that was shut down too early, if there is no leader as a result', () => {
    const cluster = new TwoGroups();
    cluster.outside('d', memoryStorage());
    const { leader, follower: leaves } = cluster;
    const stays = ['a', 'b', 'c'].find((node) => node !== leader && node !== leaves) as string;
    follow(cluster.client(leader).changeMembers$({ add: ['d'], remove: [leaves] }));
    const waits = `a change is in progress, during which ${leaves} must keep running`;
    for (let i = 0; i < 5000 && ofCounters(cluster, stays)?.change !== waits; i++) cluster.run(1);
    expect(ofCounters(cluster, stays)?.change).toBe(waits);
    for (const self of [leader, leaves]) follow(cluster.node(self).stop$());
    cluster.run(10_000);
    expect(ofCounters(cluster, stays)?.obstacle).toMatch(new RegExp(`^no node leads: .*; ${waits}$`));
  });

  test('is, at a node that has no vote, why that is: it is no member yet, or none any more', () => {
    const cluster = new TwoGroups();
    cluster.outside('d', memoryStorage());
    cluster.run(10_000);
    expect(ofCounters(cluster, 'd')).toMatchObject({ noVote: "it is not a member yet: node.members.change({ add: ['d'] }) adds it" });
    cluster.change('a', { add: ['d'], remove: ['c'] });
    cluster.run(10_000);
    expect(ofCounters(cluster, 'd')?.noVote).toBeUndefined();
    expect(ofCounters(cluster, 'c')).toMatchObject({ noVote: 'it is no longer a member: it can be shut down and its data deleted' });
    // Neither node has reported a missing leader, although no leader contacts them.
    expect(cluster.log).toEqual([]);
  });

  test('reports no outage at a removed node, whether it returns with its data or without', () => {
    const cluster = new TwoGroups();
    cluster.change('a', { remove: ['c'] });
    for (const isEmpty of [false, true]) {
      follow(cluster.node('c').stop$());
      if (isEmpty) cluster.storages.delete('c');
      cluster.add('c', stockAt('c'));
      cluster.run(20_000);
      const code = isEmpty ? 'NOT_YET_MEMBER' : 'REMOVED';
      expect(ofCounters(cluster, 'c')).toMatchObject({ noVoteDiagnosis: { code }, members: ['a', 'b'] });
      expect(ofCounters(cluster, 'c')?.obstacle).toBeUndefined();
    }
    expect(cluster.log.filter((line) => line.includes('has been unavailable'))).toEqual([]);
  });
});
