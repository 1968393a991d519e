import { expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { runRandomWalk, type Walk } from './random-walk.js';

test.each<[string, Walk]>([
  ['three nodes', { nodes: 'A,B,C', commands: 3, steps: 80 }],
  ['five nodes', { nodes: 'A,B,C,D,E', commands: 2, steps: 100 }],
  ['three nodes that truncate, of which one loses its disk', { nodes: 'A,B,C', commands: 8, steps: 200, snapshot: 2, losesData: true }],
  ['three nodes that truncate, with commands of several keys', { nodes: 'A,B,C', commands: 24, keys: 3, steps: 500, snapshot: 1 }],
  ['three nodes that serve reads, of which one loses its disk', { nodes: 'A,B,C', commands: 8, steps: 200, losesData: true, reads: true }],
])('%s converge despite lost, delayed and duplicated messages and arbitrary recoveries', (_, walk) => {
  // 3000 seeds find each bug that test/simulator/src/mutants/epaxos.ts leaves to this test.
  for (const seed of seeds(100, 3000)) expect(() => runRandomWalk(seed, walk), `seed ${seed}`).not.toThrow();
});
