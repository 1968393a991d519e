import { colocated, type MemberChanges, multiPaxos, replicated, topology } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { type Election, election } from '@synod/core/multi-paxos';
import { calm } from '@synod/core/simulation';
import { whyNotReady } from '@synod/operator';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const counterOf = (name: string, protocol = multiPaxos(), order?: Election) =>
  replicated({ name, protocol, initial: { n: 0 }, commands: { add: (value) => ++value.n } }, ...(order ? [election(order)] : []));
type Counter = ReturnType<typeof counterOf>;

/** Writes four times a second through node `via`, and returns the successive leaders that it saw. */
const write = async (cluster: VirtualCluster, counter: Counter, seconds: number, via = 'c'): Promise<string> => {
  const node = cluster.node(via);
  let leaders = '';
  for (let i = 0; i < 4 * seconds; i++) {
    await cluster.settle(node.of(counter).add());
    const { leader = '' } = Object.values(node.status().groups)[0]!;
    if (!leaders.endsWith(leader)) leaders += leader;
    cluster.run(250);
  }
  return leaders;
};

describe('the leader that an election part prefers', () => {
  const start = (protocol = multiPaxos(), order: Election = () => ['a', 'b', 'c']) => {
    const counter = counterOf('counter', protocol, order);
    return { counter, cluster: new VirtualCluster({ parts: [counter], network: calm }).startAll() };
  };

  test.each([
    ['Multi-Paxos', multiPaxos()],
    ['leases', multiPaxos({ reads: 'lease' })],
    ['Fast Paxos', fastPaxos()],
  ])('returns under load with %s', async (_, protocol) => {
    const { cluster, counter } = start(protocol);
    await write(cluster.stopGracefully('a'), counter, 2);
    cluster.start('a');
    expect(await write(cluster, counter, 14)).toMatch(/^c?b?a$/);
  });

  test("returns five minutes after an operator's transfer", async () => {
    const { cluster } = start();
    await cluster.settle(cluster.node('a').transferLeadership({ to: 'c' }));
    expect([cluster.run(295_000).leader(), cluster.run(20_000).leader()]).toEqual(['c', 'a']);
  });

  test('interrupts the group only once if it keeps crashing, and returns when it is stable', async () => {
    const { cluster, counter } = start();
    const leaders: string[] = [];
    for (let i = 0; i < 3; i++) {
      await write(cluster.crash('a'), counter, 2);
      cluster.start('a');
      // Node c may win the election after a crash, and then hands over to b.
      leaders.push((await write(cluster, counter, 14)).replace(/^c/, ''));
    }
    expect([...leaders, cluster.run(20_000).leader()]).toEqual(['ba', 'b', 'b', 'a']);
  });

  test('stays in place if the order follows the progress of the nodes', async () => {
    const { cluster, counter } = start(multiPaxos(), ({ nodes, executed }) => [...nodes].sort((x, y) => executed(y) - executed(x)));
    expect(await write(cluster, counter, 25)).toHaveLength(1);
  });
});

describe('a drained node', () => {
  const start = (order?: Election) => {
    const groups = ['g0', 'g1', 'g2'];
    const cluster = new VirtualCluster({ parts: groups.map((name) => counterOf(name, multiPaxos(), order)), network: calm }).startAll();
    const groupsOf = (node: string, afterMs: number): number => {
      cluster.run(afterMs);
      return groups.filter((group) => cluster.leader(group) === node).length;
    };
    return { cluster, groupsOf };
  };

  test.each([
    ['it is named as a leader', (cluster: VirtualCluster) => cluster.settle(cluster.node('a').transferLeadership({ to: 'a' }))],
    ['its restart', (cluster: VirtualCluster) => cluster.stopGracefully('a').start('a')],
  ])('gets its idle groups back only after %s', async (_, end) => {
    const { cluster, groupsOf } = start();
    expect(groupsOf('a', 15_000)).toBe(1);
    await cluster.settle(cluster.node('a').transferLeadership());
    expect(groupsOf('a', 700_000)).toBe(0);
    await end(cluster);
    expect(groupsOf('a', 310_000)).toBe(1);
  });

  test('takes none of the groups of a node that stops or fails, also if it is listed first', async () => {
    for (const order of [undefined, () => ['a', 'b', 'c']])
      for (const end of ['stopGracefully', 'crash'] as const) {
        const { cluster, groupsOf } = start(order);
        await cluster.settle(cluster.run(15_000).node('a').transferLeadership());
        cluster.run(15_000)[end]('b');
        expect(groupsOf('c', 5000)).toBe(3);
      }
  });

  test('leads while no other node can', async () => {
    const { cluster, groupsOf } = start(() => ['a', 'b']);
    await cluster.settle(cluster.run(15_000).node('a').transferLeadership());
    cluster.crash('b');
    expect(groupsOf('a', 5000)).toBe(3);
    cluster.start('b');
    expect(groupsOf('b', 15_000)).toBe(3);
  });
});

