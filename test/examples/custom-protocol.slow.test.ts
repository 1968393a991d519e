import {
  counts,
  createNode,
  decorate,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  OverloadedError,
  type Part,
  quorums,
  RefusedError,
  topology,
  UnknownOutcomeError,
} from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { filter } from 'rxjs';
import { expect, test } from 'vitest';
import { type AtomicRegisterOptions, atomicRegister } from '../../examples/custom-protocol/src/index.js';
import { counters } from '../support/counters.js';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c'];

/** Three nodes in virtual time, each with a register and a Multi-Paxos group. */
const registers = ({ settings = {}, parts = [] }: { settings?: Partial<AtomicRegisterOptions>; parts?: readonly Part[] } = {}) => {
  const config = group('config', atomicRegister<string>(settings), ...parts);
  const cluster = new VirtualCluster({ parts: [counters, config] }).startAll();
  return { cluster, config, of: (self: string) => cluster.node(self).of(config) };
};

/** Makes the acceptors drop the messages for which `accepts` returns false. */
const filterMessages = (accepts: (message: Message) => boolean): Part =>
  decorate('acceptor', (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter(({ message }) => accepts(message))), context));

test('all nodes read a written value, and undefined before the first write', () => {
  const { cluster, of } = registers();
  const nothing = follow(of('a').read$());
  cluster.run(100);
  expect(nothing).toEqual({ value: undefined, completed: true });
  const written = follow(of('a').write$('x'));
  cluster.run(100);
  expect(written.completed).toBe(true);
  const read = NODES.map((self) => follow(of(self).read$()));
  cluster.run(100);
  expect(read.map(({ value }) => value)).toEqual(['x', 'x', 'x']);
});

test('the register runs beside Multi-Paxos, on the same nodes, transport and log', () => {
  const { cluster, of } = registers();
  const written = follow(of('b').write$('x'));
  const added = follow(cluster.node('b').of(counters).submit$({ add: 2 }));
  cluster.run(500);
  expect(written.completed).toBe(true);
  expect(added.value).toBe(2);
  const { groups } = cluster.node('b').status();
  expect(groups.counters).toMatchObject({ chosen: groups.counters?.applied });
  expect(groups.config).toMatchObject({ roles: ['coordinator', 'acceptor'], tag: expect.stringMatching(/^1\.b\./), admitted: true });
});

test('a node outside the topology reads and writes', () => {
  const { cluster, config } = registers();
  const outside = cluster.start('x', { parts: [config] });
  const written = follow(outside.of(config).write$('x'));
  cluster.run(100);
  const read = follow(outside.of(config).read$());
  cluster.run(100);
  expect([written.completed, read.value]).toEqual([true, 'x']);
});

test('a written value survives a restart of all nodes', () => {
  const { cluster, of } = registers();
  follow(of('a').write$('x'));
  cluster.run(100);
  cluster.stop(...NODES);
  cluster.run(100);
  for (const self of NODES) cluster.start(self);
  const read = follow(of('b').read$());
  cluster.run(2000);
  expect(read.value).toBe('x');
});

test('without a quorum, calls are refused at their deadline', () => {
  const { cluster, of } = registers();
  cluster.stop('b', 'c');
  const calls = [follow(of('a').write$('x', { deadline: 300 })), follow(of('a').read$({ deadline: 300 }))];
  cluster.run(299);
  expect(calls.map(({ error }) => error)).toEqual([undefined, undefined]);
  cluster.run(2);
  for (const { error } of calls) {
    expect(error).toBeInstanceOf(RefusedError);
    expect(error).toMatchObject({ code: 'UNAVAILABLE' });
  }
});

test('a write that may have reached an acceptor has an unknown outcome, and its retry does not overwrite a later write', () => {
  let lost = true;
  const { cluster, of } = registers({ parts: [filterMessages(({ kind }) => kind !== 'store' || !lost)] });
  const written = follow(of('a').write$('x', { deadline: 300 }));
  cluster.run(400);
  expect(written.error).toBeInstanceOf(UnknownOutcomeError);
  lost = false;
  const retry = () => follow((written.error as UnknownOutcomeError<void>).retry$());
  const again = retry();
  cluster.run(500);
  expect(again.completed).toBe(true);
  follow(of('b').write$('y'));
  cluster.run(500);
  const late = retry();
  cluster.run(500);
  expect(late.completed).toBe(true);
  const read = follow(of('c').read$());
  cluster.run(500);
  expect(read.value).toBe('y');
});

test('a stopping node reports pending writes as unknown, and refuses later calls', () => {
  const { cluster, of } = registers();
  cluster.stop('b', 'c');
  const [written, read] = [follow(of('a').write$('x')), follow(of('a').read$())];
  cluster.run(10);
  const client = of('a');
  cluster.stop('a');
  expect(written.error).toBeInstanceOf(UnknownOutcomeError);
  expect(read.error).toMatchObject({ name: 'StoppedError' });
  expect(follow(client.write$('y')).error).toMatchObject({ name: 'StoppedError' });
});

test('a value larger than a frame, and a call above the concurrency limit, are refused', () => {
  const { cluster, of } = registers({ settings: { callers: 1 } });
  expect(follow(of('a').write$('x'.repeat(100_000_000))).error).toMatchObject({ name: 'RefusedError', code: 'TOO_LARGE' });
  const calls = [follow(of('a').write$('x')), follow(of('a').write$('y'))];
  cluster.run(100);
  expect(calls.map(({ completed, error }) => completed || error instanceof OverloadedError)).toEqual([true, true]);
  expect(calls.map(({ completed }) => completed)).toEqual([true, false]);
});

test('the register supports quorums other than majorities', () => {
  const { cluster, of } = registers({ parts: [quorums(counts({ phase1: 1, phase2: 3 }))] });
  follow(of('a').write$('x'));
  cluster.run(100);
  cluster.stop('b', 'c');
  const read = follow(of('a').read$());
  const refused = follow(of('a').write$('y', { deadline: 300 }));
  cluster.run(400);
  // All nodes have the value, but one node cannot know that, so the read waits for a write-back that cannot complete.
  expect(read.completed).toBe(false);
  expect(refused.error).toBeInstanceOf(UnknownOutcomeError);
});

test('two concurrent writes on one node get different tags', () => {
  const { cluster, of } = registers();
  for (const value of ['x', 'y']) follow(of('a').write$(value));
  cluster.run(100);
  expect(cluster.node('b').status().groups.config?.tag).toMatch(/^2\.a\./);
  const read = follow(of('c').read$());
  cluster.run(100);
  expect(read.value).toBe('y');
});

test('an invalid configuration is refused before anything starts', () => {
  expect(() => atomicRegister({ retry: 0 })).toThrow('atomicRegister: retry is 0; it must be a number above 0');
  const cluster = topology({ a: ['coordinator'] });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), group('config', atomicRegister())];
  expect(() => createNode({ self: 'a', cluster }, ...parts)).toThrow('no node of the topology has the role acceptor');
});
