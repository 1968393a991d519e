import { type ActorContext, colocated, decorate, group, meter, multiPaxos, type Part } from '@synod/core';
import type { Address, Message } from '@synod/core/consensus';
import { Kind, membersOf, plugin, type RoleActor, type RoleContext, runsPlugin } from '@synod/core/multi-paxos';
import { METRICS } from '@synod/operator';
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, type counters as plain } from '../../../../support/counters.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { FakeWorker } from '../../../threads/fake-worker.js';
import { compression } from './compression.js';

const NODES = ['a', 'b', 'c'];
const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;

/** A plug-in that passes everything on, and exposes the context of each role by `role@node`. */
const probe = (name: string) => {
  const contexts = new Map<string, ActorContext>();
  const actor: RoleActor = (mailbox$, context, builtIn) => {
    contexts.set(`${context.self.role}@${context.self.node}`, context);
    return builtIn(mailbox$, context);
  };
  const part = plugin({ name, roles: { proposer: actor, leader: actor, acceptor: actor, learner: actor } });
  return { part, at: (role: string, node: string) => contexts.get(`${role}@${node}`) as ActorContext };
};

describe.each([
  ['Multi-Paxos', multiPaxos, false],
  ['Fast Paxos', fastPaxos, false],
  ['Multi-Paxos in a worker', multiPaxos, true],
  ['Fast Paxos in a worker', fastPaxos, true],
])('under %s', (_, protocol, isInWorker) => {
  const groups = new Map<string, typeof plain>();
  const partsWith = (id: string, ...plugins: Part[]): Part[] => {
    const counters = group('counters', protocol(), counter, ...plugins);
    groups.set(id, counters);
    return isInWorker ? [counters, new FakeWorker({ counters }).part] : [counters];
  };
  const start = async (partsOf: (id: string) => Part[]): Promise<VirtualCluster> => {
    const cluster = new VirtualCluster({ parts: partsOf });
    await cluster.settle(Promise.all(NODES.map((id) => cluster.startAsync(id))));
    return cluster.run(2000);
  };
  const restart = async (cluster: VirtualCluster, id: string, ...plugins: Part[]): Promise<void> => {
    await cluster.settle(firstValueFrom(cluster.node(id).stop$(), { defaultValue: undefined }));
    await cluster.settle(cluster.startAsync(id, { parts: partsWith(id, ...plugins) }));
    cluster.run(2000);
  };
  const add = (cluster: VirtualCluster, id: string): unknown =>
    cluster.outcome(
      cluster
        .node(id)
        .of(groups.get(id) as typeof plain)
        .submit$({ add: 2 }),
    );

  test('two plug-ins have their own gauges and meters, under the names of built-in ones', async () => {
    const recording = (name: string, value: number) =>
      plugin({
        name,
        roles: {
          acceptor: {
            [Kind.prepare](message: Message, from: Address, { context, delegate }: RoleContext): void {
              delegate(message, from);
              Object.assign(context.gauges, { votes: value, stalled: value, isNew: true, [name]: value, own: value, note: 'text' });
            },
          },
          learner: {
            start({ context: { meter } }: RoleContext): void {
              meter?.count('commands.done', value);
              meter?.count('negative', -value);
              meter?.duration('command', value);
              meter?.size('batch', value);
            },
          },
        },
      });
    const counted: unknown[] = [];
    const sink = meter({ count: (...args) => void (args[0] === 'commands.done' && counted.push(args)) });
    const cluster = await start((id) => [...partsWith(id, recording('p/1', 70), recording('q/1', 90)), ...(id === 'a' ? [sink] : [])]);
    expect(add(cluster, 'a')).toBe(2);
    const node = cluster.run(2000).node('a');

    const status = node.status().groups.counters;
    expect(status).toMatchObject({ 'p/1': 70, 'q/1': 90, note: 'text', verdict: { writes: true } });
    expect(status?.votes).toBeLessThan(70);
    expect(status).not.toHaveProperty('isNew');
    expect(status?.pluginGauges).toMatchObject({
      'p/1': { acceptor: { votes: 70, own: 70 } },
      'q/1': { acceptor: { votes: 90, own: 90 } },
    });
    expect(JSON.stringify(status)).not.toContain('\\u0000');

    const read = (name: string) => {
      const samples = METRICS.find((metric) => metric.name === name)?.read({ status: node.status(), measures: node.measures() }) ?? [];
      return [...samples].sort((one, other) => `${other.labels.plugin}`.localeCompare(`${one.labels.plugin}`));
    };
    const labels = (plugin: string, name: string) => ({ group: 'counters', plugin, name });
    expect(read('synod_plugin_events_total')).toEqual([
      { labels: labels('q/1', 'commands.done'), value: 90 },
      { labels: labels('p/1', 'commands.done'), value: 70 },
    ]);
    expect(read('synod_plugin_value')).toHaveLength(10);
    expect(read('synod_plugin_value')).toContainEqual({ labels: { ...labels('p/1', 'votes'), role: 'acceptor' }, value: 70 });
    expect(read('synod_plugin_size')).toMatchObject([
      { labels: labels('q/1', 'batch'), durations: { sum: 90 } },
      { durations: { sum: 70 } },
    ]);
    expect(read('synod_plugin_duration_seconds')).toHaveLength(2);
    expect(read('synod_commands_total')).toEqual([{ labels: { group: 'counters', outcome: 'done' }, value: 1 }]);
    expect(read('synod_command_duration_seconds')).toMatchObject([{ durations: { count: 1 } }]);
    expect(counted).toEqual(
      expect.arrayContaining([
        ['commands.done', 70, 'counters', 'p/1'],
        ['commands.done', 1, 'counters'],
      ]),
    );
    expect(cluster.log).toEqual([]);
  });

  test('each role knows the current members', async () => {
    const { part, at } = probe('probe/1');
    const cluster = await start((id) => partsWith(id, part));
    await cluster.settle(cluster.startAsync('d', { joins: true }));
    await cluster.settle(cluster.node('a').members.change({ add: ['d'] }));
    await cluster.settle(cluster.node('a').members.change({ roles: { c: ['proposer', 'learner'] } }));
    cluster.run(2000);
    for (const node of ['a', 'd'])
      for (const role of ROLES) {
        expect(membersOf(at(role, node))).toEqual(['a', 'b', 'c', 'd']);
        expect(membersOf(at(role, node), 'acceptor')).toEqual(['a', 'b', 'd']);
      }
    // The first call starts the poll.
    expect(runsPlugin(at('leader', cluster.leader()), 'd')).toBe(false);
    cluster.run(100);
    expect(runsPlugin(at('leader', cluster.leader()), 'd')).toBe(true);
  });

  test('a leader role learns which members run its plug-in, also in an idle group and as a follower', async () => {
    const [p, q] = [probe('p/1'), probe('q/1')];
    const cluster = await start((id) => partsWith(id, p.part, q.part));
    const leader = cluster.leader();
    const [follower, changed] = NODES.filter((id) => id !== leader) as [string, string];
    const answers = (asker: string, node: string): boolean[] => [p, q].map(({ at }) => runsPlugin(at('leader', asker), node));
    const expectAnswers = (expected: boolean[]): void => {
      cluster.runUntil(() => [leader, follower].every((asker) => `${answers(asker, changed)}` === `${expected}`), 3000);
      expect(answers(leader, changed)).toEqual(expected);
    };
    expectAnswers([true, true]);
    // The answer does not expire while the group is idle.
    cluster.run(20_000);
    expect([leader, changed, 'stranger'].flatMap((node) => answers(leader, node))).toEqual([true, true, true, true, false, false]);
    await restart(cluster, changed, q.part, probe('p/2').part);
    expect(answers(leader, changed)[0]).toBe(false);
    expectAnswers([false, true]);
    await restart(cluster, changed, plugin({ name: 'p/1' }));
    expectAnswers([true, false]);
    expect(cluster.log).toEqual([]);
  });

  if (protocol === multiPaxos)
    test('compression is rolled onto a group and off it, and every write succeeds', async () => {
      const cluster = await start(partsWith);
      let total = 0;
      const zipped = (): number => {
        const counts = cluster.running.flatMap((id) => cluster.node(id).measures().counts);
        return counts.reduce((sum, { name, value }) => sum + (name === 'zipped' ? value : 0), 0);
      };
      const roll = async (...plugins: Part[]): Promise<void> => {
        for (const id of NODES) {
          await restart(cluster, id, ...plugins);
          const to = plugins.length > 0 ? 'a' : 'c';
          if (cluster.leader() !== to) await cluster.settle(cluster.node(cluster.leader()).transferLeadership({ to }));
          for (const caller of NODES) expect(add(cluster.run(300), caller)).toBe((total += 2));
        }
      };
      await roll(compression);
      expect(zipped()).toBeGreaterThan(3);
      await roll();
      expect(cluster.log).toEqual([]);
    });
});

