import { expect, test } from 'vitest';
import { preferredLeaders } from '../../../../../packages/core/src/consensus/multi-paxos/shared/preferred-leaders.js';

test('consecutively numbered groups use every order of the leaders once, regardless of how the leaders are listed', () => {
  const orders = (leaders: string) => [0, 1, 2, 3, 4, 5].map((i) => preferredLeaders(`shard${i}`, [...leaders]).join(''));
  expect(orders('abc').toSorted()).toEqual(['abc', 'acb', 'bac', 'bca', 'cab', 'cba']);
  expect(orders('cab')).toEqual(orders('abc'));
});
