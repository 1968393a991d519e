import {
  type ChangeProgress,
  colocated,
  group,
  METRICS,
  type MemberChanges,
  multiPaxos,
  type NodeEvent,
  type Part,
  synod,
} from '@synod/core';
import { toArray } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { counterAt, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const stock = group('stock', multiPaxos(), counterAt('nobody'));

/** Three nodes with two groups, `counters` and `stock`. */
class TwoGroups extends VirtualCluster {
  constructor(...parts: Part[]) {
    super({ parts: [counters, stock, ...parts] });
    this.startAll().run(1000);
  }

  /** Starts a node outside the topology: a future member if `joins` is set, otherwise a client. */
  startOutside(id: string, options?: { joins: true }): void {
    this.start(id, options);
    this.run(3000);
  }

  /** Requests a change at the given node, and collects its progress reports until it ends. */
  change(at: string, changes: MemberChanges, options?: { deadline: number }) {
    const reports: ChangeProgress[] = [];
    const ended: { error?: unknown } = {};
    let isOver = false;
    this.node(at)
      .members.change$(changes, options)
      .subscribe({
        next: (progress) => reports.push(progress),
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
    return { reports, ...ended };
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
    cluster.stop('c');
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
    cluster.startOutside('d', { joins: true });
    const { reports, error } = cluster.change('a', { add: ['d'], remove: ['c'] });
    expect(error).toBeUndefined();
    expect(reports.filter(({ waitsFor }) => waitsFor === undefined)).toEqual([{ group: 'counters' }, { group: 'stock' }]);
    expect([...new Set(reports.map(({ group }) => group))]).toEqual(['counters', 'stock']);
    expect(reports.length).toBeGreaterThan(2);
    cluster.stop('c');
    cluster.run(1000);
    for (const { members } of Object.values(cluster.node('a').status().groups)) expect(members).toEqual(['a', 'b', 'd']);
    expect(cluster.members('b')).toEqual(['a', 'b', 'd']);
  });

  test('also change through a client, which learns the new members', () => {
    const cluster = new TwoGroups();
    cluster.startOutside('d', { joins: true });
    cluster.startOutside('shop');
    expect(cluster.members('shop')).toEqual(['a', 'b', 'c']);
    expect(cluster.change('shop', { add: ['d'] }).error).toBeUndefined();
    cluster.run(1000);
    expect(cluster.members('shop')).toEqual(['a', 'b', 'c', 'd']);
  });

  test('change through a client whose presumed leader has crashed', () => {
    const cluster = new VirtualCluster({ topology: colocated(['a', 'b', 'c', 'd']), parts: [counters] }).startAll();
    const admin = cluster.start('admin');
    expect(cluster.outcome(admin.of(counters).submit$({ add: 1 }))).toBe(1);
    const crashed = cluster.leader();
    expect(admin.status().groups.counters?.leader).toBe(crashed);
    cluster.crash(crashed);
    expect(cluster.outcome(admin.members.change$({ remove: [crashed] }, { deadline: 30_000 }))).toEqual({ group: 'counters' });
  });

  test('are still known after they have left, unlike nodes that were never members', () => {
    const cluster = new TwoGroups();
    cluster.startOutside('d', { joins: true });
    cluster.change('a', { add: ['d'] });
    expect(cluster.change('a', { remove: ['d'] }).error).toBeUndefined();
    cluster.stop('d');
    cluster.run(1000);
    for (const at of ['a', 'b']) expect(['c', 'd', 'cc'].map((node) => cluster.node(at).members.knows(node))).toEqual([true, true, false]);
  });

  test('continue to change after the call was cancelled, and repeating the call reports the completed groups', () => {
    const cluster = new TwoGroups();
    cluster.stop('c');
    const reports: ChangeProgress[] = [];
    const call = cluster
      .node('a')
      .members.change$({ remove: ['c'] })
      .subscribe((progress) => {
        reports.push(progress);
        if (progress.waitsFor === undefined) call.unsubscribe();
      });
    cluster.run(10_000);
    expect(reports.at(-1)).toEqual({ group: 'counters' });
    const again = cluster.change('b', { remove: ['c'] });
    expect(again.error).toBeUndefined();
    expect(again.reports[0]).toEqual({ group: 'counters' });
    expect(again.reports.at(-1)).toEqual({ group: 'stock' });
  });

  test('do not change in any group if one group has fixed members, and the error names that group', () => {
    const cluster = new VirtualCluster({ parts: [counters] });
    // The group does not specify which of the two logs it follows.
    for (const self of cluster.topology.nodes) cluster.start(self, { parts: [counters, stock, group('winner', synod<string>())] });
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

  test('do not change if the change is invalid or a group refuses it, and the error names the group', () => {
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
  const ofCounters = (cluster: VirtualCluster, at: string) => cluster.node(at).status().groups.counters;

  test('is in the status of every node: the pending condition, the members, and the membership version', () => {
    const cluster = new TwoGroups();
    expect(ofCounters(cluster, 'a')).toMatchObject({ members: ['a', 'b', 'c'], membersVersion: 0, change: undefined });
    const changing = follow(
      cluster
        .node(cluster.follower())
        .of(counters)
        .changeMembers$({ add: ['d'] }),
    );
    cluster.run(1500);
    const WAITS = 'd has not contacted the cluster yet. Start it with an empty data directory, or wait a few seconds if it is running';
    for (const at of [cluster.leader(), cluster.follower()]) expect(ofCounters(cluster, at)).toMatchObject({ change: WAITS });
    cluster.startOutside('d', { joins: true });
    cluster.run(5000);
    expect(changing.completed).toBe(true);
    for (const at of ['a', 'b', 'c', 'd'])
      expect(ofCounters(cluster, at)).toMatchObject({ members: ['a', 'b', 'c', 'd'], membersVersion: 1, change: undefined });
  });

  test('names only the node that is down, and not the nodes that wait for it', () => {
    const cluster = new TwoGroups();
    const leader = cluster.leader();
    const leaves = cluster.follower();
    const isDown = cluster.topology.nodes.find((node) => node !== leader && node !== leaves) as string;
    cluster.stop(isDown);
    cluster.run(10_000);
    follow(
      cluster
        .node(leader)
        .of(counters)
        .changeMembers$({ remove: [leaves] }),
    );
    cluster.run(5000);
    expect(ofCounters(cluster, leader)?.change).toMatch(new RegExp(`^${isDown} must answer first`));
  });

  test('has no advice while a running node is about to answer', () => {
    const cluster = new TwoGroups();
    const reasonsOf = (changes: MemberChanges): readonly string[] => {
      cluster.run(3000);
      const changing = follow(cluster.node(cluster.leader()).of(counters).changeMembers$(changes).pipe(toArray()));
      cluster.run(5000);
      expect(changing.completed).toBe(true);
      return (changing.value ?? []).filter((reason) => /to answer|empty/.test(reason));
    };
    cluster.startOutside('d', { joins: true });
    expect(reasonsOf({ add: ['d'] })).toEqual(['waiting for d to answer']);
    const lost = cluster.follower();
    cluster.stop(lost);
    cluster.storages.delete(lost);
    cluster.start(lost);
    expect(reasonsOf({ replace: [lost] })).toEqual([`waiting for ${lost} to answer`]);
  });

  test('explains how to replace a lost member, and that another name needs another change', () => {
    const cluster = new TwoGroups();
    const leader = cluster.leader();
    const gone = cluster.follower();
    cluster.stop(gone);
    cluster.run(3000);
    const stopped = cluster
      .node(leader)
      .of(counters)
      .changeMembers$({ replace: [gone] })
      .subscribe();
    cluster.run(2000);
    expect(ofCounters(cluster, leader)?.change).toMatch(
      new RegExp(`^${gone} has not reported its data directory yet.* start it with an empty.* remove ${gone}$`),
    );
    // The operator cancels the wrong change, and requests the right one.
    stopped.unsubscribe();
    cluster.startOutside('d', { joins: true });
    const changing = follow(
      cluster
        .node(leader)
        .of(counters)
        .changeMembers$({ add: ['d'] }),
    );
    cluster.run(5000);
    expect(changing.completed).toBe(true);
    expect(ofCounters(cluster, leader)).toMatchObject({ members: ['a', 'b', 'c', 'd'], change: undefined });
  });

  test('is reported by events: each pending condition once, and finally the nodes that may be shut down', () => {
    const cluster = new TwoGroups();
    const events: NodeEvent[] = [];
    cluster.node(cluster.leader()).events$.subscribe((event) => event.group === 'counters' && events.push(event));
    follow(
      cluster
        .node('a')
        .of(counters)
        .changeMembers$({ add: ['d'], remove: [cluster.follower()] }),
    );
    const left = cluster.follower();
    cluster.run(4000);
    cluster.startOutside('d', { joins: true });
    cluster.run(5000);
    const waits = events.filter(({ event }) => event === 'change waits').map(({ reason }) => reason);
    expect(waits).toEqual([
      'd has not contacted the cluster yet. Start it with an empty data directory, or wait a few seconds if it is running',
    ]);
    expect(events.filter(({ event }) => event === 'members changed').at(-1)).toMatchObject({ left: [left], settled: true });
  });

  test('is published as gauges whenever a value changes', () => {
    const reports: string[] = [];
    const gauge = (name: string, value: number, of: string): void => void (of === 'counters' && reports.push(`${name} ${value}`));
    const cluster = new TwoGroups(constantPart(METRICS, { count: () => {}, gauge }));
    expect([...new Set(reports)]).toEqual(['members 3', 'members.version 0', 'members.changing 0']);
    reports.length = 0;
    cluster.change('a', { remove: ['c'] });
    cluster.run(2000);
    expect(reports).toEqual(expect.arrayContaining(['members 2', 'members.version 1']));
  });

  test('names the new leader at a leader that another node has removed', () => {
    const cluster = new VirtualCluster({ parts: [counters] });
    for (const self of cluster.topology.nodes) cluster.start(self);
    cluster.run(3000);
    const leader = cluster.leader();
    const follower = cluster.follower();
    follow(
      cluster
        .node(follower)
        .of(counters)
        .changeMembers$({ remove: [leader] }),
    );
    cluster.run(3000);
    expect(cluster.node(leader).status().groups.counters?.leader).toBe(cluster.node(follower).status().groups.counters?.leader);
  });

  test('names the node that was shut down too early, if there is no leader as a result', () => {
    const cluster = new TwoGroups();
    cluster.startOutside('d', { joins: true });
    const leader = cluster.leader();
    const leaves = cluster.follower();
    const stays = ['a', 'b', 'c'].find((node) => node !== leader && node !== leaves) as string;
    follow(
      cluster
        .node(leader)
        .of(counters)
        .changeMembers$({ add: ['d'], remove: [leaves] }),
    );
    const waits = `a change is in progress, during which ${leaves} must keep running`;
    for (let i = 0; i < 5000 && ofCounters(cluster, stays)?.change !== waits; i++) cluster.run(1);
    expect(ofCounters(cluster, stays)?.change).toBe(waits);
    cluster.stop(leader, leaves);
    cluster.run(10_000);
    expect(ofCounters(cluster, stays)?.obstacle).toMatch(new RegExp(`^no node leads: .*; ${waits}$`));
  });

  test('explains why a node has no vote: it is not a member yet, or no longer one', () => {
    const cluster = new TwoGroups();
    cluster.startOutside('d', { joins: true });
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
      cluster.stop('c');
      if (isEmpty) cluster.storages.delete('c');
      cluster.start('c');
      cluster.run(20_000);
      const code = isEmpty ? 'NOT_YET_MEMBER' : 'REMOVED';
      expect(ofCounters(cluster, 'c')).toMatchObject({ noVoteDiagnosis: { code }, members: ['a', 'b'] });
      expect(ofCounters(cluster, 'c')?.obstacle).toBeUndefined();
    }
    expect(cluster.log.filter((line) => line.includes('has been unavailable'))).toEqual([]);
  });
});
