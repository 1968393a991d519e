import { OverloadedError, RefusedError, StoppedError, UnknownOutcomeError } from '@synod/core';
import { Redis } from 'ioredis';
import { EMPTY } from 'rxjs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { withUnavailableReason } from '../../../packages/core/src/consensus/stop-errors.js';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { backendOf, LocalClient } from '../support/local-client.js';
import { bulk, RawClient } from '../support/raw-client.js';

let store: LocalClient;
let server: RedisServer;
let port: number;
let redis: Redis;

beforeEach(async () => {
  store = new LocalClient();
  server = new RedisServer(backendOf(store));
  port = await server.listen({ host: '127.0.0.1', port: 0 });
  redis = new Redis({ port, host: '127.0.0.1', retryStrategy: null, lazyConnect: true });
  redis.on('error', () => {});
});

afterEach(async () => {
  redis.disconnect();
  await server.close();
});

describe('a real Redis client', () => {
  test('connects, writes, reads, counts and lists keys', async () => {
    await redis.connect();
    expect(await redis.set('greeting', 'hello')).toBe('OK');
    expect(await redis.get('greeting')).toBe('hello');
    expect(await redis.incrby('n', 5)).toBe(5);
    expect(await redis.mget('greeting', 'none', 'n')).toEqual(['hello', null, '5']);
    expect((await redis.keys('*')).sort()).toEqual(['greeting', 'n']);
    expect(await redis.dbsize()).toBe(2);
    expect(await redis.type('n')).toBe('string');
    expect(await redis.scan(0)).toEqual(['0', expect.arrayContaining(['n', 'greeting'])]);
    expect(await redis.quit()).toBe('OK');
  });

  test('gets back the bytes that it set', async () => {
    await redis.connect();
    const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, i) => i % 256));
    await redis.set(bytes.subarray(0, 256), bytes);
    expect((await redis.getBuffer(bytes.subarray(0, 256)))?.equals(bytes)).toBe(true);
  });

  test('receives the same error messages as from Redis', async () => {
    await redis.connect();
    await redis.set('s', 'text');
    await expect(redis.incr('s')).rejects.toThrow('ERR value is not an integer or out of range');
    await expect(redis.call('GET')).rejects.toThrow("ERR wrong number of arguments for 'get' command");
    await expect(redis.call('MSET', 'a')).rejects.toThrow("ERR wrong number of arguments for 'mset' command");
    await expect(redis.call('PFADD', 'list', 'x y')).rejects.toThrow("ERR unknown command 'PFADD', with args beginning with: 'list' 'x y'");
    await expect(redis.select(16)).rejects.toThrow('ERR DB index is out of range');
    expect(await redis.select(0)).toBe('OK');
  });

  test('runs a transaction as one command of the log', async () => {
    await redis.connect();
    store.sent.length = 0;
    const replies = await redis.multi().set('a', '1').incr('a').call('PING').get('a').exec();
    expect(replies).toEqual([
      [null, 'OK'],
      [null, 2],
      [null, 'PONG'],
      [null, '2'],
    ]);
    expect(store.sent).toEqual(['write (SET INCR GET)']);
  });

  test('runs a read-only transaction as a query', async () => {
    await redis.connect();
    store.sent.length = 0;
    expect(await redis.multi().get('a').exists('a').exec()).toEqual([
      [null, null],
      [null, 0],
    ]);
    expect(store.sent).toEqual(['read (GET EXISTS)']);
  });

  test('sees its node, the leader and the number of keys in INFO', async () => {
    await redis.connect();
    await redis.set('k', 'v', 'EX', 10);
    const info = await redis.info();
    expect(info).toContain('synod_node:a\r\nsynod_state:running\r\nsynod_role:leader\r\nsynod_leader:a\r\nsynod_ballot:3.a\r\n');
    expect(info).toContain('synod_may_vote:no\r\nsynod_may_not_vote_because:it has no acceptor\r\n');
    expect(info).toContain('db0:keys=1,expires=1');
    expect(info).toContain(`tcp_port:${port}`);
    expect(info).toMatch(/^used_cpu_user:\d+\.\d{6}\r$/m);
    expect(await redis.info('keyspace')).toBe('# Keyspace\r\ndb0:keys=1,expires=1,avg_ttl=0\r\n');
  });
});

describe('a pipeline', () => {
  test('takes effect and is answered in order; writes become one command of the log, together with small reads', async () => {
    const client = await RawClient.to(port);
    const commands = [
      ['SET', 'a', '1'],
      ['INCR', 'a'],
      ['GET', 'a'],
      ['MGET', 'a', 'b'],
      ['PING'],
      ['DEL', 'a'],
      ['APPEND', 'b', 'x'],
      ['GET', 'b'],
    ];
    client.send(commands.map((words) => bulk(...words)).join(''));
    await client.expect('+OK\r\n:2\r\n$1\r\n2\r\n*2\r\n$1\r\n2\r\n$-1\r\n+PONG\r\n:1\r\n:1\r\n$1\r\nx\r\n');
    expect(store.sent).toEqual(['write SET INCR GET MGET', 'write DEL APPEND GET']);
    client.socket.destroy();
  });

  test('that arrives while a write is in flight is batched after it, and another connection does not wait', async () => {
    let release = (): void => {};
    let arrived = (): void => {};
    const held = new Promise<void>((resolve) => {
      arrived = resolve;
    });
    store.before = (sent) => {
      if (sent !== 'write INCR') return undefined;
      arrived();
      return new Promise<void>((resolve) => {
        release = resolve;
      });
    };
    const slow = await RawClient.to(port);
    const other = await RawClient.to(port);
    slow.send(bulk('INCR', 'n'));
    await held;
    slow.send(bulk('SET', 'a', '1'));
    slow.send(bulk('SET', 'b', '2') + bulk('GET', 'n'));
    other.send(bulk('GET', 'n'));
    await other.expect('$-1\r\n');
    store.before = () => {};
    release();
    await slow.expect(':1\r\n+OK\r\n+OK\r\n$1\r\n1\r\n');
    expect(store.sent).toEqual(['write INCR', 'read GET', 'write SET SET GET']);
    slow.socket.destroy();
    other.socket.destroy();
  });

  test('of ten thousand commands from a real client is answered completely', async () => {
    await redis.connect();
    const pipeline = redis.pipeline();
    for (let i = 0; i < 10_000; i++) pipeline.set(`k${i}`, `v${i}`);
    for (let i = 0; i < 10_000; i++) pipeline.get(`k${i}`);
    const replies = (await pipeline.exec())!;
    expect(replies.slice(10_000).map(([, value]) => value)).toEqual(Array.from({ length: 10_000 }, (_, i) => `v${i}`));
    expect(store.sent.length).toBeLessThan(200);
  });
});

