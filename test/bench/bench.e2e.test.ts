import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { builtBench, Workshop } from '../redis-store/support/program.js';
import { buildDriver } from '../sqlite/driver.js';
import { RIVALS, type Rival } from './src/connections/rivals.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

test('npm run bench measures several protocols, each against the same bare loop', async () => {
  const parts = ['--protocol', 'multi-paxos,fast-paxos,epaxos', '--transport', 'memory', '--storage', 'memory'];
  const bench = workshop.program('bench/main.js', '--clients', '4', '--seconds', '0.1', '--warmup', '0', '--json', ...parts);
  const code = await bench.code;
  const { rows } = bench;
  expect([code, rows.map(({ name, protocol, transport }) => [name, protocol, transport])]).toEqual([
    0,
    [
      ['synod', 'multi-paxos', 'memory'],
      ['synod', 'fast-paxos', 'memory'],
      ['synod', 'epaxos', 'memory'],
      ['bare loop', undefined, 'memory'],
    ],
  ]);
  const number = expect.any(Number);
  expect(rows.map(({ toFirst, throughputRatio }) => [toFirst, throughputRatio])).toEqual([
    [1, number],
    [number, number],
    [number, number],
    [undefined, undefined],
  ]);
});

test('npm run bench tells of both contenders in JSON, and refuses options that it does not know', async () => {
  const bench = workshop.program('bench/main.js', '--clients', '1,16', '--seconds', '0.1', '--warmup', '0.1', '--reads', '0.5', '--json');
  expect(await bench.code).toBe(0);
  const { rows } = bench;
  expect(rows.map(({ name, transport, storage, clients }) => [name, transport, storage, clients])).toEqual([
    ['synod', 'zmq', 'file', 1],
    ['bare loop', 'zmq', 'file', 1],
    ['synod', 'zmq', 'file', 16],
    ['bare loop', 'zmq', 'file', 16],
  ]);
  for (const row of rows) for (const key of ['opsPerSecond', 'p50ms', 'p99ms', 'cpuMicroseconds']) expect(row[key]).toBeGreaterThan(0);
  const wrong = workshop.program('bench/main.js', '--clients', '0');
  expect([await wrong.code, wrong.output]).toEqual([2, '--clients: found "0"; expected a whole number from 1 to 65536\n']);
});

const PROGRAMS: Readonly<Record<Rival, string>> = { etcd: 'etcd', jetstream: 'nats-server', redis: 'redis-server' };

test('npm run bench -- --connections measures what clients see of the store, and of what else is on this machine', async () => {
  const bench = workshop.program('bench/main.js', '--connections', '1,4', '--seconds', '0.2', '--warmup', '0', '--json');
  expect(await bench.code, bench.output).toBe(0);
  const rows = bench.rows.filter(({ leftOut, cold }) => leftOut === undefined && cold === undefined);
  const names = ['synod', ...RIVALS.filter((rival) => findProgram(PROGRAMS[rival]) !== undefined)];
  expect(bench.rows.filter(({ cold }) => cold).map(({ clients, reads, name }) => [clients, reads, name])).toEqual(
    names.map((name) => [1, 0, name]),
  );
  expect(rows.map(({ clients, reads, name }) => [clients, reads, name])).toEqual(
    [1, 4].flatMap((clients) => [0, 1].flatMap((reads) => names.map((name) => [clients, reads, name]))),
  );
  for (const row of rows)
    for (const key of ['opsPerSecond', 'p50ms', 'p99ms', 'cpuMicroseconds']) expect(row[key]).toBeGreaterThanOrEqual(0);
  expect(rows.map(({ storeRatio }) => typeof storeRatio)).toEqual(rows.map(({ name }) => (name === 'synod' ? 'undefined' : 'number')));
});

test('it names what is not on this machine, and how to get it', async () => {
  const options = ['--connections', '1', '--seconds', '0.1', '--warmup', '0', '--json', '--against', 'etcd'];
  const bench = workshop.programWith({ PATH: '/nowhere' }, 'bench/main.js', ...options);
  expect(await bench.code).toBe(0);
  expect(bench.rows.map(({ name, leftOut }) => [name, leftOut])).toEqual([
    ['etcd', 'there is no etcd on this machine: apt-get install etcd-server'],
    ['synod', undefined],
    ['synod', undefined],
    ['synod', undefined],
  ]);
});

