import { describe, expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { type Walk, wander } from './random-walk.js';

describe.each<[string, Walk]>([
  ['three replicas', { nodes: 'ABC', commands: 6, steps: 200, tail: 100 }],
  ['three replicas that forget', { nodes: 'ABC', commands: 20, steps: 300, tail: 2 }],
  ['five replicas', { nodes: 'ABCDE', commands: 6, steps: 300, tail: 100 }],
])('%s', (_, walk) => {
  test.each(seeds(500))(
    'come to one list, whatever is lost, late or doubled, with each command where its caller was told: seed %i',
    (seed) => {
      expect(() => wander(seed, walk)).not.toThrow();
    },
  );
});
