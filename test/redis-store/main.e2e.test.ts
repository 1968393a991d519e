import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { NODE_FLAGS } from '../../packages/redis-store/src/cluster/node-flags.js';
import { dataLimitCommand } from '../support/data-limit.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { built, Program, programCalled } from '../support/program.js';
import { bulk, RawClient } from './support/raw-client.js';

/** Starts a single node whose stdout and stderr go to `output`, and which reports over IPC when it listens. */
const startWithOutput = (cluster: ProcessCluster, output: number | 'pipe') => {
  const [program, ...args] = cluster.storeLaunch('a', 'main.js').command;
  const child = spawn(program!, args, { stdio: ['ignore', output, output, 'ipc'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const listening = async (): Promise<void> => {
    for await (const [message] of on(child, 'message')) if (message === 'listening') return;
  };
  return { child, listening: listening() };
};

test('a node refuses a data directory that another process uses, and reports a damaged log with its path', async () => {
  const cluster = await ProcessCluster.start({ ids: ['a'] });
  const data = cluster.dataOf('a');
  const run = (file: string) => cluster.program('main.js', '--config', file, '--node', 'a').ending();
  const otherPorts = cluster.write('other.json', { nodes: [{ id: 'a', address: cluster.peerUrl('d') }] });
  expect(await run(otherPorts)).toEqual([1, expect.stringContaining(`node a cannot use ${data} (STORAGE_LOCKED)`)]);

  await cluster.node('a').prints('node a leads');
  await cluster.stop('a');
  const segment = join(data, 'segment-0000000001');
  writeFileSync(segment, readFileSync(segment).fill(0xff, 8, 24));
  expect(await run(cluster.configFile)).toEqual([
    1,
    expect.stringContaining(`node a, data in ${data}: DAMAGED_LOG: ${segment} is damaged at byte`),
  ]);
});

test('with --json, a node logs each event as one line of JSON', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const node = await cluster.startWith('a', { ...cluster.storeLaunch('a', 'main.js', '--json'), ready: '"listening"' });
  await node.prints('"leading"');
  await cluster.stop('a');
  for (const row of node.rows) expect(row).toMatchObject({ time: expect.stringMatching(/^\d{4}-/), self: 'a', event: expect.any(String) });
  expect(node.rows.at(-1)).toMatchObject({ event: 'stopped' });
});

test('a stop lasts as long as its snapshot progresses, and a further SIGTERM does not abort it', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  // From the signal on, each write takes a second, until the node has reported 10 s of progress.
  const slowDisk = `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    const [write, log] = [fs.write, process.stdout.write.bind(process.stdout)];
    let [isStopping, reports] = [false, 0];
    process.on('SIGINT', () => (isStopping = true));
    process.stdout.write = (line) => ((reports += line.includes('final snapshot')), log(line));
    fs.write = (...args) => (isStopping && reports < 2 ? setTimeout(write, 1000, ...args) : write(...args));
    syncBuiltinESMExports();`;
  const { command, ready } = cluster.storeLaunch('a', 'main.js');
  const preload = `--import=data:text/javascript,${encodeURIComponent(slowDisk)}`;
  const node = await cluster.startWith('a', { command: command.toSpliced(1, 0, preload), ready });
  await node.prints('node a leads');
  for (let i = 0; i < 16; i++) await cluster.call('a', 'SET', `key:${i}`, 'x'.repeat(1 << 20));
  node.child.kill('SIGINT');
  await node.prints('is still writing its final snapshot');
  expect(await node.kill('SIGTERM')).toBe(0);
  expect(node.output.match(/final snapshot/g)!.length).toBeGreaterThanOrEqual(2);
});

test('a Redis port that is in use exits with 1, and an address of another machine with 2; both name the configuration key', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'], config: { storage: 'memory' } });
  const run = (file: string) => cluster.program('main.js', '--config', file, '--node', 'a').ending();
  const server = createServer().listen(cluster.clientPort('a'), '127.0.0.1');
  onTestFinished(() => void server.close());
  const [code, output] = await run(cluster.configFile);
  expect([code, output]).toEqual([
    1,
    expect.stringContaining(`node a cannot listen at 127.0.0.1:${cluster.clientPort('a')}: the address is in use.`),
  ]);
  expect(output).toContain(`change nodes[0].redis in ${cluster.configFile}`);

  const file = cluster.writeConfig('foreign.json', {
    redis: { requirepass: 'password' },
    nodes: [{ id: 'a', address: cluster.peerUrl('a'), redis: '192.0.2.1:7001' }],
  });
  expect(await run(file)).toEqual([
    2,
    expect.stringContaining(
      `${file}: nodes[0].redis: found "192.0.2.1:7001", where node a cannot listen (EADDRNOTAVAIL); expected an address of this machine\n`,
    ),
  ]);
});

