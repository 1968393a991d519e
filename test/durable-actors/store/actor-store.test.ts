import { RefusedError } from '@synod/core';
import { expect, test } from 'vitest';
import { encodeFailure, encodeSuccess } from '../../../packages/durable-actors/src/encoding/outcome.js';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import type { Commit, Operation, OutgoingMessage } from '../../../packages/durable-actors/src/store/commands.js';
import { STORE_LIMITS } from '../../../packages/durable-actors/src/store/limits.js';

const ACTOR = 'A/x';
const FAILED = encodeFailure(new RefusedError('NOT_NOW', 'not now'));

const commandCodec = new ActorStore().codecs.command;
const recordIn = (store: ActorStore) => store.tables.actors.get(ACTOR);

/** Applies operations as one command, through its codec, and returns their results. */
const apply = (store: ActorStore, operations: Operation[], time = 0) => {
  const command = { maxInboxMessages: 100_000, maxStoredBytes: 2 ** 40, operations };
  return store.apply(commandCodec.decode(commandCodec.encode(command)), { index: 0, time })[2];
};

/** Applies a commit. By default it is based on the current token, and has no effects. */
const commit = (store: ActorStore, changes: Partial<Commit>, time = 0) =>
  apply(store, [{ kind: 'commit', actor: ACTOR, base: recordIn(store), writer: 1, outcome: encodeSuccess(''), ...changes }], time)[0];

const message = (id: string, delayMs?: number, key = id): OutgoingMessage => ({ id, key, actor: ACTOR, method: 'm', args: '', delayMs });
const textOf = (chunks: Iterable<Uint8Array>): string => Buffer.concat([...chunks]).toString();

test('a pipelined commit fails if its predecessor lost to another owner with the same revision', () => {
  const store = new ActorStore();
  const base = recordIn(store);
  expect(commit(store, { base, writer: 2, state: 'b' })).toBe('done');
  expect(commit(store, { base, writer: 1, state: 'a' })).toBe('conflict');
  expect(commit(store, { base: { writer: 1, revision: base.revision + 1 }, writer: 1, state: 'aa' })).toBe('conflict');
});

test('the commits of one command succeed or fail separately', () => {
  const store = new ActorStore();
  const first: Commit = { kind: 'commit', actor: ACTOR, base: recordIn(store), writer: 1, outcome: encodeSuccess(''), state: 'a' };
  const commits = [first, { ...first, writer: 2, state: 'b' }, { ...first, base: { writer: 1, revision: 1 }, state: 'c' }];
  expect([apply(store, commits), recordIn(store).state]).toEqual([['done', 'conflict', 'done'], 'c']);
});

test('a commit that saw the actor absent fails after it was created and deleted, even once its tombstone is gone', () => {
  const store = new ActorStore();
  const base = recordIn(store);
  commit(store, { writer: 2, state: 'b' });
  commit(store, { writer: 2, deletes: true });
  expect(commit(store, { base, state: 'a' })).toBe('conflict');
  expect(commit(store, { base, state: 'a' }, 3_600_000)).toBe('conflict');
  expect(recordIn(store).writer).toBe(0);
  expect(commit(store, { state: 'a' }, 3_600_000)).toBe('done');
});

test('a commit fails if its timer was replaced after it fired, or if its message is out of order', () => {
  const store = new ActorStore();
  commit(store, { state: '', outgoing: [message('old', 0, 'name'), message('1'), message('2')] });
  store.advance(0);
  commit(store, { outgoing: [message('new', 0, 'name')] });
  store.advance(0);
  const results = [message('old', 0, 'name'), message('new', 0, 'name'), ...['2', '1', '1', '2'].map((id) => message(id))].map((each) =>
    commit(store, { message: each }),
  );
  expect(results).toEqual(['conflict', 'done', 'conflict', 'done', 'conflict', 'done']);
});

test('a message stays in its inbox while the list of dead letters is full', () => {
  const store = new ActorStore();
  for (let i = 0; i <= STORE_LIMITS.deadLetters; i++) {
    commit(store, { state: '', outgoing: [message(`${i}`)] });
    commit(store, { message: message(`${i}`), outcome: FAILED });
  }
  expect(store.query(['stats'])).toMatchObject({ deadLetters: STORE_LIMITS.deadLetters, messages: 1 });
  expect(store.deadline()).toBe(60_000);
});

