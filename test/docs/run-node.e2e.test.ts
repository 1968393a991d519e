// Runs the programs that call `runNode` in the production tutorial, in frameworks.md and in the packages' READMEs.
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { blocksOf } from './blocks.js';

const open = async () => {
  const cluster = await ProcessCluster.open();
  const defaults = { HOST: '127.0.0.1', PORT: `${cluster.clientPort('a')}`, SYNOD_OPERATOR: '127.0.0.1:0', KUBERNETES_SERVICE_HOST: '' };
  const launch = (name: string, variables: NodeJS.ProcessEnv) => {
    const path = fileURLToPath(new URL(`run/${name}.mjs`, import.meta.url));
    return cluster.spawn([process.execPath, path], { ...defaults, SYNOD_DATA: cluster.directory, ...variables }, cluster.directory);
  };
  const start = async (name: string, variables: NodeJS.ProcessEnv = {}) => {
    const program = launch(name, variables);
    await program.prints('has started');
    return program;
  };
  return { start, launch, url: `http://127.0.0.1:${defaults.PORT}` };
};

test("the tutorial's post is still there in each of the other programs, and all stop cleanly", async () => {
  const { start, url } = await open();
  const server = await start('server');
  expect(await (await fetch(`${url}/rooms/lobby`, { method: 'POST', body: 'hello' })).json()).toBe(0);
  expect(await (await fetch(`${url}/rooms/lobby`)).json()).toEqual(['hello']);
  expect(await server.kill('SIGTERM')).toBe(0);
  for (const name of ['express', 'fastify', 'hono', 'worker']) {
    const program = await start(name);
    if (name !== 'worker') {
      expect(await (await fetch(`${url}/rooms/lobby`)).json()).toEqual(['hello']);
      // The key is too long. Fastify's router refuses it by itself.
      const refusal = await fetch(`${url}/rooms/${'x'.repeat(9000)}`);
      if (name !== 'fastify') expect(refusal.status).toBe(413);
      if (name === 'hono') expect(await refusal.text()).toBe('');
    }
    expect(await program.kill('SIGTERM')).toBe(0);
    expect(program.output).not.toContain('closeTimeout');
  }
});

test('server-sent events end with their node, and resume from the last id after a move from ZeroMQ to NATS', async () => {
  const { start, url } = await open();
  /** Returns the stream's text up to `end`, and a function that reads the rest. */
  const read = async (end: string, id?: string) => {
    const response = await fetch(url, id === undefined ? {} : { headers: { 'last-event-id': id } });
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    while (!text.includes(end)) {
      const { value, done } = await reader.read();
      if (done) throw new Error(`the stream ended after ${text}`);
      text += value;
    }
    return { text, next: () => reader.read() };
  };
  const first = await start('zmq');
  await fetch(`${url}/one`, { method: 'POST' });
  const { text, next } = await read('"one"\n\n');
  expect([await first.kill('SIGTERM'), (await next()).done]).toEqual([0, true]);

  await start('nats', { NATS_URL: (await runningNatsServer()).url });
  await fetch(`${url}/two`, { method: 'POST' });
  expect((await read('"two"\n\n', /^id: (.+)/m.exec(text)![1])).text).toMatch(/^retry: \d+\n\nid: \S+\ndata: "two"\n\n$/);
  expect((await read('"two"\n\n', 'abc-1')).text).toMatch(/\nid:\nevent: reset\ndata: null\n\nid: \S+\ndata: "one"\n/);
});

test('the encrypted storage keeps a post across a restart, and refuses another key', async () => {
  const { start, launch, url } = await open();
  const withKey = (byte: number) => ({ SYNOD_KEY: Buffer.alloc(32, byte).toString('base64') });
  for (const number of ['0', '1']) {
    const program = await start('encrypted', withKey(7));
    expect(await (await fetch(`${url}/hello`, { method: 'POST' })).text()).toBe(number);
    expect(await program.kill('SIGTERM')).toBe(0);
  }
  expect(await launch('encrypted', withKey(8)).code).toBeGreaterThan(0);
});

test('a counter continues after a restart', async () => {
  const { start, url } = await open();
  for (const total of ['1\n', '2\n']) {
    const program = await start('counter');
    expect(await (await fetch(url)).text()).toBe(total);
    expect(await program.kill('SIGTERM')).toBe(0);
  }
});

test('the program that swaps the transport keeps its posts at each step', async () => {
  const { start, url } = await open();
  const [oldPort, newPort] = await freePorts(2);
  for (const [posts, port] of [oldPort, oldPort, newPort].entries()) {
    const variables = { STEP: `${posts + 1}`, NEW_PORT: `${newPort}`, SYNOD_NODE: 'a', SYNOD_PEERS: `a=127.0.0.1:${port}` };
    const program = await start('swap', variables);
    expect(await (await fetch(`${url}/hello`, { method: 'POST' })).text()).toBe(`${posts}`);
    expect(await program.kill('SIGTERM')).toBe(0);
  }
});

test('a program with worker threads executes a command, and stops cleanly', async () => {
  const program = await (await open()).start('threads');
  await program.prints('items: 2');
  expect(await program.kill('SIGTERM')).toBe(0);
});

test("the tutorial's variables describe a production node", () => {
  const { code } = blocksOf('docs/guide/production.md').find(({ code }) => code.startsWith('NODE_ENV='))!;
  const variables = Object.fromEntries([...code.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
  expect(deploymentIn(variables).settings).toMatchObject({ cluster: 'chat', directory: '/var/lib/chat/a', listen: 'tcp://*:7101' });
});
