import { expect, test } from 'vitest';
import { encodeSuccess } from '../../../packages/durable-actors/src/encoding/outcome.js';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import type { Commit } from '../../../packages/durable-actors/src/store/commands.js';

const actor = 'Import/december';
const messageOf = (id: string) => ({ key: id, id, actor, method: id, delayMs: undefined, args: '[]' });

/** Returns a store that is restored from its snapshot after each commit. */
const start = (version: number) => {
  const [store, at] = [new ActorStore(), { index: 3, time: 50 }];
  store.switchTo(version, at);
  const commit = (fields: Partial<Commit>) => {
    const base = store.tables.actors.get(actor);
    const operations: Commit[] = [{ kind: 'commit', actor, base, writer: 7, outcome: encodeSuccess(''), state: '0:{}', ...fields }];
    const [, , [result]] = store.apply({ maxInboxMessages: 10, maxStoredBytes: 100_000, operations }, at);
    store.restore([...store.snapshot()]);
    return result;
  };
  return { store, commit };
};

test.each([
  [2, ['row', 'a-callback', 'b-callback'], 'conflict'],
  [3, ['a-callback', 'b-callback', 'row'], 'done'],
  [4, ['row', 'a-callback', 'b-callback'], 'conflict'],
])('version %i delivers %j', (version, expected, resultOfCallback) => {
  const { store, commit } = start(version);
  commit({ outgoing: ['a', 'b'].map((id) => ({ ...messageOf(id), callbacks: { onResult: 'close', onError: undefined, args: '[]' } })) });
  commit({ message: messageOf('a'), outgoing: [messageOf('row')] });
  commit({ message: messageOf('b') });
  const inbox = [...store.tables.queues.listDeliverable(actor)];
  expect(inbox.map(({ id }) => id)).toEqual(expected);
  expect(commit({ message: inbox.find(({ id }) => id === 'a-callback') })).toBe(resultOfCallback);
});

test('from version 4, a claimed turn that is ahead of the log sets the earliest time of later turns', () => {
  expect(start(3).commit({ claim: 5, now: 90 })).toBe('conflict');
  const { store, commit } = start(4);
  const results = [{ claim: 5, now: 90 }, { claim: 5, now: 70 }, { now: 90 }, { now: 91 }].map(commit);
  expect([results, store.tables.turnTime]).toEqual([['done', 'done', 'done', 'conflict'], 90]);
});

test('a commit without a claim takes only a free key, and a refused one reserves the id of its call', () => {
  const { store, commit } = start(4);
  const keyOf = (id: string) => ({ id, argsDigest: 'args', retentionMs: 1000, maxBytes: 700 });
  const keyed = (id: string, key: string, isRefusal?: true) =>
    commit({ call: { id, expiresAt: 5000 }, idempotency: keyOf(key), isRefusal });
  expect([keyed('1', 'used'), keyed('2', 'used')]).toEqual(['done', 'conflict']);
  expect([keyed('3', 'reserved', true), keyed('4', 'reserved')]).toEqual(['done', 'conflict']);
  expect(keyed('5', 'beyond the budget')).toBe('conflict');
  expect(store.tables.idempotency.all()).toEqual([
    { id: 'used', argsDigest: 'args', expiresAt: 1050, outcome: encodeSuccess('') },
    { id: 'reserved', argsDigest: 'args', expiresAt: 5001, turnId: '3', isRefused: true },
  ]);
});