test('npm run bench -- --counts prints each count with its budget, and its exit code follows from them', async () => {
  const bench = workshop.program('bench/main.js', '--counts', '--only', 'import', '--json');
  const code = await bench.code;
  expect(bench.rows).toEqual([{ check: 'import', count: expect.any(String), value: expect.any(Number), budget: 550, ok: true }]);
  expect(code).toBe(0);
});

test('options for connections that make no sense are refused', async () => {
  const wrong = workshop.program('bench/main.js', '--connections', '50', '--transport', 'memory');
  expect([await wrong.code, wrong.output]).toEqual([
    2,
    '--transport: found "memory" with --connections; allowed are the others, since the nodes are processes\n',
  ]);
  const alone = workshop.program('bench/main.js', '--against', 'etcd');
  expect([await alone.code, alone.output]).toEqual([2, '--against: found without --connections; allowed is with it\n']);
});

test('a node is not replaced where members stay', async () => {
  const bench = workshop.program('bench/main.js', '--replace', '10', '--protocol', 'epaxos');
  expect([await bench.code, bench.output]).toEqual([
    2,
    '--replace: found with --protocol epaxos, whose members are for good those that the store began with\n',
  ]);
});

test('npm run bench -- --replace tells what clients notice while a node is replaced', async () => {
  const bench = workshop.program('bench/main.js', '--replace', '2000', '--seconds', '0.3', '--warmup', '0');
  expect(await bench.code).toBe(0);
  const [, meanwhile, longest, ...others] =
    /^2000 keys, 64 clients: (\d+) writes a second while a node is replaced, the longest of them (\d+) ms; (\d+) before its disk was lost, (\d+) by the two others, (\d+) afterwards; replaced after [\d.]+ s\n$/.exec(
      bench.output,
    ) ?? [];
  for (const figure of [meanwhile, longest, ...others]) expect(Number(figure)).toBeGreaterThan(0);
  const wrong = workshop.program('bench/main.js', '--replace', '10', '--transport', 'memory');
  expect([await wrong.code, wrong.output]).toEqual([
    2,
    '--transport: found "memory" with --replace; allowed are the others, since the nodes are processes\n',
  ]);
});

test('npm run bench -- --keys tells what stores of so many keys cost', async () => {
  const bench = workshop.program('bench/main.js', '--keys', '10,1000', '--times', '3', '--bytes', '2000');
  expect(await bench.code, bench.output).toBe(0);
  const line =
    /^(\d+) keys of 2000 bytes, each written 3 times: (\d+) a second, and the longest read meanwhile (\d+) ms; a node has them again ([\d.]+) s after its process was killed$/gm;
  const told = [...bench.output.matchAll(line)].map(([, ...figures]) => figures.map(Number));
  expect(told.map(([keys]) => keys)).toEqual([10, 1000]);
  for (const figures of told) expect(Math.min(...figures)).toBeGreaterThan(0);
});

