import assert from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import { entries, multiPaxos, replicated } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const logger = { info() {}, warn() {}, error() {}, debug() {} };

// biome-ignore lint/suspicious/noExplicitAny: the commands below are those of untyped programs.
type Untyped = any;

/** Returns a value whose command and read run the function that they are given. `argument` is that of each call. */
const open = (initial: object = { map: {}, list: [] }, argument?: unknown) => {
  let body = (_value: Untyped): unknown => undefined;
  const value = testValue(
    replicated({
      initial,
      commands: { run: (data, _: unknown) => body(data), echo: (_, data: unknown) => data },
      reads: { read: (data, _: unknown) => body(data) },
    }),
    { logger },
  );
  return {
    echo: value.echo,
    run(given: typeof body): Untyped {
      body = given;
      return value.run(argument);
    },
    read(given: typeof body): Untyped {
      body = given;
      return value.read(argument);
    },
  };
};

describe.each(['constructor', '__proto__', 'valueOf', '__defineGetter__', 'isPrototypeOf'])("a caller's key %s", (key) => {
  test('is absent until it is written', () => {
    const { run, read } = open(undefined, key);
    expect(read(({ map }) => [map[key], key in map])).toEqual([undefined, false]);
    for (const count of [1, 2]) expect(run(({ map }) => (map[key] = (map[key] ?? 0) + 1))).toBe(count);
    expect(Object.entries(read(({ map }) => map))).toEqual([[key, 2]]);
    expect(run(({ map }) => delete map[key] && map[key])).toBeUndefined();
    expect(run(({ map }) => Object.freeze(map)[key])).toBeUndefined();
  });

  test('is ordinary in objects that the same command has stored', () => {
    const { run, read } = open(undefined, [{ [key]: 1 }]);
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
  for (const argument of ['toString', undefined]) expect(() => open(undefined, argument).run(body)).toThrow('Keep arbitrary keys in a Map');
});

test.each<[string, (value: Untyped) => unknown]>([
  ['adds a property to Object', ({ map }) => void ((map.constructor ??= {}).item = 1)],
  ['adds one to its prototype', ({ map }) => void (map.constructor.prototype.item = { admin: true })],
  ['does so through a new record', ({ map }) => void ((map.added = {}).constructor.prototype.item = 1)],
  ['adds one to Function.prototype', ({ map }) => void (map.valueOf.constructor.prototype.item = 1)],
  ['adds one to a method', ({ map }) => void (map.constructor.keys.item = 1)],
  ['replaces methods', ({ map }) => void Object.assign(map.constructor, JSON.parse('{"keys":1,"hasOwn":1,"__proto__":{"item":1}}'))],
  ['deletes a method', ({ list }) => delete list.constructor.prototype.findLast],
  ['fills Array.prototype', ({ list }) => list.constructor.prototype.push(1)],
  ['throws afterwards', ({ map }) => (map.constructor.item = 1) && JSON.parse('{')],
  ['counts the function', ({ map }) => (map.constructor = (map.constructor ?? 0) + 1)],
])('a call whose key "constructor" is not in its argument, and that %s, fails and leaves no trace', (_, body) => {
  const builtIns = [Object, Object.prototype, Array, Array.prototype, Function.prototype, Object.keys];
  const describeAll = () => builtIns.map((each) => [Object.getPrototypeOf(each), { ...Object.getOwnPropertyDescriptors(each) }]);
  const [before, { run, read }] = [describeAll(), open()];
  for (const call of [run, read]) expect(() => call(body)).toThrow('Keep arbitrary keys in a Map');
  assert.deepStrictEqual(describeAll(), before);
  expect(read((value) => value)).toEqual({ map: {}, list: [] });
});

test('a change of a built-in by other code stays, and fails no call', () => {
  const { read } = open();
  read(({ map }) => map.constructor === Object);
  Object.assign(Array, { version: 1 });
  try {
    expect(read(({ list }) => list.constructor.version)).toBe(1);
    expect(Reflect.get(Array, 'version')).toBe(1);
  } finally {
    Reflect.deleteProperty(Array, 'version');
  }
});

test('stored objects have their constructor, so strict comparisons work', () => {
  const literal = () => ({ tags: ['a'], nested: { n: 1 }, byId: new Map([[1, { n: 1 }]]), set: new Set([1]), at: new Date(1) });
  const { run, read } = open({ old: literal() }, 'text about a constructor');
  const compare = (part: Untyped): unknown => {
    assert.deepStrictEqual(part, literal());
    assert.deepStrictEqual(literal(), part);
    assert.notDeepStrictEqual(part, { ...literal(), tags: ['b'] });
    expect(part).toStrictEqual(literal());
    return [part.constructor === Object, part.tags.constructor === Array, part.valueOf() === part];
  };
  expect(read(({ old }) => compare(old))).toEqual([true, true, true]);
  expect(run((value) => [compare(value.old), compare((value.added = literal()))]).flat()).not.toContain(false);
});

test('in log format 11, a command sees no constructor', async () => {
  const part = replicated({ initial: {}, commands: { look: (value) => typeof value.constructor }, protocol: multiPaxos({ format: 11 }) });
  const cluster = new VirtualCluster({ parts: [part] }).startAll();
  expect(await cluster.settle(cluster.node('a').of(part).look())).toBe('undefined');
});

test('an array leads no key of a caller to a prototype, and its methods work', () => {
  const { run } = open({ list: [3, 1] }, 'constructor');
  const key = '__proto__';
  expect(run(({ list }) => [list[key], list.constructor.prototype, list.push.constructor])).toEqual([undefined, undefined, undefined]);
  expect(run(({ list }) => [list.concat(2).sort(), list.flatMap((n: number) => [n]), new list.constructor(2).length])).toEqual([
    [1, 2, 3],
    [3, 1],
    2,
  ]);
});

test('isDeepStrictEqual compares old and new parts of the value with literals, although the argument hides their constructor', () => {
  const literal = () => ({ tags: ['a'], nested: { n: 1 } });
  const { run, read } = open({ old: literal() }, 'constructor');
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