test('a pipeline whose replies are larger than one answer of the store is answered whole and in order', async () => {
  await redis.connect();
  const large = 'x'.repeat(3 << 20);
  const pipeline = redis.pipeline();
  for (let i = 0; i < 7; i++) pipeline.set(`k${i}`, `${i}${large}`);
  for (let i = 0; i < 7; i++) pipeline.getdel(`k${i}`);
  pipeline.dbsize();
  const replies = (await pipeline.exec())!.map(([, value]) => String(value).slice(0, 1));
  expect(replies.slice(7)).toEqual(['0', '1', '2', '3', '4', '5', '6', '0']);
});

describe('a failed call to the group', () => {
  test('is -TIMEOUT if it may have happened, and refuses the commands queued after it', async () => {
    store.before = (sent) => {
      if (sent.startsWith('write')) throw new UnknownOutcomeError('no outcome in time; it may have happened', () => EMPTY);
    };
    const client = await RawClient.to(port);
    client.send(bulk('SET', 'a', '1') + bulk('GET', 'a') + bulk('PING'));
    await client.expect(
      '-TIMEOUT no outcome in time; it may have happened\r\n' +
        '-UNAVAILABLE the outcome of the command before it is unknown, so nothing happened\r\n+PONG\r\n',
    );
    store.before = () => {};
    client.send(bulk('SET', 'a', '1'));
    await client.expect('+OK\r\n');
    client.socket.destroy();
  });

  test('is -UNAVAILABLE if nothing happened, or -MISCONF if the disks are full', async () => {
    await redis.connect();
    store.before = () => {
      throw new OverloadedError('the queue is full');
    };
    await expect(redis.set('a', '1')).rejects.toThrow(/^UNAVAILABLE the queue is full; nothing was sent, try again later$/);
    store.before = (sent) => {
      if (sent.startsWith('write')) throw new RefusedError('NO_ROOM', 'the disks of a, b are nearly full');
    };
    await expect(redis.set('a', '1')).rejects.toThrow(/^MISCONF the disks of a, b are nearly full$/);
    expect(await redis.get('a')).toBeNull();
    store.before = () => {
      throw new RefusedError('UNAVAILABLE', `${withUnavailableReason('no leader', { obstacle: () => 'c is away' })}; nothing happened`);
    };
    // The reply omits the advice to pass a longer deadline, which a Redis client cannot do.
    await expect(redis.set('a', '1')).rejects.toThrow(/^UNAVAILABLE no leader \(c is away\); nothing happened$/);
    store.before = () => {
      throw new StoppedError('STOPPED', 'the node is stopping');
    };
    await expect(redis.get('a')).rejects.toThrow(/^UNAVAILABLE the node is stopping$/);
    await expect(redis.keys('*')).rejects.toThrow('UNAVAILABLE');
    expect(await redis.ping()).toBe('PONG');
    expect(await redis.info('synod')).toContain('synod_node:a');
  });
});

describe('MULTI', () => {
  test('answers QUEUED, and EXEC does nothing after a command that cannot be queued', async () => {
    const client = await RawClient.to(port);
    client.send('MULTI\r\nSET a 1\r\nGET\r\nSET b 2\r\nEXEC\r\nGET a\r\n');
    await client.expect(
      "+OK\r\n+QUEUED\r\n-ERR wrong number of arguments for 'get' command\r\n+QUEUED\r\n" +
        '-EXECABORT Transaction discarded because of previous errors.\r\n$-1\r\n',
    );
    client.send('MULTI\r\nSET a 1\r\nCLIENT SETNAME\r\nEXEC\r\nGET a\r\n');
    await client.expect(
      "+OK\r\n+QUEUED\r\n-ERR wrong number of arguments for 'client|setname' command\r\n" +
        '-EXECABORT Transaction discarded because of previous errors.\r\n$-1\r\n',
    );
    client.send('MULTI\r\nNONSENSE\r\nEXEC\r\n');
    await client.expect(
      "+OK\r\n-ERR unknown command 'NONSENSE', with args beginning with: \r\n-EXECABORT Transaction discarded because of previous errors.\r\n",
    );
    client.send('MULTI\r\nMULTI\r\nWATCH a\r\nSET a 1\r\nDISCARD\r\nEXEC\r\nDISCARD\r\nGET a\r\nMULTI\r\nEXEC\r\n');
    await client.expect(
      '+OK\r\n-ERR MULTI calls can not be nested\r\n-ERR WATCH inside MULTI is not allowed\r\n+QUEUED\r\n+OK\r\n' +
        '-ERR EXEC without MULTI\r\n-ERR DISCARD without MULTI\r\n$-1\r\n+OK\r\n*0\r\n',
    );
    client.socket.destroy();
  });
});
