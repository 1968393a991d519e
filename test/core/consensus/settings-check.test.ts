import { expect, test } from 'vitest';
import { DEFAULTS, withDefaults } from '../../../packages/core/src/consensus/synod/options.js';

test('the effective options have the given values under the same names, and defaults for the rest', () => {
  expect(withDefaults({ backoff: { min: 20.5 }, timeout: 7 })).toEqual({
    ...DEFAULTS,
    backoff: { ...DEFAULTS.backoff, min: 20.5 },
    timeout: 7,
  });
});

test('an error names the path of a nested option', () => {
  expect(() => withDefaults({ backoff: { max: -1 } })).toThrow('backoff.max is -1');
});
