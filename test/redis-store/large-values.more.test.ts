import { describe, expect, test } from 'vitest';
import { STORE_COMMANDS } from '../../packages/redis-store/src/store/commands.js';
import { Databases } from '../../packages/redis-store/src/store/databases.js';
import { KeyValueMachine } from '../../packages/redis-store/src/store/key-value-machine.js';
import { LargeSet, MAX_UNDECODED_BYTES, MIN_LARGE_VALUE_BYTES } from '../../packages/redis-store/src/store/large-value-write.js';
import { MAX_VALUE_BYTES } from '../../packages/redis-store/src/store/limits.js';
import type { Call, Request } from '../../packages/redis-store/src/store/request-types.js';
import { requestsCodec } from '../../packages/redis-store/src/store/requests-codec.js';
import { runRequests } from '../../packages/redis-store/src/store/run-requests.js';
import { isLong } from '../support/histories.js';

const call = (name: string, ...args: string[]): Call => ({ command: STORE_COMMANDS.get(name)!, args });
const text = (length: number, seed = 0): string => Buffer.alloc(length, Buffer.of(seed, 255, 7, 128, 0)).toString('latin1');
const LARGE = text(MIN_LARGE_VALUE_BYTES);
const SET = call('SET', 'k', LARGE);

const decoded = (request: Request): Request => requestsCodec.decode(requestsCodec.encode([request]))[0]!;
const snapshotOf = (machine: KeyValueMachine): string => Buffer.concat([...machine.snapshot()]).toString('latin1');

describe('a large value that a replica keeps as bytes', () => {
  test('comes from a plain SET, which can be encoded again', () => {
    expect([SET, { ...SET, database: 3 }].map((each) => decoded(each) instanceof LargeSet)).toEqual([true, true]);
    expect([call('SET', 'k', LARGE.slice(1)), call('SET', 'k', LARGE, 'NX')].map((each) => decoded(each) instanceof LargeSet)).toEqual([
      false,
      false,
    ]);
    expect(Buffer.compare(requestsCodec.encode([decoded(SET)]), requestsCodec.encode([SET]))).toBe(0);
  });

  test.runIf(isLong)('is stored as a string once the bytes of all databases reach their limit, so that the memory check counts it', () => {
    const databases = new Databases();
    const value = Buffer.alloc(MAX_VALUE_BYTES, 'v');
    const set = (key: string, database: number) => runRequests([new LargeSet(SET.command, database, key, value)], databases);
    const undecodedValues = (): number => (databases.at(0).undecodedBytes + databases.at(1).undecodedBytes) / value.length;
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
  ])('gives the replies, digests and snapshots of a string when it %s', (_, requests) => {
    const [withStrings, withBytes] = [new KeyValueMachine(), new KeyValueMachine()];
    for (const [index, request] of requests.entries()) {
      const at = { index, time: 1000 + index };
      expect(withBytes.apply([decoded(request)], at)).toEqual(withStrings.apply([request], at));
      expect(withBytes.digest()).toBe(withStrings.digest());
      expect(snapshotOf(withBytes) === snapshotOf(withStrings)).toBe(true);
    }
  });
});
