import { isDeepStrictEqual } from 'node:util';
import { entries, replicated } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { describe, expect, test } from 'vitest';

const logger = { info() {}, warn() {}, error() {}, debug() {} };

// biome-ignore lint/suspicious/noExplicitAny: the commands below are those of untyped programs.
type Untyped = any;

/** Returns a value whose command and read run the function that they are given. */
const open = (initial: object = { map: {}, list: [] }) => {
  let body = (_value: Untyped): unknown => undefined;
  const value = testValue(
    replicated({
      initial,
      commands: { run: (data) => body(data), echo: (_, data: unknown) => data },
      reads: { read: (data) => body(data) },
    }),
    { logger },
  );
  return {
    echo: value.echo,
    run(given: typeof body): Untyped {
      body = given;
      return value.run();
    },
    read(given: typeof body): Untyped {
      body = given;
      return value.read();
    },
  };
};

describe.each(['constructor', '__proto__', 'valueOf', '__defineGetter__', 'isPrototypeOf'])('the key %s', (key) => {
  test('is absent until it is written', () => {
    const { run, read } = open();
    expect(read(({ map }) => [map[key], key in map])).toEqual([undefined, false]);
    for (const count of [1, 2]) expect(run(({ map }) => (map[key] = (map[key] ?? 0) + 1))).toBe(count);
    expect(Object.entries(read(({ map }) => map))).toEqual([[key, 2]]);
    expect(run(({ map }) => delete map[key] && map[key])).toBeUndefined();
    expect(run(({ map }) => Object.freeze(map)[key])).toBeUndefined();
  });

  test('is ordinary in objects that the same command has stored', () => {
    const { run, read } = open();
    run(({ map }) => {
      (((map[key] ??= {})[key] ??= { inner: {} }).inner[key] ??= {}).item = 1;
    });
    expect(JSON.stringify(read(({ map }) => map))).toBe(`{"${key}":{"${key}":{"inner":{"${key}":{"item":1}}}}}`);
    expect([Reflect.get(Object, 'item'), Reflect.get({}, 'item')]).toEqual([undefined, undefined]);
  });

  test('arrives in an argument and a result', () => {
    expect(Object.entries(open().echo(JSON.parse(`{"${key}":{"a":1}}`)) as object)).toEqual([[key, { a: 1 }]]);
  });
});

test('toString and hasOwnProperty stay callable, and can be written', () => {
  const { run } = open({ map: { a: 1 } });
  const method = 'hasOwnProperty';
  expect(run(({ map }) => [map[method]('a'), map[method].call(map, 'b'), `${map}`])).toEqual([true, false, '[object Object]']);
  expect(run(({ map }) => (map.toString = 5) && map.toString)).toBe(5);
});

test.each<[string, (value: Untyped) => unknown]>([
  ['a write to a method', ({ map }) => void ((map.toString ??= {}).item = 1)],
  ['a write behind a method', ({ map }) => void (map.toString.call.item = 1)],
  ['a method as a number', ({ map }) => (map.toString = (map.toString ?? 0) + 1)],
  ['a method as a result', ({ map }) => (map.hasOwnProperty ??= 'owner')],
  ['a write to a method of an array', ({ list }) => void ((list.map ??= {}).item = 1)],
  ['a write to the constructor of an array', ({ list }) => void (list.constructor.item = 1)],
])('%s fails with the remedy', (_, body) => {
  expect(() => open().run(body)).toThrow('Keep arbitrary keys in a Map');
});

test('an array leads to no prototype, and its methods work', () => {
  const { run } = open({ list: [3, 1] });
  const key = '__proto__';
  expect(run(({ list }) => [list[key], list.constructor.prototype, list.push.constructor])).toEqual([undefined, undefined, undefined]);
  expect(run(({ list }) => [list.concat(2).sort(), list.flatMap((n: number) => [n]), new list.constructor(2).length])).toEqual([
    [1, 2, 3],
    [3, 1],
    2,
  ]);
});

test('isDeepStrictEqual compares parts of the value, also those that the command has just stored, with literals', () => {
  const literal = () => ({ tags: ['a'], nested: { n: 1 } });
  const { run, read } = open({ old: literal() });
  const compare = (part: unknown) => [isDeepStrictEqual(part, literal()), isDeepStrictEqual(literal(), part), isDeepStrictEqual(part, {})];
  expect(read(({ old }) => compare(old))).toEqual([true, true, false]);
  expect(run((value) => compare((value.added = literal())))).toEqual([true, true, false]);
});

