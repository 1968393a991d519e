import { coordination } from '@synod/coordination';
import { decorate, group, initialMembers, multiPaxos, ProtocolPart, register } from '@synod/core';
import { type ClientPort, type Gauges, PROTOCOL, type Protocol } from '@synod/core/consensus';
import { wrapProtocol } from '@synod/core/internal';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { counter } from '../../support/counters.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

class PrivateWrapper {
  readonly #inner: Protocol;

  constructor(inner: Protocol) {
    const { client: _, status: __, validate: ___, roles: ____, ...others } = inner;
    Object.assign(this, others);
    this.#inner = inner;
  }

  get roles(): Protocol['roles'] {
    return this.#inner.roles;
  }

  validate(...given: Parameters<Protocol['validate']>): void {
    this.#inner.validate(...given);
  }

  client(port: ClientPort): unknown {
    return this.#inner.client(port);
  }

  status(gauges: Gauges): object {
    return this.#inner.status(gauges);
  }
}

class Tally extends DurableActor {
  state = { total: 40 };

  add(by: number) {
    return (this.state.total += by);
  }
}

describe.each<[string, (inner: Protocol) => Protocol]>([
  ['a class with private fields and a getter', (inner) => new PrivateWrapper(inner) as unknown as Protocol],
  ['a proxy with only a get trap', (inner) => new Proxy({} as Protocol, { get: (_, name) => inner[name as keyof Protocol] })],
])('a protocol that is wrapped in %s', (_, wrap) => {
  const wrapping = part(({ onActivation }) => onActivation(PROTOCOL, (_context, protocol) => wrap(protocol)));
  const wrapped = (): ReturnType<typeof multiPaxos> =>
    new ProtocolPart((options) => {
      wrapping.load(options);
      return multiPaxos().load(options);
    });

  test('serves beside a decorator', async () => {
    const counters = group('counters', multiPaxos(), counter, wrapping);
    const cluster = new VirtualCluster({ parts: [counters, decorate('acceptor', (actor) => actor)] }).startAll();
    expect(await cluster.settle(cluster.node('b').of(counters).submit({ add: 3 }))).toBe(3);
  });

  test('inherits the members of a log', async () => {
    const settings = group('settings', register(), wrapping);
    const cluster = new VirtualCluster({ parts: [group('counters', multiPaxos(), counter), settings] }).startAll();
    await cluster.settle(cluster.node('a').members.change({ remove: ['c'] }));
    expect(cluster.node('a').status().groups.settings?.members).toEqual(['a', 'b']);
  });

  test('runs only the roles of a client on a node that the group leaves out', async () => {
    const fixed = part(({ onActivation }) =>
      onActivation(PROTOCOL, (_context, { changesMembers: _changes, givesState: _gives, ...protocol }) => wrap(protocol)),
    );
    const counters = group('counters', multiPaxos(), counter, initialMembers(['a', 'b']), fixed);
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    expect(await cluster.settle(cluster.node('c').of(counters).submit({ add: 3 }))).toBe(3);
    expect(cluster.node('c').status().groups.counters?.roles).toEqual(['proposer']);
  });

  test.each(['inside', 'outside'])('serves locks and durable actors, %s their own wrappers', async (where) => {
    const [options, parts] = where === 'inside' ? [{ protocol: wrapped() }, []] : [{}, [wrapping]];
    const locks = coordination(options, ...parts);
    const actors = durableActors({ actors: { Tally }, ...options }, ...parts);
    const cluster = new VirtualCluster({ parts: [locks, actors] }).startAll();
    await cluster.settle(cluster.sleep(500));
    const node = cluster.node('b');
    expect(await cluster.settle(node.of(actors).Tally('k').add(2))).toBe(42);
    expect(await cluster.settle(node.of(locks).lock('l', () => 'done'))).toBe('done');
  });
});

test('wrapProtocol reads the current members of the inner protocol, and an assignment leaves those alone', () => {
  const inner = { name: 'first/1', entry: 'proposer', extra: 7 };
  const wrapper = wrapProtocol(inner as unknown as Protocol, { entry: 'caller' });
  inner.name = 'second/1';
  expect(wrapper).toMatchObject({ name: 'second/1', entry: 'caller', extra: 7 });
  expect(inner.entry).toBe('proposer');
});

test('an assignment to an object that inherits from a wrapper leaves the wrapper alone', () => {
  const wrapper = wrapProtocol({ name: 'first/1' } as Protocol, {});
  const heir: Protocol = Object.assign(Object.create(wrapper), { name: 'second/1' });
  expect([wrapper.name, heir.name]).toEqual(['first/1', 'second/1']);
});
