import { group, state } from '@synod/core';
import { EVERY_KEY, epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { classesOf, type Keys, touchedBy } from '../../packages/epaxos/src/conflict-keys.js';

const counter = state({ initial: { total: 0 }, apply: (value, add: number) => (value.total += add), query: ({ total }) => total });

test('what is no functions of keys is refused when the group is made', () => {
  const make = (keys: unknown) => () => group('counters', epaxos(counter, keys as never));
  expect(make({ patience: 100 })).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('command is undefined') }),
  );
  expect(make({ command: () => 'a' })).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  expect(make(undefined)).not.toThrow();
});

test('an operation whose keys are none is refused, and says what a key is', () => {
  const touching = (touched: unknown) => () => touchedBy('command', { command: () => touched, query: () => '' } as Keys, {});
  for (const wrong of [undefined, 5, [], [undefined], ['a', 5]])
    expect(touching(wrong)).toThrow(expect.objectContaining({ code: 'BAD_KEY', message: expect.stringContaining('Nothing was sent') }));
  expect(touching(['a', 'b'])()).toEqual(classesOf(['a', 'b']));
  expect(touching(EVERY_KEY)()).toEqual(classesOf(EVERY_KEY));
});
