import { RefusedError } from '@synod/core';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import type { Call } from '../../../packages/redis-store/src/store/request-types.js';
import { CHECK_KEYS, WATCH_KEYS } from '../../../packages/redis-store/src/store/watch-commands.js';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';
import { call, plain, Replica } from '../support/store.js';

/** Runs WATCH, other commands, and an EXEC with one INCR, and returns the outcome. */
class Watcher {
  #versions: readonly unknown[];

  constructor(
    readonly replica: Replica,
    readonly keys: readonly string[],
  ) {
    const [versions] = replica.runAll({ command: WATCH_KEYS, args: keys });
    this.#versions = versions as readonly unknown[];
  }

  exec(at = this.replica): unknown {
    const check: Call = { command: CHECK_KEYS, args: this.keys.flatMap((key, i) => [key, String(this.#versions[i])]) };
    return plain(at.runAll({ transaction: [check, call('INCR', 'done')] })[0]!);
  }
}

const copyOf = (replica: Replica): Replica => {
  const copy = new Replica(replica.index);
  copy.time = replica.time;
  copy.machine.restore(replica.machine.snapshot());
  return copy;
};

test('EXEC does nothing if a watched key was written, deleted or has expired, and otherwise runs all commands', () => {
  const replica = new Replica();
  const changes: readonly (readonly [string, ...(string | number)[]])[] = [
    ['SET', 'k', 'v'],
    ['SET', 'k', 'v'],
    ['DEL', 'k'],
    ['HSET', 'k', 'f', 'v'],
    ['HSET', 'k', 'f', 'w'],
    ['PEXPIRE', 'k', 10],
    ['FLUSHALL'],
    ['RENAME', 'other', 'k'],
    ['EVAL', "redis.call('SET', 'k', 1)", 0],
  ];
  for (const change of changes) {
    replica.run('SET', 'other', 'x');
    const watcher = new Watcher(replica, ['other2', 'k']);
    replica.run(...change);
    expect([change, watcher.exec()]).toEqual([change, null]);
  }
  expect(replica.ask('EXISTS', 'done')).toBe(0);
  const unharmed = new Watcher(replica, ['k', 'none']);
  for (const [name, key] of [
    ['INCR', 'counter'],
    ['DEL', 'none'],
    ['GET', 'k'],
    ['PTTL', 'k'],
  ] as const)
    replica.run(name, key);
  expect(unharmed.exec()).toEqual([1]);

  replica.run('SET', 'short', 'v', 'PX', 100);
  const [present, absent] = [new Watcher(replica, ['short']), new Watcher(replica, ['none'])];
  replica.time += 100;
  expect([present.exec(), absent.exec(), new Watcher(replica, ['short']).exec()]).toEqual([null, [2], [3]]);
});

test('a replica restored from a snapshot reaches the same verdict', () => {
  const replica = new Replica();
  replica.run('SET', 'a', 1);
  const [kept, changed] = [new Watcher(replica, ['a', 'none']), new Watcher(replica, ['b'])];
  const copy = copyOf(replica);
  for (const each of [replica, copy]) each.run('SET', 'b', 1);
  const later = [new Watcher(replica, ['b']), new Watcher(copy, ['b'])] as const;
  expect([kept.exec(), kept.exec(copy), changed.exec(), changed.exec(copy)]).toEqual([[1], [1], null, null]);
  expect([later[0].exec(copy), later[1].exec(replica)]).toEqual([[2], [2]]);
});

test('a watch expires after five minutes, after which old nodes can read the snapshot', () => {
  const replica = new Replica();
  const watcher = new Watcher(replica, ['a']);
  const magic = (): string => Buffer.from([...replica.machine.snapshot()][0]!).toString('latin1', 0, 4);
  expect(magic()).toBe('SKV2');
  replica.tick(replica.time + 300_000);
  expect([watcher.exec(), magic()]).toEqual([null, 'SKV1']);
});

test('if clients at two nodes watch one key, only the first EXEC succeeds', async () => {
  const store = new LocalClient();
  const clients = [new Redis({ port: await startServer({}, store) }), new Redis({ port: await startServer({}, store) })] as const;
  onTestFinished(() => {
    for (const client of clients) client.disconnect();
  });
  const add = async (client: Redis): Promise<unknown> => {
    const value = Number((await client.get('n')) ?? 0);
    return client
      .multi()
      .set('n', value + 1)
      .exec();
  };
  for (const client of clients) await client.watch('n', 'm');
  expect([await add(clients[0]), await add(clients[1])]).toEqual([[[null, 'OK']], null]);
  await clients[0].watch('n');
  await clients[1].incr('n');
  await clients[0].unwatch();
  expect([await add(clients[0]), await clients[0].get('n')]).toEqual([[[null, 'OK']], '3']);
  await clients[0].watch('n');
  await clients[1].incr('n');
  expect(await clients[0].multi().ping().exec()).toBeNull();
});

test('EXEC does nothing if a WATCH in the same pipeline has failed', async () => {
  const store = new LocalClient();
  store.before = (sent) => {
    if (sent === 'write WATCH') throw new RefusedError('UNAVAILABLE', 'nobody leads');
  };
  const client = await RawClient.to(await startServer({}, store));
  client.send('WATCH k\r\nMULTI\r\nSET k v\r\nEXEC\r\nMULTI\r\nGET k\r\nEXEC\r\n');
  await client.expect('-UNAVAILABLE nobody leads\r\n+OK\r\n+QUEUED\r\n*-1\r\n+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n');
  // The client that reads the error need not send UNWATCH, because a pool may pass the connection to another user.
  client.send('WATCH k\r\n');
  await client.expect('-UNAVAILABLE nobody leads\r\n');
  client.send('MULTI\r\nGET k\r\nEXEC\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n');
  client.socket.destroy();
});

test('a WATCH that is refused under overload stops its pipeline, which would otherwise skip the transaction', async () => {
  const store = new LocalClient();
  store.before = (sent) => {
    if (sent === 'write WATCH') throw Object.assign(new RefusedError('UNAVAILABLE', 'too late'), { isShed: true });
  };
  const client = await RawClient.to(await startServer({}, store));
  client.send('WATCH k\r\nMULTI\r\nSET k v\r\nEXEC\r\nSET done 1\r\n');
  await client.expect('-UNAVAILABLE too late\r\n+OK\r\n+QUEUED\r\n*-1\r\n-UNAVAILABLE a write before it was refused');
  client.socket.destroy();
});
