import { colocated, UnknownOutcomeError } from '@synod/core';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { totals } from '../support/totals.js';
import { TotalsCluster } from '../support/totals-group-cluster.js';

test('a command with an unknown outcome never takes effect after its node has stopped and a read has missed it', () => {
  const cluster = new TotalsCluster(speculativePaxos(totals), colocated(['a', 'b', 'c', 'd', 'e'])).startAll();
  const read = (): number | undefined => {
    const answer = cluster.read('a', 'x');
    cluster.run(5000);
    return answer.value;
  };
  cluster.network.partition(['a', 'd', 'e'], ['b', 'c']);
  const command = cluster.add('c', 'x');
  cluster.run(1000);
  cluster.node('c').stop$().subscribe();
  cluster.run(100);
  expect(command.error).toBeInstanceOf(UnknownOutcomeError);
  cluster.run(60_000);
  expect(read()).toBe(0);
  // Reconnect b, which has received the command.
  cluster.network.heal();
  cluster.run(60_000);
  expect(read()).toBe(0);
});