test('records and arrays pass the usual checks of their type', () => {
  const { run } = open();
  expect(run(({ map }) => [map, (map.added = { n: 1 })].map((each) => each instanceof Object))).toEqual([true, true]);
  expect(run(({ list }) => [Array.isArray(list), list.constructor.name])).toEqual([true, 'Array']);
});

test('a stored constant gets its prototype back, also if the command throws', () => {
  const constant = { inner: [{}] };
  expect(() => open().run(({ map }) => JSON.parse(`${(map.stored = constant)}`))).toThrow();
  expect([constant, constant.inner[0]].map(Object.getPrototypeOf)).toEqual([Object.prototype, Object.prototype]);
});

describe('an instance', () => {
  class Hidden {
    currency = 'EUR';
    readonly #cents = 5;
    cents(): number {
      return this.#cents;
    }
  }
  class Computed {
    first = 'Ada';
    get name(): string {
      return this.first;
    }
  }
  class Tags extends Map {
    get first(): unknown {
      return this.get(0);
    }
  }

  test.each([
    [new Hidden(), 'Hidden with private fields'],
    [new (class Child extends Hidden {})(), 'Child with private fields'],
    [new Computed(), 'Computed with the accessor "name"'],
  ])('that would lose data is refused with its path: %o', (instance, problem) => {
    const { run, read, echo } = open();
    expect(() => echo({ price: instance })).toThrow(`.price is an instance of ${problem}`);
    expect(() => run(({ list }) => void list.push(instance))).toThrow(`value.list[0] is an instance of ${problem}`);
    expect(() => run(({ list }) => list.push(1) && { price: instance })).toThrow(`result.price is an instance of ${problem}`);
    expect(() => read(() => [instance])).toThrow(`result[0] is an instance of ${problem}`);
    expect(() => open({ price: instance })).toThrow(`initial.price is an instance of ${problem}`);
    const migrating = replicated({ initial: {}, commands: {} }).next({ migrate: () => ({ price: instance }) });
    expect(() => testValue(migrating, { logger })).toThrow(`value.price is an instance of ${problem}`);
    expect(read(({ list }) => list)).toEqual([]);
  });

  test('with toJSON, or with nothing but public fields and methods, is kept as its data', () => {
    class Color {
      static #count = 0;
      text = '#fff;';
      describe(): string {
        return this.#label() + Color.#count;
      }
      #label(): string {
        return this.text;
      }
    }
    class Serializable extends Hidden {
      toJSON(): number {
        return this.cents();
      }
    }
    const { run, read } = open();
    run(({ list }) => list.push(new Color(), new Serializable()));
    expect(read(({ list }) => list)).toEqual([{ text: '#fff;' }, 5]);
  });

  test('of a subclass of Map with an accessor is refused', () => {
    expect(() => open().run(({ list }) => void list.push(new Tags()))).toThrow('the accessor "first"');
  });
});

test('a migration that spreads entries() is refused', () => {
  const value = replicated({ initial: entries({ a: 1 }), commands: {} }).next({ migrate: (old) => ({ ...old }) as typeof old });
  expect(() => testValue(value, { logger })).toThrow('Modify and return the entries');
});

test.each<[string, (list: unknown[]) => unknown]>([
  ['length', (list) => (list.length = 1)],
  ['splice', (list) => list.splice(1).length],
])('a sparse array is cleared through %s, and rolled back, without visiting its holes', (_, clear) => {
  const { run, read } = open();
  run(({ list }) => void Object.assign(list, { 0: 'a', 7: 'b', 4e9: {} }));
  expect(() => run(({ list }) => [clear(list), JSON.parse('{')])).toThrow();
  expect(read(({ list }) => Object.keys(list))).toEqual(['0', '7', '4000000000']);
  run(({ list }) => clear(list));
  expect(read(({ list }) => list)).toEqual(['a']);
});

test('an oversized result is refused before the rest of it is read, but a shared object counts once', () => {
  const { run, read } = open({ text: 'x'.repeat(500_000) });
  let reads = 0;
  const rows = ({ text }: Untyped) =>
    Array.from({ length: 600 }, () => ({
      get text() {
        reads++;
        return { inner: text };
      },
    })).reduce((rest, row) => [rest, row], [] as unknown[]);
  expect(() => run(rows)).toThrow('too large');
  expect(() => read(rows)).toThrow('larger than resultBytes');
  expect(reads).toBeLessThan(20);
  expect(read((value) => Array(600).fill(value))).toHaveLength(600);
});
