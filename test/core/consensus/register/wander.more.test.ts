import { describe, expect, test } from 'vitest';
import { seeds } from '../../../support/histories.js';
import { type Walk, wander } from './wander.js';

describe.each<[string, Walk]>([
  ['a key that nobody remembers', { steps: 400, cachedKeys: 0 }],
  ['a key that proposers remember', { steps: 400, cachedKeys: 8 }],
])('%s', (_, walk) => {
  test.each(seeds(8, 250, 1000))('is counted up once for each who asks, whatever is lost, late or doubled: seed %i', (seed) => {
    expect(() => wander(seed, walk)).not.toThrow();
  });
});
