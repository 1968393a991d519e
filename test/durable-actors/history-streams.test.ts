import { DurableActor, durableActors, type HistoryItem, type HistoryStreamOptions, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { firstValueFrom, mergeMap, of, toArray } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { shrinkLimits } from './store/shrink-limits.js';

const range = (from: number, end: number): number[] => Array.from({ length: end - from }, (_, i) => from + i);
const entriesOf = (items: readonly HistoryItem<unknown>[]): unknown[] => items.map(({ entry }) => entry);

class Room extends DurableActor {
  readonly posts = history<unknown>(this, 'posts');
  readonly latest = history<unknown>(this, 'latest', { maxEntries: 1 });

  post(name: 'posts' | 'latest', ...entries: unknown[]) {
    for (const entry of entries) this[name].append(entry);
  }
  trim(before: number) {
    this.posts.trim(before);
  }
}

const start = async () => {
  shrinkLimits({ entriesPerAnswer: 4 });
  const { actors, advance } = await testActors(durableActors({ actors: { Room } }));
  /** Reads a page in both forms. */
  const page = async (options: HistoryStreamOptions) => {
    const items: HistoryItem<unknown>[] = [];
    for await (const item of actors.Room.history('r', 'posts', options)) items.push(item);
    expect(await firstValueFrom(actors.Room.history$('r', 'posts', options).pipe(toArray()))).toEqual(items);
    return items;
  };
  return { advance, page, Room: actors.Room, room: actors.Room('r') };
};

describe('a page of a history', () => {
  test('selects entries forwards or from the end, and ends', async () => {
    const { room, page } = await start();
    expect(await page({ limit: 5 })).toEqual([]);
    await room.post('posts', ...range(0, 23));
    const cursors = (await page({ limit: 1000 })).map(({ cursor }) => cursor);
    await room.trim(2);
    const cases: [HistoryStreamOptions, number, number][] = [
      [{ limit: 9 }, 2, 11],
      [{ limit: 8, after: cursors[3] }, 4, 12],
      [{ limit: 9, after: cursors[20] }, 21, 23],
      [{ limit: 9, after: cursors[22] }, 23, 23],
      [{ limit: 6, last: 6, before: null }, 17, 23],
      [{ limit: 2, last: 6 }, 17, 19],
      [{ limit: 6, last: 0 }, 23, 23],
      [{ limit: 6, before: cursors[17] }, 11, 17],
      [{ last: 6, before: cursors[17] }, 11, 17],
      [{ limit: 6, before: cursors[5] }, 2, 5],
      [{ limit: 6, before: cursors[1] }, 2, 2],
      [{ before: cursors[12] }, 2, 12],
      [{ after: cursors[4], before: cursors[15] }, 5, 15],
      [{ after: cursors[15], before: cursors[4] }, 16, 16],
    ];
    for (const [options, from, end] of cases) expect([options, entriesOf(await page(options))]).toEqual([options, range(from, end)]);
  });

  test('ends although entries are appended faster than it is read', async () => {
    const { Room, room } = await start();
    await room.post('posts', ...range(0, 10));
    const entries: unknown[] = [];
    for await (const { entry } of Room.history('r', 'posts', { limit: 100 })) await room.post('posts', entries.push(entry), 'more');
    expect(entries).toEqual(range(0, 10));
  });

  test('fails instead of skipping entries, or of mixing two histories', async () => {
    const { Room, room, page } = await start();
    await room.post('posts', ...range(0, 10));
    const [{ cursor }] = (await page({ limit: 1 })) as [HistoryItem<unknown>];
    await room.trim(3);
    await expect(page({ limit: 5, after: cursor })).rejects.toMatchObject({ code: 'HISTORY_TRIMMED' });
    await Room.delete('r');
    await room.post('posts', ...range(0, 10));
    for (const options of [{ after: cursor }, { before: cursor }])
      await expect(page({ limit: 5, ...options })).rejects.toMatchObject({ code: 'HISTORY_RESET' });
  });

  test.each([
    [{ limit: 0 }, 'BAD_RANGE'],
    [{ limit: 1.5 }, 'BAD_RANGE'],
    [{ limit: Object.create(null) }, 'BAD_RANGE'],
    [{ last: Number.NaN }, 'BAD_RANGE'],
    [{ before: '7' }, 'HISTORY_RESET'],
    [{ after: 'a-1', before: 'b-2' }, 'HISTORY_RESET'],
    [{ timeout: 0 }, 'BAD_OPTION'],
  ])(
    'refuses the options %j with %s',
    async (options, code) => await expect((await start()).page(options)).rejects.toMatchObject({ code }),
  );
});

describe('the iterator of a history', () => {
  test('delivers the entries that history$ does, even if they are trimmed or deleted while the consumer is busy', async () => {
    const { Room, room, advance } = await start();
    const [pushed, pulled]: [unknown[], unknown[]] = [[], []];
    Room.history$('r', 'latest').subscribe({ next: ({ entry }) => pushed.push(entry), error: ({ code }) => pushed.push(code) });
    const iterator = Room.history('r', 'latest');
    const first = iterator.next();
    await advance();
    for (const from of [0, 3, 6]) await room.post('latest', ...range(from, from + 3));
    await Promise.all([room.post('latest', 9), Room.delete('r')]);
    await advance();
    pulled.push((await first).value.entry);
    await (async () => {
      for await (const { entry } of iterator) pulled.push(entry);
    })().catch(({ code }) => pulled.push(code));
    expect([pushed, pulled]).toEqual([pushed, pushed].map(() => [...range(0, 10), 'HISTORY_RESET']));
  });

  test.each([
    ['has taken no entry for a minute', 60_000, 10],
    ['is several MiB behind', 0, 120_000],
  ])('stops buffering for a consumer that %s, and continues from the store', async (_, idleMs, characters) => {
    const { Room, room, advance } = await start();
    const iterators = [Room.history('r', 'posts'), Room.history('r', 'latest')] as const;
    const firsts = iterators.map((iterator) => iterator.next());
    await advance();
    const post = (i: number) => Promise.all((['posts', 'latest'] as const).map((name) => room.post(name, String(i).padEnd(characters))));
    await post(0);
    await Promise.all(firsts);
    await advance(idleMs);
    for (const i of range(1, 45)) await post(i);
    const drain = async (iterator: AsyncIterable<HistoryItem<unknown>>) => {
      const numbers: number[] = [];
      for await (const { entry } of iterator) if (numbers.push(Number(entry)) === 44) return numbers;
      return numbers;
    };
    expect(await drain(iterators[0])).toEqual(range(1, 45));
    await expect(drain(iterators[1])).rejects.toMatchObject({ code: 'HISTORY_TRIMMED' });
  });
});

test('state$ can be the callback of an operator, and refuses unknown options', async () => {
  const { Room } = await start();
  expect(await firstValueFrom(of('r').pipe(mergeMap(Room.state$)))).toBeUndefined();
  for (const options of [{ deadline: 5000, consistency: 'local' }, null])
    expect(await firstValueFrom(Room.state$('r', options as never))).toEqual(await Room.state('r'));
  await expect(firstValueFrom(Room.state$('r', { timout: 5 } as never))).rejects.toMatchObject({ code: 'BAD_OPTION' });
});
