import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { EMPTY } from 'rxjs';
import { beforeEach, describe, expect, test } from 'vitest';
import { LIMITS } from '../../../packages/redis-store/src/server/limits.js';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { backendOf, LocalClient } from '../support/local-client.js';
import { bulk, RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

let store: LocalClient;
let port: number;

beforeEach(async () => {
  store = new LocalClient();
  port = await startServer({}, store);
});

describe('the server', () => {
  test('accepts inline commands, one byte at a time', async () => {
    const client = await RawClient.to(port);
    for (const char of 'SET k v\r\n\r\n  get   k \r\n') client.send(char);
    await client.expect('+OK\r\n$1\r\nv\r\n');
    for (const char of bulk('ECHO', 'a\r\nb')) client.send(char);
    await client.expect('$4\r\na\r\nb\r\n');
    client.socket.destroy();
  });

  test('answers every command before QUIT or the end of the stream, and then closes', async () => {
    const quitter = await RawClient.to(port);
    quitter.send('SET a 1\r\nQUIT\r\nSET a 2\r\n');
    expect(await quitter.rest()).toBe('+OK\r\n+OK\r\n');
    const leaver = await RawClient.to(port);
    leaver.socket.end('GET a\r\n');
    expect(await leaver.rest()).toBe('$1\r\n1\r\n');
  });

  test.each([
    ['*1\r\n+PING\r\n', "expected '$', got '+'"],
    ['*99999999\r\n', 'invalid multibulk length'],
    ['*1x\r\n', 'invalid multibulk length'],
    ['*1\r\n$-1\r\n', 'invalid bulk length'],
    [`*2\r\n$3\r\nGET\r\n$${LIMITS.commandBytes}\r\n`, 'invalid bulk length'],
    ['x'.repeat(LIMITS.inlineBytes + 1), 'too big inline request'],
  ])('reports a protocol error after the earlier replies, and closes: %j', async (nonsense, message) => {
    const client = await RawClient.to(port);
    client.send(`PING\r\n${nonsense}`);
    const rest = await client.rest();
    expect(rest).toContain(`+PONG\r\n-ERR Protocol error: ${message}`);
  });

  test('stops reading from a client whose commands are queued, and resumes when they are done', async () => {
    let release = (): void => {};
    store.before = (sent) =>
      sent.startsWith('read')
        ? undefined
        : new Promise<void>((resolve) => {
            release = resolve;
          });
    const client = await RawClient.to(port);
    const command = bulk('SET', 'k', 'v'.repeat(10_000));
    const count = 5_000;
    let flushed = false;
    client.socket.write(command.repeat(count), 'latin1', () => {
      flushed = true;
    });
    // Reads on another connection take many event-loop turns, in which the server could have read 50 MB.
    const other = await RawClient.to(port);
    for (let i = 0; i < 200; i++) {
      other.send(bulk('GET', 'x'));
      await other.expect('$-1\r\n');
    }
    expect(flushed).toBe(false);
    store.before = () => {};
    release();
    await client.expect('+OK\r\n'.repeat(count));
    client.socket.destroy();
    other.socket.destroy();
  });

  test('stops a pipeline at a refused write, but not at a refused read, and serves the commands that are sent afterwards', async () => {
    const client = await RawClient.to(port);
    store.before = (sent) => {
      if (sent === 'read STRLEN' || sent === 'write INCR')
        throw Object.assign(new RefusedError('UNAVAILABLE', 'too late'), { isShed: true });
    };
    // Each PING ends a batch.
    client.send('STRLEN k\r\nPING\r\nSET k 7\r\nPING\r\nINCR k\r\nPING\r\nAPPEND k 9\r\nMULTI\r\nDEL k\r\nEXEC\r\n');
    const [refused, stopped] = ['-UNAVAILABLE too late\r\n', '-UNAVAILABLE a write before it was refused, so nothing happened\r\n'];
    await client.expect(`${refused}+PONG\r\n+OK\r\n+PONG\r\n${refused}+PONG\r\n${stopped}+OK\r\n+QUEUED\r\n${stopped}`);
    client.send('GET k\r\n');
    await client.expect('$1\r\n7\r\n');
    client.socket.destroy();
  });

  test.each([
    ['one with an unknown outcome', new UnknownOutcomeError('no outcome in time', () => EMPTY), ['-TIMEOUT', '-UNAVAILABLE', '']],
    ['a refused write', Object.assign(new RefusedError('UNAVAILABLE', 'too late'), { isShed: true }), ['-UNAVAILABLE', '']],
  ])('runs no command pipelined after %s, even if it was not read yet', async (_, error, expected) => {
    const client = await RawClient.to(port);
    let isFirst = true;
    store.before = async () => {
      if (!isFirst) return;
      isFirst = false;
      // Send until the server stops reading.
      await expect.poll(() => client.socket.writableLength).toBeGreaterThan(0);
      throw error;
    };
    client.send(`INCR first\r\n${'APPEND k 0123456789\r\n'.repeat(300_000)}`);
    const replies = (await client.rest()).split('\r\n').map((reply) => reply.split(' ')[0]);
    expect([...new Set(replies)]).toEqual(expected);
    expect(store.sent).toHaveLength(1);
  });

  test('answers commands in flight before it closes', async () => {
    const server = new RedisServer(backendOf(store));
    const at = await server.listen({ host: '127.0.0.1', port: 0 });
    const [client, idle] = [await RawClient.to(at), await RawClient.to(at)];
    idle.send('PING\r\n');
    await idle.expect('+PONG\r\n');
    let closed: Promise<void> | undefined;
    store.before = () => {
      closed = server.close();
      return idle.closed;
    };
    client.send('INCR k\r\n');
    expect(await client.rest()).toBe(':1\r\n');
    await closed;
  });

  test('refuses clients beyond its limit with an error', async () => {
    const small = await startServer({ maxclients: 2 });
    const clients = [await RawClient.to(small), await RawClient.to(small)];
    // A reply shows that the last connection was accepted.
    for (const client of clients) client.send('PING\r\n');
    for (const client of clients) await client.expect('+PONG\r\n');
    const late = await RawClient.to(small);
    expect(await late.rest()).toBe('-ERR max number of clients reached\r\n');
    for (const client of clients) client.socket.destroy();
  });

  test('reports that a port is in use', async () => {
    await expect(new RedisServer(backendOf(store)).listen({ host: '127.0.0.1', port })).rejects.toThrow('EADDRINUSE');
  });
});

test('a script that fails on an oversized reply reports that its earlier writes remain', async () => {
  const client = await RawClient.to(port);
  client.send(`SETRANGE large 3000000 x\r\nEVAL "redis.call('SET', 'a', 1) return redis.call('MGET', 'large', 'large')" 0\r\nGET a\r\n`);
  await client.expect(
    ':3000001\r\n-ERR reply too large: the script requested more than 4 MiB with one command. Its earlier writes are not rolled back.',
  );
  await client.pass('\r\n$1\r\n1\r\n');
  expect(client.socket.destroyed).toBe(false);
});
