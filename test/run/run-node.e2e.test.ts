import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { NodeStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { launcherIn } from '../support/launcher.js';
import { runningNatsServer } from '../support/nats-server.js';
import { fetchAsOperator } from '../support/operator-request.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { bundleOf, programCalled } from '../support/program.js';

const PROGRAM = fileURLToPath(new URL('program.mjs', import.meta.url));
const NO_DEPLOYMENT = { NODE_ENV: 'test', KUBERNETES_SERVICE_HOST: '', SYNOD_OPERATOR: '127.0.0.1:0' };

const open = async () => {
  const cluster = await ProcessCluster.open();
  const script = launcherIn(cluster.directory, PROGRAM);
  const spawn = (variant: string, variables: NodeJS.ProcessEnv = {}, id = 'a') =>
    cluster.spawn(
      [process.execPath, script, variant],
      { ...NO_DEPLOYMENT, ...(variables.SYNOD_PEERS && { SYNOD_DATA: '.synod' }), PORT: `${cluster.clientPort(id)}`, ...variables },
      cluster.directory,
    );
  const start = async (variant: string, variables: NodeJS.ProcessEnv = {}, id = 'a') => {
    const program = spawn(variant, variables, id);
    await program.prints('has started');
    const url = `http://127.0.0.1:${cluster.clientPort(id)}`;
    const operator = [...program.output.matchAll(/answers operators at (\S+)/g)].at(-1)![1]!;
    return { program, url, operator, add: async (item: string) => (await fetch(`${url}/add/${item}`)).json() };
  };
  return { cluster, spawn, start };
};

const statusOf = async (url: string, token?: string): Promise<number> => {
  const response = await fetch(url, token === undefined ? {} : { headers: { authorization: `Bearer ${token}` } });
  await response.arrayBuffer();
  return response.status;
};

const backupOf = async (operator: string): Promise<Buffer> =>
  Buffer.from(await (await fetchAsOperator(`${operator}/backup`)).arrayBuffer());

test('without variables, a program keeps its data in .synod, and can still call its actors while it closes', async () => {
  const { cluster, start } = await open();
  const first = await start('http');
  expect(await first.add('tea')).toEqual(['tea']);
  expect(await first.program.kill('SIGINT')).toBe(0);
  expect(existsSync(join(cluster.directory, '.synod/a'))).toBe(true);
  const { program } = await start('worker');
  expect(await program.kill('SIGTERM')).toBe(0);
  expect(program.output).toContain('last call: tea,last');
});

test('SIGBREAK stops a program gracefully', async () => {
  const { program } = await (await open()).start('worker');
  expect(await program.kill('SIGUSR2')).toBe(0);
  expect(program.output).toContain('last call: last');
});

test('a misspelled option is refused with the nearest name', async () => {
  const program = (await open()).spawn('misspelled');
  await program.prints('runNode has no option "closeTimout". Did you mean "closeTimeout"?');
  expect(await program.code).toBe(1);
});

test('two programs on one machine do not compete for the default operator port', async () => {
  const { start } = await open();
  const first = await start('http', { SYNOD_OPERATOR: '' });
  const second = await start('http', { SYNOD_OPERATOR: '', SYNOD_DATA: 'other' }, 'b');
  expect(second.operator).not.toBe(first.operator);
  expect(second.program.output).not.toContain('failed');
  expect(await second.add('tea')).toEqual(['tea']);
});

test.each(['http', 'fastify'])(
  'on SIGTERM, a server with %s is not ready, ends its streams, and finishes its requests',
  async (variant) => {
    const { program, url, operator } = await (await open()).start(variant);
    await expect.poll(() => statusOf(`${operator}/readyz`)).toBe(200);
    const events = (await fetch(`${url}/stream`)).text();
    const slow = fetch(`${url}/slow/tea`);
    const upgrade = async () => {
      const [, socket] = await once(request(url, { headers: { connection: 'Upgrade', upgrade: 'test' } }).end(), 'upgrade');
      return { closed: once(socket.resume(), 'close') };
    };
    const upgraded = variant === 'http' ? await upgrade() : undefined;
    await program.prints('received slow');
    const exit = program.kill('SIGTERM');
    expect(await events).toContain('data: tick');
    await upgraded?.closed;
    expect(await statusOf(`${operator}/readyz`)).toBe(503);
    program.child.kill('SIGHUP');
    const response = await slow;
    expect([await response.json(), response.headers.get('connection')]).toEqual([['tea'], 'close']);
    expect(await exit).toBe(0);
    expect(program.output).not.toContain('closeTimeout');
    if (variant === 'fastify') expect(program.output).toContain('closed while the node is running');
  },
);

test("a stop finishes the calls of a WebSocket's close handler to a value, a database and an actor", async () => {
  const { program, url, add } = await (await open()).start('presence');
  await add('tea');
  const [, socket] = await once(request(url, { headers: { connection: 'Upgrade', upgrade: 'test' } }).end(), 'upgrade');
  socket.resume();
  expect([await program.kill('SIGTERM'), program.output]).toEqual([0, expect.stringContaining('left: tea,ada')]);
  expect(program.output).not.toContain('stops although');
});

test('a slow stop names its request, and a second Ctrl-C ends it', async () => {
  const { program, url } = await (await open()).start('http');
  fetch(`${url}/hang`).catch(() => {});
  await program.prints('received hang');
  program.child.kill('SIGINT');
  await program.prints('(closeTimeout) for the request GET /hang');
  expect([await program.kill('SIGINT'), program.output]).toEqual([1, expect.stringContaining('a second Ctrl-C')]);
});

test('a request that never ends delays the stop only by closeTimeout', async () => {
  const { program, url } = await (await open()).start('impatient');
  const hung = fetch(`${url}/hang`).catch(() => 'failed');
  await program.prints('received hang');
  expect(await program.kill('SIGTERM')).toBe(0);
  expect([await hung, program.output]).toEqual(['failed', expect.stringContaining('has not finished its requests in 400 ms')]);
});

test.each<[variant: string, variables: NodeJS.ProcessEnv, code: number, message: string]>([
  ['throws', {}, 1, 'Error: no database'],
  ['address', {}, 2, 'With Fastify, await app.listen(…) and return app'],
  ['http', { NODE_ENV: 'production' }, 2, 'SYNOD_DATA: not set, but required with NODE_ENV=production. Example: SYNOD_DATA=/var/lib/synod'],
  ['http', { SYNOD_NODE: 'a', SYNOD_PEERS: 'a,b,c' }, 2, 'SYNOD_PEERS: found "a"; expected HOST:PORT, such as SYNOD_PEERS=a=shop-a:7101'],
  ['http', { SYNOD_TLS_KEY: 'k', SYNOD_TLS_CERT: 'c', SYNOD_TLS_CA: 'a' }, 2, 'SYNOD_TLS_KEY: found "'],
  ['zmq', { SYNOD_TLS_KEY: 'k', SYNOD_TLS_CERT: 'c', SYNOD_TLS_CA: 'a' }, 2, 'the program has its own transport'],
])('the program %s with %j exits with %i', async (variant, variables, code, message) => {
  expect(await (await open()).spawn(variant, variables).ending()).toEqual([code, expect.stringContaining(message)]);
});

test.each([
  ['failsToStart', /^node a did not start/],
  ['fails', /^node a failed/],
])('the program %s prints its fatal error once', async (variant, line) => {
  const [code, output] = await (await open()).spawn(variant).ending();
  expect([code, output.match(/^.*broken part.*$/gm)]).toEqual([1, [expect.stringMatching(line)]]);
});

test.each(['http', 'zmq', 'nats'])('nodes of the program %s form a cluster, which a further node joins', async (variant) => {
  const { cluster, start } = await open();
  const SYNOD_PEERS = ['a', 'b'].map((id) => (variant === 'nats' ? id : `${id}=127.0.0.1:${cluster.peerPort(id)}`)).join();
  const shared = { SYNOD_PEERS, ...(variant === 'nats' && { NATS_URL: (await runningNatsServer()).url }) };
  const startNode = (id: string) => start(variant, { ...shared, SYNOD_NODE: id, SYNOD_ADDRESS: `127.0.0.1:${cluster.peerPort(id)}` }, id);
  const [a] = await Promise.all([startNode('a'), startNode('b')]);
  await expect.poll(() => statusOf(`${a.operator}/readyz`)).toBe(200);
  expect(await a.add('tea')).toEqual(['tea']);
  const c = await startNode('c');
  const added = await fetchAsOperator(`${a.operator}/members`, { method: 'POST', body: JSON.stringify({ add: ['c'] }) });
  expect(added.status, await added.text()).toBe(200);
  await expect.poll(() => statusOf(`${c.operator}/readyz`)).toBe(200);
  expect(await c.add('milk')).toEqual(['tea', 'milk']);
});

test.each(['zmq', 'nats'])('an initial read replica of the program %s is replaced after it has lost its disk', async (variant) => {
  const { cluster, start } = await open();
  const shared = {
    SYNOD_PEERS: ['a', 'b'].map((id) => (variant === 'nats' ? id : `${id}=127.0.0.1:${cluster.peerPort(id)}`)).join(),
    SYNOD_ROLES: 'b=learner+proposer',
    ...(variant === 'nats' && { NATS_URL: (await runningNatsServer()).url }),
  };
  const startNode = (id: string, SYNOD_DATA: string) => start(variant, { ...shared, SYNOD_NODE: id, SYNOD_DATA }, id);
  const [voter, lost] = await Promise.all([startNode('a', 'kept'), startNode('b', 'lost')]);
  for (const { operator } of [voter, lost]) await expect.poll(() => statusOf(`${operator}/readyz`)).toBe(200);
  expect(await voter.add('tea')).toEqual(['tea']);
  await lost.program.kill();

  const replica = await startNode('b', 'empty');
  const cli = bundleOf('synod');
  const membersVersions = async () => {
    const { groups } = (await (await fetch(`${voter.operator}/status`)).json()) as NodeStatus;
    return new Set(Object.values(groups).map(({ membersVersion }) => membersVersion));
  };
  expect(await membersVersions()).toEqual(new Set([0]));
  const replacement = cluster.program(cli, 'members', 'replace', 'b', '--yes', '--at', voter.operator);
  expect(await replacement.ending()).toEqual([0, expect.stringContaining('done')]);
  await expect.poll(membersVersions).toEqual(new Set([1]));
  await expect.poll(() => statusOf(`${replica.operator}/readyz`)).toBe(200);
  expect(await replica.add('milk')).toEqual(['tea', 'milk']);
});

test.each(['http', 'nats'])('the program %s passes its probes while it waits for "synod init", which works once', async (variant) => {
  const { cluster, spawn } = await open();
  const variables = {
    SYNOD_NODE: 'a',
    SYNOD_PEERS: `a=127.0.0.1:${cluster.peerPort('a')}`,
    SYNOD_DATA: '.synod',
    ...(variant === 'nats' && { NATS_URL: (await runningNatsServer()).url }),
  };
  const founder = Object.assign(spawn(variant, variables), { foundsCluster: false });
  await founder.prints('run "synod init" once');
  const operator = /answers operators at (\S+)/.exec(founder.output)![1]!;
  expect(await Promise.all(['startupz', 'livez', 'readyz'].map((probe) => statusOf(`${operator}/${probe}`)))).toEqual([200, 200, 503]);
  const synod = (command: string) =>
    cluster.spawn([process.execPath, bundleOf('synod'), command, '--at', new URL(operator).host], variables, cluster.directory).ending();
  expect(await synod('why')).toEqual([1, expect.stringMatching(/1\. Node a has no cluster yet.*"synod\s+init"/s)]);
  expect(await synod('init')).toEqual([0, expect.stringContaining('cluster synod is founded')]);
  await founder.prints('has started');
  expect(await synod('init')).toEqual([0, 'cluster synod exists already, so nothing has changed\n']);
});

test('without variables, a node creates no cluster after a failed restore, not even at its second start', async () => {
  const { spawn } = await open();
  expect((await spawn('http', { SYNOD_RESTORE: 'missing.backup' }).ending())[0]).toBe(2);
  for (const _ of [1, 2]) {
    const node = Object.assign(spawn('http'), { foundsCluster: false });
    await node.prints(/a restore into \S+ has failed.*run "synod init" once/s);
    await node.kill();
  }
});

test('with SYNOD_AUTO_JOIN, nodes add themselves, and a lone founder without data finds them by its seeds and replaces itself', async () => {
  const { cluster, start } = await open();
  const at = (id: string) => `127.0.0.1:${cluster.peerPort(id)}`;
  const shared = { SYNOD_PEERS: `a=${at('a')}`, SYNOD_SEEDS: at('c'), SYNOD_AUTO_JOIN: 'true' };
  const startNode = async (id: string, variables: NodeJS.ProcessEnv = {}) => {
    const node = await start('http', { ...shared, SYNOD_NODE: id, SYNOD_ADDRESS: at(id), ...variables }, id);
    await expect.poll(() => statusOf(`${node.operator}/readyz`)).toBe(200);
    return node;
  };
  const [a, b] = await Promise.all([startNode('a'), startNode('b'), startNode('c')]);
  expect(await a.add('tea')).toEqual(['tea']);
  await a.program.kill('SIGTERM');
  // The others cannot call it at its new address.
  const emptied = await startNode('a', { SYNOD_PEERS: `a=${at('d')}`, SYNOD_DATA: 'empty' });
  await b.program.kill('SIGTERM');
  expect(await emptied.add('milk')).toEqual(['tea', 'milk']);
});

test.each(['http', 'encrypted'])('the program %s restores the newest backup once, and leaves the old data in place', async (variant) => {
  const { cluster, spawn, start } = await open();
  const old = await start(variant);
  const backups = join(cluster.directory, 'backups');
  mkdirSync(backups);
  await old.add('tea');
  writeFileSync(join(backups, 'z.backup'), await backupOf(old.operator));
  utimesSync(join(backups, 'z.backup'), 1_000, 1_000);
  await old.add('milk');
  writeFileSync(join(backups, 'a.backup'), await backupOf(old.operator));
  await old.add('mistake');
  await old.program.kill('SIGTERM');

  const restore = (variables: NodeJS.ProcessEnv) => spawn(variant, { SYNOD_RESTORE: backups, ...variables }).ending();
  expect(await restore({ SYNOD_CLUSTER: 'shop-2' })).toEqual([2, expect.stringContaining('SYNOD_DATA')]);
  const restored = { SYNOD_CLUSTER: 'shop-2', SYNOD_DATA: '.synod/restored/shop-2' };
  expect(await restore(restored)).toEqual([0, expect.stringContaining('has the data of cluster "synod"')]);
  expect(await restore(restored)).toEqual([0, expect.stringContaining('was already restored')]);
  const started = await start(variant, restored);
  expect(await started.add('new')).toEqual(['tea', 'milk', 'new']);
  await started.program.kill('SIGTERM');
  expect(await restore(restored)).toEqual([2, expect.stringContaining('SYNOD_DATA')]);
  expect(await (await start(variant, {}, 'b')).add('old')).toEqual(['tea', 'milk', 'mistake', 'old']);
});

test('the store accepts two passwords and two tokens during a rotation, and restores by variable', async () => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const operator = `127.0.0.1:${cluster.clientPort('d')}`;
  const variables = {
    SYNOD_NODE: 'a',
    SYNOD_PEERS: `a=127.0.0.1:${cluster.peerPort('a')}`,
    SYNOD_DATA: 'data',
    SYNOD_REDIS: `127.0.0.1:${cluster.clientPort('a')}`,
    SYNOD_OPERATOR: operator,
    SYNOD_REDIS_PASSWORD: 'old password',
    SYNOD_REDIS_PASSWORD_ALTERNATE: 'new password',
    SYNOD_TOKEN: 'old-token',
    SYNOD_TOKEN_ALTERNATE: 'new-token',
  };
  const spawn = (more: NodeJS.ProcessEnv = {}) => cluster.spawn(programCalled('main.js'), { ...variables, ...more }, cluster.directory);
  const store = spawn();
  await store.prints('Redis on');
  const logins = ['"old password"', '"new password"', 'other', 'shop "new password"'];
  const socket = connect(cluster.clientAddress('a'));
  socket.write([...logins.map((login) => `AUTH ${login}`), 'QUIT', ''].join('\r\n'));
  expect((await text(socket)).match(/^\S+/gm)).toEqual(['+OK', '+OK', '-WRONGPASS', '-WRONGPASS', '+OK']);
  await expect.poll(() => statusOf(`http://${operator}/backup`, 'old-token')).toBe(200);
  expect(await statusOf(`http://${operator}/backup`, 'other-token')).toBe(401);
  const backup = await fetch(`http://${operator}/backup`, { headers: { authorization: 'Bearer new-token' } });
  writeFileSync(join(cluster.directory, 'kv.backup'), Buffer.from(await backup.arrayBuffer()));

  const restore = () => spawn({ SYNOD_RESTORE: 'kv.backup', SYNOD_CLUSTER: 'kv-2', SYNOD_DATA: 'restored' }).ending();
  expect(await restore()).toEqual([1, expect.stringContaining('OTHER_CLUSTER: node a seems to be running')]);
  await store.kill('SIGTERM');
  expect(await restore()).toEqual([0, expect.stringContaining('has the data of cluster "demo"')]);
  expect(readdirSync(join(cluster.directory, 'restored/a'))).not.toEqual([]);
});
