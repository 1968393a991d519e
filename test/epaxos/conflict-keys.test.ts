import { group, state } from '@synod/core';
import { EVERY_KEY, epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { classesOf, type Keys, touchedBy, union, WILDCARD_CLASS } from '../../packages/epaxos/src/conflict-keys.js';

const named = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `key ${i}`);

test('keys map to conflict classes regardless of order, and EVERY_KEY maps to the wildcard class', () => {
  expect(classesOf(['b', 'a', 'b'])).toEqual(classesOf(['a', 'b']));
  expect(classesOf('a')).not.toContain(WILDCARD_CLASS);
  expect(classesOf([])).toEqual([]);
  expect(classesOf(EVERY_KEY)).toEqual([WILDCARD_CLASS]);
});

test('a batch has the union of its classes, or the wildcard class if it includes that or too many others', () => {
  expect(union([...classesOf('a'), ...classesOf('b')])).toEqual(classesOf(['a', 'b']));
  expect(union([...classesOf('a'), WILDCARD_CLASS])).toEqual([WILDCARD_CLASS]);
  expect(classesOf(named(500)).length).toBeGreaterThan(400);
  expect(classesOf(named(600))).toEqual([WILDCARD_CLASS]);
});

const counter = state({ initial: { total: 0 }, apply: (value, add: number) => (value.total += add), read: ({ total }) => total });

test('a group whose keys are not functions is rejected', () => {
  const make = (keys: unknown) => () => group('counters', epaxos(counter, keys as never));
  expect(make({ timeout: 100 })).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('command is undefined') }),
  );
  expect(make({ command: () => 'a' })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  expect(make(undefined)).not.toThrow();
});

test('an operation with invalid keys is refused with BAD_KEY', () => {
  const touching = (touched: unknown) => () => touchedBy('command', { command: () => touched, query: () => '' } as Keys, {});
  for (const wrong of [undefined, 5, [], [undefined], ['a', 5]])
    expect(touching(wrong)).toThrow(expect.objectContaining({ code: 'BAD_KEY', message: expect.stringContaining('Nothing was sent') }));
  expect(touching(['a', 'b'])()).toEqual(classesOf(['a', 'b']));
  expect(touching(EVERY_KEY)()).toEqual(classesOf(EVERY_KEY));
});
