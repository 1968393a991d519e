import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { type Program, Workshop } from './support/program.js';
import { RawClient } from './support/raw-client.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

const start = (node: string): Program => workshop.program('main.js', '--config', workshop.configFile, '--node', node);

test('a node that lost its disk is taken in again by one command, and another leaves, while the store serves', async () => {
  const nodes = new Map(['a', 'b', 'c'].map((id) => [id, start(id)]));
  const [a, b] = workshop.ports as [number, number];
  await nodes.get('a')?.prints(/node a (leads|follows)/);
  const members = (...words: string[]) => workshop.program('members.js', ...words, '-p', String(a)).ending();
  expect(await workshop.cli(a, 'SET', 'kept', 'yes')).toBe('OK');

  nodes.get('b')?.child.kill('SIGKILL');
  await nodes.get('b')?.code;
  rmSync(join(workshop.directory, 'data', 'b'), { recursive: true });
  const again = start('b');
  await again.prints('may not vote');
  const [code, told] = await members('replace', 'b');
  expect([code, told]).toEqual([0, expect.stringContaining('done: b is a member with its current data')]);

  // The other two were a majority without b. Now b and a are, without c.
  expect(await members('remove', 'c')).toEqual([0, expect.stringContaining('done: c can be shut down')]);
  nodes.get('c')?.child.kill('SIGKILL');
  expect(await workshop.cli(b, 'GET', 'kept')).toBe('yes');
  expect(await workshop.cli(b, 'INCR', 'count')).toBe('(integer) 1');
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

test('a node that joins a store with a password, and was given none, lets no Redis clients in', async () => {
  const [redis, joined, , peer, other] = workshop.ports as [number, number, number, number, number];
  const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${peer}`, redis: `127.0.0.1:${redis}` }];
  const file = workshop.write('one.json', { nodes, redis: { users: { shop: 'secret' } } });
  await workshop.program('main.js', '--config', file, '--node', 'a').prints('node a leads');
  const d = workshop.program(
    'main.js',
    ...['--node', 'd', '--cluster', 'test', '--join', `tcp://127.0.0.1:${peer}`, '--data', join(workshop.directory, 'joined')],
    ...['--address', `tcp://127.0.0.1:${other}`, '--redis', `127.0.0.1:${joined}`],
  );
  await d.prints('node d lets no Redis clients in: the other members require a password from Redis clients, but this node has none');
  await d.prints('node d serves: peers on');
  await expect(RawClient.to(joined)).rejects.toThrow('ECONNREFUSED');
});

test.each([
  ['multi-paxos', 'tcp'],
  ['fast-paxos', 'zmq'],
])(
  'by %s over %s: a machine that knows one address joins, moves to another port, and serves when all the others have gone',
  async (protocol, transport) => {
    workshop.write('kv.json', { ...JSON.parse(readFileSync(workshop.configFile, 'utf8')), protocol, transport });
    const nodes = new Map(['a', 'b', 'c'].map((id) => [id, start(id)]));
    const [a, , , peerOfA] = workshop.ports as [number, number, number, number];
    await nodes.get('a')?.prints(/node a (leads|follows)/);
    expect(await workshop.cli(a, 'SET', 'kept', 'yes')).toBe('OK');
    const [redis, first, second] = (await freePorts(3)) as [number, number, number];
    const directory = join(workshop.directory, 'joined');
    const joins = (port: number): Program =>
      workshop.program(
        'main.js',
        ...['--node', 'd', '--cluster', 'test', '--join', `tcp://127.0.0.1:${peerOfA}`, '--data', directory],
        ...['--address', `tcp://127.0.0.1:${port}`, '--redis', `127.0.0.1:${redis}`, '--protocol', protocol],
      );
    const d = joins(first);
    await d.prints('Redis on');
    const members = (...words: string[]) => workshop.program('members.js', '-p', String(redis), ...words).ending();
    expect(await members('add', 'd')).toEqual([0, expect.stringContaining('done: d is a member')]);

    d.child.kill('SIGTERM');
    await d.code;
    const moved = joins(second);
    await moved.prints('Redis on');
    for (const id of ['a', 'b', 'c']) {
      expect(await members('remove', id)).toEqual([0, expect.stringContaining(`done: ${id} can be shut down`)]);
      nodes.get(id)?.child.kill('SIGKILL');
    }
    expect(await workshop.cli(redis, 'GET', 'kept')).toBe('yes');
    expect(await workshop.cli(redis, 'INCR', 'count')).toBe('(integer) 1');
  },
);
