import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { BUNDLED, builtBench, type Program, programCalled } from '../support/program.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { byTier } from '../support/tier.js';
import { RIVALS, type Rival } from './src/connections/rivals.js';
import { SECTION_NAMES } from './src/publish/results.js';

let processes: ProcessCluster;

beforeEach(async () => {
  processes = await ProcessCluster.open();
});

const startBench = (...args: readonly string[]): Program => processes.program('bench/main.js', ...args);

test('npm run bench measures several protocols, each against the same bare loop', async () => {
  const parts = ['--protocol', 'multi-paxos,fast-paxos,epaxos', '--transport', 'memory', '--storage', 'memory'];
  const bench = startBench('--clients', '1,16', '--seconds', '0.1', '--warmup', '0', '--pairs', '2', '--reads', '0.5', '--json', ...parts);
  expect(await bench.code, bench.output).toBe(0);
  const number = expect.any(Number);
  expect(
    bench.rows.map((row) => [row.clients, row.name, row.protocol, row.transport, row.rounds, row.toFirst, row.throughputRatio]),
  ).toEqual(
    [1, 16].flatMap((clients) => [
      [clients, 'synod', 'multi-paxos', 'memory', 2, 1, number],
      [clients, 'synod', 'fast-paxos', 'memory', 2, number, number],
      [clients, 'synod', 'epaxos', 'memory', 2, number, number],
      [clients, 'bare loop', undefined, 'memory', 2, undefined, undefined],
    ]),
  );
});

test('npm run bench measures several deployments, each against the matching bare loop', async () => {
  const bench = startBench('--clients', '4', '--seconds', '0.1', '--warmup', '0', '--json', '--transport', 'memory,zmq,nats');
  expect(await bench.code, bench.output).toBe(0);
  const { rows } = bench;
  const number = expect.any(Number);
  expect(
    rows.map(({ name, transport, storage, toFirst, throughputRatio }) => [name, transport, storage, toFirst, throughputRatio]),
  ).toEqual([
    ['synod', 'memory', 'file', 1, number],
    ['synod', 'zmq', 'file', number, number],
    ['synod', 'nats', 'file', number, number],
    ['bare loop', 'memory', 'file', undefined, undefined],
    ['bare loop', 'zmq', 'file', undefined, undefined],
  ]);
  for (const row of rows) for (const key of ['opsPerSecond', 'p50ms', 'p99ms', 'cpuMicroseconds']) expect(row[key]).toBeGreaterThan(0);
});

test('npm run bench -- --watches compares calls with and without watches', async () => {
  const bench = startBench('--watches', '50', '--seconds', '0.2', '--warmup', '0');
  expect(await bench.code, bench.output).toBe(0);
  expect(bench.output.replaceAll(/\d+\.\d+ ms/g, 'T')).toBe(
    '50 watches, 100 writes a second: p50 of a write T (T without watches), of a read T (T), and from the start of a write to its watch T\n',
  );
});

test('npm run bench -- --drafts compares the writes of a value in log formats 11 and 12', async () => {
  const bench = startBench('--drafts', '3', '--clients', '2', '--seconds', '0.2', '--warmup', '0.1');
  expect(await bench.code, bench.output).toBe(0);
  expect(bench.output).toMatch(/^\| multi-paxos \| 3 \| 2 \| \d+ \| \d+ \| \d+\.\d\d \(.*\) \| \d+ \| \d+ \|$/m);
});

test('npm run bench exits with 2 for an invalid option', async () => {
  expect(await startBench('--clients', '0').ending()).toEqual([2, '--clients: found "0"; expected a whole number from 1 to 65536\n']);
});

