import { RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { EMPTY } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { keysTouched } from '../../../packages/redis-store/src/store/conflict-keys.js';
import type { Reply } from '../../../packages/redis-store/src/store/reply.js';
import type { Request, Requests } from '../../../packages/redis-store/src/store/request-types.js';
import { TimestampedMachine } from '../../../packages/redis-store/src/store/timestamped-machine.js';
import { CHECK_KEYS, WATCH_KEYS } from '../../../packages/redis-store/src/store/watch-commands.js';
import { UnorderedClient } from '../../../packages/redis-store/src/unordered/unordered-client.js';
import { call, plain } from '../support/store.js';

/** One replica. Commands carry the time of the node that accepted them; queries use the time of this node. */
class Stamped {
  now = 1_000_000;
  #index = 0;

  constructor(readonly machine = new TimestampedMachine(() => this.now)) {}

  at(time: number, ...requests: readonly Request[]): unknown {
    return this.machine.apply(requests, { index: this.#index++, time }).map(plain);
  }

  ask(...requests: readonly Request[]): unknown {
    return this.machine.query(requests).map(plain);
  }
}

describe('a key that expires', () => {
  test('stays expired once a command has seen it expired, even for a node whose clock is behind', () => {
    const replica = new Stamped();
    replica.at(1000, call('SET', 'k', 'v', 'PX', 100));
    expect(replica.at(1099, call('PTTL', 'k'))).toEqual([1]);
    expect(replica.at(1100, call('GET', 'k'))).toEqual([null]);
    expect(replica.at(1050, call('GET', 'k'))).toEqual([null]);
  });

  test('exists for a node whose clock is behind, until a command has seen it expired', () => {
    const replica = new Stamped();
    replica.at(1000, call('SET', 'k', 'v', 'PX', 100), call('SET', 'other', 'v'));
    expect(replica.at(1100, call('GET', 'other'))).toEqual(['v']);
    expect(replica.at(1050, call('PTTL', 'k'))).toEqual([50]);
  });

  test('ends a query that reaches it, without changing the state', () => {
    const replica = new Stamped();
    replica.at(replica.now, call('SET', 'k', 'v', 'PX', 100), call('SET', 'other', 'v'));
    replica.now += 100;
    expect(replica.ask(call('GET', 'other'), call('GET', 'k'), call('GET', 'other'))).toEqual(['v']);
    for (const each of [call('EXISTS', 'other', 'k'), call('SCAN', 0), call('KEYS', '*')]) expect(replica.ask(each)).toEqual([]);
    expect(replica.at(replica.now - 1, call('PTTL', 'k'))).toEqual([1]);
    expect(replica.at(replica.now, call('KEYS', '*'))).toEqual([['other']]);
    expect(replica.ask(call('GET', 'k'), call('SCAN', 0))).toEqual([null, ['0', ['other']]]);
  });

  test('is listed for removal, for every type and database', () => {
    const replica = new Stamped();
    const hash = [call('HSET', 'h', 'f', 'v'), call('PEXPIRE', 'h', 50)];
    replica.at(replica.now, ...hash, { ...call('SET', 'k', 'v', 'PX', 100), database: 3 }, call('SET', 'later', 'v', 'PX', 101));
    replica.now += 100;
    expect(replica.machine.due(0, 10)).toEqual([
      { database: 0, keys: ['h'] },
      { database: 3, keys: ['k'] },
    ]);
    expect(replica.machine.due(0, 1)).toEqual([{ database: 0, keys: ['h'] }]);
    expect(replica.machine.due(50, 10)).toEqual([{ database: 0, keys: ['h'] }]);
    replica.at(replica.now, call('TOUCH', 'h'));
    expect([replica.machine.due(0, 10), replica.ask(call('DBSIZE'))]).toEqual([[{ database: 3, keys: ['k'] }], [1]]);
  });
});

test('a snapshot keeps the watches of a client whose clock is behind', () => {
  const replica = new Stamped();
  const [[version]] = replica.at(1000, { command: WATCH_KEYS, args: ['k'] }) as [[number]];
  replica.at(1_000_000, call('SET', 'other', 'v'));
  const copy = new Stamped();
  copy.machine.restore(replica.machine.snapshot());
  const exec = { transaction: [{ command: CHECK_KEYS, args: ['k', String(version)] }, call('INCR', 'done')] };
  expect([replica.at(2000, exec), copy.at(2000, exec)]).toEqual([[[1]], [[1]]]);
});

describe('the conflict keys of requests', () => {
  test.each<[string, Requests, readonly string[] | undefined]>([
    ['are the keys that they name', [call('MSET', 'a', 1, 'b', 2), call('GET', 'a'), call('RENAME', 'c', 'd')], ['a', 'b', 'c', 'd']],
    ['include the keys and the watches of a transaction', [{ transaction: [{ command: CHECK_KEYS, args: ['w', '1'] }] }], ['w']],
    ['are empty for a command without keys', [call('OBJECT', 'HELP')], []],
    ['are all keys for a script', [call('GET', 'a'), call('EVAL', 'return 1', 1, 'a')], undefined],
    ['are all keys for a command on the whole database', [{ transaction: [call('GET', 'a'), call('DBSIZE')] }], undefined],
    ['any key with WATCH, which forgets what others have watched', [{ command: WATCH_KEYS, args: ['a'] }], undefined],
  ])('%s', (_, requests, keys) => expect(keysTouched(requests)).toEqual(keys));
});

describe('the client', () => {
  const clientOf = (submit: () => Promise<readonly Reply[]>, answers: readonly Reply[]): UnorderedClient =>
    new UnorderedClient({ submit, query: async () => answers } as unknown as ReplicatedClient<
      Requests,
      readonly Reply[],
      Requests,
      readonly Reply[]
    >);

  test('submits a query as a command if its first request reaches an expired key', async () => {
    expect(await clientOf(async () => [null], []).query([call('GET', 'k')])).toEqual([null]);
    expect(await clientOf(async () => [null], ['v']).query([call('GET', 'other'), call('GET', 'k')])).toEqual(['v']);
  });

  test('reports that a failed query had no effect', async () => {
    const client = clientOf(() => Promise.reject(new UnknownOutcomeError('no outcome', () => EMPTY)), []);
    await expect(client.query([call('GET', 'k')])).rejects.toThrow(RefusedError);
  });
});
