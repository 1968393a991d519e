import assert from 'node:assert';
import { inspect, isDeepStrictEqual } from 'node:util';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { describe, expect, test } from 'vitest';

type Counts = Record<string, number>;

/** Returns a function that runs its argument in a turn of one actor, whose method is passed `argument`. */
const actorWith = async <State extends object>(initial: () => State, argument?: string) => {
  let body = (_: State): unknown => undefined;
  class Actor extends DurableActor {
    state = initial();
    run(_?: string) {
      return body(this.state);
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Actor } }));
  return (next: typeof body): Promise<unknown> => {
    body = next;
    return actors.Actor('key').run(argument);
  };
};

describe.each([
  ['JSON', null],
  ['the lossless encoding', new Date(0)],
])('in a state that is stored as %s', (_, extra) => {
  test.each(['constructor', '__proto__', '__defineGetter__'])('%s is an ordinary key', async (key) => {
    const run = await actorWith(() => ({ extra, counts: {} as Counts, byUser: {} as Record<string, Counts> }), key);
    const count = (counts: Counts): number => (counts[key] = (counts[key] ?? 0) + 1);
    expect(await run(({ counts }) => key in counts)).toBe(false);
    for (const expected of [1, 2])
      expect(await run(({ counts, byUser }) => [count(counts), count((byUser[key] ??= {}))])).toEqual([expected, expected]);
    expect(await run(({ counts, byUser }) => JSON.stringify([counts, byUser]))).toBe(`[{"${key}":2},{"${key}":{"${key}":2}}]`);
    expect(await run(({ counts }) => [delete counts[key], Object.keys(counts)])).toEqual([true, []]);
  });
});

test.each(['constructor', undefined])('no path of keys leads a write out of the state, with the argument %s', async (argument) => {
  const run = await actorWith(() => ({ record: {}, list: [] }), argument);
  const keys = ['constructor', '__proto__', 'prototype', 'toString', 'hasOwnProperty', 'push', 'map', 'call'];
  const paths = keys.flatMap((first) => [[first], ...keys.map((second) => [first, second])]);
  for (const path of ['record', 'list'].flatMap((field) => paths.map((rest) => [field, ...rest]))) {
    const write = (state: object): unknown =>
      Reflect.set(
        path.reduce((parent, key) => ((parent as Record<string, object>)[key] ??= {}), state),
        'polluted',
        true,
      );
    await run(write).catch((error) => expect(error.code).toMatch(/^(BAD_KEY|LOST_WRITE)$/));
    await run((state) => void Object.assign(state, { record: {}, list: [] }));
  }
  const outside = [Object, Object.prototype, Array, Array.prototype, Function, {}.toString, {}.hasOwnProperty, [].map, [].push, Date.call];
  expect(outside.filter((each) => 'polluted' in each)).toEqual([]);
});

test.each(['constructor', '__proto__'])('%s is ordinary at every level of a path that one turn creates', async (key) => {
  type Tree = { [key: string]: Tree };
  const run = await actorWith((): Tree => ({}), key);
  await run((state) => void ['a', 'b', key, 'polluted'].reduce((parent, each) => (parent[each] ??= {}), state));
  expect(await run((state) => JSON.stringify(state))).toBe(`{"a":{"b":{"${key}":{"polluted":{}}}}}`);
  expect('polluted' in Object).toBe(false);
});

test('an empty record in an array that the turn has assigned has ordinary keys', async () => {
  const run = await actorWith(() => ({ rows: [] as Counts[] }), 'constructor');
  expect(await run((state) => typeof (state.rows = [{}])[0]?.constructor)).toBe('undefined');
});

