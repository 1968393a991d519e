import { autoJoin, colocated, group, initialMembers, multiPaxos, register, topology } from '@synod/core';
import { calm } from '@synod/core/simulation';
import { whyNotReady } from '@synod/operator';
import { expect, onTestFinished, test, vi } from 'vitest';
import { counter, counters } from '../support/counters.js';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const second = group('second', multiPaxos(), counter);

const flags = group('flags', register({ membersOf: 'counters' }));

class Cluster extends VirtualCluster {
  isReady(id: string): boolean {
    return whyNotReady(this.node(id).status()) === undefined;
  }

  /** Runs until the first moment at which `id` is ready. The nodes `staying` must be ready throughout. */
  untilReady(id: string, staying: readonly string[] = []): this {
    const isReached = (): boolean => {
      const unready = staying.find((each) => !this.isReady(each));
      if (unready !== undefined) expect.fail(`${unready} is not ready`);
      if (this.isReady(id)) return true;
      // Skip the time in which nothing happens.
      this.scheduler.step();
      return false;
    };
    return this.runUntil(isReached, 20_000, 1);
  }

  /** Returns the groups in which the node has no vote yet. */
  groupsWithoutVote(id: string): readonly string[] {
    return Object.entries(this.node(id).status().groups).flatMap(([name, { admitted, isBecomingVoter }]) =>
      admitted && !isBecomingVoter ? [] : [name],
    );
  }

  add(at: string, to = counters): unknown {
    return this.outcome(this.node(at).of(to).submit$({ add: 3 }));
  }
}

test.each([
  ['itself', 'b'],
  ['itself', 'c'],
  ['an operator', 'b'],
  ['an operator', 'c'],
])('once a node that is replaced by %s is ready, %s may stop', (by, stopped) => {
  const parts = [counters, second, ...(by === 'itself' ? [autoJoin()] : [])];
  const cluster = new Cluster({ parts, network: calm }).startAll().wipe('a').run(3000);
  cluster.start('a');
  if (by === 'an operator') follow(cluster.node('b').members.change$({ replace: ['a'] }));
  cluster.untilReady('a').crash(stopped);
  expect([cluster.add('a'), cluster.add('a', second)]).toEqual([3, 3]);
});

test.each(['a', 'b'])('once a third node that adds itself is ready, %s may stop, and the others are ready throughout', (stopped) => {
  const cluster = new Cluster({ topology: colocated(['a', 'b']), parts: [counters, second, autoJoin()] }).startAll();
  cluster.start('c', { join: ['a'] });
  cluster.untilReady('c', ['a', 'b']).crash(stopped);
  expect([cluster.add('c'), cluster.add('c', second)]).toEqual([3, 3]);
});

test('an emptied voter that follows the leader is not ready before the voters have checked its data', () => {
  const status = new Cluster({ parts: [counters] }).startAll().untilReady('a').node('a').status();
  // Over TCP, the leader's frames can arrive before the voters' replies.
  const unchecked = { ...status.groups.counters!, formed: false, admitted: false, onRecord: false, isNew: true as const };
  expect(whyNotReady({ ...status, groups: { counters: unchecked } })).toContain('no vote yet');
  expect(whyNotReady({ ...status, groups: { ...status.groups, second: unchecked } })).toContain('group second: this node has no vote yet');
});

test('a node that has added itself stays ready if it is taken out of one group', () => {
  const cluster = new Cluster({ parts: [counters, second, autoJoin()] }).startAll().startAll(['d'], { join: ['a'] });
  const admin = cluster.untilReady('d').run(2000).node('a').of(second);
  expect(cluster.outcome(admin.changeMembers$({ remove: ['d'] }))).not.toBeInstanceOf(Error);
  expect(cluster.run(1000).isReady('d')).toBe(true);
});

test('a rolling update that replaces the only group finds each node ready', () => {
  vi.stubEnv('SYNOD_RETIRED_GROUPS', 'counters');
  onTestFinished(() => void vi.unstubAllEnvs());
  const cluster = new Cluster({ parts: [counters] }).startAll();
  for (const id of 'abc') {
    cluster.restart(id, { parts: [second] });
    expect(cluster.run(6000).isReady(id)).toBe(true);
  }
});

test.each([
  ['has added itself before', true],
  ['adds itself during it', false],
])('a rolling update that adds a group passes a node that %s', (_, isMember) => {
  const cluster = new Cluster({ parts: [counters, autoJoin()] }).startAll();
  if (isMember) cluster.startAll(['d'], { join: ['a'] }).untilReady('d');
  const parts = [counters, second, autoJoin()];
  for (const id of 'dcba') {
    cluster.restart(id, { parts, ...(id === 'd' && { join: ['a'] }) });
    expect([cluster.run(6000).isReady(id), cluster.isReady('d')]).toEqual([true, true]);
  }
  cluster.runUntil(() => cluster.node('a').status().groups.second?.members?.includes('d') === true, 90_000, 1000);
});

test('a node that has added itself stays ready while a new group cannot start', () => {
  const cluster = new Cluster({ parts: [counters, autoJoin()] })
    .startAll()
    .startAll(['d'], { join: ['a'] })
    .untilReady('d')
    .crash('c');
  for (const id of 'abd') cluster.restart(id, { parts: [counters, second, autoJoin()], ...(id === 'd' && { join: ['a'] }) });
  expect([cluster.run(8000).isReady('a'), cluster.isReady('d')]).toEqual([true, true]);
});

