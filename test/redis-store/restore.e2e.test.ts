import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { colocated, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, type Node, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { KeyValueMachine, type Requests, STORE_COMMANDS } from '../../packages/redis-store/src/index.js';
import { dump } from '../../packages/redis-store/src/recovery/dump.js';
import { DUMPERS_BY_TYPE } from '../../packages/redis-store/src/recovery/dump-key.js';
import { storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { Workshop } from './support/program.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

test('a new cluster is restored from copies of an old one, and the data of a stopped node can be read as Redis commands', async () => {
  const nodes = JSON.parse(readFileSync(workshop.configFile, 'utf8')).nodes.slice(0, 1);
  const old = workshop.write('old.json', { nodes });
  const first = workshop.program('main.js', '--node', 'a', '--config', old);
  await first.prints('node a leads');
  expect(await workshop.cli(workshop.ports[0] as number, 'SET', 'order', 'paid')).toBe('OK');
  first.child.kill('SIGINT');
  await first.code;
  const copy = join(workshop.directory, 'data', 'a');
  const restore = (file: string) => workshop.program('main.js', '--node', 'a', '--config', file, '--restore', copy).ending();

  expect(await restore(workshop.configFile)).toEqual([
    2,
    expect.stringMatching(/kv\.json: cluster: SAME_CLUSTER: .* give the new one another name/),
  ]);
  const file = workshop.write('next.json', { cluster: 'next', data: 'next', nodes });
  expect(await restore(file)).toEqual([0, expect.stringContaining('node a of the new cluster "next" has the data of cluster "test"')]);

  const [code, output] = await workshop.program('main.js', '--read', join(workshop.directory, 'next', 'a')).ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toMatch(
    /all keys of node a of cluster "next" were written\nthe state after \d+ entries of the log; the last was written at /,
  );
});

test('a backup of a running store begins a new cluster, and can be read as Redis commands', async () => {
  const nodes = JSON.parse(readFileSync(workshop.configFile, 'utf8')).nodes.slice(0, 1);
  const store = storeGroup({ protocol: 'multi-paxos' });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(new MemoryStorage()), store];
  const node = await startNode({ self: 'a', cluster: colocated(['a']), name: 'shop' }, ...parts);
  const set: Requests = [{ command: STORE_COMMANDS.get('SET')!, args: ['order', 'paid'], database: 0 }];
  await node.of(store).submit(set);
  const file = join(workshop.directory, 'shop.backup');
  await writeFile(file, node.backup());
  await node.stop();

  const [code, output] = await workshop.program('main.js', '--read', file).ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toContain('It contains every write acknowledged before the backup started');
  const restore = (...from: string[]) =>
    workshop.program('main.js', '--node', 'a', '--config', workshop.write('next.json', { nodes }), '--restore', ...from).ending();
  await writeFile(`${file}.half`, readFileSync(file).subarray(0, 300));
  expect(await restore(`${file}.half`)).toEqual([1, expect.stringContaining('BACKUP_TRUNCATED')]);
  expect(await restore(file)).toEqual([0, expect.stringContaining('Every write acknowledged before the backup started is restored')]);
  const next = workshop.program('main.js', '--node', 'a', '--config', workshop.write('next.json', { nodes }));
  await next.prints('node a leads');
  expect(await workshop.cli(workshop.ports[0] as number, 'GET', 'order')).toBe('paid');
});

test('a restore from a backup and too few directories warns that later writes may be missing', async () => {
  const { nodes } = JSON.parse(readFileSync(workshop.configFile, 'utf8'));
  const [network, cluster] = [new MemoryNetwork(), colocated(['a', 'b', 'c'])];
  const store = storeGroup({ protocol: 'multi-paxos' });
  const directory = join(workshop.directory, 'old');
  const storages = [fileStorage({ directory }), memoryStorage(new MemoryStorage()), memoryStorage(new MemoryStorage())] as const;
  const running = await Promise.all(
    storages.map((storage, i) => startNode({ self: 'abc'.charAt(i), cluster, name: 'shop' }, memoryTransport(network), storage, store)),
  );
  const file = join(workshop.directory, 'shop.backup');
  await writeFile(file, (running[0] as Node).backup());
  await Promise.all(running.map((node) => node.stop()));
  const [code, output] = await workshop
    .program('main.js', '--node', 'a', '--config', workshop.write('next.json', { nodes }), '--restore', file, directory)
    .ending();
  expect([code, output]).toEqual([0, expect.stringContaining('POSSIBLY MISSING: any or all writes acknowledged since then')]);
});

test('EPaxos data can be read, but not restored', async () => {
  const nodes = JSON.parse(readFileSync(workshop.configFile, 'utf8')).nodes.slice(0, 1);
  const file = workshop.write('equal.json', { nodes, protocol: 'epaxos' });
  const node = workshop.program('main.js', '--node', 'a', '--config', file);
  await node.prints('serves');
  const port = workshop.ports[0] as number;
  expect(await workshop.cli(port, 'SET', 'order', 'paid', 'PXAT', '9000000000000')).toBe('OK');
  expect(await workshop.cli(port, 'INCR', 'count')).toBe('(integer) 1');
  node.child.kill('SIGINT');
  await node.code;
  const data = join(workshop.directory, 'data', 'a');
  const [code, output] = await workshop.program('main.js', '--read', data, '--protocol', 'epaxos').ending();
  expect([code, output]).toEqual([0, expect.stringContaining('*3\r\n$3\r\nSET\r\n$5\r\norder\r\n$4\r\npaid\r\n')]);
  expect(output).toContain('PEXPIREAT\r\n$5\r\norder\r\n$13\r\n9000000000000\r\n');
  expect(output).toContain('the state after 2 entries of the log; the last was written at ');
  expect(await workshop.program('main.js', '--read', data).ending()).toEqual([1, expect.stringContaining('add --protocol epaxos')]);
  expect(await workshop.program('main.js', '--node', 'a', '--config', file, '--restore', data).ending()).toEqual([
    2,
    expect.stringContaining('found "epaxos", which cannot be restored from copies of data'),
  ]);
});

test('a dump knows every kind of value that the store keeps', () => {
  const kinds = new Set([...STORE_COMMANDS.values()].map(({ group }) => (group === 'sorted-set' ? 'zset' : group)));
  // Bits are those of strings.
  for (const none of ['generic', 'server', 'scripting', 'pubsub', 'bitmap']) kinds.delete(none);
  expect(Object.keys(DUMPERS_BY_TYPE).sort()).toEqual([...kinds].sort());
});

test('a dump makes the same keys again, whatever bytes they hold, in their databases and with their expiry', () => {
  const [store, again] = [new KeyValueMachine(), new KeyValueMachine()];
  const run = (machine: KeyValueMachine, database: number, name: string, ...args: readonly string[]): unknown =>
    machine.apply([{ command: STORE_COMMANDS.get(name)!, args, database }] satisfies Requests, { index: 0, time: 1000 });
  run(store, 0, 'SET', 'plain', 'one\r\n*2');
  run(store, 0, 'SET', 'bytes\xff\x00', '\x80\xfe');
  run(store, 3, 'SET', 'brief', 'x', 'PXAT', '5000');
  run(store, 3, 'HSET', 'cart', ...Array.from({ length: 5000 }, (_, i) => String(i)));
  run(store, 0, 'RPUSH', 'queue', ...Array.from({ length: 3000 }, (_, i) => `${i}`.repeat(100)));
  run(store, 0, 'SADD', 'tags', ...Array.from({ length: 3000 }, (_, i) => `tag ${i}`));
  run(store, 0, 'ZADD', 'prices', '1.5', 'tea', '-inf', 'air', '3e21', 'gold');
  for (const id of ['1-1', '1-2', '7-0']) run(store, 0, 'XADD', 'events', id, 'what', `event ${id}`, 'bytes', '\xff\x00');
  run(store, 0, 'XDEL', 'events', '7-0');
  run(store, 0, 'XGROUP', 'CREATE', 'events', 'readers', '0');
  run(store, 0, 'XREADGROUP', 'GROUP', 'readers', 'ann', 'COUNT', '1', 'STREAMS', 'events', '>');
  run(store, 0, 'XGROUP', 'CREATECONSUMER', 'events', 'readers', 'bob');
  run(store, 0, 'XGROUP', 'CREATE', 'quiet', 'readers', '5-5', 'MKSTREAM');

  let database = 0;
  for (const command of dump((requests) => store.query(requests))) {
    const words: string[] = [];
    let rest = command.toString('latin1').replace(/^\*\d+\r\n/, '');
    while (rest !== '') {
      const [head, length] = /^\$(\d+)\r\n/.exec(rest) as unknown as [string, string];
      words.push(rest.slice(head.length, head.length + Number(length)));
      rest = rest.slice(head.length + Number(length) + 2);
    }
    const [name = '', ...args] = words;
    if (name === 'SELECT') database = Number(args[0]);
    else run(again, database, name, ...args);
  }
  const digest = (machine: KeyValueMachine): unknown => run(machine, 0, 'DEBUG', 'DIGEST');
  expect(digest(again)).toEqual(digest(store));
  expect(run(again, 3, 'PEXPIRETIME', 'brief')).toEqual([5000]);
});
