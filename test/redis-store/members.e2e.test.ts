import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { programCalled } from '../support/program.js';
import { RawClient } from './support/raw-client.js';

test('members.js replaces a node that lost its data, removes and adds nodes, and changes roles, while the store serves', async () => {
  const cluster = await ProcessCluster.start();
  const members = (...words: string[]) => cluster.program('members.js', ...words, '-p', String(cluster.clientPort('a'))).ending();
  await cluster.leader();
  expect(await cluster.call('a', 'SET', 'kept', 'yes')).toBe('OK');

  await cluster.destroy('b');
  await (await cluster.start('b')).prints('may not vote');
  const [code, output] = await members('replace', 'b');
  expect([code, output]).toEqual([0, expect.stringContaining('done: b is a member with its current data')]);

  // After this, every quorum needs the new data of b.
  expect(await members('remove', 'c')).toEqual([0, expect.stringContaining('done: c can be shut down')]);
  await cluster.kill('c');
  expect(await cluster.call('b', 'GET', 'kept')).toBe('yes');
  expect(await cluster.call('b', 'INCR', 'count')).toBe(1);
  // A node's list of members is updated after the change has completed.
  await expect.poll(() => members()).toEqual([0, expect.stringMatching(/^a at [\d.:]+\nb at [\d.:]+\n$/)]);
  expect(await members('remove', 'c')).toEqual([0, expect.stringMatching(/^c is not a member; the members are a, b\ndone: c /)]);
  expect(await members('remove', 'bb')).toEqual([1, 'ERR no node bb is known; the members are a, b\n']);
  expect(await members('change', 'b', '--roles', 'acceptor,learner')).toEqual([0, expect.stringContaining('done: b has these roles')]);
  await expect.poll(() => members()).toEqual([0, expect.stringMatching(/\nb at [\d.:]+ as acceptor, learner\n$/)]);
  expect(await members('change', 'b', '--roles=voter')).toEqual([1, expect.stringContaining('expected at least one of proposer, leader')]);
  expect(await members('remove', 'a', 'b')).toEqual([1, expect.stringContaining('no remaining node would have')]);
  expect(await members('remove', 'b')).toEqual([0, expect.stringContaining('done: b can be shut down')]);
  expect(await members('add', 'b')).toEqual([0, expect.stringContaining('done: b is a member')]);
  expect(await members('dismiss', 'a')).toEqual([2, expect.stringContaining('Use add, replace, remove')]);
});

/** The arguments with which node d joins through a, without a configuration file. */
const joinArguments = (cluster: ProcessCluster, address: string): readonly string[] => [
  ...['--node', 'd', '--cluster', 'test', '--join', cluster.peerUrl('a'), '--data', join(cluster.directory, 'joined')],
  ...['--address', address, '--redis', `127.0.0.1:${cluster.clientPort('d')}`],
];

test('a node without a password that joins a store with one does not open its Redis port', async () => {
  const cluster = await ProcessCluster.start({ ids: ['a'], config: { redis: { users: { shop: 'secret' } } } });
  await cluster.node('a').prints('node a leads');
  const d = cluster.program('main.js', ...joinArguments(cluster, cluster.peerUrl('d')));
  await d.prints('node d lets no Redis clients in: the other members require a password from Redis clients, but this node has none');
  await d.prints('node d serves: peers on');
  await expect(RawClient.to(cluster.clientPort('d'))).rejects.toThrow('ECONNREFUSED');
});

test.each([
  ['multi-paxos', 'tcp'],
  ['fast-paxos', 'zmq'],
])('with %s over %s, a node joins through one address, moves to another port, and outlives all founders', async (protocol, transport) => {
  const cluster = await ProcessCluster.start({ config: { protocol, transport } });
  await cluster.leader();
  expect(await cluster.call('a', 'SET', 'kept', 'yes')).toBe('OK');
  const startD = (address: string) =>
    cluster.startWith('d', {
      command: programCalled('main.js', ...joinArguments(cluster, address), '--protocol', protocol),
      ready: 'Redis on',
    });
  const members = (...words: string[]) => cluster.program('members.js', '-p', String(cluster.clientPort('d')), ...words).ending();
  await startD(cluster.peerUrl('d'));
  expect(await members('add', 'd')).toEqual([0, expect.stringContaining('done: d is a member')]);

  await cluster.stop('d');
  await startD(cluster.peerUrl('e'));
  for (const id of cluster.ids) {
    expect(await members('remove', id)).toEqual([0, expect.stringContaining(`done: ${id} can be shut down`)]);
    await cluster.kill(id);
  }
  expect(await cluster.call('d', 'GET', 'kept')).toBe('yes');
  expect(await cluster.call('d', 'INCR', 'count')).toBe(1);
});
