import { group } from '@synod/core';
import { replicatedLog } from '@synod/core/multi-paxos';
import { fastMajority, twoThirds } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { fastQuorumsOf } from '../../packages/fast-paxos/src/quorums.js';
import { fastPaxosLog } from '../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../support/counters.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test('a variant of Fast Paxos with its own default quorums restarts after a change of quorums', async () => {
  const protocol = replicatedLog({ ...fastPaxosLog(), quorumsOf: (voters, rule = twoThirds) => fastQuorumsOf(voters, rule) });
  const sales = group('sales', protocol, counter);
  const cluster = new VirtualCluster({ parts: [sales] }).startAll();
  await cluster.settle(cluster.node('a').of(sales).submit({ add: 7 }));
  await cluster.settle(cluster.node('a').members.change({ quorums: fastMajority }));
  cluster.run(2000).stop('a', 'b', 'c').startAll();
  expect(await cluster.settle(cluster.node('a').of(sales).query('total'))).toBe(7);
});
