import dns from 'node:dns';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { logger, MemoryStorage } from '@synod/core';
import { DATA_DIRECTORY } from '@synod/core/internal';
import { portAccessOf } from '@synod/core/internal/text';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Credentials } from '../../packages/operator/src/credentials.js';
import { fetchStatusText } from '../../packages/operator/src/live/fetch-peer-status.js';
import { authority } from '../support/certificates.js';
import { directory } from '../support/machine.js';
import { runWith } from './command.js';
import { threeNodes } from './nodes.js';

const SECRET = 'the-first-secret-of-this-test-0123';
const OTHER = 'the-second-secret-of-this-test-0123';

const listening = async (server: Server): Promise<number> => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
};

/** Forwards connections to a node's port, and records the bytes of both directions. */
const recordingProxy = async (url: string) => {
  let traffic = '';
  const port = await listening(
    createServer((client) => {
      const upstream = connect(Number(new URL(url).port), '127.0.0.1');
      for (const socket of [client, upstream])
        socket.on('data', (bytes: Buffer) => (traffic += bytes.toString('latin1'))).on('error', () => socket.destroy());
      client.pipe(upstream).pipe(client);
    }),
  );
  return { port, traffic: () => traffic };
};

const statusWith = (url: string, headers: Readonly<Record<string, string>>): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    get(url, { headers, agent: false }, (response) => resolve(response.destroy().statusCode)).on('error', reject);
  });

test('"synod secret" prints a new valid secret each time, and "synod token" needs one', async () => {
  const [first, second] = [(await runWith({}, 'secret')).out, (await runWith({}, 'secret')).out];
  expect(first).toMatch(/^[0-9a-f]{64}\n$/);
  expect(first).not.toBe(second);
  expect(await runWith({ SYNOD_SECRET: first }, 'token')).toMatchObject({ exit: 0, out: expect.stringMatching(/^synod-read-/) });
  expect(await runWith({}, 'token')).toMatchObject({ exit: 2, errors: expect.stringContaining('SYNOD_SECRET') });
  expect(await runWith({ SYNOD_SECRET: 'short' }, 'token')).toMatchObject({ exit: 2, errors: expect.stringContaining('too short') });
});

test("with the secret, a backup and a peer's status travel encrypted", async () => {
  const { url } = await threeNodes({ secret: SECRET });
  const { port, traffic } = await recordingProxy(url('a'));
  const file = join(await directory(), 'backup');
  const env = { SYNOD_SECRET: SECRET, SYNOD_TOKEN: 'an-unused-token', SYNOD_AT: `127.0.0.1:${port}` };
  expect(await runWith(env, 'backup', file)).toMatchObject({ exit: 0 });
  expect(readFileSync(file, 'latin1')).toContain('counters');
  const credentials = new Credentials(portAccessOf('operator', {}, env));
  const peer = { name: 'a', host: '127.0.0.1', port, text: 'a', credentials };
  expect(await fetchStatusText(peer, new AbortController().signal)).toContain('counters');
  expect(traffic().length).toBeGreaterThan(1000);
  expect(traffic()).not.toMatch(/counters|HTTP\/1|an-unused-token/);
});

test('a node accepts both secrets of a rotation, and both sides report another one without its value', async () => {
  const warnings: string[] = [];
  const log = logger({ debug() {}, info() {}, warn: (message) => void warnings.push(message), error() {} });
  const { at } = await threeNodes({ secret: SECRET, alternateSecret: OTHER }, { besides: () => [log] });
  for (const SYNOD_SECRET of [SECRET, OTHER])
    expect(await runWith({ SYNOD_SECRET }, 'backup', await directory(), '--at', at())).toMatchObject({ exit: 0 });
  expect(await runWith({}, 'backup', await directory(), '--at', at())).toMatchObject({
    exit: 1,
    errors: expect.stringContaining('SYNOD_SECRET'),
  });

  const stranger = { SYNOD_SECRET: `not-${SECRET}`, SYNOD_AT: at('a') };
  for (const command of [['status'], ['kubernetes', 'prepare', 'shop', '1']]) {
    const { exit, errors } = await runWith(stranger, ...command);
    expect([exit, errors]).toEqual([1, expect.stringContaining('rejected the secret')]);
    expect(errors).not.toContain(SECRET);
  }
  expect(warnings.filter((line) => line.includes('another secret'))).toHaveLength(1);
  expect(warnings.join()).not.toContain(SECRET);
});

