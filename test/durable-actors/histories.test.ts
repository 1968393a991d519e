import { actorContext, DurableActor, type DurableActorsOptions, durableActors, type HistoryItem, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { follow } from '../support/follow.js';

const HOUR_MS = 3_600_000;
const range = (from: number, end: number): number[] => Array.from({ length: end - from }, (_, i) => from + i);

class Room extends DurableActor {
  readonly posts = history<unknown>(this, 'posts');
  readonly recent = history<number>(this, 'recent', { maxEntries: 3 });
  readonly hourly = history<number>(this, 'hourly', { maxAge: HOUR_MS });
  readonly ctx = actorContext(this);

  post(...entries: unknown[]) {
    return entries.map((entry) => this.posts.append(entry));
  }
  postAndRead(entry: unknown, options: Parameters<Room['posts']['read']>[0]) {
    this.posts.append(entry);
    return this.posts.read(options);
  }
  postAndFail(entry: unknown) {
    this.posts.append(entry);
    throw new Error('no');
  }
  postTo(name: 'recent' | 'hourly', ...entries: number[]) {
    for (const entry of entries) this[name].append(entry);
  }
  read(name: 'posts' | 'recent' | 'hourly') {
    return { first: this[name].first, next: this[name].next, entries: this[name].read() };
  }
  trim(before: number) {
    this.posts.trim(before);
  }
}

const start = async (options: Omit<DurableActorsOptions, 'actors'> = {}) => {
  const bed = await testActors(durableActors({ actors: { Room }, ...options }));
  const watch = (name: 'posts' | 'recent', from?: Parameters<typeof bed.actors.Room.history$>[2]) => {
    const items: HistoryItem<unknown>[] = [];
    const seen = { items, entries: () => items.map(({ entry }) => entry), error: undefined as unknown };
    bed.actors.Room.history$('r', name, from).subscribe({ next: (item) => items.push(item), error: (error) => (seen.error = error) });
    return seen;
  };
  return { ...bed, Room: bed.actors.Room, room: bed.actors.Room('r'), watch };
};

describe('a history', () => {
  test('numbers its entries without gaps, keeps their types, and commits with its turn', async () => {
    const { room } = await start();
    const entries = [new Map([[1, new Date(5)]]), undefined, 'a:b'];
    const [first, , second] = await Promise.allSettled([room.post(...entries), room.postAndFail('lost'), room.post(7)]);
    expect([first, second]).toMatchObject([{ value: [0, 1, 2] }, { value: [3] }]);
    expect(await room.read('posts')).toEqual({ first: 0, next: 4, entries: [...entries, 7] });
  });

  test('shows a turn its own appends, and those of the turns that have not committed yet', async () => {
    const { room } = await start();
    await room.postAndRead(0, {});
    const reads = await Promise.all(range(1, 150).map((entry) => room.postAndRead(entry, { last: 70 })));
    expect(reads).toEqual(range(1, 150).map((entry) => range(Math.max(0, entry - 69), entry + 1)));
    expect(await room.postAndRead(150, { from: 62, limit: 4 })).toEqual([62, 63, 64, 65]);
  });

  test('is bounded by trim and by maxEntries, and keeps its numbers', async () => {
    const { room } = await start();
    await room.post(...range(0, 200));
    await Promise.all([room.trim(130), room.trim(5), room.postTo('recent', 10, 11), room.postTo('recent', 12, 13, 14, 15)]);
    expect(await room.read('posts')).toEqual({ first: 130, next: 200, entries: range(130, 200) });
    expect(await room.read('recent')).toEqual({ first: 3, next: 6, entries: [13, 14, 15] });
    await room.trim(1000);
    expect(await room.post('next')).toEqual([200]);
  });

  test('loses the entries beyond its maxAge, also while the actor is idle', async () => {
    const { room, advance, actors } = await start();
    await room.postTo('hourly', 1, 2);
    await advance(HOUR_MS / 2);
    await room.postTo('hourly', 3);
    await advance(HOUR_MS / 2 - 1);
    expect((await room.read('hourly')).entries).toEqual([1, 2, 3]);
    await advance(1);
    expect((await room.read('hourly')).entries).toEqual([3]);
    await advance(HOUR_MS / 2);
    expect([await room.read('hourly'), (await actors.stats()).timers]).toEqual([{ first: 3, next: 3, entries: [] }, 0]);
  });

  test('counts towards maxStoredBytes, and can be trimmed or deleted in a full store', async () => {
    const { Room, room, advance, actors } = await start({ maxStoredBytes: 10_000 });
    const entry = 'x'.repeat(4000);
    await room.post(entry, entry);
    await expect(room.post(entry)).rejects.toMatchObject({ code: 'STORE_FULL' });
    await room.trim(1);
    expect(await room.post(entry)).toEqual([2]);
    await Room.delete('r');
    await advance(HOUR_MS);
    expect([await room.read('posts'), (await actors.stats()).bytes]).toEqual([{ first: 0, next: 0, entries: [] }, 0]);
  });

  test('refuses entries that are too large together', async () => {
    class Writer extends DurableActor {
      readonly lines = history<string>(this, 'lines');
      write(count: number, length: number) {
        for (const _ of range(0, count)) this.lines.append('x'.repeat(length));
      }
    }
    const { actors } = await testActors(durableActors({ actors: { Writer } }));
    await expect(actors.Writer('w').write(1, 200_000)).rejects.toMatchObject({ code: 'TOO_LARGE' });
    await expect(actors.Writer('w').write(6, 100_000)).rejects.toMatchObject({ code: 'TOO_LARGE' });
  });

  test.each([
    ['another name than its field', (actor: DurableActor) => history(actor, 'other')],
    ['an unknown option', (actor: DurableActor) => history(actor, 'log', { max: 3 } as never)],
    ['an invalid bound', (actor: DurableActor) => history(actor, 'log', { maxEntries: 0 })],
  ])('with %s fails the start', async (_, create) => {
    class Wrong extends DurableActor {
      readonly log = create(this);
    }
    await expect(testActors(durableActors({ actors: { Wrong } }))).rejects.toMatchObject({ code: 'BAD_ACTOR' });
  });
});

describe('history$', () => {
  test('emits the stored entries, and then the new ones, and resumes after a cursor', async () => {
    const { room, watch, advance } = await start();
    const early = watch('posts');
    await room.post(...range(0, 2500));
    const [late, tail] = [watch('posts'), watch('posts', { last: 2 })];
    await advance();
    const resumed = watch('posts', { after: early.items[2497]?.cursor });
    await Promise.all([room.post(2500), room.post(2501)]);
    await advance();
    expect([early, late, tail, resumed].map(({ entries }) => entries())).toEqual([0, 0, 2498, 2498].map((from) => range(from, 2502)));
  });

  test('gives its subscribers the same object for a new entry', async () => {
    const { room, watch, advance } = await start();
    const [one, other] = [watch('posts'), watch('posts')];
    await advance();
    await room.post({ text: 'hello' });
    await advance();
    expect(one.entries()).toEqual([{ text: 'hello' }]);
    expect(one.entries()[0]).toBe(other.entries()[0]);
  });

  test('emits entries that are trimmed at once to a subscriber that is up to date, and fails for one that is not', async () => {
    const { room, watch, advance } = await start();
    const current = watch('recent');
    await advance();
    await room.postTo('recent', ...range(0, 10));
    await advance();
    const behind = watch('recent', { after: current.items[2]?.cursor });
    await advance();
    expect([current.entries(), behind.entries(), behind.error]).toMatchObject([range(0, 10), [], { code: 'HISTORY_TRIMMED' }]);
  });

  test('fails if the actor was deleted, even once the new history is as long', async () => {
    const { Room, room, watch, advance } = await start();
    const live = watch('posts');
    await advance();
    await Promise.all([room.post('old'), Room.delete('r'), room.post('new', 'newer')]);
    await advance();
    const resumed = watch('posts', { after: live.items[0]?.cursor });
    await advance();
    const reset = { code: 'HISTORY_RESET' };
    expect([live.entries(), live.error, resumed.entries(), resumed.error]).toMatchObject([['old'], reset, [], reset]);
  });

  test.each(['', '12', 7, Object.create(null)])('treats the malformed cursor %j as a reset', async (after) => {
    const { Room } = await start();
    expect(follow(Room.history$('r', 'posts', { after: after as string })).error).toMatchObject({ code: 'HISTORY_RESET' });
  });
});

test('the iterator of a history waits for new entries, and returns while it waits', async () => {
  const { Room, room } = await start();
  await room.post(...range(0, 1200));
  const iterator = Room.history('r', 'posts');
  const entries: unknown[] = [];
  const reading = (async () => {
    for await (const { entry } of iterator) entries.push(entry);
  })();
  await room.post(1200);
  await expect.poll(() => entries.length).toBe(1201);
  await Promise.all([iterator.return?.(), reading]);
  expect(entries).toEqual(range(0, 1201));
});

test('streams have the types of the entries, and accept only the names of histories', async () => {
  const { Room } = await start();
  expectTypeOf(Room.history('r', 'recent')).toEqualTypeOf<AsyncIterableIterator<HistoryItem<number>> & AsyncDisposable>();
  expectTypeOf(Room.history$).parameter(1).toEqualTypeOf<'posts' | 'recent' | 'hourly'>();
  expect(Object.keys(Object.getPrototypeOf(Room('r')))).toEqual(['post', 'postAndRead', 'postAndFail', 'postTo', 'read', 'trim']);
});
