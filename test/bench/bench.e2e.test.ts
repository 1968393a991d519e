import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { builtBench } from '../support/program.js';
import { RIVALS, type Rival } from './src/connections/rivals.js';

let processes: ProcessCluster;

beforeEach(async () => {
  processes = await ProcessCluster.open();
});

test('npm run bench measures several protocols, each against the same bare loop', async () => {
  const parts = ['--protocol', 'multi-paxos,fast-paxos,epaxos', '--transport', 'memory', '--storage', 'memory'];
  const bench = processes.program('bench/main.js', '--clients', '4', '--seconds', '0.1', '--warmup', '0', '--json', ...parts);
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

test('npm run bench measures several deployments, each against the matching bare loop', async () => {
  const load = ['--clients', '4', '--seconds', '0.1', '--warmup', '0', '--pairs', '2'];
  const bench = processes.program('bench/main.js', ...load, '--json', '--transport', 'memory,nats', '--storage', 'memory');
  expect(await bench.code, bench.output).toBe(0);
  const { rows } = bench;
  expect(rows.map(({ name, transport, rounds }) => [name, transport, rounds])).toEqual([
    ['synod', 'memory', 2],
    ['synod', 'nats', 2],
    ['bare loop', 'memory', 2],
    ['bare loop', 'zmq', 2],
  ]);
  expect(rows.map(({ toFirst }) => toFirst)).toEqual([1, expect.any(Number), undefined, undefined]);
  expect(rows.map(({ throughputRatio }) => throughputRatio)).toEqual([expect.any(Number), expect.any(Number), undefined, undefined]);
});

test('npm run bench reports the store and the bare loop in JSON, and exits with 2 for an invalid option', async () => {
  const bench = processes.program('bench/main.js', '--clients', '1,16', '--seconds', '0.1', '--warmup', '0', '--reads', '0.5', '--json');
  expect(await bench.code).toBe(0);
  const { rows } = bench;
  expect(rows.map(({ name, transport, storage, clients }) => [name, transport, storage, clients])).toEqual([
    ['synod', 'zmq', 'file', 1],
    ['bare loop', 'zmq', 'file', 1],
    ['synod', 'zmq', 'file', 16],
    ['bare loop', 'zmq', 'file', 16],
  ]);
  for (const row of rows) for (const key of ['opsPerSecond', 'p50ms', 'p99ms', 'cpuMicroseconds']) expect(row[key]).toBeGreaterThan(0);
  const wrong = processes.program('bench/main.js', '--clients', '0');
  expect([await wrong.code, wrong.output]).toEqual([2, '--clients: found "0"; expected a whole number from 1 to 65536\n']);
});

const PROGRAMS: Readonly<Record<Rival, string>> = { etcd: 'etcd', jetstream: 'nats-server', redis: 'redis-server' };

test('npm run bench -- --connections measures the store and every installed rival from a client process', async () => {
  const bench = processes.program('bench/main.js', '--connections', '1,4', '--seconds', '0.1', '--warmup', '0', '--json');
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

test('npm run bench names a rival that is not installed, and how to install it', async () => {
  const options = ['--connections', '1', '--seconds', '0.1', '--warmup', '0', '--json', '--against', 'etcd'];
  const bench = processes.programWith({ PATH: '/nowhere' }, 'bench/main.js', ...options);
  expect(await bench.code).toBe(0);
  expect(bench.rows.map(({ name, leftOut }) => [name, leftOut])).toEqual([
    ['etcd', 'there is no etcd on this machine: apt-get install etcd-server'],
    ['synod', undefined],
    ['synod', undefined],
    ['synod', undefined],
  ]);
});

test('npm run bench -- --counts prints each count with its budget, and its exit code follows from them', async () => {
  const bench = processes.program('bench/main.js', '--counts', '--only', 'import', '--json');
  const code = await bench.code;
  expect(bench.rows).toEqual([{ check: 'import', count: expect.any(String), value: expect.any(Number), budget: 550, ok: true }]);
  expect(code).toBe(0);
});

test('npm run bench -- --replace reports the throughput and the longest write while a node is replaced', async () => {
  const bench = processes.program('bench/main.js', '--replace', '2000', '--seconds', '0.1', '--warmup', '0');
  expect(await bench.code).toBe(0);
  const [, meanwhile, longest, ...others] =
    /^2000 keys, 64 clients: (\d+) writes a second while a node is replaced, the longest of them (\d+) ms; (\d+) before its disk was lost, (\d+) by the two others, (\d+) afterwards; replaced after [\d.]+ s\n$/.exec(
      bench.output,
    ) ?? [];
  for (const figure of [meanwhile, longest, ...others]) expect(Number(figure)).toBeGreaterThan(0);
});

test('npm run bench -- --keys reports the write rate and the recovery time for each number of keys', async () => {
  const bench = processes.program('bench/main.js', '--keys', '10,1000', '--times', '3', '--bytes', '2000');
  expect(await bench.code, bench.output).toBe(0);
  const line =
    /^(\d+) keys of 2000 bytes, each written 3 times: (\d+) a second, and the longest read meanwhile (\d+) ms; a node has them again ([\d.]+) s after its process was killed$/gm;
  const reported = [...bench.output.matchAll(line)].map(([, ...figures]) => figures.map(Number));
  expect(reported.map(([keys]) => keys)).toEqual([10, 1000]);
  for (const [, rate, , recovery] of reported) expect(Math.min(rate!, recovery!)).toBeGreaterThan(0);
});

test('npm run bench -- --distance reports the latency of each protocol between distant nodes', async () => {
  const parts = ['--protocol', 'multi-paxos,epaxos', '--storage', 'memory'];
  const bench = processes.program('bench/main.js', '--distance', '20', '--seconds', '0.3', '--warmup', '0', ...parts);
  expect(await bench.code).toBe(0);
  const times = [...bench.output.matchAll(/^(multi-paxos|epaxos) +(writes|reads)\D+([\d.]+) +([\d.]+) +([\d.]+) /gm)];
  expect(times.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos', 'multi-paxos', 'epaxos', 'multi-paxos', 'epaxos']);
  // Every protocol needs one round trip. With Multi-Paxos, a follower needs another one to the leader.
  for (const [, , , quickest] of times) expect(Number(quickest)).toBeGreaterThanOrEqual(39);
  expect(Number(times[0]![5])).toBeGreaterThanOrEqual(79);
});

test('the client process reports a refused or closed connection without a stack trace', async () => {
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

test('npm run bench -- --recorder reports the recorder’s share of the CPU time', async () => {
  const options = ['--seconds', '0.2', '--warmup', '0', '--storage', 'memory', '--protocol', 'multi-paxos,epaxos'];
  const bench = processes.program('bench/main.js', '--recorder', ...options);
  expect(await bench.code, bench.output).toBe(0);
  const line = /^(multi-paxos|epaxos): ([\d.]+) % of the time of three nodes, in (\d+) samples and (\d+) commands$/gm;
  const reported = [...bench.output.matchAll(line)];
  expect(reported.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos']);
  for (const [, , , samples, commands] of reported) expect(Math.min(Number(samples), Number(commands))).toBeGreaterThan(0);
});

test('npm run bench -- --queue reports BullMQ’s jobs per second on the store and on Redis', async () => {
  const bench = processes.program('bench/main.js', '--queue', '--seconds', '0.2', '--warmup', '0');
  expect(await bench.code, bench.output).toBe(0);
  expect(bench.output).toMatch(/^\d+ jobs of BullMQ a second on three nodes, \d+ on one Redis that syncs each write: [\d.]+ of it/m);
});

test('npm run bench -- --scale reports the CPU time per command for each role', async () => {
  const load = ['--connections', '8', '--seconds', '0.2', '--warmup', '0', '--storage', 'memory'];
  const bench = processes.program('bench/main.js', '--scale', '1', ...load);
  expect(await bench.code, bench.output).toBe(0);
  const rows = [...bench.output.matchAll(/^(clients at .*?) +(SET|GET) +(.*)$/gm)].map(([, place, command, figures]) => ({
    place: `${place}: ${command}`,
    figures: figures!.split(/ +/).map(Number),
  }));
  const behind = ['3 play all roles', '2 lead, 3 vote and keep a copy', '2 lead, 3 vote'].map((others) => `1 node of their own, ${others}`);
  const places = ['the leader', 'the two others', ...behind];
  expect(rows.map(({ place }) => place)).toEqual(places.flatMap((place) => ['SET', 'GET'].map((each) => `clients at ${place}: ${each}`)));
  // The figures are the leader, another voter, the clients' node if there is one, and the bound that the busiest sets.
  for (const { figures } of rows) expect(figures.at(-1)).toBeCloseTo(1e6 / Math.max(...figures.slice(0, -1)), -3);
});

test('npm run bench -- --sqlite compares a replicated database with a local one, and --sqlite-data measures a database of a given size', async () => {
  const rates = processes.program('bench/main.js', '--sqlite', '--clients', '1,4', '--seconds', '0.2', '--warmup', '0');
  expect(await rates.code, rates.output).toBe(0);
  expect(rates.output.match(/×\d+\.\d+$/gm)).toHaveLength(2);
  const size = processes.program('bench/main.js', '--sqlite-data', '2', '--seconds', '0.2', '--warmup', '0');
  expect(await size.code, size.output).toBe(0);
  expect(size.output).toMatch(/2 MB in 256 rows.*a node without data has everything after \d/s);
});

test('npm run bench -- --sqlite-large imports, backs up and restores a database, and lets empty nodes catch up', async () => {
  const large = processes.program('bench/main.js', '--sqlite-large', '2');
  expect(await large.code, large.output).toBe(0);
  expect(large.output).toMatch(/2 MB in 40 rows.*import: .*backup: .*restore: .*catch-up: /s);
});
