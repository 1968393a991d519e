import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { numberFrom, onlyOptions, readOptions, UsageError, wholeNumberFrom } from '../../packages/redis-store/src/cli-helpers.js';
import { built, builtBench, Workshop } from './support/program.js';
import { openDoor } from './support/server.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

const PROGRAMS = [...['start.js', 'main.js', 'cli.js', 'demo.js'].map((name) => built(name)), builtBench('main.js')];

const OPTIONS = {
  seconds: { type: 'string', short: 's', default: '2' },
  verbose: { type: 'boolean', default: false },
} as const;

describe('options', () => {
  test('are read up to the first word; what follows that belongs to it', () => {
    expect(readOptions(OPTIONS, ['-s', '3', 'SET', '-s', '--help'])).toEqual({
      values: { seconds: '3', verbose: false },
      words: ['SET', '-s', '--help'],
    });
    expect(readOptions(OPTIONS, ['--verbose', '--', '-s'])).toEqual({ values: { seconds: '2', verbose: true }, words: ['-s'] });
    expect(readOptions(OPTIONS, ['--seconds=4', '-s5']).values).toEqual({ seconds: '5', verbose: false });
    expect(onlyOptions(OPTIONS, ['-s', '-1']).seconds).toBe('-1');
  });

  test.each<[args: readonly string[], told: string]>([
    [['--nonsense'], '--nonsense: no such option. The options are --seconds, --verbose'],
    [['-x', 'word'], '-x: no such option. The options are --seconds, --verbose'],
    [['--seconds'], '--seconds: needs a value; see --help'],
    [['--seconds='], '--seconds: needs a value; see --help'],
    [['-s', '--verbose'], '-s: needs a value; see --help'],
    [['--verbose=yes'], '--verbose: takes no value, but found "yes"'],
    [['word', '--verbose'], 'unexpected argument "word". The options are --seconds, --verbose'],
  ])('%j are refused in one line that names the problem', (args, told) => {
    expect(() => onlyOptions(OPTIONS, args)).toThrow(new UsageError(told));
  });

  test.each([
    ['abc', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
    [' ', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
    ['10', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
  ])('that should be numbers and are %j are refused with the bounds', (text, number, whole) => {
    expect(() => numberFrom('n', text, 0.5, 9)).toThrow(new UsageError(`--n: found ${JSON.stringify(text)}; expected ${number}`));
    expect(() => wholeNumberFrom('n', text, 1, 9)).toThrow(new UsageError(`--n: found ${JSON.stringify(text)}; expected ${whole}`));
  });

  test('that should be whole numbers are not rounded', () => {
    expect(numberFrom('n', '1.5', 1, 9)).toBe(1.5);
    expect(() => wholeNumberFrom('n', '1.5', 1, 9)).toThrow('expected a whole number from 1 to 9');
  });
});

test('every program describes itself with --help', async () => {
  const endings = await Promise.all(PROGRAMS.map((path) => workshop.program(path, '--help').ending()));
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
    const program = workshop.program(path, '--help');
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
    'start.js --protocol raft': '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos',
    'demo.js --protocol raft': '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos',
    'start.js --config kv.json --protocol fast-paxos':
      '--config cannot be combined with --protocol, which the file specifies. Use one or the other',
    'bench/main.js --protocol raft': '--protocol: found "raft"; expected one of multi-paxos, fast-paxos, epaxos, multi-paxos-leases',
    'start.js --transport udp': '--transport: found "udp"; expected one of zmq, tcp, nats',
    'start.js --servers nats://127.0.0.1:4222': '--servers requires --transport nats',
    'start.js --config kv.json --storage level':
      '--config cannot be combined with --storage, which the file specifies. Use one or the other',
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
      const [code, output] = await workshop.program(name!, ...args).ending();
      return [call, code, output];
    }),
  );
  expect(found).toEqual(Object.entries(calls).map(([call, told]) => [call, 2, `${told}\n`]));
});

test('cli.js treats options after the command as its arguments', async () => {
  const node = workshop.program('main.js', '--config', alone({}), '--node', 'a');
  await node.prints('node a leads');
  expect(await workshop.cli(workshop.ports[0]!, 'SET', '-p', '--help')).toBe('OK');
  expect(await workshop.cli(workshop.ports[0]!, '--', 'GET', '-p')).toBe('--help');
});

test('cli.js explains how to pass a required password', async () => {
  const port = await openDoor({ users: { default: 'secret' } });
  expect(await workshop.cli(port, 'GET', 'k')).toBe(
    `127.0.0.1:${port} requires a password. Use --askpass or --pass PASSWORD, with --user NAME unless it is the default user's`,
  );
});

/** One node, with changes to it; the file has `more`. */
const alone = (changes: object, more: object = {}): string =>
  workshop.write('alone.json', {
    ...more,
    nodes: [{ id: 'a', address: `tcp://127.0.0.1:${workshop.ports[3]}`, redis: `127.0.0.1:${workshop.ports[0]}`, ...changes }],
  });

