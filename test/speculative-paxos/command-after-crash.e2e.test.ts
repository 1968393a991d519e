import { colocated, UnknownOutcomeError } from '@synod/core';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { TotalsCluster, totals } from '../support/totals-cluster.js';

test('a command whose outcome is unknown does not happen any more once its node has stopped, and somebody has read without it', () => {
  const cluster = new TotalsCluster(speculativePaxos(totals), colocated(['a', 'b', 'c', 'd', 'e'])).begun();
  const read = (): number | undefined => {
    const answer = cluster.read('a', 'x');
    cluster.run(5000);
    return answer.value;
  };
  cluster.world.network.partition(['a', 'd', 'e'], ['b', 'c']);
  const command = cluster.add('c', 'x');
  cluster.run(1000);
  cluster.world.host('c').node?.stop$().subscribe();
  cluster.run(100);
  expect(command.error).toBeInstanceOf(UnknownOutcomeError);
  cluster.run(60_000);
  expect(read()).toBe(0);
  // b comes back, which has heard of it.
  cluster.world.network.heal();
  cluster.run(60_000);
  expect(read()).toBe(0);
});
