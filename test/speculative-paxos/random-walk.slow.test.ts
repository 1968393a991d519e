import { expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { runRandomWalk, type Walk } from './random-walk.js';

test.each<[string, Walk]>([
  ['three replicas', { nodes: 'ABC', commands: 6, steps: 200, tail: 100 }],
  ['three replicas that truncate', { nodes: 'ABC', commands: 20, steps: 300, tail: 2 }],
  ['five replicas', { nodes: 'ABCDE', commands: 6, steps: 300, tail: 100 }],
])('%s converge on one log despite lost, delayed and duplicated messages', (_, walk) => {
  for (const seed of seeds(150, 2000)) expect(() => runRandomWalk(seed, walk), `seed ${seed}`).not.toThrow();
});