test('a node requires the password in SYNOD_REDIS_PASSWORD, and the admin token in SYNOD_TOKEN', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const admin = `127.0.0.1:${cluster.clientPort('d')}`;
  const nodes = [{ id: 'a', address: cluster.peerUrl('a'), redis: `127.0.0.1:${cluster.clientPort('a')}`, operator: admin }];
  const secrets = { SYNOD_REDIS_PASSWORD: 'redis-password', SYNOD_TOKEN: 'admin-token' };
  const node = cluster.programWith(secrets, 'main.js', '--node', 'a', '--config', cluster.write('secrets.json', { nodes }));
  await node.prints('Redis on');
  const client = await RawClient.to(cluster.clientPort('a'));
  client.send('PING\r\nAUTH redis-password\r\nPING\r\n');
  await client.expect('-NOAUTH Authentication required.\r\n+OK\r\n+PONG\r\n');
  client.socket.destroy();
  const statusWith = async (token: string): Promise<number> =>
    (await fetch(`http://${admin}/traces`, { headers: { authorization: `Bearer ${token}` } })).status;
  expect([await statusWith('redis-password'), await statusWith('admin-token')]).toEqual([401, 200]);
  expect(node.output).not.toMatch(/redis-password|admin-token/);
});

test('a suspended leader is replaced, and reads the latest write when it resumes', async () => {
  const cluster = await ProcessCluster.start();
  const leader = await cluster.leader();
  await cluster.call(leader, 'SET', 'k', 'before');
  await cluster.pause(leader, async () => {
    const next = await cluster.leader(cluster.ids.filter((id) => id !== leader));
    expect(await cluster.call(next, 'SET', 'k', 'meanwhile')).toBe('OK');
  });
  expect(await cluster.call(leader, 'GET', 'k')).toBe('meanwhile');
  // Resolves once the old leader agrees with the others.
  await cluster.leader();
});

test('a node loads no subclass of String, as ioredis has, which would make V8 read every string slowly', async () => {
  const report = 'process.on("exit", () => console.log("fast strings:", %HasFastProperties(String.prototype)))';
  const flags = ['--allow-natives-syntax', '--import', `data:text/javascript,${encodeURIComponent(report)}`];
  const [code, output] = await new Program([process.execPath, ...flags, built('main.js'), '--help'], {}).ending();
  expect([code, output.trimEnd().split('\n').at(-1)]).toEqual([0, 'fast strings: true']);
});

test.runIf(existsSync('/dev/full'))('a node keeps serving when its output goes to a full disk, but --help fails', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'], config: { storage: 'memory' } });
  const full = openSync('/dev/full', 'w');
  onTestFinished(() => closeSync(full));
  await startWithOutput(cluster, full).listening;
  expect(await cluster.call('a', 'SET', 'k', 'v')).toBe('OK');
  const [program, ...args] = programCalled('main.js', '--help');
  expect((await once(spawn(program!, args, { stdio: ['ignore', full, full] }), 'exit'))[0]).toBe(1);
});

test('a node keeps serving when the reader of its log is gone, and reports that on stderr', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'], config: { storage: 'memory' } });
  const { child, listening } = startWithOutput(cluster, 'pipe');
  child.stdout!.destroy();
  const [warning] = await Promise.all([once(child.stderr!, 'data'), listening]);
  expect(String(warning)).toContain('cannot write to stdout');
  expect(await cluster.call('a', 'SET', 'k', 'v')).toBe('OK');
});

test.runIf(process.platform === 'linux')('a node with 3 MB of data stays within 640 MB of memory while 700 MB are written', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const { command, ready } = cluster.storeLaunch('a', 'main.js');
  const limited = ['sh', '-c', `${dataLimitCommand(640 * 1024)} && exec "$0" "$@"`, process.execPath, ...NODE_FLAGS, ...command.slice(1)];
  const node = await cluster.startWith('a', { command: limited, ready });
  await node.prints('node a leads');
  const client = await RawClient.to(cluster.clientPort('a'));
  const value = 'x'.repeat(1_000_000);
  for (let i = 0; i < 700; i++) {
    client.send(bulk('SET', `key${i % 3}`, value));
    await client.expect('+OK\r\n');
  }
  client.socket.destroy();
  expect(node.isRunning).toBe(true);
});
