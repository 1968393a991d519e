import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { EMPTY } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';
import { Replica } from '../support/store.js';
import { transcript } from '../support/transcript.js';

describe('keys expire only by log time', () => {
  test('a tick removes a key at its deadline, without a write', () => {
    const replica = new Replica();
    replica.run('SET', 'k', 'v', 'PX', 500);
    expect(replica.machine.deadline()).toBe(replica.time + 500);
    replica.tick(replica.time + 499);
    expect(replica.ask('GET', 'k')).toBe('v');
    replica.tick(replica.time + 1);
    expect(replica.ask('GET', 'k')).toBeNull();
    expect(replica.ask('DBSIZE')).toBe(0);
    expect(replica.machine.deadline()).toBeUndefined();
  });

  test('a command at or after the deadline does not see the key, even without a tick', () => {
    const replica = new Replica();
    replica.run('SET', 'n', 41, 'EX', 1);
    replica.time += 1000;
    expect(replica.run('INCR', 'n')).toBe(1);
    expect(replica.run('TTL', 'n')).toBe(-1);
  });

  test('TTL, PTTL, EXPIRE, PEXPIRE and PERSIST', () => {
    const replica = transcript(`
      TTL k -> -2
      PTTL k -> -2
      EXPIRE k 10 -> 0
      SET k v -> OK
      TTL k -> -1
      PTTL k -> -1
      PERSIST k -> 0
      EXPIRE k 100 -> 1
      TTL k -> 100
      PEXPIRE k 1500 -> 1
      PTTL k -> 1500
      TTL k -> 2
      PERSIST k -> 1
      TTL k -> -1
      EXPIRE k 10 XX -> 0
      EXPIRE k 10 GT -> 0
      EXPIRE k 10 NX -> 1
      EXPIRE k 20 NX -> 0
      EXPIRE k 5 GT -> 0
      EXPIRE k 20 GT -> 1
      EXPIRE k 30 LT -> 0
      EXPIRE k 10 LT XX -> 1
      TTL k -> 10
      EXPIRE k 1 NX XX -> (error) ERR NX and XX, GT or LT options at the same time are not compatible
      EXPIRE k 1 GT LT -> (error) ERR GT and LT options at the same time are not compatible
      EXPIRE k 1 SOON -> (error) ERR Unsupported option SOON
      EXPIRE k soon -> (error) ERR value is not an integer or out of range
      EXPIRE k 9223372036854775807 -> (error) ERR invalid expire time in 'expire' command
      EXPIRE k -1 -> 1
      EXISTS k -> 0`);
    replica.run('SET', 'k', 'v', 'EX', 10);
    replica.time += 4000;
    expect(replica.run('PTTL', 'k')).toBe(6000);
  });

  test('EXPIREAT sets a Unix time and EXPIRETIME returns it, over the same range as in Redis', () => {
    transcript(`
      SET k v -> OK
      EXPIRETIME k -> -1
      EXPIREAT k 2000 -> 1
      EXPIRETIME k -> 2000
      PEXPIREAT k 2000001 GT -> 1
      PEXPIRETIME k -> 2000001
      PEXPIRETIME none -> -2
      SET k v PX 9007199254740993 -> OK
      EXPIRE k 9223370000000000 -> 1
      EXPIRE k 9223372036854775807 -> (error) ERR invalid expire time in 'expire' command
      EXISTS k -> 1
      EXPIRE k -9007199254740993 -> 1
      EXISTS k -> 0`);
  });

  test('SET drops the deadline, KEEPTTL, INCR and APPEND keep it', () => {
    transcript(`
      SET k 1 EX 100 -> OK
      INCR k -> 2
      APPEND k 0 -> 2
      SET k 5 KEEPTTL -> OK
      TTL k -> 100
      SET k 5 -> OK
      TTL k -> -1`);
  });

  test('EXAT and PXAT refer to log time, and a time in the past leaves no key', () => {
    const replica = new Replica();
    expect(replica.run('SET', 'k', 'v', 'EXAT', 1005)).toBe('OK');
    expect(replica.run('PTTL', 'k')).toBe(5000);
    expect(replica.run('SET', 'k', 'v', 'PXAT', 1_000_007)).toBe('OK');
    expect(replica.run('PTTL', 'k')).toBe(7);
    expect(replica.run('SET', 'k', 'v', 'PXAT', 999)).toBe('OK');
    expect(replica.run('EXISTS', 'k')).toBe(0);
  });

  test('keys that expire together are removed a thousand at a time in a deterministic order, and are invisible meanwhile', () => {
    const replicas = [new Replica(), new Replica()] as const;
    for (let i = 0; i < 2500; i++) replicas[0].run('SET', `k${i}`, i, 'PX', 100);
    for (let i = 2499; i >= 0; i--) replicas[1].run('SET', `k${i}`, i, 'PX', 100);
    for (const replica of replicas) replica.tick(replica.time + 100);
    expect(replicas[0].ask('DBSIZE')).toBe(1500);
    expect(replicas[0].digest).toBe(replicas[1].digest);
    expect(replicas[0].ask('SCAN', 0, 'COUNT', 5000)).toEqual(['0', []]);
    replicas[0].settle();
    expect(replicas[0].ask('DBSIZE')).toBe(0);
  });
});

