import { replicated, stateMachine } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { chainOf } from '../../../packages/core/src/wiring/group.js';

describe('the activation of a later version', () => {
  const next = (option: object) =>
    replicated({ version: 2, before: replicated({ initial: {}, commands: {} }), migrate: () => ({}), commands: {}, ...option });

  test.each([
    [{}, false],
    [{ activation: 'automatic' }, false],
    [{ activation: 'manual' }, true],
  ])('with %o, is manual: %s', (option, waits) => {
    expect(chainOf(next(option).machine)?.at(-1)?.waits).toBe(waits);
  });

  test('is refused if it is unknown', () => {
    expect(() => next({ activation: 'by call' })).toThrow('activation is "by call"');
    const misspelled = {
      version: 3,
      before: stateMachine<unknown, unknown, unknown, unknown>(() => expect.unreachable()),
      migrate: () => {},
      activate: 'manual',
    };
    expect(() => stateMachine(() => expect.unreachable(), misspelled)).toThrow('a version has no option "activate"');
  });
});
