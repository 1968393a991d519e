import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, connect } from 'node:tls';
import { CERTIFICATES } from '@synod/core';
import { Container } from 'inversify';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { effectiveMaxClients } from '../../packages/redis-store/src/server/connection-limits.js';
import { RedisServer } from '../../packages/redis-store/src/server/redis-server.js';
import type { ServerSettings } from '../../packages/redis-store/src/server/settings.js';
import { serverSettingsOf } from '../../packages/redis-store/src/settings-from-config.js';
import { authority } from '../support/certificates.js';
import { backendOf, LocalClient } from './support/local-client.js';
import { RawClient } from './support/raw-client.js';
import { startServer } from './support/server.js';

/** Returns the server settings for the `redis` key of a configuration, with `files` in its directory. */
const settingsFrom = (redis: object, files: Readonly<Record<string, string>> = {}): ServerSettings => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-settings-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const nodes = [{ id: 'a', address: 'tcp://127.0.0.1:7101', redis: '127.0.0.1:7001' }];
  return serverSettingsOf(parseConfig({ cluster: 'demo', transport: 'zmq', data: 'data', redis, nodes }, 'kv.json', directory));
};

/** Resolves with the reply to PING over TLS, or with the connection error. */
const pingBy = (port: number, options: ConnectionOptions): Promise<string> =>
  new Promise((resolve) => {
    const socket = connect({ port, host: '127.0.0.1', ...options }, () => socket.write('PING\r\n'));
    socket.on('data', (reply) => {
      resolve(String(reply));
      socket.destroy();
    });
    socket.on('error', ({ message }) => resolve(message));
    socket.on('close', () => resolve('closed'));
  });

test('the port needs no password unless one is configured', () => {
  expect(settingsFrom({})).toEqual({ users: {}, timeout: 0, maxclients: 1000 });
  expect(settingsFrom({ requirepass: 'x', users: { shop: 'y' }, timeout: 60, maxclients: 5 })).toEqual({
    users: { shop: 'y', default: 'x' },
    timeout: 60,
    maxclients: 5,
  });
});

test('a PEM file may have a byte order mark, and a key given in place of its path is not printed', async () => {
  const { certificate, key } = await (await authority()).issue('a', 'both');
  const tls = { cert: 'cert.pem', key: 'key.pem' };
  expect(settingsFrom({ tls }, { 'cert.pem': `\ufeff${certificate}`, 'key.pem': `\ufeff${key}` }).tls?.current().cert).toEqual(
    Buffer.from(certificate),
  );
  expect(() => settingsFrom({ tls: { ...tls, key } })).toThrow(/key: found the text of a PEM file; expected the path of a PEM file$/);
});

test.each([
  [{ requirepass: 7 }, 'redis.requirepass: found something else (number); expected a password of at least one character'],
  [{ users: { a: ['secret'] } }, 'redis.users.a: found something else (object); expected a password of at least one character'],
  [{ requirepass: 'x', users: { default: 'y' } }, 'redis.requirepass: found with redis.users.default, which is the same user'],
  [{ timeout: -1 }, 'redis.timeout: found -1; expected a whole number of seconds'],
  [{ password: 'x' }, 'redis.password: unknown key; did you mean "redis": { "requirepass": … } beside "nodes"? expected an object'],
  [{ tls: { cert: 'cert.pem' } }, 'redis.tls.key: found nothing; expected the path of a PEM file'],
  [{ tls: { cert: 'none.pem', key: 'none.pem' } }, 'none.pem", which cannot be read: ENOENT'],
  [{ tls: { cert: 'cert.pem', key: 'cert.pem' } }, 'redis.tls: found files that are not a certificate and its key'],
])('an invalid setting is refused by its key, without printing a password: %j', (redis, problem) => {
  expect(() => settingsFrom(redis, { 'cert.pem': 'no certificate' })).toThrow(problem);
});

test('maxclients is lowered to leave file descriptors for the log and the peers', () => {
  expect(effectiveMaxClients(1_000, Number.POSITIVE_INFINITY)).toEqual({ maxclients: 1_000 });
  expect(effectiveMaxClients(1_000, 1_024)).toEqual({
    maxclients: 746,
    why: '746 instead of 1000, since this process may open only 1024 files. Raise the limit with "ulimit -n"',
  });
  expect([effectiveMaxClients(1_000, 256).maxclients, effectiveMaxClients(100, 256).maxclients]).toEqual([128, 100]);
});