describe('two data centres and a witness', () => {
  const start = (nodes: string, protocol = multiPaxos(), order?: Election) => {
    const parts = [counterOf('g0', protocol, order), counterOf('g1', protocol, order)] as const;
    const roles = topology({ w: ['acceptor'], ...Object.fromEntries([...nodes].map((node) => [node, ['*']])) });
    const cluster = new VirtualCluster({ topology: roles, parts, network: { ...calm, delay: between(15, 20) } }).startAll().run(3000);
    return {
      cluster,
      parts,
      leaders: () => cluster.leader('g0') + cluster.leader('g1'),
      ready: () => [...nodes].filter((node) => whyNotReady(cluster.node(node).status()) === undefined).join(''),
      move: (group: string, to: string) => cluster.settle(cluster.node(cluster.leader(group)).transferLeadership({ to, groups: [group] })),
    };
  };

  test.each([
    ['two nodes', 'a', 'b', multiPaxos()],
    ['leases', 'a', 'b', multiPaxos({ reads: 'lease' })],
    ['Fast Paxos', 'a', 'b', fastPaxos()],
    ['four nodes', 'ac', 'bd', multiPaxos()],
  ])('reunite their leaders during a cut, and lose no write, with %s', async (_, west, east, protocol) => {
    const { cluster, parts, leaders, ready, move } = start(east + west, protocol);
    expect(leaders()).toBe('aa');
    await move('g1', 'b');
    cluster.network.partition([...west], [...east]);
    await write(cluster, parts[1], 0.5, 'b');
    cluster.run(6000);
    expect([leaders(), ready()]).toEqual(['aa', west]);
    expect(await cluster.settle(Promise.all(parts.map((part) => cluster.node('a').of(part).add())))).toEqual([1, 3]);
    cluster.network.heal();
    cluster.run(8000);
    expect([leaders(), ready()]).toEqual(['aa', east + west]);
  });

  test.each(['ab', 'ba'])('reunite their leaders if only the direction %s is cut', async ([from, to]) => {
    const { cluster, leaders, move } = start('ab');
    await move('g1', 'b');
    cluster.network.sever([[from!, to!]]);
    cluster.run(8000);
    expect(leaders()).toBe('aa');
  });

  test('reunite their leaders just as quickly after the preferred node has crashed repeatedly', async () => {
    const { cluster, leaders, ready, move } = start('ab');
    for (const upMs of [5000, 35_000, 1000]) {
      cluster.crash('a').run(3000).start('a');
      cluster.run(upMs);
    }
    await move('g0', 'a');
    expect(leaders()).toBe('ab');
    cluster.network.partition(['a'], ['b']);
    cluster.run(6000);
    expect([leaders(), ready()]).toEqual(['aa', 'a']);
  });

  test('leave united leaders in place during a cut, although the preferred node is back', () => {
    const { cluster, leaders, ready } = start('ab');
    cluster.network.partition(['a'], ['b']);
    cluster.crash('a').run(5000).start('a');
    cluster.run(20_000);
    expect([leaders(), ready()]).toEqual(['bb', 'b']);
  });

  test('serve on one side after their leader has crashed during a cut', () => {
    const { cluster, ready } = start('acbd');
    cluster.network.partition(['a', 'c'], ['b', 'd']);
    cluster.run(3000).restart('a');
    cluster.run(15_000);
    expect(['ac', 'bd']).toContain(ready());
  });

  test('follow an explicit election', () => {
    expect(start('ab', multiPaxos(), () => ['b', 'a']).leaders()).toBe('bb');
  });

  test('gather their leaders when a member becomes a witness, and spread them when it gets its roles back', async () => {
    const cluster = new VirtualCluster({ parts: ['g0', 'g1', 'g2'].map((name) => counterOf(name)) }).startAll();
    const leadersWith = async (roles: ('acceptor' | '*')[]) => {
      await cluster.settle(cluster.node('b').members.change({ roles: { c: roles } }));
      cluster.run(15_000);
      return ['g0', 'g1', 'g2']
        .map((group) => cluster.leader(group))
        .sort()
        .join('');
    };
    expect([await leadersWith(['acceptor']), await leadersWith(['*'])]).toEqual(['aaa', 'abc']);
  });
});

describe('an election part whose nodes leave', () => {
  const start = (protocol = multiPaxos()) => {
    const counter = counterOf('counter', protocol, () => ['a', 'b']);
    const cluster = new VirtualCluster({ topology: colocated([...'abcde']), parts: [counter], network: calm }).startAll();
    return {
      cluster,
      counter,
      change: (change: MemberChanges) => cluster.settle(cluster.node('c').members.change(change)),
      warnings: () => cluster.log.filter((line) => line.includes('election(…) lists no member')).length,
    };
  };

  test.each([
    ['Multi-Paxos', multiPaxos()],
    ['Fast Paxos', fastPaxos()],
  ])('applies until the last one is removed, and again once one returns, with %s', async (_, protocol) => {
    const { cluster, counter, change, warnings } = start(protocol);
    await change({ remove: ['a'] });
    expect([await write(cluster, counter, 2), warnings()]).toEqual(['b', 0]);
    await change({ remove: ['b'] });
    expect([await write(cluster, counter, 2), warnings()]).toEqual([expect.stringMatching(/^[cde]$/), 1]);
    cluster.crash('a', 'b', 'c', 'd', 'e').startAll([...'cde']);
    expect(await write(cluster, counter, 2)).toMatch(/^[cde]$/);
    cluster.wipe('a').start('a');
    await change({ add: ['a'] });
    expect(await write(cluster, counter, 14)).toMatch(/a$/);
  });

  test('lets another member lead once the listed ones have lost the role', async () => {
    const { cluster, counter, change, warnings } = start();
    await change({ roles: { a: ['acceptor', 'learner'], b: ['acceptor', 'learner'] } });
    expect([await write(cluster, counter, 2), warnings()]).toEqual([expect.stringMatching(/^[cde]$/), 1]);
  });
});