test('a new voter that was down at the end of its change becomes ready, and so does a witness', () => {
  for (const roles of [['*'], ['acceptor']]) {
    const cluster = new Cluster({ topology: topology({ a: roles, b: ['*'], c: ['*'] }), parts: [counters], network: calm });
    cluster.startAll().wipe('a').startAll(['a']);
    follow(cluster.node('b').members.change$({ replace: ['a'] }));
    cluster.runUntil(() => cluster.node('a').status().groups.counters?.isBecomingVoter === true, 20_000, 1).crash('a');
    expect(cluster.run(5000).add('b')).toBe(3);
    expect(cluster.startAll(['a']).run(3000).isReady('a')).toBe(true);
  }
});

test('a new voter is ready during a change that leaves no previous voter', () => {
  const cluster = new Cluster({ topology: colocated(['a']), parts: [counters] }).startAll().startAll(['b'], { join: ['a'] });
  const change = follow(cluster.node('b').members.change$({ add: ['b'], remove: ['a'], force: true }));
  cluster.untilReady('b');
  expect([change.error, cluster.node('b').status().groups.counters?.change]).toEqual([undefined, expect.any(String)]);
});

test('disks can be replaced in turn as soon as each node is ready', () => {
  const cluster = new Cluster({ parts: [counters, second, flags, autoJoin()] }).startAll();
  for (const id of 'abcab') {
    cluster.wipe(id).start(id);
    expect(cluster.untilReady(id).groupsWithoutVote(id)).toEqual([]);
  }
  expect([cluster.add('c'), cluster.add('c', second)]).toEqual([3, 3]);
});

test('an emptied node is not ready because of a group that is placed on other nodes', () => {
  const elsewhere = group('elsewhere', multiPaxos(), counter, initialMembers(['b', 'c']));
  const cluster = new Cluster({ parts: [counters, elsewhere, autoJoin()], network: calm }).startAll().wipe('a');
  cluster.start('a');
  expect(cluster.untilReady('a').groupsWithoutVote('a')).toEqual(['elsewhere']);
});

test.each(['b', 'c'])('once a replaced witness is ready, %s may stop', (stopped) => {
  const cluster = new Cluster({ topology: topology({ a: ['acceptor'], b: ['*'], c: ['*'] }), parts: [counters, second], network: calm });
  cluster.startAll().wipe('a').start('a');
  follow(cluster.node('b').members.change$({ replace: ['a'] }));
  expect(cluster.untilReady('a').groupsWithoutVote('a')).toEqual([]);
  expect(cluster.crash(stopped).add(stopped === 'b' ? 'c' : 'b', second)).toBe(3);
});

const placed = ['left', 'right'].map((name) => group(name, multiPaxos(), counter, initialMembers(['a', 'b'])));

test.each([
  ['crash', 'common', [second]],
  ['wipe', 'common', [second]],
  ['crash', 'placed', placed],
] as const)('after a %s between two %s groups, a new node is ready only once it votes in all', (fault, _, groups) => {
  const cluster = new Cluster({ parts: [counters, ...groups, autoJoin()] }).startAll();
  cluster.start('d', { join: ['a'] });
  const joined = () => Object.values(cluster.node('a').status().groups).filter(({ members }) => members?.includes('d')).length;
  cluster
    .run(990)
    .runUntil(() => joined() > 0, 10_000, 1)
    [fault]('d')
    .run(3000);
  expect(joined()).toBe(1);
  cluster.start('d');
  expect(cluster.untilReady('d').groupsWithoutVote('d')).toEqual([]);
});

test('an interrupted addition also covers a group that was deployed after the cluster had grown', () => {
  const cluster = new Cluster({ topology: colocated(['a', 'b']), parts: [counters, autoJoin()] }).startAll();
  cluster.startAll(['c'], { join: ['a'] }).untilReady('c');
  const parts = [counters, group('later', multiPaxos(), counter, initialMembers(['a', 'b', 'c'])), autoJoin()];
  for (const id of 'cba') cluster.restart(id, { parts, ...(id === 'c' && { join: ['a'] }) });
  cluster.run(3000).start('d', { parts, join: ['a'] });
  const joined = () => Object.values(cluster.node('a').status().groups).filter(({ members }) => members?.includes('d')).length;
  cluster.run(990).runUntil(() => joined() > 0, 10_000, 1);
  cluster.crash('d').run(2000);
  expect(joined()).toBe(1);
  cluster.start('d', { parts, join: ['a'] });
  expect(cluster.untilReady('d').groupsWithoutVote('d')).toEqual([]);
});

test('a node that joins during the rollout of a register does not block it, and then votes in the register', () => {
  const cluster = new Cluster({ parts: [counters, autoJoin()] }).startAll();
  for (const id of 'dcba') {
    cluster.restart(id, { parts: [counters, flags, autoJoin()], ...(id === 'd' && { join: ['a'] }) });
    expect([cluster.run(6000).isReady(id), cluster.isReady('d')]).toEqual([true, true]);
  }
  expect(cluster.groupsWithoutVote('d')).toEqual([]);
});

test('a member stays ready if the cluster refuses to add it to a new group', () => {
  const cluster = new Cluster({ parts: [counters, autoJoin()] })
    .startAll()
    .startAll(['d'], { join: ['a'] })
    .untilReady('d');
  const fixed = group('flags', register({ membersOf: 'counters' }), initialMembers(['a', 'b', 'c']));
  for (const id of 'dcba') {
    cluster.restart(id, { parts: [counters, second, fixed, autoJoin()], ...(id === 'd' && { join: ['a'] }) });
    expect([cluster.run(6000).isReady(id), cluster.isReady('d')]).toEqual([true, true]);
  }
});
