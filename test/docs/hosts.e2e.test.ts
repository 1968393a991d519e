import { type ChildProcess, spawn } from 'node:child_process';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, type RunningNode, replicated, startNode } from '@synod/core';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { directory, freePorts } from '../support/machine.js';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';

// Runs the programs of docs/apps/frameworks.md that host a node in a process manager or a framework.

const started = (program: string, env: Readonly<Record<string, string>>): ChildProcess => {
  const file = new URL(`hosts/${program}`, import.meta.url);
  const child = spawn(process.execPath, [file.pathname], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  onTestFinished(async () => {
    const exited = new Promise((done) => child.once('exit', done));
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await exited;
  });
  return child;
};

const ended = (child: ChildProcess): Promise<unknown> => new Promise((done) => child.once('exit', done));

/** Waits until the port accepts connections, increments the counter, and returns the total. */
const added = (port: number): Promise<string> =>
  vi.waitFor(async () => (await fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } })).text(), WAIT_TIMEOUT_MS);

const places = async () => {
  const [peer, ...ports] = (await freePorts(3)) as [number, number, number];
  return { env: { PEERS: `127.0.0.1:${peer}`, DATA: await directory() }, ports };
};

test('in Node’s cluster mode, the primary runs the node, and all workers are clients with the same id', async () => {
  const { env, ports } = await places();
  const [port = 0] = ports;
  started('cluster-mode.mjs', { ...env, PORT: `${port}` });
  const totals = [];
  while (totals.length < 6) totals.push(await added(port));
  expect(totals).toEqual(['1', '2', '3', '4', '5', '6']);
});

test('under pm2, instance 0 runs the node, and keeps its data across a restart', async () => {
  const { env, ports } = await places();
  const start = (instance: number): ChildProcess =>
    started('pm2.mjs', { ...env, NODE_APP_INSTANCE: `${instance}`, PORT: `${ports[instance]}` });
  const [first] = [start(0), start(1)];
  expect([await added(ports[0] as number), await added(ports[1] as number)]).toEqual(['1', '2']);
  first.kill('SIGINT');
  expect(await ended(first)).toBe(0);
  start(0);
  expect([await added(ports[0] as number), await added(ports[1] as number)]).toEqual(['3', '4']);
});

test('a reloaded module and Next.js reuse the running node', async () => {
  vi.stubEnv('NEXT_RUNTIME', 'nodejs');
  onTestFinished(() => void vi.unstubAllEnvs());
  const load = (version: number) => import(new URL(`hosts/synod.mjs?${version}`, import.meta.url).href);
  const { register } = await import(new URL('hosts/instrumentation.mjs', import.meta.url).href);
  await register();
  const [one, two] = [await load(1), await load(2)];
  expect(await (await one.node).of(one.counters).add(2)).toBe(2);
  expect(await (await two.node).of(two.counters).add(3)).toBe(5);
  await (await two.node).stop();
});

describe('with fake timers', () => {
  const counters = replicated({
    initial: { last: 0 },
    commands: { visit: (value, _: undefined, { time }) => (value.last = time) },
  });
  let node: RunningNode;

  beforeEach(async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date('2031-02-03') });
    node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
  });
  afterEach(async () => {
    await node.stop();
    vi.useRealTimers();
  });

  test('a node sees the fake date, and its timers keep running', async () => {
    expect(new Date(await node.of(counters).visit()).getFullYear()).toBe(2031);
  });
});
