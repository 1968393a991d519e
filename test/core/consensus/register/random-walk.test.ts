import { describe, expect, test } from 'vitest';
import { seeds } from '../../../support/tier.js';
import { type Walk, wander } from './random-walk.js';

describe.each<[string, Walk]>([
  ['a key that nobody remembers', { steps: 400, cachedKeys: 0 }],
  ['a key that proposers remember', { steps: 400, cachedKeys: 8 }],
])('%s', (_, walk) => {
  test.each(seeds(250, 1000))('is incremented once per caller despite loss, delay and duplication: seed %i', (seed) => {
    expect(() => wander(seed, walk)).not.toThrow();
  });
});
