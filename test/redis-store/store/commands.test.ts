import { describe, expect, test } from 'vitest';
import { call, plain, Replica } from '../support/store.js';
import { transcript } from '../support/transcript.js';

describe('string commands reply as in Redis', () => {
  test('SET and GET, with every option', () => {
    transcript(`
      GET k -> nil
      SET k v -> OK
      GET k -> v
      SET k w GET -> v
      SET new w GET -> nil
      SET k x NX -> nil
      SET k x nx get -> w
      SET other x NX -> OK
      SET absent x XX -> nil
      SET absent x XX GET -> nil
      SET k y XX -> OK
      SET k "" -> OK
      STRLEN k -> 0
      SET k v NX XX -> (error) ERR syntax error
      SET k v EX 10 PX 10 -> (error) ERR syntax error
      SET k v EX 10 KEEPTTL -> (error) ERR syntax error
      SET k v KEEPTTL EX 10 -> (error) ERR syntax error
      SET k v EX -> (error) ERR syntax error
      SET k v NONSENSE -> (error) ERR syntax error
      SET k v EX ten -> (error) ERR value is not an integer or out of range
      SET k v EX 0 -> (error) ERR invalid expire time in 'set' command
      SET k v PX -5 -> (error) ERR invalid expire time in 'set' command
      SET k v EX 9223372036854775807 -> (error) ERR invalid expire time in 'set' command
      GET k -> ""`);
  });

  test('GETDEL, MGET, MSET, DEL, EXISTS, TYPE and DBSIZE', () => {
    transcript(`
      MSET a 1 b 2 a 3 -> OK
      MGET a b c -> ["3","2",null]
      EXISTS a a c b -> 3
      TYPE a -> string
      TYPE c -> none
      DBSIZE -> 2
      GETDEL a -> 3
      GETDEL a -> nil
      DEL a b b -> 1
      DBSIZE -> 0`);
  });

  test('APPEND and STRLEN', () => {
    transcript(`
      STRLEN k -> 0
      APPEND k Hello -> 5
      APPEND k "" -> 5
      APPEND k World -> 10
      GET k -> HelloWorld
      STRLEN k -> 10`);
  });

  test('INCR, DECR and their variants use 64 bits, and refuse non-integers', () => {
    transcript(`
      INCR n -> 1
      INCRBY n 41 -> 42
      DECR n -> 41
      DECRBY n -9 -> 50
      SET n 9007199254740991 -> OK
      INCR n -> 9007199254740992
      INCR n -> 9007199254740993
      DECRBY n 9007199254740993 -> 0
      SET n 9223372036854775806 -> OK
      INCR n -> 9223372036854775807
      INCR n -> (error) ERR increment or decrement would overflow
      GET n -> 9223372036854775807
      DECRBY n -9223372036854775808 -> (error) ERR decrement would overflow
      INCRBY n -9223372036854775808 -> -1
      INCRBY n -9223372036854775807 -> -9223372036854775808
      DECR n -> (error) ERR increment or decrement would overflow
      INCRBY n 9223372036854775808 -> (error) ERR value is not an integer or out of range
      SET n 007 -> OK
      INCR n -> (error) ERR value is not an integer or out of range
      SET n -0 -> OK
      INCR n -> (error) ERR value is not an integer or out of range
      SET n 1.5 -> OK
      INCRBY n 1 -> (error) ERR value is not an integer or out of range
      INCRBY absent 1e3 -> (error) ERR value is not an integer or out of range
      EXISTS absent -> 0
      SET n -12 -> OK
      INCR n -> -11`);
  });

  test('SETEX, PSETEX, SETNX, MSETNX, GETSET and GETEX', () => {
    transcript(`
      SETEX k 100 v -> OK
      TTL k -> 100
      PSETEX k 0 v -> (error) ERR invalid expire time in 'psetex' command
      SETEX k ten v -> (error) ERR value is not an integer or out of range
      SETNX k w -> 0
      SETNX l w -> 1
      MSETNX m 1 l 2 -> 0
      EXISTS m -> 0
      MSETNX m 1 n 2 -> 1
      GETSET k w -> v
      TTL k -> -1
      GETEX k EX 100 -> w
      GETEX k -> w
      TTL k -> 100
      GETEX k PERSIST -> w
      TTL k -> -1
      GETEX k PERSIST EX 10 -> (error) ERR syntax error
      GETEX k PXAT 1 -> w
      EXISTS k -> 0
      GETEX k EX x -> nil`);
  });

  test('SET NX acquires a lock, and DELEX or SET with IFEQ releases it only for its owner', () => {
    transcript(`
      SET lock me NX PX 10000 -> OK
      DELEX lock IFEQ you -> 0
      SET lock you IFEQ him -> nil
      SET lock you IFEQ me KEEPTTL -> OK
      PTTL lock -> 10000
      DELEX lock IFNE you -> 0
      DELEX lock IFEQ you -> 1
      DELEX lock IFEQ you -> 0
      SET lock me IFEQ you -> nil
      SET lock me IFNE you GET -> nil
      GET lock -> me
      SET lock me IFEQ me NX -> (error) ERR syntax error
      DELEX lock SOON you -> (error) ERR syntax error
      DELEX lock -> 1`);
  });

  test('GETRANGE and SETRANGE count from either end', () => {
    transcript(`
      SET k hello -> OK
      GETRANGE k 1 -2 -> ell
      GETRANGE k -100 1 -> he
      GETRANGE k 3 1 -> ""
      SUBSTR k 4 9 -> o
      SETRANGE k 1 ipp -> 5
      GET k -> hippo
      SETRANGE new 0 "" -> 0
      EXISTS new -> 0
      SETRANGE k -1 x -> (error) ERR offset is out of range
      SETRANGE k 4194304 x -> (error) ERR string exceeds maximum allowed size (proto-max-bulk-len)`);
    const replica = new Replica();
    replica.run('SETRANGE', 'k', 2, 'x');
    expect(replica.run('GET', 'k')).toBe('\0\0x');
  });

  test('INCRBYFLOAT counts exact decimals', () => {
    transcript(`
      INCRBYFLOAT n 0.1 -> 0.1
      INCRBYFLOAT n 0.2 -> 0.3
      INCRBYFLOAT n 1000 -> 1000.3
      INCRBYFLOAT n -1.0003e3 -> 0
      INCRBYFLOAT n -0.00000000000000001 -> -0.00000000000000001
      INCRBYFLOAT n 1e999 -> (error) ERR value is not a valid float
      INCRBYFLOAT n ten -> (error) ERR value is not a valid float
      INCRBYFLOAT n -inf -> (error) ERR increment would produce NaN or Infinity`);
  });

  test('RENAME, RENAMENX and COPY preserve the expiry time', () => {
    transcript(`
      RENAME a b -> (error) ERR no such key
      SET a 1 EX 100 -> OK
      RENAME a a -> OK
      RENAME a b -> OK
      MGET a b -> [null,"1"]
      TTL b -> 100
      SET c 2 -> OK
      RENAMENX b c -> 0
      COPY b c -> 0
      COPY b c REPLACE -> 1
      TTL c -> 100
      COPY b b -> (error) ERR source and destination objects are the same
      COPY b b DB 3 -> 1
      COPY b b DB 16 -> (error) ERR DB index is out of range`);
  });

  test('KEYS, RANDOMKEY, TIME and OBJECT', () => {
    const replica = transcript(`
      RANDOMKEY -> nil
      MSET one 1 two 2 -> OK
      KEYS t* -> ["two"]
      TIME -> ["1000","0"]
      OBJECT ENCODING one -> int
      OBJECT IDLETIME none -> nil
      OBJECT ENCODING -> (error) ERR wrong number of arguments for 'object|encoding' command`);
    const picked = new Set(Array.from({ length: 100 }, () => replica.ask('RANDOMKEY')));
    expect([...picked].sort()).toEqual(['one', 'two']);
  });

  test('a value may not grow beyond its limit', () => {
    const replica = new Replica();
    const most = 'x'.repeat(4 << 20);
    expect(replica.run('SET', 'k', `${most}x`)).toMatch(/^\(error\) ERR string exceeds maximum allowed size/);
    expect(replica.run('SET', 'k', most)).toBe('OK');
    expect(replica.run('APPEND', 'k', 'x')).toMatch(/^\(error\) ERR string exceeds maximum allowed size/);
  });

  test('a batch stops after oversized replies and skips the rest; a transaction continues without those replies', () => {
    const replica = new Replica();
    const large = 'x'.repeat(3 << 20);
    for (const key of ['a', 'b', 'c']) replica.run('SET', key, large);
    const gets = [call('GETDEL', 'a'), call('GETDEL', 'b'), call('GETDEL', 'c'), call('SET', 'd', 1)];
    expect(replica.runAll(...gets)).toEqual([large, large]);
    expect(replica.ask('EXISTS', 'a', 'b', 'c', 'd')).toBe(1);
    expect(replica.ask('MGET', 'c', 'c')).toMatch('ERR reply too large');
    const [replies] = replica.machine.apply([{ transaction: [call('GET', 'c'), call('GET', 'c'), ...gets.slice(2)] }], {
      index: 9,
      time: 0,
    });
    expect(plain(replies!)).toEqual([large, large, expect.stringMatching('nothing happened'), 'OK']);
    expect(replica.ask('EXISTS', 'c', 'd')).toBe(2);
  });

  test('keys and values preserve all 256 byte values', () => {
    const bytes = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i));
    const replica = new Replica();
    replica.run('SET', bytes, bytes + bytes);
    expect(replica.run('GET', bytes)).toBe(bytes + bytes);
    expect(replica.ask('SCAN', 0)).toEqual(['0', [bytes]]);
  });
});