test.each(['constructor', '__proto__'])('%s is an ordinary key of a record with fields that the turn has assigned', async (key) => {
  const count = (counts: Counts): number => (counts[key] = (counts[key] ?? 0) + 1);
  const run = await actorWith(() => ({ byUser: {} as Record<string, Counts>, nested: {} as Record<string, Map<number, Counts[]>> }), key);
  expect(await run(({ byUser }) => count((byUser.ada ??= { total: 0 })))).toBe(1);
  expect(await run(({ nested }) => count((nested.all = new Map([[1, [{ total: 0 }]]])).get(1)![0]!))).toBe(1);
  const shared = { total: 0 };
  await run(({ byUser }) => void (byUser.bob = shared));
  expect(Object.getPrototypeOf(shared)).toBe(Object.prototype);
});

test('in an async method, an assigned record stays ordinary until it is read from the state', async () => {
  class Actor extends DurableActor {
    state = { counts: {} as Counts };
    async run() {
      const counts = (this.state.counts = { total: 0 });
      const wasOrdinary = Object.getPrototypeOf(counts) === Object.prototype;
      await 0;
      return [wasOrdinary, typeof this.state.counts.constructor, this.state.counts === counts];
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Actor } }));
  expect(await actors.Actor('key').run()).toEqual([true, 'function', true]);
  expect(await actors.Actor('constructor').run()).toEqual([true, 'undefined', true]);
});

test('stored objects have their constructor, so strict comparisons work', async () => {
  const literal = () => ({ tags: ['a'], nested: { n: 1 }, byId: new Map([[1, { n: 1 }]]), at: new Date(1) });
  const run = await actorWith(() => ({ old: literal(), added: literal() }));
  const compare = (part: ReturnType<typeof literal>): boolean => {
    assert.deepStrictEqual(part, literal());
    assert.deepStrictEqual(literal(), part);
    expect(part).toStrictEqual(literal());
    return part.constructor === Object && part.tags.constructor === Array;
  };
  await run((state) => void state.old.nested.n++);
  await run((state) => void state.old.nested.n--);
  expect(await run((state) => [compare(state.old), compare((state.added = literal()))])).toEqual([true, true]);
});

test('a write to a built-in is undone while its async method waits, and fails only that method', async () => {
  const { promise: gate, resolve: open } = Promise.withResolvers<void>();
  const [compared, written] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  class Actor extends DurableActor {
    state = { carts: {} as Record<string, Counts> };
    async compare() {
      const isPlain = this.state.carts.constructor === Object;
      compared.resolve();
      await gate;
      return isPlain;
    }
    async add(user: string) {
      (this.state.carts[user.toLowerCase()] ??= {}).pens = 1;
      written.resolve();
      await gate;
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Actor } }));
  const comparing = actors.Actor('a').compare();
  await compared.promise;
  const adding = actors.Actor('b').add('Constructor');
  await written.promise;
  expect('pens' in Object).toBe(false);
  open();
  expect(await Promise.allSettled([comparing, adding])).toMatchObject([{ value: true }, { reason: { code: 'BAD_KEY' } }]);
});

describe('a symbol key fails the turn', () => {
  const key = Symbol('mark');
  const lost = { code: 'LOST_WRITE', message: expect.stringContaining('Symbol(mark)') };

  test.each<[string, (state: { record: object }) => unknown]>([
    ['of a stored record', ({ record }) => Object.assign(record, { [key]: 1 })],
    ['that is defined', ({ record }) => Object.defineProperty(record, key, { value: 1, enumerable: true })],
    ['within an assigned value', (state) => (state.record = [{ [key]: 1 }])],
    ['of a record that was assigned before', (state) => Object.assign((state.record = { a: 1 }), { [key]: 1 })],
  ])('%s', async (_, change) => {
    const run = await actorWith(() => ({ record: {} }));
    await expect(run(change)).rejects.toMatchObject(lost);
  });
});

