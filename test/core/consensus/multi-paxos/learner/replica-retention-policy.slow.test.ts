import {
  colocated,
  decorate,
  group,
  initialMembers,
  localReplica,
  multiPaxos,
  type Part,
  replicated,
  state,
  stateMachine,
} from '@synod/core';
import { calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../../../../support/follow.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../../../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];

const counterOn = (members: readonly string[], protocol = multiPaxos(), ...parts: readonly ReturnType<typeof localReplica>[]) =>
  group(
    'some',
    protocol,
    state({ initial: { total: 0 }, apply: (value, by: number) => (value.total += by), read: (value, _: 'total') => value.total }),
    initialMembers(members),
    ...parts,
  );

/** Starts five nodes with a group that has the members a, b and c, and counts that group's messages on each node. */
const start = (some = counterOn(['a', 'b', 'c']), options: VirtualClusterOptions = {}, ...more: readonly Part[]) => {
  const handled = new Map<string, number>();
  const counting = decorate('*', (actor) => (mailbox$, context) => {
    const { node, group } = context.self;
    mailbox$.subscribe(() => group === 'some' && handled.set(node, (handled.get(node) ?? 0) + 1));
    return actor(mailbox$, context);
  });
  const cluster = new VirtualCluster({ topology: colocated(NODES), parts: [some, counting, ...more], ...options }).startAll();
  const client = (id: string) => cluster.node(id).of(some);
  return {
    cluster,
    client,
    add: (id: string) => cluster.settle(client(id).submit(1)),
    applied: (id: string) => cluster.node(id).status().groups.some?.applied,
    /** Returns the most messages, including timers, that one of the nodes handles in ten seconds. */
    load: (ids = NODES): number => {
      handled.clear();
      cluster.run(10_000);
      return Math.max(...ids.map((id) => handled.get(id) ?? 0));
    },
  };
};

describe('a node that is not a member', () => {
  test.each([
    ['Multi-Paxos', multiPaxos()],
    ['Fast Paxos', fastPaxos()],
    ['EPaxos', epaxos(undefined, { confirm: false })],
  ])('calls a group of %s at every consistency, but keeps no replica', async (_, protocol) => {
    const { cluster, client, add, applied } = start(counterOn(['a', 'b', 'c'], protocol));
    for (let total = 1; total <= 3; total++) expect(await add('e')).toBe(total);
    cluster.run(1000);
    for (const consistency of ['linearizable', 'sequential', 'local'] as const)
      expect(await cluster.settle(client('d').query('total', { consistency }))).toBe(3);
    expect([applied('d'), applied('e')]).toEqual([undefined, undefined]);
  });

  test('does no work, and lets the idle group fall silent', async () => {
    const { cluster, add, load } = start();
    await add('e');
    cluster.run(2000);
    expect(load(['d', 'e'])).toBe(0);
    cluster.run(40_000);
    expect(load()).toBeLessThan(10);
  });

  test('finds the next leader, and follows the change feed', async () => {
    const { cluster, client, add } = start();
    await add('e');
    const changes = follow(client('e').changes$());
    await cluster.settle(cluster.sleep(1000));
    cluster.crash(cluster.leader()).run(3000);
    expect(await add('e')).toBe(2);
    await cluster.settle(cluster.sleep(10_000));
    expect(changes.value).toMatchObject({ result: 2 });
  });

  test('catches up when it is added, and stops when it is removed', async () => {
    const { cluster, client, add, applied, load } = start();
    await add('a');
    await cluster.settle(client('e').changeMembers({ add: ['d'] }));
    cluster.run(1000);
    expect([applied('d'), applied('e')]).toEqual([applied('a'), undefined]);
    await cluster.settle(client('e').changeMembers({ remove: ['d'] }));
    await add('a');
    cluster.run(3000);
    expect(applied('d')).toBeUndefined();
    expect(await cluster.settle(client('d').query('total', { consistency: 'local' }))).toBe(2);
    cluster.run(5000);
    expect(load(['d', 'e'])).toBe(0);
  });

  test('stops catching up if the request to add it is abandoned', async () => {
    const { cluster, client, add, applied } = start();
    await add('a');
    follow(client('a').changeMembers$({ add: ['d', 'absent'] }, { deadline: 2000 }));
    cluster.run(2000);
    expect(applied('d')).toBe(applied('a'));
    cluster.run(15_000);
    expect(applied('d')).toBeUndefined();
  });

  test('is not added when it is replaced in the groups that it is a member of', async () => {
    const everywhere = replicated({ name: 'everywhere', initial: {}, commands: {} });
    const { cluster, applied, load } = start(undefined, {}, everywhere);
    cluster.wipe('d').startAll(['d']);
    await cluster.settle(cluster.node('a').members.change({ replace: ['d'] }));
    const { groups } = cluster.node('d').status();
    expect([groups.everywhere?.admitted, groups.some?.members, applied('d')]).toEqual([true, ['a', 'b', 'c'], undefined]);
    expect(load(['d'])).toBe(0);
  });

  test('keeps a replica and reads from it with localReplica()', async () => {
    const { cluster, client, add, applied } = start(counterOn(['a', 'b', 'c'], multiPaxos(), localReplica()));
    await add('a');
    cluster.run(20_000);
    await add('a');
    cluster.run(10);
    expect(applied('d')).toBe(applied('a'));
    expect(await cluster.settle(client('d').query('total'))).toBe(2);
    cluster.isolate('d');
    expect(await cluster.settle(client('d').query('total', { consistency: 'local' }))).toBe(2);
  });
});