describe('KEYS, SCAN and FLUSHALL', () => {
  test('SCAN filters by MATCH and TYPE, and refuses what Redis refuses', () => {
    transcript(`
      MSET user:1 a user:2 b item:1 c -> OK
      SCAN 0 MATCH item:* COUNT 100 -> ["0",["item:1"]]
      SCAN 0 TYPE hash COUNT 100 -> ["0",[]]
      SCAN 99999999999 -> ["0",[]]
      SCAN x -> (error) ERR invalid cursor
      SCAN -1 -> (error) ERR invalid cursor
      SCAN 0 COUNT 0 -> (error) ERR syntax error
      SCAN 0 COUNT many -> (error) ERR value is not an integer or out of range
      SCAN 0 MATCH -> (error) ERR syntax error
      FLUSHALL SOON -> (error) ERR syntax error
      FLUSHALL ASYNC -> OK
      DBSIZE -> 0`);
  });

  test('FLUSHALL clears expiry times, and resets the digest to that of an empty store', () => {
    const replica = new Replica();
    const empty = replica.digest;
    replica.run('SET', 'k', 'v', 'EX', 10);
    expect(replica.digest).not.toBe(empty);
    replica.run('FLUSHALL');
    expect(replica.digest).toBe(empty);
    expect(replica.machine.deadline()).toBeUndefined();
  });
});

test('a transaction has one reply, and its reads see its writes', () => {
  const { machine } = new Replica();
  const { command, result } = machine.codecs;
  const request = { transaction: [call('SET', 'a', 1), call('INCR', 'a'), call('GET', 'a'), call('INCRBY', 'a', 'x')] };
  const replies = machine.apply(command.decode(command.encode([request, call('GET', 'a')])), { index: 0, time: 0 });
  expect(result.decode(result.encode(replies)).map(plain)).toEqual([
    ['OK', 2, '2', '(error) ERR value is not an integer or out of range'],
    '2',
  ]);
});

test('a query that would write is refused, and invalid bytes do not decode as a command', () => {
  const replica = new Replica();
  expect(() => replica.ask('SET', 'a', '1')).toThrow('SET is not a query');
  const { command } = replica.machine.codecs;
  const good = command.encode([]);
  expect(() => command.decode(Uint8Array.of(9, 0))).toThrow('format 9');
  expect(() => command.decode(Uint8Array.of(1, 1, 99, 0))).toThrow('unknown command number 99');
  expect(() => command.decode(Uint8Array.of(1, 1, 1, 0))).toThrow('GET with 0 arguments');
  expect(() => command.decode(Uint8Array.of(...good, 0))).toThrow('too many');
});