test('npm run bench -- --publish writes the measured sections into the page', async () => {
  const root = mkdtempSync(join(tmpdir(), 'synod-publish-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(join(root, 'docs/design'), { recursive: true });
  const page = join(root, 'docs/design/benchmarks.md');
  const sections = byTier<readonly string[]>(['failover', 'pauses'], SECTION_NAMES);
  writeFileSync(page, sections.map((name) => `<!-- ${name} -->\n<!-- end -->\n`).join(''));
  writeFileSync(join(root, 'README.md'), '');
  const options = ['--publish', '--only', sections.join(), '--pairs', '1', '--seconds', '0.1', '--warmup', '0'];
  const sizes = ['--entries', '2000', '--duration', '0.1', '--long-duration', '0.2'];
  // The bundle lacks the programs of the section `restate`.
  const main = byTier('bench/main.js', builtBench('main.js'));
  const bench = withRegistryAccess(() => processes.spawn(programCalled(main, ...options, ...sizes), {}, root));
  expect(await bench.code, bench.output).toBe(0);
  const written = readFileSync(page, 'utf8');
  expect(written.match(/-->\n\n\|/g)).toHaveLength(sections.length);
  expect(written).toMatch(/^\| Its machine stops responding( \| [\d.,]+){3} \|$/m);
  expect(written.match(/^\| Its NATS server.* \| [\d.,]+ \|$/gm)).toHaveLength(2);
  const steadyRuns = written.matchAll(/^\| (\S+).* \| ([12],000) \| [15],000 \| 0\.[12] \| [\d., /]+ \| \d+ \| \d* \| [\d,]+ \|$/gm);
  expect([...steadyRuns].map(([, system, entries]) => `${system} ${entries}`)).toEqual(
    ['`replicated`', 'Synod', 'etcd'].flatMap((system) => [`${system} 1,000`, `${system} 2,000`]),
  );
});

const PROGRAMS: Readonly<Record<Rival, string>> = { etcd: 'etcd', jetstream: 'nats-server', redis: 'redis-server' };

test('npm run bench -- --connections measures the store and every installed rival from a client process', async () => {
  const bench = startBench('--connections', '1,4', '--seconds', '0.1', '--warmup', '0', '--json');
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
  const bench = startBench('--counts', '--only', 'import', '--json');
  const code = await bench.code;
  expect(bench.rows).toEqual([{ check: 'import', count: expect.any(String), value: expect.any(Number), budget: 578, ok: true }]);
  expect(code).toBe(0);
});

test('npm run bench -- --replace reports the throughput and the longest write while a node is replaced', async () => {
  const bench = startBench('--replace', '2000', '--seconds', '0.1', '--warmup', '0');
  expect(await bench.code).toBe(0);
  const [, meanwhile, longest, ...others] =
    /^2000 keys, 64 clients: (\d+) writes a second while a node is replaced, the longest of them (\d+) ms; (\d+) before its disk was lost, (\d+) by the two others, (\d+) afterwards; replaced after [\d.]+ s\n$/.exec(
      bench.output,
    ) ?? [];
  for (const figure of [meanwhile, longest, ...others]) expect(Number(figure)).toBeGreaterThan(0);
});

test('npm run bench -- --keys reports the write rate and the recovery time for each number of keys', async () => {
  const sizes = byTier([100], [10, 1000]);
  const bench = startBench('--keys', sizes.join(), '--times', '3', '--bytes', '2000');
  expect(await bench.code, bench.output).toBe(0);
  const line =
    /^(\d+) keys of 2000 bytes, each written 3 times: (\d+) a second, and the longest read meanwhile (\d+) ms; a node has them again ([\d.]+) s after its process was killed$/gm;
  const reported = [...bench.output.matchAll(line)].map(([, ...figures]) => figures.map(Number));
  expect(reported.map(([keys]) => keys)).toEqual(sizes);
  for (const [, rate, , recovery] of reported) expect(Math.min(rate!, recovery!)).toBeGreaterThan(0);
});

test('npm run bench -- --distance reports the latency of each protocol between distant nodes', async () => {
  const parts = ['--protocol', 'multi-paxos,epaxos', '--storage', 'memory'];
  const bench = startBench('--distance', '20', '--seconds', '0.3', '--warmup', '0', ...parts);
  expect(await bench.code).toBe(0);
  const times = [...bench.output.matchAll(/^(multi-paxos|epaxos) +(writes|reads)\D+([\d.]+) +([\d.]+) +([\d.]+) /gm)];
  expect(times.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos', 'multi-paxos', 'epaxos', 'multi-paxos', 'epaxos']);
  // Every protocol needs one round trip. With Multi-Paxos, a follower needs another one to the leader.
  for (const [, , , quickest] of times) expect(Number(quickest)).toBeGreaterThanOrEqual(39);
  expect(Number(times[0]![5])).toBeGreaterThanOrEqual(79);
});

test('the client process reports a refused or closed connection without a stack trace', async () => {
  const [port] = (await freePorts(1)) as [number];
  const worker = fork(join(BUNDLED, 'bench/worker.js'));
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
  const bench = startBench('--recorder', ...options);
  expect(await bench.code, bench.output).toBe(0);
  const line = /^(multi-paxos|epaxos): ([\d.]+) % of the time of three nodes, in (\d+) samples and (\d+) commands$/gm;
  const reported = [...bench.output.matchAll(line)];
  expect(reported.map(([, protocol]) => protocol)).toEqual(['multi-paxos', 'epaxos']);
  for (const [, , , samples, commands] of reported) expect(Math.min(Number(samples), Number(commands))).toBeGreaterThan(0);
});

test('npm run bench -- --queue reports BullMQ’s jobs per second on the store and on Redis', async () => {
  const bench = startBench('--queue', '--seconds', '0.1', '--warmup', '0');
  expect(await bench.code, bench.output).toBe(0);
  expect(bench.output).toMatch(/^\d+ jobs of BullMQ a second on three nodes, \d+ on one Redis that syncs each write: [\d.]+ of it/m);
});

test('npm run bench -- --scale reports the CPU time per command for each role', async () => {
  const load = ['--connections', '8', '--seconds', '0.2', '--warmup', '0', '--storage', 'memory'];
  const bench = startBench('--scale', '1', ...load);
  expect(await bench.code, bench.output).toBe(0);
  const rows = [...bench.output.matchAll(/^(clients at .*?) +(SET|GET) +(.*)$/gm)].map(([, place, command, figures]) => ({
    place: `${place}: ${command}`,
    figures: figures!.split(/ +/).map(Number),
  }));
  const backEnds = ['3 with all roles', '2 leaders, 3 voters with replicas', '2 leaders, 3 voters'];
  const places = ['the leader', 'the two followers', ...backEnds.map((others) => `1 dedicated node, ${others}`)];
  expect(rows.map(({ place }) => place)).toEqual(places.flatMap((place) => ['SET', 'GET'].map((each) => `clients at ${place}: ${each}`)));
  // The figures are the leader, another voter, the clients' node if there is one, and the bound that the busiest sets.
  for (const { figures } of rows) expect(figures.at(-1)).toBeCloseTo(1e6 / Math.max(...figures.slice(0, -1)), -3);
});

test('npm run bench -- --sqlite compares a replicated database with a local one, and --sqlite-data measures a database of a given size', async () => {
  const rates = startBench('--sqlite', '--clients', '1,4', '--seconds', '0.1', '--warmup', '0');
  expect(await rates.code, rates.output).toBe(0);
  expect(rates.output.match(/×\d+\.\d+$/gm)).toHaveLength(2);
  const size = startBench('--sqlite-data', '2', '--seconds', '0.2', '--warmup', '0');
  expect(await size.code, size.output).toBe(0);
  expect(size.output).toMatch(/2 MB in 256 rows.*a node without data has everything after \d/s);
});

test('npm run bench -- --sqlite-large imports, backs up and restores a database, and lets empty nodes catch up', async () => {
  const large = startBench('--sqlite-large', '2');
  expect(await large.code, large.output).toBe(0);
  expect(large.output).toMatch(/2 MB in 40 rows.*import: .*backup: .*restore: .*catch-up: /s);
});
