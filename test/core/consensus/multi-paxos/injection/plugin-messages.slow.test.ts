import { group, multiPaxos, type Part } from '@synod/core';
import { type Address, fields, type Message, type MessageCodec } from '@synod/core/consensus';
import { plugin, type RoleContext, replicatedLog } from '@synod/core/multi-paxos';
import { beforeEach, describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../../support/counters.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { FakeWorker } from '../../../threads/fake-worker.js';

const { u32, index, withLater } = fields;
const codec = (kind: string, layout: object = { x: u32, y: u32 }): MessageCodec => fields.message<Message>(kind, layout);
const [ping, pong] = [codec('ping'), codec('pong')];

/** The messages from other nodes, as `sender>recipient kind x y`. */
const received = new Set<string>();
beforeEach(() => received.clear());

/** A plug-in whose proposers or learners keep sending each of its messages to a, b, c and the client. */
const pinging = (name: string, messages: Record<string, MessageCodec>, role = 'proposer'): Part => {
  const kinds = Object.keys(messages);
  const start = ({ context: { self, address }, effects }: RoleContext): void => {
    for (const node of ['a', 'b', 'c', 'client'].filter((id) => id !== self.node))
      for (const kind of kinds) effects.send(address(role, node), { kind, x: 3, y: 7, z: 9 } as Message);
    effects.startTimer('due', 500, { kind: 'due' });
  };
  const due = (_message: Message, _from: Address, context: RoleContext): void => start(context);
  const record = ({ kind, x, y }: Record<string, unknown>, { node }: Address, { context }: RoleContext) =>
    received.add(`${node}>${context.self.node} ${kind} ${x} ${y}`);
  const handlers = { start, due, ...Object.fromEntries(kinds.map((kind) => [kind, record])) };
  return plugin({ name, messages: { [role]: messages }, roles: { [role]: handlers } });
};

const countersOn = (...plugins: Part[]) => group('counters', multiPaxos(), counter, ...plugins);

describe.each([
  ['Multi-Paxos', multiPaxos()],
  ['Fast Paxos', fastPaxos()],
])('under %s', (_, protocol) => {
  test('plug-ins are installed, combined and removed node by node, while a client without them writes', () => {
    const plain = group('counters', protocol, counter);
    const [first, second] = [pinging('first/1', { ping }), pinging('second/1', { pong })];
    const cluster = new VirtualCluster({ parts: [plain] }).startAll();
    const client = cluster.start('client');
    let total = 0;
    for (const plugins of [[first], [first, second], []]) {
      const counters = group('counters', protocol, counter, ...plugins);
      for (const id of ['a', 'b', 'c']) {
        const node = cluster.stopGracefully(id).start(id, { parts: [counters] });
        for (const caller of [node.of(counters), client.of(plain)])
          expect(cluster.run(600).outcome(caller.submit$({ add: 1 }))).toBe(++total);
      }
      received.clear();
      cluster.run(600);
      expect(received.size).toBe(6 * plugins.length);
    }
    expect(client.status().counters['frames.refused.plugin']).toBeGreaterThan(0);
    expect(cluster.log).toEqual([]);
  });
});

test.each<[string, Part | Part[], string[]]>([
  ['adds and reorders kinds', pinging('p/1', { other: codec('other'), pong, ping }), ['ping', 'pong']],
  ['removes a kind', pinging('p/1', { pong }), ['pong']],
  ['reorders fields', pinging('p/1', { ping: codec('ping', { y: u32, x: u32 }), pong }), ['pong']],
  ['changes a type', pinging('p/1', { ping: codec('ping', { x: u32, y: index }), pong }), ['pong']],
  ['appends an optional field', pinging('p/1', { ping: withLater<Message, { z: number }>(ping, { z: u32 }) }), ['ping']],
  ['has another name', pinging('p/2', { ping, pong }), []],
  ['runs on top of another plug-in', [pinging('q/1', { pong }), pinging('p/1', { ping })], ['ping']],
])('a version that %s exchanges only the messages that both declare alike', (_, next, kinds) => {
  const old = pinging('p/1', { ping, pong });
  new VirtualCluster({ parts: (id) => [countersOn(...[id === 'a' ? next : old].flat())] }).startAll();
  for (const link of ['a>b', 'b>a'])
    expect([...received].filter((line) => line.startsWith(link)).sort()).toEqual(kinds.map((kind) => `${link} ${kind} 3 7`));
});

test('a changed custom codec loses only its own message, and not the rest of the frame', () => {
  const versionWith = ({ size, write, read }: MessageCodec) => countersOn(pinging('p/1', { ping: { size, write, read }, pong }));
  new VirtualCluster({ parts: (id) => [versionWith(id === 'a' ? codec('ping', { x: u32 }) : ping)] }).startAll();
  expect([...received].filter((line) => line.startsWith('a>b'))).toEqual(['a>b pong 3 7']);
});

test('roles in worker threads exchange the messages that they have in common, and drop the others silently', async () => {
  const cluster = new VirtualCluster();
  const clients = [];
  for (const [id, messages] of Object.entries({ a: { ping, pong }, b: { pong }, c: undefined })) {
    const counters = messages ? countersOn(pinging('p/1', messages, 'learner')) : group('counters', multiPaxos(), counter);
    const node = await cluster.settle(cluster.startAsync(id, { parts: [counters, new FakeWorker({ counters }).part] }));
    clients.push(node.of(counters));
  }
  cluster.run(2000);
  for (const [i, client] of clients.entries()) expect(await cluster.settle(client.submit({ add: 1 }))).toBe(i + 1);
  expect([...received].sort()).toEqual(['a>b pong 3 7', 'b>a pong 3 7']);
  expect(cluster.log).toEqual([]);
});

test('a variant keeps its own wire name under a plug-in', () => {
  const variantWith = (...plugins: Part[]) => group('counters', replicatedLog({ name: 'variant/1' }), counter, ...plugins);
  const cluster = new VirtualCluster({ parts: (id) => [id === 'b' ? variantWith(pinging('p/1', { ping })) : variantWith()] }).startAll();
  expect(cluster.node('b').status().groups.counters).toMatchObject({ protocol: 'variant/1+p/1', leader: cluster.leader() });
  cluster.restart('c', { parts: [countersOn(plugin({ name: 'variant/1' }))] });
  expect(cluster.run(2000).node('a').status().refusal).toContain('another protocol');
});
