import { autoJoin, colocated, group, initialMembers, type MemberChanges, multiPaxos } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { counter, counters } from '../../../support/counters.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../../support/virtual-cluster.js';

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
