import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { Writable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { logLine } from '../../packages/redis-store/src/cli-helpers.js';
import { built, Program, programCalled, Workshop } from './support/program.js';
import { RawClient } from './support/raw-client.js';

test('a node loads nothing with a subclass of String, such as ioredis: V8 would read every string slowly from then on', async () => {
  const tell = 'process.on("exit", () => console.log("fast strings:", %HasFastProperties(String.prototype)))';
  const flags = ['--allow-natives-syntax', '--import', `data:text/javascript,${encodeURIComponent(tell)}`];
  const [code, output] = await new Program([process.execPath, ...flags, built('main.js'), '--help'], {}).ending();
  expect([code, output.trimEnd().split('\n').at(-1)]).toEqual([0, 'fast strings: true']);
});

test.runIf(existsSync('/dev/full'))('a node whose output goes to a full disk serves on, and a program that only prints fails', async () => {
  const workshop = await Workshop.open();
  const full = openSync('/dev/full', 'w');
  onTestFinished(async () => {
    closeSync(full);
    await workshop.close();
  });
  const [redis, , , address] = workshop.ports as [number, number, number, number];
  const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${address}`, redis: `127.0.0.1:${redis}` }];
  const start = (...args: readonly string[]) => {
    const [program, ...rest] = programCalled('main.js', ...args);
    return spawn(program!, rest, { stdio: ['ignore', full, full, 'ipc'] });
  };
  const node = start('--node', 'a', '--config', workshop.write('one.json', { nodes, storage: 'memory' }));
  onTestFinished(() => void node.kill('SIGKILL'));
  for await (const [message] of on(node, 'message')) if (message === 'listening') break;
  const client = await RawClient.to(redis);
  client.send('SET k v\r\n');
  await client.expect('+OK\r\n');
  expect((await once(start('--help'), 'exit'))[0]).toBe(1);
});

test('a node keeps serving when the reader of its log is gone, and reports that on stderr', async () => {
  const workshop = await Workshop.open();
  onTestFinished(() => workshop.close());
  const [redis, , , address] = workshop.ports as [number, number, number, number];
  const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${address}`, redis: `127.0.0.1:${redis}` }];
  const [program, ...args] = programCalled('main.js', '--node', 'a', '--config', workshop.write('one.json', { nodes, storage: 'memory' }));
  const node = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  onTestFinished(() => void node.kill('SIGKILL'));
  node.stdout!.destroy();
  const warning = once(node.stderr!, 'data');
  for await (const [message] of on(node, 'message')) if (message === 'listening') break;
  expect(String(await warning)).toContain('cannot write to stdout');
  const client = await RawClient.to(redis);
  client.send('SET k v\r\n');
  await client.expect('+OK\r\n');
});

test('log lines are dropped while their reader is stalled', () => {
  const stalled = new Writable({ write: () => {} });
  for (let i = 0; i < 5_000; i++) logLine('x'.repeat(1023), stalled);
  expect(stalled.writableLength).toBe(1 << 20);
});
