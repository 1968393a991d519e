import { group, register, UnknownOutcomeError } from '@synod/core';
import { calm, quickDisk } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

type Unknown = UnknownOutcomeError<{ value: number }>;

test('a retry reports an unknown outcome while the queue is full, and the result once it has capacity', () => {
  const counts = group('counts', register<number>({ queue: 1 }));
  const cluster = new VirtualCluster({ parts: [counts], network: calm, disk: quickDisk }).startAll();
  const a = () => cluster.node('a').of(counts);
  const add = (by: number) => (state: number | undefined) => (state ?? 0) + by;
  follow(a().change$('k', add(1)));
  cluster.run(500);

  // b and c vote for the change, but their replies are lost.
  for (const node of ['b', 'c']) cluster.network.limitFrames([node, 'a'], 0, 'lost');
  const late = follow(a().change$('k', add(10), undefined, { deadline: 1000 }));
  cluster.run(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);

  // Another call fills the queue before the retry.
  const other = follow(a().change$('other', add(1)));
  cluster.run(100);
  const again = follow((late.error as Unknown).retry$());
  cluster.run(100);
  expect([other.value, again.error]).toEqual([undefined, expect.any(UnknownOutcomeError)]);
  cluster.network.heal();
  cluster.run(1000);
  const last = follow((again.error as Unknown).retry$());
  cluster.run(1000);
  expect([other.value, last.value]).toMatchObject([{ value: 1 }, { value: 11 }]);
});
