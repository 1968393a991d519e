import { EVERY_KEY } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { classesOf, union, WILDCARD_CLASS } from '../../packages/epaxos/src/conflict-keys.js';

const named = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `key ${i}`);

test('each key has its class, and what may touch any key the one that interferes with all', () => {
  expect(classesOf(['b', 'a', 'b'])).toEqual(classesOf(['a', 'b']));
  expect(classesOf('a')).not.toContain(WILDCARD_CLASS);
  expect(classesOf([])).toEqual([]);
  expect(classesOf(EVERY_KEY)).toEqual([WILDCARD_CLASS]);
});

test('what is led together touches what each touches, and any key if one does or they are many', () => {
  expect(union([...classesOf('a'), ...classesOf('b')])).toEqual(classesOf(['a', 'b']));
  expect(union([...classesOf('a'), WILDCARD_CLASS])).toEqual([WILDCARD_CLASS]);
  expect(classesOf(named(500)).length).toBeGreaterThan(400);
  expect(classesOf(named(600))).toEqual([WILDCARD_CLASS]);
});