test('npm run bench -- --distance tells what clients wait for at nodes that are far apart, by each protocol', async () => {
  const parts = ['--protocol', 'multi-paxos,epaxos', '--storage', 'memory'];
  const bench = workshop.program('bench/main.js', '--distance', '20', '--seconds', '0.3', '--warmup', '0', ...parts);
  expect(await bench.code).toBe(0);
  const times = [...bench.output.matchAll(/^(multi-paxos|epaxos) +(writes|reads)\D+([\d.]+) +([\d.]+) +([\d.]+) /gm)];
  expect(times.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos', 'multi-paxos', 'epaxos', 'multi-paxos', 'epaxos']);
  // There and back, by each protocol; from a node that does not lead, to the leader and back as well.
  for (const [, , , quickest] of times) expect(Number(quickest)).toBeGreaterThanOrEqual(39);
  expect(Number(times[0]![5])).toBeGreaterThanOrEqual(79);
});

test('of a server that does not answer its clients npm run bench says so in words, without a stack', async () => {
  const [port] = (await freePorts(1)) as [number];
  const worker = fork(builtBench('worker.js'));
  onTestFinished(() => void worker.kill('SIGKILL'));
  const ask = async (request: object): Promise<unknown> => {
    worker.send(request);
    return (await once(worker, 'message'))[0];
  };
  expect(await ask({ role: 'connections', language: 'redis', port, bytes: 1 })).toBe('ready');
  const run = { clients: 1, seconds: 0.1, bytes: 1, reads: 0 };
  expect(await ask({ run })).toEqual({ failed: `nobody answers at 127.0.0.1:${port}: connect ECONNREFUSED 127.0.0.1:${port}` });
  const server = createServer((socket) => socket.once('data', () => socket.destroy()));
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  expect(await ask({ run })).toEqual({ failed: 'the server closed the connection' });
});

test('npm run bench -- --recorder tells what the recorder takes of the time of nodes', async () => {
  const options = ['--seconds', '0.5', '--warmup', '0', '--storage', 'memory', '--protocol', 'multi-paxos,epaxos'];
  const bench = workshop.program('bench/main.js', '--recorder', ...options);
  expect(await bench.code, bench.output).toBe(0);
  const line = /^(multi-paxos|epaxos): ([\d.]+) % of the time of three nodes, in (\d+) samples and (\d+) commands$/gm;
  const told = [...bench.output.matchAll(line)];
  expect(told.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos']);
  // So short a time may have no sample in which the recorder was at work.
  for (const [, , part, samples, commands] of told) {
    expect(Number(part)).toBeLessThan(50);
    expect(Math.min(Number(samples), Number(commands))).toBeGreaterThan(0);
  }
});

test('npm run bench -- --queue tells how many jobs a second there are on the store, and on a real Redis', async () => {
  const bench = workshop.program('bench/main.js', '--queue', '--seconds', '0.5', '--warmup', '0');
  expect(await bench.code, bench.output).toBe(0);
  expect(bench.output).toMatch(/^\d+ jobs of BullMQ a second on three nodes, \d+ on one Redis that syncs each write: [\d.]+ of it/m);
});

test('npm run bench -- --scale tells what each process does for a command, by its role', async () => {
  const load = ['--connections', '8', '--seconds', '0.5', '--warmup', '0', '--storage', 'memory'];
  const bench = workshop.program('bench/main.js', '--scale', '1', ...load);
  expect(await bench.code, bench.output).toBe(0);
  const rows = [...bench.output.matchAll(/^(clients at .*?) +(SET|GET) +(.*)$/gm)].map(([, place, command, figures]) => ({
    place: `${place}: ${command}`,
    figures: figures!.split(/ +/).map(Number),
  }));
  const behind = ['3 play all roles', '2 lead, 3 vote and keep a copy', '2 lead, 3 vote'].map((others) => `1 node of their own, ${others}`);
  const places = ['the leader', 'the two others', ...behind];
  expect(rows.map(({ place }) => place)).toEqual(places.flatMap((place) => ['SET', 'GET'].map((each) => `clients at ${place}: ${each}`)));
  // The leader, another voter, the node of the clients if there is one, and what follows from the busiest.
  for (const { figures } of rows) expect(figures.at(-1)).toBeCloseTo(1e6 / Math.max(...figures.slice(0, -1)), -3);
  const wrong = workshop.program('bench/main.js', '--scale', '1', '--protocol', 'epaxos');
  expect([await wrong.code, wrong.output]).toEqual([2, '--scale: found with --protocol epaxos, whose nodes all play every role\n']);
});

test('npm run bench -- --sqlite measures a database at three nodes beside one alone, and --sqlite-data what its size costs', async () => {
  buildDriver();
  const rates = workshop.program('bench/main.js', '--sqlite', '--clients', '1,4', '--seconds', '0.2', '--warmup', '0');
  expect(await rates.code, rates.output).toBe(0);
  expect(rates.output.match(/×\d+\.\d+$/gm)).toHaveLength(2);
  const size = workshop.program('bench/main.js', '--sqlite-data', '2', '--seconds', '0.2', '--warmup', '0');
  expect(await size.code, size.output).toBe(0);
  expect(size.output).toMatch(/2 MB in 256 rows.*a node without data has everything after \d/s);
});
