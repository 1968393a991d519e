import { inspect } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { replicated, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';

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