test('a node that was left out of a rotation refuses the old secret and its read-only token', async () => {
  const options = { secret: SECRET, alternateSecret: OTHER as string | undefined };
  const folder = await directory();
  const storages = new Map(['a', 'b', 'c'].map((id) => [id, Object.assign(new MemoryStorage(), { [DATA_DIRECTORY]: join(folder, id) })]));
  for (const id of storages.keys()) mkdirSync(join(folder, id));
  const { at, url, node, start } = await threeNodes(options, { storage: (id) => storages.get(id)! });
  const authorization = `Bearer ${(await runWith({ SYNOD_SECRET: OTHER }, 'token')).out.trim()}`;
  const read = () => statusWith(`${url('c')}/status`, { host: 'other-site.example', authorization });
  expect(await read()).toBe(200);
  options.alternateSecret = undefined;
  for (const id of ['a', 'b'])
    await node(id)
      .stop()
      .then(() => start(id));
  await expect.poll(read).toBe(401);
  expect((await runWith({ SYNOD_SECRET: OTHER }, 'status', '--at', at('c'))).errors).toContain('rejected the secret');
  expect(await runWith({ SYNOD_SECRET: SECRET }, 'members', '--at', at('c'))).toMatchObject({ exit: 0 });
});

test('a command with a secret falls back to plain HTTP only on loopback or with SYNOD_INSECURE', async () => {
  const { url } = await threeNodes({ token: 'the-token-of-this-test' });
  const { port, traffic } = await recordingProxy(url('a'));
  const { lookup } = dns;
  const spy = vi
    .spyOn(dns, 'lookup')
    .mockImplementation(((_: string, ...rest: unknown[]) => Reflect.apply(lookup, dns, ['127.0.0.1', ...rest])) as never);
  onTestFinished(() => spy.mockRestore());
  const env = { SYNOD_SECRET: SECRET, SYNOD_TOKEN: 'the-token-of-this-test', SYNOD_AT: `remote.test:${port}` };
  expect(await runWith(env, 'members')).toMatchObject({ exit: 1, errors: expect.stringContaining('SYNOD_INSECURE=operator') });
  expect(traffic()).not.toContain('GET /');
  expect(await runWith({ ...env, SYNOD_INSECURE: 'operator' }, 'members')).toMatchObject({ exit: 0 });
  expect(await runWith(env, 'members', '--at', `127.0.0.1:${port}`)).toMatchObject({ exit: 0 });
  // Reading needs only the read-only token.
  expect(traffic()).toContain('Bearer synod-read-');
  expect(traffic()).not.toContain(env.SYNOD_TOKEN);
});

test('a command with a secret sends nothing to a server that presents a certificate', async () => {
  const { certificate: cert, key } = await (await authority()).issue('localhost', 'server');
  let received = '';
  const port = await listening(
    createTlsServer({ cert, key }, (socket) => socket.on('data', (text) => (received += text)).on('error', () => {})),
  );
  const { exit, errors } = await runWith({ SYNOD_SECRET: SECRET }, 'status', '--at', `127.0.0.1:${port}`);
  expect([exit, errors, received]).toEqual([3, expect.stringContaining('certificate'), '']);
});

test('a port on loopback answers only the probes for another host name, unless the request has the read-only token', async () => {
  const [open, closed] = [await threeNodes(), await threeNodes({ secret: SECRET })];
  const host = 'other-site.example:7300';
  const authorization = `Bearer ${(await runWith({ SYNOD_SECRET: SECRET }, 'token')).out.trim()}`;
  for (const path of ['/', '/status', '/events', '/live', '/hour', '/nodes', '/metrics'])
    expect([
      await statusWith(`${open.url('a')}${path}`, { host }),
      await statusWith(`${closed.url('a')}${path}`, { host }),
      await statusWith(`${closed.url('a')}${path}`, { host, authorization }),
    ]).toEqual([403, 401, 200]);
  expect(await statusWith(`${closed.url('a')}/livez`, { host })).toBe(200);
  expect(await statusWith(`${closed.url('a')}/backup`, { authorization })).toBe(401);
});

test('a node with a secret stops although connections are silent or in a handshake', async () => {
  const { node, url } = await threeNodes({ secret: SECRET });
  const sockets = [0, 1].map(() =>
    connect(Number(new URL(url('a')).port), '127.0.0.1')
      .on('error', () => {})
      .resume(),
  );
  sockets[0]!.write(Uint8Array.of(0x16));
  const closed = sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve)));
  expect((await fetch(`${url('a')}/livez`)).status).toBe(200);
  await node('a').stop();
  await Promise.all(closed);
});
