import { describe, expect, test } from 'vitest';
import { seeds } from '../../../support/histories.js';
import { type Walk, wander } from '../wander.js';

describe.each<[string, Walk]>([
  ['three nodes', { nodes: 'ABC', commands: 30, steps: 600 }],
  ['three nodes that read by leases', { nodes: 'ABC', commands: 30, steps: 600, reads: 'by lease' }],
  ['five nodes', { nodes: 'ABCDE', commands: 20, steps: 800 }],
])('%s', (_, walk) => {
  test.each(seeds(5, 50, 200))(
    'come to one list, whatever is lost, late or doubled, with each command where its caller was told: seed %i',
    (seed) => {
      expect(() => wander(seed, walk)).not.toThrow();
    },
  );
});
