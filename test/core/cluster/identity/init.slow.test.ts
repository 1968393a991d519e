import { calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { BACKUP_KEY, GROUPS, OperatedCluster } from '../../../operator-week/operated-cluster.js';
import { counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const ALL = [...'abcde'];
const FOUNDERS = [...'abc'];

const waitOf = (cluster: OperatedCluster, id: string) => cluster.node(id).status().foundingWait?.reason;

/** Returns a stopped cluster that has acknowledged the key 'early'. */
const stopped = (initial: readonly string[], all: readonly string[]): OperatedCluster => {
  const cluster = new OperatedCluster(initial, true).launch(...all).run(30_000);
  expect(cluster.node('a').members.list()).toHaveLength(all.length);
  expect(cluster.put('a', 'early')).toEqual(['early']);
  cluster.init = false;
  return cluster.crash(...all);
};

describe('a new cluster', () => {
  test('waits without a time limit, names the command, and is founded through any one voter', () => {
    const cluster = new OperatedCluster(FOUNDERS, false).launch(...'abcd').run(120_000);
    expect([cluster.running, cluster.failures]).toEqual([[], []]);
    expect(waitOf(cluster, 'b')).toBe('no initial node has data');
    expect(waitOf(cluster, 'd')).toContain('not an initial node');
    expect(cluster.log.filter((line) => line.includes('"synod init"'))).toHaveLength(4);
    expect([cluster.node('d').init(), cluster.node('b').init()]).toEqual([false, true]);
    expect(cluster.run(5000).put('d', 'first')).toEqual(['first']);
    expect([...'abcd'].map((id) => waitOf(cluster, id) ?? cluster.node(id).status().refusal).filter(Boolean)).toEqual([]);
  });

  test('waits for its last voter after init, and names it', () => {
    const cluster = new OperatedCluster(FOUNDERS, false).launch('a', 'b').run(5000);
    cluster.node('a').init();
    expect(waitOf(cluster.run(60_000), 'a')).toMatch(/^c has not answered/);
    expect(cluster.launch('c').run(5000).put('c', 'first')).toEqual(['first']);
  });

  test('needs no second init if its first founder restarts before the others have followed', () => {
    const cluster = new OperatedCluster(FOUNDERS, false).launch(...FOUNDERS).run(5000);
    cluster.node('a').init();
    cluster.runUntil(() => cluster.running.includes('a'), 1000, 1).crash(...FOUNDERS);
    expect(
      cluster
        .launch(...FOUNDERS)
        .run(5000)
        .put('c', 'first'),
    ).toEqual(['first']);
  });

  test('is founded on a transport with a fixed set of peers, which an emptied voter then joins', () => {
    const cluster = new VirtualCluster({ parts: [counters], network: calm }).startAll(FOUNDERS, { init: false });
    expect(cluster.running).toEqual([]);
    cluster.node('c').init();
    const add = (at: string) => cluster.run(5000).outcome(cluster.node(at).of(counters).submit$({ add: 1 }));
    expect(add('a')).toBe(1);
    cluster.wipe('a').start('a');
    expect(add('a')).toBe(2);
  });
});

describe('a cluster that has served', () => {
  test('is not founded again after the loss of all disks', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS).wipe('a').wipe('b').wipe('c');
    expect(cluster.launch(...FOUNDERS).run(120_000).running).toEqual([]);
  });

  test('is not founded again by voters that follow one that has joined it, and has no id yet', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS).wipe('a').launch('b').run(1000).launch('a').run(3000);
    expect([cluster.running, cluster.node('a').status().identity]).toEqual([['a', 'b'], undefined]);
    expect(cluster.wipe('b').wipe('c').launch('b', 'c').run(60_000).running).toEqual(['a']);
  });

  test('is unchanged by init on emptied voters, which wait for the last one and then join it', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS).wipe('a').wipe('b').launch('a', 'b').run(3000);
    for (const id of 'ab') cluster.node(id).init();
    expect(waitOf(cluster.run(60_000), 'a')).toMatch(/^c has not answered/);
    cluster.launch('c').run(10_000);
    expect(cluster.put('a', 'late')).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('emptied nodes that start first wait, and then join the nodes that have the data', () => {
    const cluster = stopped(['a'], ALL).wipe('a').wipe('b').launch('a', 'b').run(60_000);
    expect(cluster.running).toEqual([]);
    expect(
      cluster
        .launch(...'cde')
        .run(20_000)
        .put('a', 'late'),
    ).toEqual(['early', 'late']);
  });

  test('an emptied majority acknowledges nothing', () => {
    const cluster = stopped(FOUNDERS, ALL).wipe('a').wipe('b').wipe('c');
    cluster
      .launch(...FOUNDERS)
      .run(10_000)
      .launch('d', 'e')
      .run(20_000);
    expect(cluster.put('a', 'late')).toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('founders that are emptied in turn do not form a group again that an interrupted addition has left unchanged', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS);
    cluster.launch(...'abcd');
    const changed = () => GROUPS.filter((group) => cluster.node('a').status().groups[group]?.membersVersion);
    cluster.delayOf = () => 5;
    cluster.runUntil(() => changed().length > 0);
    cluster.crash('d').run(3000);
    expect(changed()).toEqual(['orders']);
    cluster.wipe('a').wipe('b').launch('a', 'b').run(4000);
    cluster.wipe('c').launch('c').run(4000);
    expect(waitOf(cluster, 'c')).toContain('has data of an existing cluster');
  });

  test('an emptied founder joins through replaced founders, although a new group is unchanged', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS).launch(...FOUNDERS);
    for (const id of 'bc') cluster.run(5000).wipe(id).launch(id);
    cluster.run(5000).wipe('a');
    cluster.start('a', { init: false, parts: [counters] });
    expect(cluster.run(3000).running).toEqual(FOUNDERS);
  });

  test('an earlier answer does not count once its node is down', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS);
    const volume = cluster.storages.get('b')!;
    cluster.wipe('a').wipe('b').wipe('c').init = true;
    cluster.launch('a', 'b').run(5000).crash('b');
    cluster.storages.set('b', volume);
    expect(cluster.launch('c').run(10_000).running).toEqual([]);
    expect(waitOf(cluster, 'a')).toMatch(/^b has not answered/);
  });

  test('answers from before init do not count', () => {
    const cluster = new OperatedCluster(FOUNDERS, false)
      .launch(...FOUNDERS)
      .run(5000)
      .crash('b');
    cluster.node('a').init();
    expect(cluster.run(10_000).running).toEqual([]);
  });

  test('clients of an earlier cluster do not pass on its id', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS)
      .launch(...FOUNDERS)
      .startAll(['x', 'y']);
    const { identity } = cluster.node('x').status();
    cluster.wipe('a').wipe('b').wipe('c').seeds = ['d'];
    cluster.init = true;
    for (const id of FOUNDERS) cluster.launch(id).run(1500);
    expect(cluster.run(5000).put('a', 'first')).toEqual(['first']);
    expect(cluster.node('a').status().identity).not.toBe(identity);
  });

  test('an emptied member rejoins through the other members after the founder is gone', () => {
    const cluster = stopped(['a'], ALL)
      .launch(...ALL)
      .run(5000);
    cluster.outcome(cluster.node('b').members.change$({ remove: ['a'] }));
    expect(cluster.wipe('a').wipe('d').launch('d').run(10_000).put('d', 'late')).toEqual(['early', 'late']);
  });
});

