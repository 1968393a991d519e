import { cpSync, readFileSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { colocated, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, type Node, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { beforeEach, expect, test } from 'vitest';
import { type Requests, STORE_COMMANDS } from '../../../packages/redis-store/src/index.js';
import { storeGroup } from '../../../packages/redis-store/src/start-store-node.js';
import { ProcessCluster } from '../../support/process-cluster.js';
import { LONG_DEADLINE } from '../../support/single-node.js';

let cluster: ProcessCluster;

beforeEach(async () => {
  cluster = await ProcessCluster.open();
});

test('a new cluster is restored from copies of an old one, and the data of a stopped node can be read as Redis commands', async () => {
  const nodes = JSON.parse(readFileSync(cluster.configFile, 'utf8')).nodes.slice(0, 1);
  const old = cluster.write('old.json', { nodes });
  const first = cluster.program('main.js', '--node', 'a', '--config', old);
  await Promise.all([first.prints('node a leads'), first.prints('Redis on')]);
  expect(await cluster.call('a', 'SET', 'order', 'paid')).toBe('OK');
  await first.kill('SIGINT');
  const copy = join(cluster.directory, 'data', 'a');
  const restore = (file: string) => cluster.program('main.js', '--node', 'a', '--config', file, '--restore', copy).ending();

  expect(await restore(cluster.write('same.json', { cluster: 'test', data: 'next', nodes }))).toEqual([
    2,
    expect.stringMatching(/same\.json: cluster: SAME_CLUSTER: .* give the new one another name/),
  ]);
  const file = cluster.write('next.json', { cluster: 'next', data: 'next', nodes });
  expect(await restore(file)).toEqual([0, expect.stringContaining('node a of the new cluster "next" has the data of cluster "test"')]);

  const [code, output] = await cluster.program('main.js', '--read', join(cluster.directory, 'next', 'a')).ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toMatch(
    /all keys of node a of cluster "next" were written\nthe state after \d+ entries of the log; the last was written at /,
  );
});

test('a backup of a running store bootstraps a new cluster, and can be read as Redis commands', async () => {
  const nodes = JSON.parse(readFileSync(cluster.configFile, 'utf8')).nodes.slice(0, 1);
  const store = storeGroup({ protocol: 'multi-paxos' });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(new MemoryStorage()), store];
  const node = await startNode({ self: 'a', cluster: colocated(['a']), name: 'shop' }, ...parts);
  const set: Requests = [{ command: STORE_COMMANDS.get('SET')!, args: ['order', 'paid'], database: 0 }];
  await node.of(store).submit(set, LONG_DEADLINE);
  const file = join(cluster.directory, 'shop.backup');
  await writeFile(file, node.backup());
  await node.stop();

  const [code, output] = await cluster.program('main.js', '--read', file).ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toContain('It contains every write acknowledged before the backup started');
  const restore = (...from: string[]) =>
    cluster.program('main.js', '--node', 'a', '--config', cluster.write('next.json', { nodes }), '--restore', ...from).ending();
  await writeFile(`${file}.half`, readFileSync(file).subarray(0, 300));
  expect(await restore(`${file}.half`)).toEqual([1, expect.stringContaining('BACKUP_TRUNCATED')]);
  expect(await restore(file)).toEqual([0, expect.stringContaining('Every write acknowledged before the backup started is restored')]);
  const next = cluster.program('main.js', '--node', 'a', '--config', cluster.write('next.json', { nodes }));
  await Promise.all([next.prints('node a leads'), next.prints('Redis on')]);
  expect(await cluster.call('a', 'GET', 'order')).toBe('paid');
});

test('a restore from a backup and too few directories needs a confirmation, and only the first node restores', async () => {
  const { nodes } = JSON.parse(readFileSync(cluster.configFile, 'utf8'));
  const [network, topology] = [new MemoryNetwork(), colocated(['a', 'b', 'c'])];
  const store = storeGroup({ protocol: 'multi-paxos' });
  const directory = join(cluster.directory, 'old');
  const storages = [fileStorage({ directory }), memoryStorage(new MemoryStorage()), memoryStorage(new MemoryStorage())] as const;
  const running = await Promise.all(
    storages.map((storage, i) =>
      startNode({ self: 'abc'.charAt(i), cluster: topology, name: 'shop' }, memoryTransport(network), storage, store),
    ),
  );
  const file = join(cluster.directory, 'shop.backup');
  await writeFile(file, (running[0] as Node).backup());
  await Promise.all(running.map((node) => node.stop()));
  const config = cluster.write('next.json', { nodes });
  const restore = (node: string, variables = {}) =>
    cluster.programWith(variables, 'main.js', '--node', node, '--config', config, '--restore', file, directory).ending();
  expect(await restore('b')).toEqual([2, expect.stringMatching(/^--restore: found on node b.*first in "nodes"/)]);
  expect(await restore('a')).toEqual([2, expect.stringContaining('SYNOD_RESTORE_CONFIRM is not set')]);
  expect(await restore('a', { SYNOD_RESTORE_CONFIRM: 'test' })).toEqual([
    0,
    expect.stringContaining('POSSIBLY MISSING: any or all writes acknowledged since then'),
  ]);
});

test.each(['tcp', 'zmq'])('over %s, a restore refuses while other nodes run a cluster of its name', async (transport) => {
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), storeGroup({ protocol: 'multi-paxos' })];
  const old = await startNode({ self: 'a', cluster: colocated(['a']), name: 'shop' }, ...parts);
  const file = join(cluster.directory, 'shop.backup');
  await writeFile(file, old.backup());
  await old.stop();
  const { nodes } = JSON.parse(readFileSync(cluster.configFile, 'utf8'));
  const config = cluster.write('next.json', { nodes, transport });
  const run = (node: string, ...more: string[]) => cluster.program('main.js', '--node', node, '--config', config, ...more);
  // Empty nodes that wait for the restored one are no cluster yet.
  await Promise.all([run('b').prints('Redis on'), run('c').prints('Redis on')]);
  expect(await run('a', '--restore', file).ending()).toEqual([0, expect.not.stringContaining('cannot be asked')]);
  const a = run('a');
  await a.prints('Redis on');
  expect(await cluster.call('b', 'SET', 'order', 'paid')).toBe('OK');
  await a.kill('SIGINT');

  rmSync(cluster.dataOf('a'), { recursive: true });
  expect(await run('a', '--restore', file).ending()).toEqual([1, expect.stringMatching(/OTHER_CLUSTER: node [bc] already runs a cluster/)]);
  await run('a').prints('Redis on');
  expect(await cluster.call('a', 'GET', 'order')).toBe('paid');
});

