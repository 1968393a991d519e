import { describe, expect, test } from 'vitest';
import { STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';
import { Databases } from '../../../packages/redis-store/src/store/databases.js';
import { MAX_UNHASHED_BYTES, withoutDigest } from '../../../packages/redis-store/src/store/deferred-hashing.js';
import { KeyValueMachine } from '../../../packages/redis-store/src/store/key-value-machine.js';
import { LargeValueWrite, MAX_UNDECODED_BYTES, MIN_LARGE_VALUE_BYTES } from '../../../packages/redis-store/src/store/large-value-write.js';
import { MAX_VALUE_BYTES } from '../../../packages/redis-store/src/store/limits.js';
import type { Call, Request } from '../../../packages/redis-store/src/store/request-types.js';
import { requestsCodec } from '../../../packages/redis-store/src/store/requests-codec.js';
import { runRequests } from '../../../packages/redis-store/src/store/run-requests.js';

const call = (name: string, ...args: string[]): Call => ({ command: STORE_COMMANDS.get(name)!, args });
const text = (length: number, seed = 0): string => Buffer.alloc(length, Buffer.of(seed, 255, 7, 128, 0)).toString('latin1');
const LARGE = text(MIN_LARGE_VALUE_BYTES);
const SET = call('SET', 'k', LARGE);

const decoded = (request: Request): Request => requestsCodec.decode(requestsCodec.encode([request]))[0]!;
const snapshotOf = (machine: KeyValueMachine): string => Buffer.concat([...machine.snapshot()]).toString('latin1');

describe('a large value that a replica keeps as bytes', () => {
  test('comes from a plain SET, whose request can still be encoded', () => {
    expect([SET, { ...SET, database: 3 }].map((each) => decoded(each) instanceof LargeValueWrite)).toEqual([true, true]);
    expect(
      [call('SET', 'k', LARGE.slice(1)), call('SET', 'k', LARGE, 'NX')].map((each) => decoded(each) instanceof LargeValueWrite),
    ).toEqual([false, false]);
    expect(Buffer.compare(requestsCodec.encode([decoded(SET)]), requestsCodec.encode([SET]))).toBe(0);
  });

  test('is stored as a string once the bytes of all databases reach their limit, so that the memory check counts it', () => {
    const databases = new Databases();
    const value = Buffer.alloc(MAX_VALUE_BYTES, 'v');
    const set = (key: string, database: number) => runRequests([new LargeValueWrite(SET.command, database, key, value)], databases);
    const undecodedValues = (): number => (databases.at(0).totals.undecodedBytes + databases.at(1).totals.undecodedBytes) / value.length;
    const fitting = Math.floor(MAX_UNDECODED_BYTES / value.length);
    for (let i = 0; i < fitting; i++) set(`k${i}`, i % 2);
    set('over', 0);
    expect(undecodedValues()).toBe(fitting);
    expect(runRequests([call('STRLEN', 'over')], databases)).toEqual([value.length]);

    runRequests([call('DEL', 'k0')], databases);
    expect(undecodedValues()).toBe(fitting - 1);
    set('over', 1);
    expect(undecodedValues()).toBe(fitting);
  });

  test.each<[string, Request[]]>([
    ['is overwritten, read and deleted', [SET, call('SET', 'k', text(LARGE.length + 1, 1)), call('GET', 'k'), SET, call('DEL', 'k')]],
    [
      'replaces other values',
      [call('SET', 'k', 'small', 'PX', '9000'), SET, call('PTTL', 'k'), call('DEL', 'k'), call('HSET', 'k', 'f', 'v'), SET],
    ],
    ['is replaced by other values', [SET, call('SET', 'k', 'small'), SET, call('HSET', 'k', 'f', 'v'), call('DBSIZE')]],
    [
      'is modified',
      [SET, call('APPEND', 'k', 'tail'), SET, call('PEXPIRE', 'k', '9000'), SET, call('RENAME', 'k', 'other'), call('STRLEN', 'other')],
    ],
    ['shares a transaction', [{ transaction: [SET, call('SET', 'other', LARGE), call('TYPE', 'k')] }, { ...SET, database: 3 }]],
    ['is too large', [call('SET', 'k', text(MAX_VALUE_BYTES + 1)), call('EXISTS', 'k')]],
  ])('has the same replies, digests and snapshots as a string when it %s', (_, requests) => {
    const [withStrings, withBytes] = [new KeyValueMachine(), new KeyValueMachine()];
    for (const [index, request] of requests.entries()) {
      const at = { index, time: 1000 + index };
      expect(withBytes.apply([decoded(request)], at)).toEqual(withStrings.apply([request], at));
      expect(withBytes.digest()).toBe(withStrings.digest());
      expect(snapshotOf(withBytes) === snapshotOf(withStrings)).toBe(true);
    }
  });
});

test('a snapshot shares the bytes of large values, and restores the state at which it was taken', () => {
  const [machine, restored] = [new KeyValueMachine(), new KeyValueMachine()];
  const value = Buffer.from(LARGE, 'latin1');
  machine.apply([call('SET', 'small', 'v'), ...['k', ''].map((key) => new LargeValueWrite(SET.command, 0, key, value))], {
    index: 0,
    time: 1,
  });
  const [snapshot, digest] = [machine.snapshot(), machine.digest()];
  machine.apply([call('DEL', 'k')], { index: 1, time: 1 });
  expect([...snapshot].filter((chunk) => chunk === value)).toHaveLength(2);
  restored.restore(snapshot);
  expect(restored.digest()).toBe(digest);
});

describe('the hashing of a large value', () => {
  const OVERWRITE = call('SET', 'k', text(LARGE.length, 1));
  const afterRunning = (requests: readonly Request[]): Databases => {
    const databases = new Databases();
    for (const request of requests) runRequests([request], databases);
    return databases;
  };

  test('is deferred from the second write of its key until the digest is read', () => {
    expect(afterRunning([decoded(SET)]).unhashedBytes).toBe(0);
    const databases = afterRunning([SET, SET, OVERWRITE].map(decoded));
    expect(databases.unhashedBytes).toBe(LARGE.length);
    expect(databases.digest).toBe(afterRunning([OVERWRITE]).digest);
    expect(databases.unhashedBytes).toBe(0);
  });

  const COMMANDS = ['GET k', 'DEL k', 'SET k small', 'APPEND k tail', 'PEXPIRE k 9000', 'RENAME k l', 'COPY k l', 'MOVE k 1', 'FLUSHALL'];
  const parsed = (line: string): Call => call(...(line.split(' ') as [string]));

  test.each(COMMANDS)('gives the digest of a string if it is deferred across %s', (line) => {
    const requests = [SET, OVERWRITE, parsed(line)];
    expect(afterRunning(requests.map(decoded)).digest).toBe(afterRunning(requests).digest);
  });

  test.each(['DEL k', 'FLUSHDB', 'DEBUG DIGEST'])('gives the earlier digest after a rollback of a deferred write and %s', (line) => {
    const databases = afterRunning([SET, OVERWRITE].map(decoded));
    const undo: (() => void)[] = [];
    databases.at(0).recordTo(undo);
    runRequests([decoded(SET), parsed(line)], databases);
    databases.at(0).recordTo(undefined);
    for (const step of undo.reverse()) step();
    expect(databases.digest).toBe(afterRunning([OVERWRITE]).digest);
  });

  test('is not caused by a status that needs no digest', () => {
    const machine = new KeyValueMachine();
    machine.apply([SET, OVERWRITE].map(decoded), { index: 0, time: 1 });
    expect(withoutDigest(() => machine.digest())).toBe('');
    expect(machine.digest()).toBe(afterRunning([OVERWRITE]).digest);
  });

  test('is deferred neither beyond a limit for all databases, nor for a key that is rarely overwritten', () => {
    const value = Buffer.alloc(MAX_VALUE_BYTES, 'v');
    const numbers = [...Array(MAX_UNHASHED_BYTES / value.length + 1).keys()];
    const toDatabases = numbers.map((database) => new LargeValueWrite(SET.command, database, 'k', value));
    expect(afterRunning([...toDatabases, ...toDatabases]).unhashedBytes).toBe(MAX_UNHASHED_BYTES);
    const toKeys = numbers.map((key) => new LargeValueWrite(SET.command, 0, `k${key}`, value));
    expect(afterRunning([...toKeys, ...toKeys]).unhashedBytes).toBe(0);
  });
});