describe('without init', () => {
  test.each([[['a']], [FOUNDERS]])('the empty nodes %j wait until one is restored', async (initial) => {
    const cluster = new OperatedCluster(initial, false).launch(...ALL).run(60_000);
    expect([cluster.running, cluster.failures]).toEqual([[], []]);
    expect(waitOf(cluster, 'a')).toBe('no initial node has data');
    await cluster.crash('a').restore('a');
    expect(cluster.launch('a').run(10_000).put('c', 'new')).toEqual([BACKUP_KEY, 'new']);
  });

  test('an emptied founder replaces itself', () => {
    const cluster = stopped(FOUNDERS, FOUNDERS).wipe('a');
    cluster.launch('a').run(5000).launch('b', 'c').run(10_000).crash('b');
    expect(cluster.put('a', 'late')).toEqual(['early', 'late']);
  });
});

describe.each([undefined, false, true])('restored data, with init: %j', (init) => {
  test.each(['bc', 'c'])('stops at every start beside the data of %s, and serves once those nodes are empty', async (kept) => {
    const cluster = stopped(FOUNDERS, FOUNDERS);
    cluster.init = init;
    if (!kept.includes('b')) cluster.wipe('b');
    await cluster.restore('a');
    cluster
      .launch(...FOUNDERS)
      .run(10_000)
      .launch('a')
      .run(10_000);
    const failure = { code: 'OTHER_CLUSTER', message: expect.stringContaining('node a has restored data') };
    expect(cluster.failures).toMatchObject([failure, failure]);
    cluster
      .wipe('b')
      .wipe('c')
      .launch(...FOUNDERS)
      .run(5000);
    expect(cluster.put('b', 'new')).toEqual([BACKUP_KEY, 'new']);
  });
});

test('two clusters of one name both report it, also over one-way links', () => {
  const cluster = stopped(['a'], ALL).wipe('a').wipe('b');
  cluster.init = true;
  cluster
    .launch('a', 'b')
    .run(20_000)
    .launch(...'cde');
  for (const transport of cluster.memoryNetwork.transports) Object.assign(transport, { answer: undefined });
  cluster.run(60_000);
  for (const side of ['ab', 'cde'])
    expect([...side].map((id) => cluster.node(id).status().refusal).join()).toContain('is a member of another cluster');
});

test.each(['false', 1, null])('init: %j is refused', (init) => {
  expect(() => new VirtualCluster({ parts: [counters] }).start('a', { init: init as never })).toThrow('"init" is');
});