test('a restore needs the confirmation for an outdated directory, and refuses a target that has data', async () => {
  const nodes = JSON.parse(readFileSync(cluster.configFile, 'utf8')).nodes.slice(0, 2);
  const [network, store] = [new MemoryNetwork(), storeGroup({ protocol: 'multi-paxos' })];
  const pathOf = (name: string): string => join(cluster.directory, 'old', name);
  const set: Requests = [{ command: STORE_COMMANDS.get('SET')!, args: ['order', 'paid'], database: 0 }];
  const runOnce = async (): Promise<void> => {
    const start = (self: string) =>
      startNode(
        { self, cluster: colocated(['a', 'b']), name: 'shop' },
        memoryTransport(network),
        fileStorage({ directory: pathOf(self) }),
        store,
      );
    const running = await Promise.all([start('a'), start('b')]);
    await running[0].of(store).submit(set, LONG_DEADLINE);
    await Promise.all(running.map((node) => node.stop()));
  };
  await runOnce();
  cpSync(pathOf('b'), pathOf('early-b'), { recursive: true });
  await runOnce();
  const args = ['--node', 'a', '--config', cluster.write('next.json', { nodes }), '--restore', pathOf('a'), pathOf('early-b')];
  const restore = (variables = {}) => cluster.programWith(variables, 'main.js', ...args).ending();
  const [code, output] = await restore();
  expect(code).not.toBe(0);
  expect(output).toContain('SYNOD_RESTORE_CONFIRM is not set');
  const SYNOD_RESTORE_CONFIRM = /SYNOD_RESTORE_CONFIRM=(\S+)/.exec(String(output))?.[1];
  expect(await restore({ SYNOD_RESTORE_CONFIRM })).toEqual([
    0,
    expect.stringMatching(/early-b is an outdated copy of node b.*POSSIBLY MISSING/s),
  ]);
  expect(await restore()).toEqual([0, expect.stringContaining('was already restored')]);
  const started = cluster.program('main.js', ...args.slice(0, 4));
  await started.prints('Redis on');
  await started.kill('SIGINT');
  expect(await restore()).toEqual([1, expect.stringContaining('NOT_EMPTY')]);
});

test('EPaxos data can be read, but not restored', async () => {
  const nodes = JSON.parse(readFileSync(cluster.configFile, 'utf8')).nodes.slice(0, 1);
  const file = cluster.write('equal.json', { nodes, protocol: 'epaxos' });
  const node = cluster.program('main.js', '--node', 'a', '--config', file);
  await node.prints('serves');
  expect(await cluster.call('a', 'SET', 'order', 'paid', 'PXAT', '9000000000000')).toBe('OK');
  expect(await cluster.call('a', 'INCR', 'count')).toBe(1);
  await node.kill('SIGINT');
  const data = join(cluster.directory, 'data', 'a');
  const [code, output] = await cluster.program('main.js', '--read', data, '--protocol', 'epaxos').ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toContain('PEXPIREAT\r\n$5\r\norder\r\n$13\r\n9000000000000\r\n');
  expect(output).toContain('the state after 2 entries of the log; the last was written at ');
  expect(await cluster.program('main.js', '--read', data).ending()).toEqual([1, expect.stringContaining('add --protocol epaxos')]);
  const next = cluster.write('next.json', { nodes, protocol: 'epaxos', data: 'next' });
  expect(await cluster.program('main.js', '--node', 'a', '--config', next, '--restore', data).ending()).toEqual([
    2,
    expect.stringContaining('found "epaxos", which cannot be restored from copies of data'),
  ]);
});
