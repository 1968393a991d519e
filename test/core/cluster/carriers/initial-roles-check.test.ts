import { group, multiPaxos, topology } from '@synod/core';
import { expect, test } from 'vitest';
import { counter } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test.each([
  [['acceptor'], ['*'], ['b has all roles here, but acceptor on node a']],
  [['*'], ['acceptor'], ['b has all roles here, but acceptor on node b']],
  [['learner', 'proposer'], ['*'], ['b has all roles here, but learner+proposer on node a']],
  [['acceptor', 'learner'], ['learner', 'acceptor'], []],
])('if node a gives b the roles %j, and b starts with %j, the errors are %j', (onA, onB, errors) => {
  const cluster = new VirtualCluster({ parts: [group('counter', multiPaxos(), counter)] });
  cluster.start('a', { cluster: topology({ a: ['*'], b: onA }) });
  cluster.start('b', { cluster: topology({ a: ['*'], b: onB }) });
  const logged = cluster.run(8000).log.filter((line) => line.includes('SYNOD_ROLES'));
  expect(logged).toEqual(errors.map((error) => expect.stringContaining(error)));
});