describe('in a turn that assigns an object, a hidden property is refused', () => {
  const hide = (object: object): object => Object.defineProperty(object, 'id', { value: 1 });

  test.each<[string, (state: { record: object; list: object[] }) => unknown]>([
    ['on a stored record', ({ record }) => hide(record)],
    ['on a record from a property descriptor', (state) => hide(Object.getOwnPropertyDescriptors(state).record.value as object)],
    ['within the assigned object', ({ list }) => list.push({ inner: [hide({})] })],
    ['that is added after the assignment', (state) => hide((state.record = { a: 1 }))],
  ])('%s', async (_, change) => {
    const run = await actorWith(() => ({ record: {}, list: [] as object[] }));
    await run(({ list }) => list.push({}));
    const turn = run((state) => {
      state.list.push({});
      change(state);
    });
    await expect(turn).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining('has the property id') });
  });
});

test('a symbol key of the initial state fails the start', async () => {
  await expect(actorWith(() => ({ record: { [Symbol('mark')]: 1 } }))).rejects.toThrow('state.record has the key Symbol(mark)');
});

test('a property of a Map fails the turn that sets it', async () => {
  const run = await actorWith(() => ({ byId: new Map<string, number>() }));
  await expect(run(({ byId }) => void Object.assign(byId, { ada: 1 }))).rejects.toMatchObject({ code: 'LOST_WRITE' });
});

test('isDeepStrictEqual compares parts of the state with literals, although the argument hides their constructor', async () => {
  const literal = () => ({ tags: ['a'], empty: {} });
  const run = await actorWith(() => ({ old: literal(), added: {} }), 'constructor');
  const compare = (part: object) => [isDeepStrictEqual(part, literal()), isDeepStrictEqual(literal(), part), isDeepStrictEqual(part, {})];
  expect(await run(({ old }) => compare(old))).toEqual([true, true, false]);
  expect(await run((state) => compare((state.added = literal())))).toEqual([true, true, false]);
  expect(await run((state) => (state.added = {}) instanceof Object)).toBe(true);
});

test('the methods of objects stay callable, and are refused as data', async () => {
  const run = await actorWith(() => ({ counts: { a: 1 } as Counts }));
  // biome-ignore lint/suspicious/noPrototypeBuiltins: programs call it so
  expect(await run(({ counts }) => [counts.hasOwnProperty('a'), counts.toString(), `${counts}`])).toEqual([
    true,
    '[object Object]',
    '[object Object]',
  ]);
  const key: string = 'toString';
  await expect(run(({ counts }) => (counts[key] = (counts[key] ?? 0) + 1))).rejects.toMatchObject({ code: 'BAD_KEY' });
  await run(({ counts }) => (counts[key] = 5));
  expect(await run(({ counts }) => counts[key])).toBe(5);
});

test('objects keep their identity within a turn, and shared ones stay shared', async () => {
  type Item = { n: number };
  const run = await actorWith(() => ({ list: [] as Item[], byId: new Map<number, Item>(), marked: new Set<Item>() }));
  const add = (n: number) =>
    run(({ list, byId, marked }) => {
      const item = { n };
      list.push(item);
      byId.set(n, item);
      marked.add(item);
      return list.at(-1) === item && list.includes(item);
    });
  expect([await add(0), await add(1), await add(2)]).toEqual([true, true, true]);
  await run((state) => void (state.list = state.list.filter(({ n }) => n > 0).reverse()));
  expect(await run(({ list, byId, marked }) => [(byId.get(2)!.n += 5), list[0]?.n, marked.has(list[0]!)])).toEqual([7, 7, true]);
  expect(await run(({ list, byId }) => [list.splice(0, 1)[0] === byId.get(2), list.shift() === byId.get(1)])).toEqual([true, true]);
});

test('a state can be cloned, printed and frozen', async () => {
  const initial = () => ({ config: { limits: { max: 1 } }, map: new Map([[1, { at: new Date(5) }]]) });
  const run = await actorWith(initial);
  expect(await run((state) => structuredClone(state))).toStrictEqual(initial());
  expect(await run((state) => inspect(state.config))).toBe('Proxy({ limits: { max: 1 } })');
  expect(await run(({ config }) => ++Object.freeze(config).limits.max)).toBe(2);
  expect(await run(({ config }) => config)).toStrictEqual({ limits: { max: 2 } });
});

