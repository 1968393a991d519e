import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { colocated, group, MemoryNetwork, memoryTransport, multiPaxos, type Part, startNode } from '@synod/core';
import { type OperatorOptions, operator } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { expect, onTestFinished, test } from 'vitest';
import { hasEntries } from '../../packages/run/src/settings/data-directory.js';
import { directory } from '../support/machine.js';
import { runWith } from './command.js';
import { counter } from './nodes.js';

const start = async (storage: (options: { directory: string }) => Part = fileStorage, options: OperatorOptions = {}) => {
  const folder = await directory();
  let url = '';
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    storage({ directory: join(folder, 'data/a') }),
    group('counters', multiPaxos(), counter),
    operator({ listen: '127.0.0.1:0', listening: (at) => (url = at), ...options }),
  );
  onTestFinished(() => node.stop());
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200);
  const backup = (at = url, env = {}) => runWith(env, 'backup', folder, '--at', at);
  return { node, url, backup, file: join(folder, 'data/a/operator.token') };
};

test.each([fileStorage, levelStorage])(
  'a node without credentials keeps a private token in its directory while it runs (%#)',
  async (storage) => {
    const { node, url, backup, file } = await start(storage);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const headers = { authorization: `Bearer ${readFileSync(file, 'utf8').trim()}` };
    expect([(await fetch(`${url}/backup`)).status, (await fetch(`${url}/backup`, { headers })).status]).toEqual([401, 200]);
    expect(await backup()).toMatchObject({ exit: 0 });
    await node.stop();
    expect(existsSync(file)).toBe(false);
  },
);

test('a node that has a token writes none', async () => {
  const { file } = await start(fileStorage, { token: 'the-token-of-this-test' });
  expect(existsSync(file)).toBe(false);
});

test('the command works after the file was deleted or replaced', async () => {
  const { backup, file } = await start();
  rmSync(file);
  expect(await backup()).toMatchObject({ exit: 0 });
  writeFileSync(file, `${'0'.repeat(64)}\n`);
  expect(await backup()).toMatchObject({ exit: 0 });
});

test("the command does not send the token to another server that names the node's file", async () => {
  const { url, backup, file } = await start();
  const received: unknown[] = [];
  const proxy = createServer(({ url: path, headers }, response) => {
    received.push(headers.authorization);
    request(`${url}${path}`, { headers }, (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers))).end();
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const at = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  expect(await backup(at)).toMatchObject({ exit: 1, errors: expect.stringContaining(file) });
  expect(new Set(received)).toEqual(new Set([undefined]));
  expect(await backup(at, { SYNOD_TOKEN_FILE: file })).toMatchObject({ exit: 0 });
});

test('a directory that has only the token counts as empty', async () => {
  const folder = await directory();
  writeFileSync(join(folder, 'operator.token'), '');
  expect(hasEntries(folder)).toBe(false);
});