test('absolute expiry times keep their wall-clock meaning after a wrong clock has put log time a day ahead', async () => {
  const store = new LocalClient();
  store.replica.time = Date.now() + 86_400_000;
  const client = await RawClient.to(await startServer({}, store));
  const soon = Math.floor(Date.now() / 1000) + 600;
  const commands = [
    `SET a v EXAT ${soon}`,
    `SET b v PX 5 PXAT ${soon}000`,
    `SET b v NX PXAT ${soon}000`,
    'MSET c v d v e v',
    `EXPIREAT c ${soon} NX`,
    `PEXPIREAT d ${soon}000`,
    `GETEX e EXAT ${soon}`,
    `MULTI\r\nSET f EXAT EXAT ${soon}\r\nEXEC`,
    `SET past v EXAT ${soon - 1200}`,
  ];
  client.send(`${commands.join('\r\n')}\r\n`);
  await client.expect('+OK\r\n-ERR syntax error\r\n+OK\r\n+OK\r\n:1\r\n:1\r\n$1\r\nv\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n+OK\r\n');
  client.send(`EXISTS a b c d e f past\r\nEXPIRETIME a\r\nPEXPIRETIME b\r\nEXPIRETIME none\r\n`);
  await client.expect(`:6\r\n:${soon}\r\n:${soon}000\r\n:-2\r\n`);
  store.replica.time += 601_000;
  client.send('TOUCH a b c d e f\r\nMSET g v\r\nEXISTS a b c d e f\r\n');
  await client.pass('+OK\r\n:0\r\n');
  // Log time is fetched once, not before each command.
  expect(store.sent.filter((sent) => sent === 'write TIME')).toHaveLength(1);
});

test('an absolute expiry time is refused while log time is unknown', async () => {
  const store = new LocalClient();
  store.replica.time = Date.now() + 86_400_000;
  const client = await RawClient.to(await startServer({}, store));
  const soon = Math.floor(Date.now() / 1000) + 600;
  store.before = (sent) => {
    if (sent === 'write TIME') throw new RefusedError('UNAVAILABLE', 'nobody leads');
  };
  client.send(`SET a v EXAT ${soon}\r\n`);
  await client.expect('-UNAVAILABLE this command needs the log time of the cluster, which is unavailable; nothing happened\r\n');
  store.before = () => {};
  client.send(`SET a v EXAT ${soon}\r\nEXISTS a\r\n`);
  await client.expect('+OK\r\n:1\r\n');
});

test('a command with an absolute expiry time does not overtake a write whose outcome is unknown', async () => {
  const store = new LocalClient();
  const client = await RawClient.to(await startServer({}, store));
  store.before = (sent) => {
    if (sent === 'write SET') throw new UnknownOutcomeError('no outcome in time', () => EMPTY);
  };
  client.send('SET a old\r\nEXPIREAT a 1\r\nMULTI\r\nEXPIREAT a 1\r\nEXEC\r\n');
  const refused = '-UNAVAILABLE the outcome of the command before it is unknown, so nothing happened\r\n';
  await client.expect(`-TIMEOUT no outcome in time\r\n${refused}+OK\r\n+QUEUED\r\n${refused}`);
});