describe('a configuration that cannot be used is refused with its file, the key, what was found and what is allowed:', () => {
  const path = `ipc://${'x'.repeat(200)}`;
  test.each<[what: string, changes: object, told: string, more?: object]>([
    [
      'an address of another machine',
      { address: 'tcp://192.0.2.1:7101' },
      'nodes[0].address: found "tcp://192.0.2.1:7101", where node a cannot listen (EADDRNOTAVAIL); expected an address of this machine',
    ],
    [
      'a Redis address of another machine',
      { redis: '192.0.2.1:7001' },
      'nodes[0].redis: found "192.0.2.1:7001", where node a cannot listen (EADDRNOTAVAIL); expected an address of this machine',
    ],
    [
      'a socket where there is no directory',
      { client: 'ipc:///nowhere/at/all' },
      'nodes[0].client: found "ipc:///nowhere/at/all", where node a cannot listen (ENOENT); expected a path in a directory that exists',
      { transport: 'zmq' },
    ],
    [
      'what the transport refuses',
      { address: path },
      `nodes[0].address: BAD_ENDPOINT: zmqTransport: bind is "${path}"; allowed: a path of 1 to 107 bytes after ipc://`,
      { transport: 'zmq' },
    ],
    [
      'no node that learns',
      { roles: ['proposer', 'leader', 'acceptor'] },
      'nodes: found none with the role learner; expected at least one for each of leader, acceptor, learner',
    ],
  ])('%s', async (_, changes, told, more) => {
    const file = alone(changes, more);
    const [code, output] = await workshop.program('main.js', '--config', file, '--node', 'a').ending();
    // A busy machine has the node say before that it still recovers.
    expect([code, output.trimEnd().split('\n').at(-1)]).toEqual([2, `${file}: ${told}`]);
  });

  test('servers of NATS that the transport refuses, without their password', async () => {
    const file = workshop.write('nats.json', { transport: 'nats', servers: ['nats://user:secret@127.0.0.1:4222'], nodes: [{ id: 'a' }] });
    const [code, output] = await workshop.program('main.js', '--config', file, '--node', 'a').ending();
    expect([code, output]).toEqual([2, expect.stringContaining(`${file}: servers: BAD_SERVER: natsTransport: servers holds`)]);
    expect(output).not.toContain('secret');
  });

  test('by npm start too', async () => {
    const file = alone({ address: 'tcp://192.0.2.1:7101' });
    const [code, output] = await workshop.program('start.js', '--config', file).ending();
    expect([code, output]).toEqual([2, expect.stringContaining(`The store did not start. ${file}: nodes[0].address: found`)]);
  });

  test('other acceptors than the node has voted under', async () => {
    const file = alone({});
    const first = workshop.program('main.js', '--config', file, '--node', 'a');
    await first.prints('node a leads');
    first.child.kill('SIGTERM');
    await first.code;
    const [code, output] = await workshop.program('main.js', '--config', workshop.configFile, '--node', 'a').ending();
    expect([code, output]).toEqual([2, expect.stringContaining(`${workshop.configFile}: nodes: CHANGED_ACCEPTORS: node a has voted`)]);
  });

  test('another protocol than wrote the data, which are still there under the first', async () => {
    const file = alone({});
    const first = workshop.program('main.js', '--config', file, '--node', 'a');
    await first.prints('node a leads');
    expect(await workshop.cli(workshop.ports[0]!, 'SET', 'k', 'v')).toBe('OK');
    first.child.kill('SIGTERM');
    await first.code;
    const other = workshop.write('fast.json', { ...JSON.parse(readFileSync(file, 'utf8')), protocol: 'fast-paxos' });
    const [code, output] = await workshop.program('main.js', '--config', other, '--node', 'a').ending();
    expect([code, output]).toEqual([
      2,
      expect.stringContaining(`${other}: protocol: CHANGED_ACCEPTORS: node a has voted in group kv under`),
    ]);
    expect(output).toContain('Restore the previous protocol');
    const again = workshop.program('main.js', '--config', file, '--node', 'a');
    await again.prints('node a leads');
    expect(await workshop.cli(workshop.ports[0]!, 'GET', 'k')).toBe('v');
  });

  test('the data of another cluster', async () => {
    const file = alone({});
    const first = workshop.program('main.js', '--config', file, '--node', 'a');
    await first.prints('node a leads');
    first.child.kill('SIGTERM');
    await first.code;
    const other = workshop.write('other.json', { cluster: 'other', transport: 'zmq', nodes: [{ id: 'a', address: 'ipc://a' }] });
    const [code, output] = await workshop.program('main.js', '--config', other, '--node', 'a').ending();
    expect([code, output]).toEqual([
      2,
      expect.stringMatching(/other\.json: data: FOREIGN_STORAGE: .*\/data\/a holds the data of node "a"/),
    ]);
  });
});

test('a port in use is not a configuration error: the node exits with 1, and names the configuration key', async () => {
  const file = alone({});
  const server = createServer().listen(workshop.ports[0], '127.0.0.1');
  try {
    const [code, output] = await workshop.program('main.js', '--config', file, '--node', 'a').ending();
    expect([code, output]).toEqual([
      1,
      expect.stringContaining(`node a cannot listen at 127.0.0.1:${workshop.ports[0]}: the address is in use.`),
    ]);
    expect(output).toContain(`change nodes[0].redis in ${file}`);
  } finally {
    server.close();
  }
});
