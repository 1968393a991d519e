import { beforeEach, expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { startServer } from './support/server.js';

let cluster: ProcessCluster;

beforeEach(async () => {
  cluster = await ProcessCluster.open();
});

const PROGRAMS = ['start.js', 'main.js', 'cli.js', 'demo.js', 'bench/main.js'];

test('every program describes itself with --help', async () => {
  const endings = await Promise.all(PROGRAMS.map((path) => cluster.program(path, '--help').ending()));
  expect(endings).toEqual([
    [0, expect.stringContaining('Starts all nodes')],
    [0, expect.stringContaining('Runs one node')],
    [0, expect.stringContaining('Sends one command')],
    [0, expect.stringContaining('Shows that the store loses nothing')],
    [0, expect.stringContaining('Measures the store')],
  ]);
});

test('every program exits silently when its stdout is closed', async () => {
  const endings = PROGRAMS.map((path) => {
    const program = cluster.program(path, '--help');
    program.child.stdout?.destroy();
    return program.ending();
  });
  expect(await Promise.all(endings)).toEqual(PROGRAMS.map(() => [0, '']));
});

test('every program reports a usage error in one line, and exits with 2', async () => {
  const calls: Readonly<Record<string, string>> = {
    'demo.js --nonsense':
      '--nonsense: no such option. The options are --seconds, --writers, --protocol, --transport, --storage, --verbose, --help',
    'demo.js --writers -1': '--writers: found "-1"; expected a whole number from 1 to 500',
    'start.js all':
      'unexpected argument "all". The options are --config, --port, --protocol, --transport, --servers, --storage, --verbose, --help',
    'demo.js --storage memory':
      '--storage: found "memory", which loses its data when the demo kills a process; expected one of file, level',
    'demo.js --transport memory':
      '--transport: found "memory", which runs all nodes in one process, but the demo kills processes; expected one of zmq, tcp, nats',
    'demo.js --protocol raft': '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos',
    'bench/main.js --protocol raft': '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos, multi-paxos-leases',
    'bench/main.js --storage tape': '--storage: found "tape"; expected one of file, level, memory',
    'start.js --config /nowhere.json': "/nowhere.json: cannot be read: ENOENT: no such file or directory, open '/nowhere.json'",
    'main.js': '--node ID is missing; see --help',
    'main.js --node z': '--node z: no such node; the built-in configuration has a, b, c',
    'cli.js': 'no command given. Pass one, such as GET greeting; see --help',
    'cli.js --cacert /nowhere.pem PING':
      '--cacert: found "/nowhere.pem", which cannot be read: ENOENT: no such file or directory, open \'/nowhere.pem\'; expected a PEM file',
    'cli.js -p abc PING': '--port: found "abc"; expected a whole number from 1 to 65535',
  };
  const found = await Promise.all(
    Object.keys(calls).map(async (call) => {
      const [name, ...args] = call.split(' ');
      const [code, output] = await cluster.program(name!, ...args).ending();
      return [call, code, output];
    }),
  );
  expect(found).toEqual(Object.entries(calls).map(([call, message]) => [call, 2, `${message}\n`]));
});

test('cli.js treats options after the command as its arguments', async () => {
  const port = await startServer();
  expect(await cluster.cli(port, 'SET', '-p', '--help')).toBe('OK');
  expect(await cluster.cli(port, '--', 'GET', '-p')).toBe('--help');
});

test('cli.js explains how to pass a required password', async () => {
  const port = await startServer({ users: { default: 'secret' } });
  expect(await cluster.cli(port, 'GET', 'k')).toBe(
    `127.0.0.1:${port} requires a password. Use --askpass or --pass PASSWORD, with --user NAME unless it is the default user's`,
  );
});
