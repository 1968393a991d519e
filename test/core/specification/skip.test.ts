import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { skipSpecification, skipWorld } from '../../../packages/core/src/specification/multi-paxos/skip-specification.js';

const THREE = ['a', 'b', 'c'];

test.each([[['a']], [THREE]])('no interleaving of the replicas %j skips a batch that was executed', (replicas) => {
  const { exhaustive, violation, dangers } = explore(skipSpecification(replicas), skipWorld(replicas));
  expect([exhaustive, violation]).toEqual([true, undefined]);
  expect(dangers.map(({ what }) => what)).toEqual(['the batch is skipped without force']);
});

test.each(rulesOf(skipSpecification(THREE)))('without the rule of %s that %s, one does', (action, rule) => {
  expect(explore(without(skipSpecification(THREE), action, rule), skipWorld(THREE)).violation).toBeDefined();
});