test('with a certificate the port accepts only TLS, and with a CA only clients that have a certificate from it', async () => {
  const [own, other] = await Promise.all([authority(), authority()]);
  const [server, client, stranger] = await Promise.all([
    own.issue('kv', 'server'),
    own.issue('shop', 'client'),
    other.issue('x', 'client'),
  ]);
  const files = { 'cert.pem': server.certificate, 'key.pem': server.key, 'ca.pem': own.certificate };
  const tls = { cert: 'cert.pem', key: 'key.pem' };
  const open = await startServer(settingsFrom({ tls }, files));
  const closed = await startServer(settingsFrom({ tls: { ...tls, ca: 'ca.pem' } }, files));
  const ca = own.certificate;
  expect(await pingBy(open, { ca })).toBe('+PONG\r\n');
  const plaintext = await RawClient.to(open);
  plaintext.socket.on('error', () => {});
  plaintext.send('PING\r\n');
  expect(await plaintext.rest()).not.toContain('PONG');
  expect(await pingBy(open, { ca: other.certificate })).toMatch(/certificate/);
  expect(await pingBy(closed, { ca, cert: client.certificate, key: client.key })).toBe('+PONG\r\n');
  for (const show of [{}, { cert: stranger.certificate, key: stranger.key }])
    expect(await pingBy(closed, { ca, ...show })).not.toContain('PONG');
});

test('new clients get a renewed certificate, and unusable files are reported once and ignored', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-settings-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const tls = { cert: join(directory, 'cert.pem'), key: join(directory, 'key.pem'), ca: join(directory, 'ca.pem') };
  const issue = async () => {
    const own = await authority();
    const [server, client] = await Promise.all([own.issue('kv', 'server'), own.issue('shop', 'client')]);
    const files = { cert: server.certificate, key: server.key, ca: own.certificate };
    return { files, client: { ca: own.certificate, cert: client.certificate, key: client.key } };
  };
  const install = (files: Partial<typeof tls>): void => {
    for (const [field, text] of Object.entries(files)) writeFileSync(tls[field as keyof typeof tls], text);
  };
  const [old, renewed] = await Promise.all([issue(), issue()]);
  install(old.files);
  const reasons: string[] = [];
  const settings = serverSettingsOf({ file: 'kv.json', redis: { tls } }, (reason) => reasons.push(reason));
  const container = new Container();
  container.load(settings.tls!.monitoringPart());
  const monitored = container.get(CERTIFICATES);
  const port = await startServer(settings);

  for (const [files, reason] of [
    [{ cert: renewed.files.cert }, 'do not match'],
    [{ cert: '' }, 'it is empty'],
    [{ cert: 'truncated' }, 'not a certificate and its key'],
    [{ ...renewed.files, ca: 'truncated' }, 'redis.tls.ca: found a file without a certificate'],
  ] as const) {
    install(files);
    expect(await pingBy(port, old.client)).toBe('+PONG\r\n');
    expect(monitored()[0]).toMatchObject({ name: 'redis.tls.cert', notReplaced: expect.stringContaining(reason) });
    expect(reasons.splice(0)).toEqual([expect.stringContaining(reason)]);
  }

  install(renewed.files);
  expect(await pingBy(port, renewed.client)).toBe('+PONG\r\n');
  expect(await pingBy(port, { ...old.client, ca: renewed.client.ca })).not.toContain('PONG');
  expect(await pingBy(port, { ca: renewed.client.ca })).not.toContain('PONG');
  expect(monitored()[0]).not.toHaveProperty('notReplaced');
});

test('a connection still in its TLS handshake is dropped immediately when the server closes', async () => {
  const own = await authority();
  const { certificate, key } = await own.issue('kv', 'server');
  const tls = settingsFrom({ tls: { cert: 'cert.pem', key: 'key.pem' } }, { 'cert.pem': certificate, 'key.pem': key });
  const server = new RedisServer(backendOf(new LocalClient()), tls);
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  const socket = createConnection(port, '127.0.0.1');
  await once(socket, 'connect');
  // The server accepts connections in order.
  expect(await pingBy(port, { ca: own.certificate })).toBe('+PONG\r\n');
  // The grace period for commands in flight never ends, so the server must close without it.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const closed = server.close();
  expect(await pingBy(port, { ca: own.certificate, socket })).not.toContain('PONG');
  await closed;
});
