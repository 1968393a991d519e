import { expect, test } from 'vitest';
import { histories } from '../support/histories.js';
import { type Walk, wander } from './wander.js';

test.each<[string, Walk]>([
  ['three nodes', { nodes: 'A,B,C', commands: 3, steps: 80 }],
  ['five nodes', { nodes: 'A,B,C,D,E', commands: 2, steps: 100 }],
  ['three nodes that forget, of which one loses its disk', { nodes: 'A,B,C', commands: 8, steps: 200, snapshot: 2, losesData: true }],
  ['three nodes that forget, with commands of several keys', { nodes: 'A,B,C', commands: 24, keys: 3, steps: 500, snapshot: 1 }],
  [
    'three nodes that are read from, of which one loses its disk',
    { nodes: 'A,B,C', commands: 8, steps: 200, losesData: true, reads: true },
  ],
])('%s come to one state, whatever is lost, late or doubled, and whoever sees to whose commands', (_, walk) => {
  // Among 3000 are some that meet with each bug that test/simulator/src/mutants/epaxos.ts leaves to them.
  for (let seed = 1; seed <= histories(100, 500, 3000); seed++) expect(() => wander(seed, walk), `seed ${seed}`).not.toThrow();
});
