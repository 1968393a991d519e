import { group, multiPaxos } from '@synod/core';
import { type ActorContext, type Address, type Effects, fields, type Message, type MessageCodec } from '@synod/core/consensus';
import { type LogVariant, replicatedLog } from '@synod/core/multi-paxos';
import { fastPaxos, fastPaxosLog } from '@synod/fast-paxos';
import { beforeEach, describe, expect, test } from 'vitest';
import { counter } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { FakeWorker } from '../../threads/fake-worker.js';

const { u32, index, withLater } = fields;
const codec = (kind: string, layout: object = { x: u32, y: u32 }): MessageCodec => fields.message<Message>(kind, layout);
const [ping, pong] = [codec('ping'), codec('pong')];

/** The messages from other nodes, as `sender>recipient kind x y`. */
const received = new Set<string>();
beforeEach(() => received.clear());

/** A plug-in whose proposers or learners keep sending each of its messages to a, b, c and the client. */
const plugin = (name: string, messages: Record<string, MessageCodec>, base?: LogVariant, role = 'proposer'): LogVariant => ({
  ...{ name, base, rolling: true, wire: { [role]: messages } },
  besides: {
    [role]: (_: unknown, { self, address }: ActorContext, effects: Effects) => {
      const kinds = Object.keys(messages);
      const start = (): void => {
        for (const node of ['a', 'b', 'c', 'client'].filter((id) => id !== self.node))
          for (const kind of kinds) effects.send(address(role, node), { kind, x: 3, y: 7, z: 9 } as Message);
        effects.startTimer(name, 500, { kind: name });
      };
      const record = ({ kind, x, y }: Record<string, unknown>, { node }: Address) => received.add(`${node}>${self.node} ${kind} ${x} ${y}`);
      return { start, [name]: start, ...Object.fromEntries(kinds.map((kind) => [kind, record])) };
    },
  },
});

const countersOn = (variant: LogVariant) => group('counters', replicatedLog(variant), counter);

describe.each([
  ['Multi-Paxos', multiPaxos(), undefined],
  ['Fast Paxos', fastPaxos(), fastPaxosLog()],
])('under %s', (_, protocol, base) => {
  test('plug-ins are installed, combined and removed node by node, while a client without them writes', () => {
    const plain = group('counters', protocol, counter);
    const first = plugin('first/1', { ping }, base);
    const cluster = new VirtualCluster({ parts: [plain] }).startAll();
    const client = cluster.start('client');
    let total = 0;
    for (const [counters, kinds] of [
      [countersOn(first), 1],
      [countersOn(plugin('second/1', { pong }, first)), 2],
      [plain, 0],
    ] as const) {
      for (const id of ['a', 'b', 'c']) {
        const node = cluster.stopGracefully(id).start(id, { parts: [counters] });
        for (const caller of [node.of(counters), client.of(plain)])
          expect(cluster.run(600).outcome(caller.submit$({ add: 1 }))).toBe(++total);
      }
      received.clear();
      cluster.run(600);
      expect(received.size).toBe(6 * kinds);
    }
    expect(client.status().counters['frames.refused.plugin']).toBeGreaterThan(0);
    expect(cluster.log).toEqual([]);
  });
});

test.each<[string, LogVariant, string[]]>([
  ['adds and reorders kinds', plugin('p/1', { other: codec('other'), pong, ping }), ['ping', 'pong']],
  ['removes a kind', plugin('p/1', { pong }), ['pong']],
  ['reorders fields', plugin('p/1', { ping: codec('ping', { y: u32, x: u32 }), pong }), ['pong']],
  ['changes a type', plugin('p/1', { ping: codec('ping', { x: u32, y: index }), pong }), ['pong']],
  ['appends an optional field', plugin('p/1', { ping: withLater<Message, { z: number }>(ping, { z: u32 }) }), ['ping']],
  ['has another name', plugin('p/2', { ping, pong }), []],
  ['runs on top of another plug-in', plugin('p/1', { ping }, plugin('q/1', { pong })), ['ping']],
])('a version that %s exchanges only the messages that both declare alike', (_, next, kinds) => {
  const old = plugin('p/1', { ping, pong });
  new VirtualCluster({ parts: (id) => [countersOn(id === 'a' ? next : old)] }).startAll();
  for (const link of ['a>b', 'b>a'])
    expect([...received].filter((line) => line.startsWith(link)).sort()).toEqual(kinds.map((kind) => `${link} ${kind} 3 7`));
});

test('a changed custom codec loses only its own message, and not the rest of the frame', () => {
  const versionWith = ({ size, write, read }: MessageCodec) => countersOn(plugin('p/1', { ping: { size, write, read }, pong }));
  new VirtualCluster({ parts: (id) => [versionWith(id === 'a' ? codec('ping', { x: u32 }) : ping)] }).startAll();
  expect([...received].filter((line) => line.startsWith('a>b'))).toEqual(['a>b pong 3 7']);
});

test('roles in worker threads exchange the messages that they have in common, and drop the others silently', async () => {
  const cluster = new VirtualCluster();
  const clients = [];
  for (const [id, messages] of Object.entries({ a: { ping, pong }, b: { pong }, c: undefined })) {
    const counters = messages ? countersOn(plugin('p/1', messages, undefined, 'learner')) : group('counters', multiPaxos(), counter);
    const node = await cluster.settle(cluster.startAsync(id, { parts: [counters, new FakeWorker({ counters }).part] }));
    clients.push(node.of(counters));
  }
  cluster.run(2000);
  for (const [i, client] of clients.entries()) expect(await cluster.settle(client.submit({ add: 1 }))).toBe(i + 1);
  expect([...received].sort()).toEqual(['a>b pong 3 7', 'b>a pong 3 7']);
  expect(cluster.log).toEqual([]);
});

test('a variant without rolling keeps its own wire name, also as the base of a rolling plug-in', () => {
  const released = { name: 'released/1' };
  const variants: Record<string, LogVariant> = { a: released, b: plugin('p/1', { ping }, released) };
  const cluster = new VirtualCluster({ parts: (id) => [countersOn(variants[id] ?? released)] }).startAll();
  expect(cluster.node('b').status().groups.counters).toMatchObject({ protocol: 'released/1+p/1', leader: cluster.leader() });
  cluster.restart('c', { parts: [countersOn({ ...released, rolling: true })] });
  expect(cluster.run(2000).node('a').status().refusal).toContain('another protocol');
});

test('a rolling plug-in keeps the leases of Multi-Paxos', () => {
  expect(() => replicatedLog(plugin('p/1', { ping }), { reads: 'lease' })).not.toThrow();
});

test.each<[string, LogVariant]>([
  ['sets fingerprint', { ...plugin('p/1', { ping }), fingerprint: 'x' }],
  ['already uses the kind "reply"', plugin('p/1', { reply: ping })],
  ['already uses the kind "opened"', plugin('p/1', { opened: ping }, fastPaxosLog())],
  ['already uses the kind "ping"', plugin('p/1', { ping }, plugin('q/1', { ping }))],
])('a rolling plug-in is refused with: %s', (text, variant) => {
  expect(() => replicatedLog(variant)).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(text) }));
});
