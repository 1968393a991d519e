import { expect, test } from 'vitest';
import { pathTo } from '../../../../packages/core/src/replication/values/property-paths.js';

test.each<[string, unknown, string]>([
  ['a string', 'a"b', '.get("a\\"b")'],
  ['a number', 7, '.get(7)'],
  ['an object without a prototype', Object.create(null), '.get(…)'],
  ['an object whose toString is data', { toString: 1 }, '.get(…)'],
  ['an array that holds a symbol', [Symbol.iterator], '.get(…)'],
])('pathTo finds a value under a Map key that is %s', (_, key, step) => {
  const target = {};
  expect(pathTo({ map: new Map([[key, [target]]]) }, target)).toBe(`.map${step}[0]`);
});
