import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { mutatorsOf } from '../../../../packages/core/src/replication/values/read-only-methods.js';
import { methodsOf } from '../../../support/built-in-methods.js';

test.each<[string, () => object]>([
  ['Map', () => new Map([[1, 1]])],
  ['Set', () => new Set([1])],
  ['Date', () => new Date(0)],
])('exactly those methods of %s that can change it count as mutators', (_, create) => {
  const changes = (name: string): boolean =>
    [1, 5, new Set([1, 5]), () => 5].some((argument) => {
      const object = create();
      try {
        Reflect.apply(Reflect.get(object, name), object, [argument, () => 5]);
      } catch {
        // The method takes another argument.
      }
      return !isDeepStrictEqual(object, create());
    });
  const prototype: object = Object.getPrototypeOf(create());
  expect(mutatorsOf(prototype).sort()).toEqual(methodsOf(prototype).filter(changes));
});
