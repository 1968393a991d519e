import { group, type MemoryStorage, memoryStorage, multiPaxos, replicated, restoreNode } from '@synod/core';
import { type Address, fields, type Message } from '@synod/core/consensus';
import { defineStrategy, Kind, LEADER, type RoleContext, replicatedLog } from '@synod/core/multi-paxos';
import { always, calm } from '@synod/core/simulation';
import { recovery } from '@synod/fast-paxos';
import { map, tap } from 'rxjs';
import { expect, test } from 'vitest';
import { fastPaxos, fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../support/counters.js';
import { follow } from '../../support/follow.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const network = { ...calm, delay: always(5) };

test('a variant of Fast Paxos adds messages, and keeps the fast path and the strategies', () => {
  const greeted = new Set<string>();
  const protocol = replicatedLog({
    base: fastPaxosLog(),
    name: 'greeting-paxos/1',
    wire: { acceptor: { hello: fields.message<{ kind: 'hello' }>('hello', {}) } },
    besides: { acceptor: (_, { self }) => ({ hello: (_: Message, from: Address) => greeted.add(`${from.node} → ${self.node}`) }) },
  });
  const leader = {
    [Kind.promise](message: Message, from: Address, { effects, delegate }: RoleContext): void {
      effects.send(from, { kind: 'hello' });
      delegate(message, from);
    },
  };
  const counters = group(
    'counters',
    protocol,
    counter,
    constantPart(LEADER, leader),
    recovery(({ votes }) => votes[0]),
  );
  const cluster = new VirtualCluster({ parts: [counters], network }).startAll();
  const client = cluster.node(cluster.follower()).of(counters);
  cluster.outcome(client.submit$({ add: 2 }));
  const before = cluster.run(100).scheduler.now();
  expect(cluster.outcome(client.submit$({ add: 3 }))).toBe(5);
  // Two message delays choose the command, and one confirms its writes.
  expect(cluster.scheduler.now() - before).toBeLessThan(20);
  expect(greeted).toContain(`${cluster.leader()} → ${cluster.follower()}`);
});

test.each([fastPaxos(), fastPaxosLog, null])('a base without roles is refused, instead of running Multi-Paxos (%#)', (base) => {
  expect(() => replicatedLog({ name: 'variant/1', base: base as never })).toThrow('Pass fastPaxosLog(), not fastPaxos()');
});

test('a variant with its own strategies and fingerprint keeps those of its base', () => {
  const parts = [counter, defineStrategy<number>('greeting')(7), recovery(({ votes }) => votes[0])] as const;
  const countersWith = (steps: number) =>
    group('counters', replicatedLog({ name: 'variant/1', base: fastPaxosLog({ steps }), takes: ['greeting'], fingerprint: 'v' }), ...parts);
  const logWith = (stepsOfC: number) => new VirtualCluster({ parts: (id) => [countersWith(id === 'c' ? stepsOfC : 1)] }).startAll().log;
  expect(logWith(1)).toEqual([]);
  expect(logWith(2)).not.toEqual([]);
});

test.each([1, 2])('a recovery rule decodes the colliding commands, with %i fast steps', (steps) => {
  const decoded = new Set<string>();
  const rule = recovery(({ votes, commandsOf }) => {
    for (const { value } of votes) decoded.add(JSON.stringify(commandsOf(value)));
    return votes[0];
  });
  const protocol = fastPaxos({ fast: { steps, collisions: 1 } });
  const total = replicated({ protocol, initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } }, rule);
  const cluster = new VirtualCluster({ parts: [total], network }).startAll();
  const [a, b] = [cluster.node('a').of(total.group), cluster.node('b').of(total.group)];
  for (const client of [a, b]) cluster.outcome(client.submit$(['add', 1]));
  cluster.run(100);
  decoded.clear();
  const calls = [follow(a.submit$(['add', 20])), follow(b.submit$(['add', 300]))];
  cluster.runUntil(() => calls.every(({ completed }) => completed));
  expect([...decoded].sort()).toEqual(['[["add",20]]', '[["add",300]]']);
});

test('Multi-Paxos neither opens nor restores the data of Fast Paxos, of founding members or of members that were added later', async () => {
  const [fast, classic] = [group('counters', fastPaxos(), counter), group('counters', multiPaxos(), counter)];
  const cluster = new VirtualCluster({ parts: [fast] }).startAll();
  const added = cluster.start('d', { joins: true });
  expect(cluster.outcome(added.members.change$({ add: ['d'] }))).not.toBeInstanceOf(Error);
  for (const add of [2, 3, 4]) cluster.run(500).outcome(added.of(fast).submit$({ add }));
  cluster.crash('a', 'b', 'c', 'd');
  const restore = (node: string, part: typeof fast) => {
    const [storage, identity] = [cluster.storages.get(node) as MemoryStorage, { cluster: added.status().cluster as string, node }];
    const read = () =>
      storage.open({ ...identity, newGeneration: '' }).pipe(
        map((data) => ({ ...data, ...identity })),
        tap(() => follow(storage.close())),
      );
    return restoreNode(
      { self: 'a', name: 'new', cluster: cluster.topology, confirm: () => true, confirmFounders: true },
      [{ label: node, read }],
      memoryStorage(),
      part,
    );
  };
  await expect(restore('a', classic)).rejects.toMatchObject({ code: 'CHANGED_ACCEPTORS' });
  await expect(restore('d', classic)).rejects.toMatchObject({ code: 'CHANGED_PROTOCOL' });
  await restore('d', fast);
  expect(() => cluster.start('a', { parts: [classic] })).toThrow(expect.objectContaining({ code: 'CHANGED_ACCEPTORS' }));
  expect(() => cluster.start('d', { parts: [classic], joins: true })).toThrow(expect.objectContaining({ code: 'CHANGED_PROTOCOL' }));
  cluster.startAll(['a', 'b', 'c'], {});
  expect(cluster.outcome(cluster.node('a').of(fast).query$('total'))).toBe(9);
});
