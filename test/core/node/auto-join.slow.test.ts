import { autoJoin, colocated, group, initialMembers, type MemberChanges, multiPaxos, refuseAutoJoin } from '@synod/core';
import { programStateReporter } from '@synod/core/internal';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { counter, counters } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../support/virtual-cluster.js';

const second = group('second', multiPaxos(), counter);

class Cluster extends VirtualCluster {
  constructor(options: VirtualClusterOptions = {}) {
    super({ parts: [counters, second, autoJoin()], ...options });
  }

  change(at: string, changes: MemberChanges): this {
    expect(this.outcome(this.node(at).members.change$(changes))).not.toBeInstanceOf(Error);
    return this;
  }

  add(at: string, amount: number): unknown {
    return this.outcome(this.node(at).of(counters).submit$({ add: amount }));
  }

  /** Returns the members of each group, as one string. */
  members(at: string): readonly (string | undefined)[] {
    return Object.values(this.node(at).status().groups).map(({ members }) => members?.toSorted().join(''));
  }
}

describe('a new node', () => {
  test('adds itself, also if several start together with a lone founder', () => {
    const cluster = new Cluster({ topology: colocated(['a']) });
    for (const id of 'dcba') cluster.start(id, id === 'a' ? {} : { join: ['a'] });
    expect(cluster.run(12_000).members('a')).toEqual(['abcd', 'abcd']);
    expect(cluster.crash('a').add('d', 3)).toBe(3);
  });

  test('does not add itself without the part', () => {
    const cluster = new Cluster({ parts: [counters] }).startAll();
    cluster.start('d', { join: ['a'] });
    expect(cluster.run(4000).members('a')).toEqual(['abc']);
  });

  test('completes a change that a crash has interrupted', () => {
    const cluster = new Cluster().startAll();
    cluster.start('d', { join: ['a'] });
    cluster
      .run(990)
      .runUntil(() => cluster.members('a')[0] === 'abcd', 10_000, 1)
      .crash('d');
    expect(cluster.run(2000).members('a')).toEqual(['abcd', 'abc']);
    cluster.start('d');
    expect(cluster.run(4000).members('a')).toEqual(['abcd', 'abcd']);
  });
});