describe('an object in two places', () => {
  type Item = { count: number };
  const initial = () => ({ items: [{ count: 0 }], other: [] as Item[] });

  test.each<[string, (state: ReturnType<typeof initial>) => unknown]>([
    ['pushed', ({ items, other }) => other.push(items[0] as Item)],
    ['copied into a new array', (state) => void (state.other = [...state.items])],
    ['added to an array after that was stored', (state) => (state.other = []).push(state.items[0] as never)],
    ['new', (state) => void (state.other[0] = state.items[0] = { count: 0 })],
  ])('remains one object of the state if it is %s', async (_, share) => {
    const run = await actorWith(initial);
    await run(share);
    for (const count of [1, 2])
      expect(await run(({ items, other }) => [++(items[0] as Item).count, other[0]?.count])).toEqual([count, count]);
  });

  test('is two objects if the initial state has it', async () => {
    const empty: number[] = [];
    const run = await actorWith(() => ({ open: empty, done: empty }));
    await run(({ open }) => open.push(1));
    expect(await run(({ done }) => done.length)).toBe(0);
  });

  test('remains one object in arguments and results, which also keep -0, holes and the class of bytes', async () => {
    class Echo extends DurableActor {
      state = {};
      echo(first: unknown, second: unknown) {
        return [first, second];
      }
    }
    const echo = (await testActors(durableActors({ actors: { Echo } }))).actors.Echo('key');
    for (const data of [{ count: 1 }, [-0], new Array(2), Uint8Array.of(1), Buffer.of(1)]) {
      const [first, second] = await echo.echo(data, data);
      expect([inspect(first), first === second]).toEqual([inspect(data), true]);
    }
  });
});

test.each<[string, (list: unknown[]) => unknown]>([
  ['-0', (list) => (list[0] = -0)],
  ['NaN', (list) => list.push(Number.NaN)],
  ['undefined', (list) => list.fill(undefined)],
  ['a hole from a longer length', (list) => (list.length = 3)],
  ['a hole from a higher index', (list) => (list[3] = 1)],
  ['a hole from delete', (list) => delete list[0]],
  ['a date from defineProperty', (list) => Reflect.defineProperty(list, 0, { value: new Date(5) })],
])('a state that was stored as JSON keeps %s', async (_, change) => {
  const run = await actorWith(() => ({ list: [1, 2] as unknown[] }));
  const expected = [1, 2];
  change(expected);
  await run(({ list }) => void change(list));
  expect(await run(({ list }) => list)).toStrictEqual(expected);
});

test.each([3, new Date(5)])('a state that was stored as JSON keeps %o that is written through a property descriptor', async (item) => {
  const run = await actorWith(() => ({ list: [1] as unknown[] }));
  await run(({ list }) => list.push(2));
  await run((state) => Object.getOwnPropertyDescriptors(state).list.value?.push(item));
  expect(await run(({ list }) => list)).toStrictEqual([1, 2, item]);
});

test('an object in two places of a state stays shared after a deploy with a new field and a migration', async () => {
  class Before extends DurableActor {
    state = { first: { count: 0 }, second: { count: 0 } };
    share() {
      this.state.second = this.state.first;
    }
  }
  class After extends DurableActor {
    static migrations = [(state: object) => ({ ...state, migrated: true })];
    state = { first: { count: 0 }, second: { count: 0 }, added: 1 };
    increment() {
      return [++this.state.first.count, this.state.second.count];
    }
  }
  const before = await testActors(durableActors({ actors: { Pair: Before } }));
  await before.actors.Pair('key').share();
  const { actors } = await before.deploy(durableActors({ actors: { Pair: After } }));
  for (const count of [1, 2]) expect(await actors.Pair('key').increment()).toEqual([count, count]);
});
