import { inspect } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { replicated, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';

class Bounded extends Map<string, number> {
  limit = 10;
}
class Stack extends Array<number> {
  top(): number | undefined {
    return this.at(-1);
  }
}
class Base {
  greet(): void {}
}
class Derived extends Base {}

const warningsOf = (run: (options: Parameters<typeof testValue>[1]) => void): string[] => {
  const warnings: string[] = [];
  run({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
  return warnings;
};

const LOSSES: readonly (readonly [string, () => unknown, string])[] = [
  ['the method of an Array subclass', () => new Stack(), 'without top'],
  ['an inherited method', () => new Derived(), 'without greet'],
];

test.each<[string, () => unknown, string]>([
  ['the field of a Map subclass', () => new Bounded(), 'limit'],
  ['a symbol key', () => ({ [Symbol.for('owner')]: 'Ada' }), 'Symbol(owner)'],
  ['the property of an array', () => Object.assign([1, 2], { total: 3 }), 'total'],
  ['the property of a Set', () => Object.assign(new Set([1]), { name: 'x' }), 'name'],
  ['the property of a Date', () => Object.assign(new Date(0), { zone: 'UTC' }), 'zone'],
])('%s is refused in a command, in `initial` and in the result of `migrate`', (_, create, key) => {
  const value = replicated({ initial: { part: {} as unknown }, commands: { store: (state) => void (state.part = create()) }, reads: {} });
  const problem = `.part has the key ${key}`;
  expect(() => testValue(value).store()).toThrow(problem);
  expect(() => replicated({ initial: { part: create() }, commands: {}, reads: {} })).toThrow(problem);
  expect(() => testValue(value.next({ migrate: () => ({ part: create() }) }))).toThrow(problem);
});

test.each(LOSSES)('%s is reported once if a command stores it', (_, create, expected) => {
  const value = replicated({ initial: { part: {} as unknown }, commands: { store: (state) => void (state.part = create()) }, reads: {} });
  const warnings = warningsOf((options) => {
    const { store } = testValue(value, options);
    store();
    store();
  });
  expect(warnings).toEqual([expect.stringContaining(expected)]);
  expect(warnings[0]).toContain('value.part');
});

test.each(LOSSES)('%s is reported in `initial` and in the result of `migrate`', (_, create, expected) => {
  const inInitial = replicated({ initial: { part: create() }, commands: {}, reads: {} });
  expect(warningsOf((options) => testValue(inInitial, options))).toEqual([expect.stringContaining(expected)]);
  const inMigrate = replicated({ initial: {}, commands: {}, reads: {} }).next({ migrate: () => ({ part: create() }) });
  expect(warningsOf((options) => testValue(inMigrate, options))).toContainEqual(expect.stringContaining(expected));
});

test('ordinary data is stored without a warning', () => {
  const create = () => [new Map([[1, new Set([2])]]), new Date(0), Buffer.from('x'), 'abc'.match(/b/), new Array(3), Object.create(null)];
  const value = replicated({ initial: { part: {} as unknown }, commands: { store: (state) => void (state.part = create()) }, reads: {} });
  expect(warningsOf((options) => testValue(value, options).store())).toEqual([]);
});

test('v8.serialize refuses a Set of the value, and accepts its clone', () => {
  const { direct, cloned, size } = testValue(
    replicated({
      initial: { tags: new Set(['x', 'y']) },
      commands: {
        direct: ({ tags }) => tags.delete('x') && deserialize(serialize(tags)),
        cloned: ({ tags }) => tags.delete('x') && deserialize(serialize(structuredClone(tags))),
      },
      reads: { size: ({ tags }) => deserialize(serialize(structuredClone(tags))).size },
    }),
    { logger: silentLogger },
  );
  expect(() => direct()).toThrow('Pass structuredClone');
  expect([size(), cloned(), size()]).toEqual([2, new Set(['y']), 1]);
});

test('console.dir shows the current contents of a value, which stays usable', () => {
  // Node.js 26 prints `Proxy(…)` around each proxy, which also moves the line breaks.
  const shown = (part: unknown): string => inspect(part, { customInspect: false }).replace(/Proxy\(|\)|\s/g, '');
  const { print } = testValue(
    replicated({
      initial: { user: { name: 'Ada', old: 1 } as { name: string; old?: number }, list: [{ id: 1 }, { id: 2 }] },
      commands: {
        print: (value) => {
          const before = shown(value);
          delete value.user.old;
          value.list.pop();
          const after = shown(value);
          value.list.pop();
          return [before, after, Object.keys(Object.freeze(value.list)), Object.keys(Object.freeze(value.user))];
        },
      },
    }),
  );
  expect(print()).toEqual([
    shown({ user: { name: 'Ada', old: 1 }, list: [{ id: 1 }, { id: 2 }] }),
    shown({ user: { name: 'Ada' }, list: [{ id: 1 }] }),
    [],
    ['name'],
  ]);
});