describe('an automatic addition', () => {
  const JOIN = { join: ['a'] };

  test.each([
    ['c returns', (cluster: Cluster) => cluster.startAll(['c']), 'abcd'],
    ['c is removed', (cluster: Cluster) => cluster.change('a', { remove: ['c'] }), 'abd'],
    ['an operator adds the node', (cluster: Cluster) => cluster.change('a', { add: ['d'] }), 'abcd'],
    ['an operator adds the node through itself', (cluster: Cluster) => cluster.change('d', { add: ['d'] }), 'abcd'],
  ])('names the dead voter c, and waits until %s', (_, resolve, members) => {
    const cluster = new Cluster().startAll().crash('c').startAll(['d'], JOIN).run(8000);
    expect(cluster.members('a')).toEqual(['abc', 'abc']);
    expect(cluster.log.join()).toMatch(/"synod members add d".*"synod members remove c"/);
    expect(resolve(cluster).run(6000).members('a')).toEqual([members, members]);
  });

  test('does not count a voter that has failed since the request arrived', () => {
    const cluster = new Cluster({ parts: [counters] }).startAll();
    const [leader, failing] = [cluster.leader(), cluster.follower()];
    const change = follow(cluster.node(leader).members.change$({ add: ['d'], isApprovedJoin: true }));
    cluster
      .run(2000)
      .crash(failing)
      .run(1000)
      .startAll(['d'], { join: [leader] })
      .run(3000);
    expect([cluster.members(leader), change.value?.waitsFor]).toEqual([['abc'], expect.stringContaining(`remove ${failing}`)]);
  });

  test('leaves the majority with the lasting nodes, however many short-lived ones join', () => {
    const cluster = new Cluster().startAll();
    for (const id of 'wxyz') cluster.startAll([id], JOIN).run(3000).crash(id);
    expect([cluster.members('a'), cluster.add('a', 2)]).toEqual([['abcwx', 'abcwx'], 2]);
  });

  test('does not force a second voter on a group that is placed on one node', () => {
    const local = group('local', multiPaxos(), counter, initialMembers(['c']));
    const cluster = new Cluster({ parts: [counters, local, autoJoin()] }).startAll().startAll(['d'], JOIN);
    expect(cluster.run(8000).members('c')[1]).toBe('c');
  });

  test.each([
    ['serving', 'ab'],
    ['starting', 'ab'],
    ['stopping', 'a'],
  ] as const)('to a single voter waits for the program; if that is then %s, the members become %s', (state, members) => {
    const program = programStateReporter();
    const cluster = new Cluster({ topology: colocated(['a']) }).startAll().run(2000);
    cluster.startAll(['b'], { ...JOIN, parts: [counters, second, autoJoin(), program.part] });
    expect(cluster.add('b', 4)).toBe(4);
    cluster.run(12_000);
    if (state !== 'starting') program.report(state);
    expect(cluster.run(2500).members('a')).toEqual(['a', 'a']);
    expect(cluster.run(state === 'serving' ? 3500 : 8000).members('a')).toEqual([members, members]);
  });

  test('to a single voter is withdrawn when the program begins to stop', () => {
    const program = programStateReporter();
    program.report('serving');
    const cluster = new Cluster({ topology: colocated(['a']) }).startAll().run(2000);
    cluster.startAll(['b'], { ...JOIN, parts: [counters, second, autoJoin(), program.part] });
    cluster.runUntil(() => cluster.node('b').status().groups.counters?.change !== undefined, 10_000, 1);
    program.report('stopping');
    expect(cluster.run(5000).members('a')).toEqual(['a', 'a']);
    expect(cluster.stop('b').add('a', 4)).toBe(4);
  });

  test('to a single voter continues after a restart between two groups', () => {
    const cluster = new Cluster({ topology: colocated(['a']) }).startAll().startAll(['b'], JOIN);
    cluster.runUntil(() => cluster.members('a')[0] === 'ab', 10_000, 1).restart('b');
    expect(cluster.startAll(['c'], JOIN).run(12_000).members('a')).toEqual(['abc', 'abc']);
  });

  test.each([
    [1, []],
    [0, [autoJoin()]],
  ])('is accepted, and logs %i warnings, depending on the parts of the leader', (warnings, parts) => {
    const cluster = new Cluster({ parts: [counters, second, ...parts] }).startAll();
    cluster.startAll(['d'], { ...JOIN, parts: [counters, second, autoJoin()] }).run(3000);
    expect(cluster.members('a')).toEqual(['abcd', 'abcd']);
    expect(cluster.log.filter((line) => line.includes('SYNOD_REFUSE_AUTO_JOIN'))).toHaveLength(warnings);
  });
});

describe('a cluster with refuseAutoJoin', () => {
  const refusing = (): Cluster => new Cluster({ parts: [counters, second, autoJoin(), refuseAutoJoin()] }).startAll();

  test.each([false, true])('refuses a new node until an operator adds it (by a job: %s)', (isApprovedJoin) => {
    const cluster = refusing()
      .startAll(['d'], { join: ['a'] })
      .run(4000);
    expect(cluster.members('a')).toEqual(['abc', 'abc']);
    expect(cluster.log.join()).toContain('this cluster refuses automatic additions');
    expect(cluster.change('a', { add: ['d'], isApprovedJoin }).members('a')).toEqual(['abcd', 'abcd']);
  });

  test('refuses and resumes additions also if its groups run in worker threads', () => {
    const cluster = new Cluster({ parts: () => [counters, second, autoJoin(), refuseAutoJoin(), simulatedThreads(2, counters, second)] });
    expect(
      cluster
        .startAll()
        .startAll(['d'], { join: ['a'] })
        .run(3000)
        .members('a'),
    ).toEqual(['abc', 'abc']);
    cluster.outcome(
      cluster
        .node('a')
        .of(counters)
        .changeMembers$({ add: ['d'] }),
    );
    expect(cluster.run(4000).members('a')).toEqual(['abcd', 'abcd']);
  });

  test('lets a member replace itself', () => {
    expect(refusing().wipe('a').startAll(['a']).run(4000).crash('b').add('a', 3)).toBe(3);
  });

  test.each([true, false])('lets a node resume its addition (its request is approved: %s)', (isApproved) => {
    const cluster = refusing().startAll(['d'], { join: ['a'], ...(!isApproved && { parts: [counters, second] }) });
    cluster.outcome(
      cluster
        .node('a')
        .of(counters)
        .changeMembers$({ add: ['d'] }),
    );
    if (!isApproved) cluster.change('d', { add: ['d'], unlessRemoved: true });
    expect(cluster.run(4000).members('a')).toEqual(['abcd', 'abcd']);
  });
});

