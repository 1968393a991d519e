import {
  autoJoin,
  colocated,
  type MemberChanges,
  MemoryStorage,
  multiPaxos,
  type Part,
  replicated,
  type Topology,
  topology,
} from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { whyNotReady } from '@synod/operator';
import { first } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../../../../packages/core/src/simulation/simulated-threads.js';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { findingsIn } from '../../../../../support/findings.js';
import { follow } from '../../../../../support/follow.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const FIVE = colocated([...'abcde']);
const ROLES_APART = topology({
  a: ['leader'],
  b: ['leader'],
  c: ['proposer', 'acceptor', 'learner'],
  d: ['acceptor', 'learner'],
  e: ['acceptor', 'learner'],
});

/** Copies a closed storage. */
const copyOf = (storage: MemoryStorage, owner: { readonly node: string; readonly cluster: string }): MemoryStorage => {
  const { generation, roles } = follow(storage.open({ ...owner, newGeneration: 'unused' })).value!;
  const copy = new MemoryStorage();
  follow(copy.open({ ...owner, newGeneration: generation }));
  for (const [role, { checkpoint, records }] of roles) {
    if (checkpoint !== undefined) follow(copy.checkpoint(role, 0, checkpoint));
    copy.append([...records].map((bytes) => ({ role, bytes })));
  }
  for (const each of [storage, copy]) each.close();
  return copy;
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('with %s', (_name, protocol) => {
  const counterOf = (name: string, listed: string) =>
    replicated(
      { name, protocol: protocol(), initial: { n: 0 }, commands: { add: (value) => ++value.n } },
      election(() => [...listed]),
    );

  const start = (listed: string, nodes: Topology = FIVE, more: (counter: Part) => readonly Part[] = () => []) => {
    const counter = counterOf('counter', listed);
    const cluster = new VirtualCluster({
      topology: nodes,
      parts: () => [counter, ...more(counter)],

      mayFail: true,
    }).startAll();
    const write = (): Promise<unknown> => cluster.settle(cluster.node('c').of(counter).add()).catch(({ code }) => code);
    const change = (changes: MemberChanges) => follow(cluster.node('c').members.change$(changes));
    const changed = (changes: MemberChanges) => cluster.settle(cluster.node('c').members.change(changes));
    /** Restarts a node without its data, and returns that data. */
    const empty = (node: string) => {
      const data = cluster.storages.get(node)!;
      cluster.wipe(node).start(node);
      cluster.run(3000);
      return data;
    };
    const problems = () => findingsIn(cluster).filter(({ weight }) => weight !== 'note');
    const leads = (node: string) => cluster.runUntil(() => cluster.node(node).status().groups.counter?.leader === node, 60_000, 500);
    return { cluster, write, change, changed, empty, problems, leads };
  };

  describe('a change that would leave only listed nodes that are down', () => {
    test.each<MemberChanges>([{ remove: ['b'] }, { roles: { b: ['proposer', 'acceptor', 'learner'] } }])(
      'waits, and passes after their removal: %j',
      async (changes) => {
        const { cluster, write, change, problems } = start('ab', FIVE, () => [counterOf('other', 'ba')]);
        cluster.crash('a').run(2000);
        const waiting = change(changes);
        cluster.run(6000);
        expect(waiting.value?.waitsFor).toMatch(/only a lead.* first remove a$/);
        expect(await write()).toBe(1);
        expect(problems()).toMatchObject([{ code: 'CHANGE_AWAITS_LISTED_LEADER', nodes: ['a'] }]);
        await cluster.settle(cluster.node('d').members.change({ remove: ['a'] }));
        cluster.runUntil(() => waiting.completed, 30_000);
        expect([await write(), cluster.leader('counter'), cluster.leader('other')]).toEqual([
          2,
          ...Array(2).fill(expect.stringMatching(/[cde]/)),
        ]);
      },
    );

    test('can be interrupted, so that the same node removes them first', async () => {
      const { cluster, write, changed } = start('ab');
      cluster.crash('a').run(2000);
      const waiting = cluster
        .node('c')
        .members.change$({ remove: ['b'] })
        .subscribe();
      cluster.run(3000);
      await expect(changed({ remove: ['a'] })).rejects.toMatchObject({ code: 'BUSY', message: expect.stringContaining('interrupt') });
      waiting.unsubscribe();
      await changed({ remove: ['a'] });
      await changed({ remove: ['b'] });
      expect(await write()).toBe(1);
    });

    test('waits although the node has failed only just now, and passes when it returns', async () => {
      const { cluster, write, change } = start('ba');
      await write();
      cluster.crash('a').run(1500);
      const waiting = change({ remove: ['b'] });
      expect([cluster.run(10_000).leader(), waiting.completed]).toEqual(['b', false]);
      cluster.start('a');
      cluster.runUntil(() => waiting.completed);
      expect([await write(), cluster.leader()]).toEqual([2, 'a']);
    });

    test('names all of them, so that their removals do not wait for each other', async () => {
      const { cluster, write, change } = start('abe', colocated([...'abcdefg']));
      cluster.crash('a', 'e').run(2000);
      const waiting = change({ remove: ['a', 'b'] });
      cluster.run(8000);
      expect(waiting.value?.waitsFor).toMatch(/first remove e, a in one change$/);
      await cluster.settle(cluster.node('d').members.change({ remove: ['e', 'a'] }));
      cluster.runUntil(() => waiting.completed);
      expect(await write()).toBe(1);
    });
  });

  describe('a listed node that has lost its data', () => {
    test.each([
      ['in an idle group', FIVE, () => []],
      ['with roles apart', ROLES_APART, () => []],
      ['in a worker thread', FIVE, (counter: Part) => [simulatedThreads(1, counter)]],
    ])('lets another member lead until it is replaced, %s', async (_, nodes, more) => {
      const { cluster, write, changed, empty, leads } = start('a', nodes, more);
      await write();
      cluster.run(5000);
      empty('a');
      expect(await write()).toBe(2);
      await changed({ replace: ['a'] });
      leads('a');
      expect(await write()).toBe(3);
    });

    test('replaces itself with automatic joining, also a second time', async () => {
      const { cluster, write, empty, leads } = start('a', colocated([...'abc']), () => [autoJoin()]);
      for (const count of [1, 2]) {
        empty('a');
        cluster.runUntil(() => whyNotReady(cluster.node('a').status()) === undefined, 30_000, 500);
        expect(await write()).toBe(count);
        leads('a');
      }
    });

    test('is known although only its acceptor announces the loss, as in earlier releases', async () => {
      const { cluster, write } = start('a');
      cluster.wipe('a').start('a', { parts: [counterOf('counter', '')] });
      cluster.run(5000);
      expect(await write()).toBe(1);
    });

    test('does not hold up the removal of the last other listed node', async () => {
      const { write, changed, empty } = start('ab');
      empty('a');
      await changed({ remove: ['b'] });
      expect(await write()).toBe(1);
    });

    test('is never the successor in a leadership transfer', async () => {
      const { cluster, empty } = start('a');
      empty('a');
      const leader = cluster.leader();
      await expect(cluster.settle(cluster.node(leader).transferLeadership({ to: 'a' }))).rejects.toThrow(/not eligible/);
      await cluster.settle(cluster.node(leader).transferLeadership());
      expect(cluster.run(1000).leader()).not.toMatch(new RegExp(`a|${leader}`));
    });

    test('stays unlisted while it is down, until the other members have restarted', async () => {
      const { cluster, write, empty, problems } = start('a');
      empty('a');
      cluster.crash('a').run(12_000).restart(cluster.leader());
      cluster.run(3000);
      expect(await write()).toBe(1);
      for (const node of 'bcde') cluster.restart(node);
      cluster.run(6000);
      expect(await write()).toBe('UNAVAILABLE');
      const findings = problems();
      expect(findings).toMatchObject([{ code: 'LISTED_LEADERS_DOWN', nodes: ['a'] }, { code: 'AWAY' }]);
      expect(JSON.stringify(findings)).not.toContain('synod recover');
      cluster.start('a');
      expect(await write()).toBe(2);
    });

    test('is known to members that restart while it runs', async () => {
      const { cluster, write, empty } = start('a');
      empty('a');
      for (const node of 'bcde') cluster.restart(node);
      cluster.run(5000);
      expect(await write()).toBe(1);
    });

    test.each([
      ['a voter', FIVE, 'ba'],
      ['a non-voter', ROLES_APART, 'a'],
    ])('counts again when it returns with its data as %s, even if it then fails', async (_, nodes, listed) => {
      const { cluster, write, empty } = start(listed, nodes);
      const data = empty('a');
      cluster.crash('a').storages.set('a', data);
      cluster.start('a');
      expect(cluster.run(20_000).leader()).toBe(listed[0]);
      if (listed.includes('b')) empty('b');
      cluster.crash('a').run(3000);
      expect(await write()).toBe('UNAVAILABLE');
    });

    test('stays unlisted if it returns with outdated data', async () => {
      const { cluster, write, empty } = start('a');
      const outdated = copyOf(cluster.crash('a').storages.get('a')!, { node: 'a', cluster: cluster.node('a').status().cluster! });
      cluster.start('a');
      await write();
      cluster.run(2000);
      empty('a');
      cluster.crash('a').storages.set('a', outdated);
      cluster.start('a');
      expect(cluster.run(10_000).failures).toMatchObject([{ code: 'OLD_DATA' }]);
      cluster.restart(cluster.leader());
      cluster.run(3000);
      expect(await write()).toBe(2);
    });
  });

  test('without a list, a non-voting leader that has lost its data is not ready, and holds up the removal of the other one', async () => {
    const counter = replicated({ protocol: protocol(), initial: { n: 0 }, commands: { add: (value) => ++value.n } });
    const cluster = new VirtualCluster({ topology: ROLES_APART, parts: [counter] }).startAll();
    cluster.wipe('a').start('a');
    expect(whyNotReady(cluster.run(3000).node('a').status())).toMatch(/lost or replaced/);
    expect(findingsIn(cluster)).toMatchObject([{ code: 'NO_VOTE', weight: 'may soon', nodes: ['a'] }]);
    const removal = cluster.node('c').members.change$({ remove: ['b'] });
    expect(cluster.outcome(removal.pipe(first(({ waitsFor }) => waitsFor?.includes('no node could lead') === true)))).toHaveProperty(
      'waitsFor',
    );
    await cluster.settle(
      cluster
        .run(1000)
        .node('c')
        .members.change({ replace: ['a'] }),
    );
    expect(whyNotReady(cluster.crash('b').run(3000).node('a').status())).toBeUndefined();
    expect(await cluster.settle(cluster.node('c').of(counter).add())).toBe(1);
  });

  test('a non-voting leader reports the loss of its data after all founding voters were replaced, and leads once it is replaced too', async () => {
    const { cluster, write, changed, empty, problems, leads } = start('ab', ROLES_APART);
    for (const node of 'cde') {
      empty(node);
      await changed({ replace: [node] });
    }
    cluster.restart('b');
    cluster.run(20_000);
    expect(problems()).toEqual([]);
    empty('b');
    expect(whyNotReady(cluster.node('b').status())).toMatch(/lost or replaced/);
    expect(problems()).toMatchObject([{ code: 'NO_VOTE', nodes: ['b'] }]);
    await changed({ replace: ['b'] });
    cluster.crash('a');
    leads('b');
    expect(await write()).toBe(1);
  });

  test.each([
    ['the active leader', 'a', ['leader']],
    ['a standby leader', 'b', ['leader']],
    ['the active leader with a replica', 'a', ['leader', 'learner']],
    ['a standby leader with a replica', 'b', ['leader', 'learner']],
  ])('the replacement of %s, which has no vote, completes although it has its data, and can be repeated', async (_, node, roles) => {
    const voter = ['proposer', 'acceptor', 'learner'];
    const { cluster, write, changed, problems, leads } = start('ab', topology({ a: roles, b: roles, c: voter, d: voter, e: voter }));
    for (const count of [1, 2]) {
      await changed({ replace: [node] });
      cluster.run(10_000);
      expect([await write(), problems()]).toEqual([count, []]);
    }
    cluster.crash(node === 'a' ? 'b' : 'a');
    leads(node);
    expect(await write()).toBe(3);
  });

  test('a waiting replacement of the only leader, which has its data, does not hold up another change', async () => {
    const voter = ['proposer', 'acceptor', 'learner'];
    const { cluster, write, change } = start('a', topology({ a: ['leader'], c: voter, d: voter, e: voter }));
    cluster.crash('e');
    const replacement = change({ replace: ['a', 'e'] });
    cluster.run(8000);
    const removal = follow(cluster.node('d').members.change$({ remove: ['e'] }));
    cluster.run(5000);
    expect([replacement.completed, removal.completed, await write()]).toEqual([false, true, 1]);
  });

  test('synod why reports a lost majority, and not the list, if too few voters are up', () => {
    const { cluster, problems } = start('a');
    cluster.crash('a', 'd', 'e').run(6000);
    expect(problems()[0]).toMatchObject({ code: 'NO_LEADER' });
  });
});
