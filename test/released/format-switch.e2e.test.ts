import * as current from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';

const MINUTE_MS = 60_000;
const released: typeof current = await import(ReleasedBuild.last().url('packages/core/dist/index.js').href);

const programOf = ({ replicated, createNode }: typeof current) => {
  const counter = replicated({
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
  return { counter, options: { parts: [counter], createNode } };
};
const [before, after] = [programOf(released), programOf(current)];

test('a cluster can roll back until its last member has run for an hour and its last client of the last release has left', async () => {
  const cluster = new VirtualCluster().startAll(undefined, before.options);
  const formats = (): unknown[] => ['a', 'b', 'c'].map((id) => cluster.node(id).status().groups.replicated?.format);
  const client = cluster.start('web', before.options).of(before.counter);
  expect(await cluster.settle(client.add(1))).toBe(1);

  for (const id of ['a', 'b']) cluster.restart(id, after.options);
  cluster.run(62 * MINUTE_MS);
  expect(formats()).toEqual([11, 11, 11]);

  cluster.restart('c', after.options);
  cluster.run(MINUTE_MS).restart('a', before.options);
  expect(await cluster.settle(cluster.node('a').of(before.counter).add(1))).toBe(2);

  cluster.restart('a', after.options);
  cluster.start('new-web', after.options);
  cluster.run(62 * MINUTE_MS);
  expect(formats()).toEqual([11, 11, 11]);
  expect(cluster.node('a').status().formatSwitch).toEqual({ remainingMs: 0, isHeld: false, oldClients: ['web'] });

  cluster.stop('web').run(2 * MINUTE_MS);
  expect(formats()).toEqual([12, 12, 12]);
  expect(await cluster.settle(cluster.node('new-web').of(after.counter).add(1))).toBe(3);
  expect(cluster.log.filter((line) => /unknown|malformed/.test(line))).toEqual([]);
});

test('members, clients and joining nodes of the last release and of this one log no warning about each other', async () => {
  const cluster = new VirtualCluster().startAll(undefined, before.options);
  cluster.stopGracefully('a').start('a', after.options);
  for (const [name, { counter, options }] of Object.entries({ before, after })) {
    await cluster.settle(cluster.start(`web-${name}`, options).of(counter).add(1));
    cluster.start(`joiner-${name}`, { ...options, joins: true });
  }
  expect(cluster.run(MINUTE_MS).log).toEqual([]);
});