describe('a node that has lost its data', () => {
  test('replaces itself, each time', () => {
    const cluster = new Cluster().startAll();
    expect(cluster.add('a', 5)).toBe(5);
    for (const id of 'aba') cluster.wipe(id).startAll([id]).run(4000);
    expect(cluster.crash('b').add('a', 1)).toBe(6);
  });

  test('replaces itself if it had founded the cluster alone', () => {
    const cluster = new Cluster({ topology: colocated(['a']) }).startAll().startAll(['b', 'c'], { join: ['a'] });
    expect(cluster.run(4000).add('a', 5)).toBe(5);
    cluster.wipe('a').startAll(['a']).run(4000);
    expect(cluster.crash('b').add('a', 1)).toBe(6);
  });

  test('waits for a majority of the nodes that have data', () => {
    const cluster = new Cluster().startAll();
    expect(cluster.add('a', 5)).toBe(5);
    cluster.crash('b').wipe('a').startAll(['a']).run(20_000);
    expect(cluster.add('c', 1)).toBeInstanceOf(Error);
    cluster.startAll(['b']).run(15_000);
    expect(cluster.crash('c').add('a', 2)).toBe(7);
  });

  test('stays out of the groups that are placed on other nodes', () => {
    const elsewhere = group('elsewhere', multiPaxos(), counter, initialMembers(['b', 'c']));
    const cluster = new Cluster({ parts: [counters, elsewhere, autoJoin()] }).startAll().run(5000);
    cluster.wipe('a').startAll(['a']).run(4000).restart('a');
    expect(cluster.run(4000).members('b')).toEqual(['abc', 'bc']);
    expect(cluster.crash('b').add('a', 1)).toBe(1);
  });
});

describe('a removed node never adds itself', () => {
  const grown = (): Cluster => {
    const cluster = new Cluster()
      .startAll()
      .startAll(['d'], { join: ['a'] })
      .run(5000);
    expect(cluster.members('a')).toEqual(['abcd', 'abcd']);
    return cluster;
  };

  test.each(['c', 'd'])('if %s was down at the time, but an operator can add it', (id) => {
    const cluster = grown()
      .crash(id)
      .change('a', { remove: [id] });
    const others = 'abcd'.replace(id, '');
    expect(cluster.startAll([id]).run(5000).members('a')).toEqual([others, others]);
    expect(cluster.change('a', { add: [id] }).members('a')).toEqual(['abcd', 'abcd']);
  });

  test('if it was removed before it could replace itself, even after a restart', () => {
    const cluster = grown().wipe('d');
    cluster.start('d');
    cluster
      .run(100)
      .change('a', { remove: ['d'] })
      .run(4000)
      .restart('d');
    expect(cluster.run(5000).members('a')).toEqual(['abc', 'abc']);
  });

  test('if its request to replace itself arrives after the removal', () => {
    const cluster = grown().wipe('d');
    cluster.start('d');
    cluster.run(900).isolate('d');
    cluster.run(200);
    const request = cluster
      .node('d')
      .of(counters)
      .changeMembers$({ replace: ['d'], unlessRemoved: true });
    cluster.change('a', { remove: ['d'] }).network.heal();
    expect(cluster.outcome(request)).toMatchObject({ code: 'CHANGE_REFUSED' });
    expect(cluster.run(5000).members('a')).toEqual(['abc', 'abc']);
  });

  test('but an empty node of the same name is new', () => {
    const cluster = grown()
      .change('a', { remove: ['d'] })
      .wipe('d');
    expect(cluster.startAll(['d']).run(4000).members('a')).toEqual(['abcd', 'abcd']);
  });
});
