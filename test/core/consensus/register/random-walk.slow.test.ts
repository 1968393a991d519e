import { expect, test } from 'vitest';
import { seeds } from '../../../support/tier.js';
import { runRandomWalk, type Walk } from './random-walk.js';

test.each<[string, Walk]>([
  ['without a ballot cache', { steps: 400, cachedKeys: 0 }],
  ['with a ballot cache', { steps: 400, cachedKeys: 8 }],
])('%s, each increment takes effect once despite lost, delayed and duplicated messages', (_, walk) => {
  for (const seed of seeds(100, 1000)) expect(() => runRandomWalk(seed, walk), `seed ${seed}`).not.toThrow();
});