test('timers that are due together fire in steps, and replaced ones do not fire', () => {
  const store = new ActorStore();
  for (let i = 0; i < 9000; i++) commit(store, { state: '', outgoing: [message(`${i}`, 10 - Math.floor(i / 3000), `${i % 3000}`)] });
  store.advance(10);
  expect(store.query(['stats'])).toMatchObject({ messages: 2000, timers: 1000 });
  store.advance(10);
  expect([store.tables.queues.inboxes.size, store.deadline()]).toEqual([3000, undefined]);
});

test('a replica executes without delay while it has messages, timers or watchers', () => {
  const store = new ActorStore();
  const isObservedAfter = (changes: Partial<Commit>) => commit(store, changes) === 'done' && store.isObserved();
  expect(isObservedAfter({ state: '' })).toBe(false);
  expect(isObservedAfter({ outgoing: [message('1')] })).toBe(true);
  expect(isObservedAfter({ message: message('1'), outgoing: [message('t', 70)] })).toBe(true);
  expect(isObservedAfter({ cancels: ['t'] })).toBe(false);
  const ignore = () => {};
  store.observer = {
    onCommit: ignore,
    onInboxChange: ignore,
    onClaimsChange: ignore,
    onHostsChange: ignore,
    onSnapshotRestore: ignore,
    isWaiting: () => true,
    hasChangedInboxes: () => false,
  };
  expect(store.isObserved()).toBe(true);
});

const filled = (): ActorStore => {
  const store = new ActorStore();
  commit(store, { state: 's', call: { id: 'c', expiresAt: 5000 }, outgoing: [message('1'), message('2'), message('3'), message('t', 70)] });
  commit(store, { message: message('1'), outcome: FAILED });
  commit(store, { message: message('2'), outcome: FAILED, retryInMs: 50 });
  commit(store, { actor: 'A/gone', base: { writer: 0, revision: 0 }, deletes: true });
  apply(store, [{ kind: 'recordCallRerun', call: { id: 'd', expiresAt: 5000 }, processId: 'h' }], 1);
  return store;
};

test('a snapshot holds the state of its moment, and a restored store continues alike', () => {
  const [store, copy] = [filled(), new ActorStore()];
  const snapshot = store.snapshot();
  const proceed = (each: ActorStore) => {
    each.advance(100);
    const results = [commit(each, { call: { id: 'c', expiresAt: 5000 } }, 100), commit(each, { message: message('2') }, 700_000)];
    return [results, each.query(['stats']), [...each.tables.queues.listDeliverable(ACTOR)], textOf(each.snapshot())];
  };
  const expected = proceed(store);
  copy.restore(snapshot);
  expect(proceed(copy)).toEqual(expected);
  expect(expected[0]).toEqual([{ outcome: 'r' }, 'done']);
});

test('format 1 does not change, and a newer format is refused', async () => {
  const lines = [...filled().snapshot()].map((chunk) => `${textOf([chunk])}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('format-1.txt');

  const command =
    '1[7,800,[{"kind":"commit","actor":"A/x","base":{"writer":0,"revision":0},"writer":3,' +
    '"state":"0:{}","outgoing":[{"key":":t","id":"p","actor":"A/x","method":"m","args":"[]","delayMs":4}],"outcome":"r",' +
    '"call":{"id":"c","expiresAt":5}},["A/x",3,1,4,"0:[]","r1","d",5]]]';
  const store = new ActorStore();
  expect(store.apply(commandCodec.decode(Buffer.from(command)), { index: 0, time: 1 })).toEqual([1, 1, ['done', 'done']]);
  expect([recordIn(store), store.deadline()]).toEqual([{ actor: ACTOR, writer: 4, revision: 2, state: '0:[]' }, 5]);
  expect(store.tables.calls.get({ id: 'd', expiresAt: 5 })).toBe('r1');
  expect(() => store.restore([Buffer.from('5[]')])).toThrow(expect.objectContaining({ code: 'NEWER_FORMAT' }));
});
