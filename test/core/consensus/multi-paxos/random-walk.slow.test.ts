import { describe, expect, test } from 'vitest';
import { seeds } from '../../../support/tier.js';
import { runRandomWalk, type Walk } from '../random-walk.js';

describe.each<[string, Walk]>([
  ['three nodes', { nodes: 'ABC', commands: 30, steps: 600 }],
  ['three nodes that read by leases', { nodes: 'ABC', commands: 30, steps: 600, reads: 'by lease' }],
  ['five nodes', { nodes: 'ABCDE', commands: 20, steps: 800 }],
])('%s', (_, walk) => {
  test.each(seeds(20, 200))(
    'agree on one list despite loss, delay and duplication, with each command at the position reported to its caller: seed %i',
    (seed) => {
      expect(() => runRandomWalk(seed, walk)).not.toThrow();
    },
  );
});