describe('a state machine whose instance the program holds', () => {
  const startHolding = (...parts: readonly ReturnType<typeof localReplica>[]) => {
    const replicas = new Map<string, { total: number }>();
    const counterAt = (id: string) => {
      const create = () => {
        const machine = {
          total: 0,
          apply: (by: number) => (machine.total += by),
          query: () => machine.total,
          snapshot: () => [Uint8Array.of(machine.total)],
          restore: ([chunk]: Iterable<Uint8Array>) => void (machine.total = chunk![0]!),
        };
        if (!replicas.has(id)) replicas.set(id, machine);
        return machine;
      };
      return group('some', multiPaxos(), stateMachine(create), initialMembers(['a', 'b', 'c']), ...parts);
    };
    const groups = new Map(NODES.map((id) => [id, counterAt(id)]));
    const cluster = new VirtualCluster({ topology: colocated(NODES), parts: (id) => [groups.get(id)!] }).startAll();
    const client = (id: string) => cluster.node(id).of(groups.get(id)!);
    return {
      cluster,
      client,
      replicas,
      /** Adds 1, and returns the total in the instance on node `id`. */
      addAndRead: async (id: string) => {
        await cluster.settle(client('a').submit(1));
        cluster.run(20_000);
        return replicas.get(id)?.total;
      },
    };
  };

  test('stays current on a non-member', async () => {
    const { addAndRead } = startHolding();
    expect([await addAndRead('d'), await addAndRead('d')]).toEqual([1, 2]);
  });

  test('is not executed on a non-member with localReplica(false)', async () => {
    expect(await startHolding(localReplica(false)).addAndRead('d')).toBe(0);
  });

  test.each(['c', 'd'])('stops on %s once that is removed, even after a restart, and the members answer its reads', async (id) => {
    const { cluster, client, replicas, addAndRead } = startHolding();
    await cluster.settle(client('a').changeMembers({ add: ['d'] }));
    expect(await addAndRead(id)).toBe(1);
    await cluster.settle(client('a').changeMembers({ remove: [id] }));
    cluster.run(3000);
    expect(await addAndRead(id)).toBe(1);
    expect(cluster.node(id).status().groups.some?.format).toBe(cluster.node('a').status().groups.some?.format);
    expect(await cluster.settle(client(id).query(undefined, { consistency: 'local' }))).toBe(2);
    await cluster.settle(client('a').changeMembers({ add: ['e'] }));
    replicas.delete(id);
    cluster.restart(id);
    expect(await addAndRead(id)).toBeLessThanOrEqual(1);
    expect(await cluster.settle(client(id).query(undefined))).toBe(3);
  });

  test('stays current on a removed node with localReplica()', async () => {
    const { cluster, client, addAndRead } = startHolding(localReplica());
    await cluster.settle(client('a').changeMembers({ remove: ['c'] }));
    expect([await addAndRead('c'), await addAndRead('c')]).toEqual([1, 2]);
  });
});

describe('a removed node', () => {
  test.each(['leader', 'follower'] as const)(
    'that was a %s reports its removal, and executes no later command, even after a restart',
    async (role) => {
      const executed: number[] = [];
      let removed = '';
      const counterAt = (id: string) =>
        group(
          'some',
          // In format 11 every replica runs the commands that it executes.
          multiPaxos({ format: 11 }),
          state({ initial: {}, apply: (_, n: number) => void (id === removed && executed.push(n)), read: () => 0 }),
        );
      const groups = new Map(['a', 'b', 'c'].map((id) => [id, counterAt(id)]));
      const cluster = new VirtualCluster({ parts: (id) => [groups.get(id) as Part] }).startAll();
      removed = cluster[role]();
      const other = removed === 'a' ? 'b' : 'a';
      const client = cluster.node(other).of(groups.get(other) as ReturnType<typeof counterAt>);
      const events: unknown[] = [];
      cluster.node(removed).events$.subscribe((event) => events.push(event));
      await cluster.settle(client.submit(1));
      await cluster.settle(client.changeMembers({ remove: [removed] }));
      await cluster.settle(client.submit(2));
      cluster.run(5000).restart(removed);
      cluster.run(20_000);
      expect([...new Set(executed)]).toEqual([1]);
      expect(events).toContainEqual(expect.objectContaining({ event: 'members changed', settled: true }));
    },
  );

  test('does not answer the local reads of a client that has missed the removal', async () => {
    // The simulated network has no peer discovery.
    const { cluster, client, add } = start(undefined, { network: calm });
    const read = () => cluster.settle(client('e').query('total', { consistency: 'local' }));
    await add('a');
    await cluster.settle(client('d').changeMembers({ add: ['d'] }));
    for (const node of ['a', 'b', 'c']) await cluster.settle(client('d').changeMembers({ remove: [node], force: true }));
    cluster.run(3000);
    await add('d');
    expect(await read()).toBe(2);
  });
});

test('a member that lost its disk, and with it the change that added it, catches up without peer discovery', async () => {
  const { cluster, client, add, applied } = start(undefined, { network: calm });
  await cluster.settle(client('a').changeMembers({ add: ['d'], roles: { d: ['learner'] } }));
  cluster.wipe('d').startAll(['d']);
  for (let i = 0; i < 2; i++) {
    await add('a');
    cluster.run(6000);
  }
  expect(applied('d')).toBe(applied('a'));
});