test('a plug-in reads the built-in gauges of its role, until it writes the same name', () => {
  const [p, q] = [probe('p/1'), probe('q/1')];
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [group('counters', multiPaxos(), counter, p.part, q.part)] });
  const status = () => cluster.node('a').status().groups.counters;
  cluster.startAll();
  const { gauges } = p.at('leader', 'a');
  expect([gauges.phase, 'phase' in gauges]).toEqual(['active', true]);
  gauges.phase = 'full moon';
  gauges.seen = 3;
  Object.defineProperty(gauges, 'twice', { get: () => 2 * Number(gauges.seen), enumerable: true });
  gauges.seen = 4;
  expect({ ...gauges }).toMatchObject({ leader: 'a', phase: 'full moon', seen: 4, twice: 8 });
  expect(status()).toMatchObject({ phase: 'active', seen: 4, twice: 8 });
  expect(Object.keys(q.at('leader', 'a').gauges)).toEqual(Object.keys(gauges).slice(0, -2));
  delete gauges.phase;
  delete gauges.seen;
  expect(gauges.phase).toBe('active');
  expect(status()?.pluginGauges).toEqual({ 'p/1': { leader: { twice: Number.NaN } } });
});

test.each(['overloaded', 'queueMs', 'readQueueMs', 'hasExecutionBacklog', 'hasGroupBacklog'])(
  "a plug-in's gauge %s is not taken for that of overload, also on a client",
  (name) => {
    const { part, at } = probe('p/1');
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [group('counters', multiPaxos(), counter, part)] });
    for (const id of cluster.startAll(['a', 'shop']).running) {
      at('proposer', id).gauges[name] = 9_000;
      const status = cluster.node(id).status().groups.counters;
      expect(status?.[name]).not.toBe(9_000);
      expect(status?.pluginGauges).toEqual({ 'p/1': { proposer: { [name]: 9_000 } } });
    }
  },
);

test('membersOf and runsPlugin refuse another context', () => {
  const { part, at } = probe('p/1');
  let ofDecorator: ActorContext;
  const spy = decorate('leader', (actor) => (mailbox$, context) => actor(mailbox$, (ofDecorator = context)));
  new VirtualCluster({ topology: colocated(['a']), parts: [group('counters', multiPaxos(), counter, part, spy)] }).startAll();
  const error = (code: string, text: string) => expect.objectContaining({ code, message: expect.stringContaining(text) });
  expect(() => membersOf(ofDecorator)).toThrow(error('BAD_PART', "a plug-in's role"));
  expect(() => runsPlugin(at('acceptor', 'a'), 'a')).toThrow(error('BAD_PART', "a plug-in's leader"));
  expect(() => membersOf(at('acceptor', 'a'), 'voter' as never)).toThrow(error('BAD_OPTION', 'unknown role voter'));
});
