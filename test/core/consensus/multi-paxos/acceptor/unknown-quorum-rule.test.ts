import { counts, majority, replicated, topology } from '@synod/core';
import { replicatedLog } from '@synod/core/multi-paxos';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { findingsIn } from '../../../../support/findings.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const counterOf = (settings: Omit<Parameters<typeof replicatedLog>[0], 'name'>) =>
  replicated({ protocol: replicatedLog({ name: 'counted/1', ...settings }), initial: { n: 0 }, commands: { add: (value) => ++value.n } });
const [current, older] = [counterOf({}), counterOf({ rules: { majority: () => majority } })];

const start = async (rolesOfC: readonly string[]): Promise<VirtualCluster> => {
  const cluster = new VirtualCluster({ topology: topology({ a: ['*'], b: ['*'], c: rolesOfC }), parts: [current] }).startAll();
  await cluster.settle(cluster.node('a').members.change({ quorums: counts({ phase1: 2, phase2: 2 }) }));
  return cluster;
};

test.each([
  ['full member', ['*']],
  ['witness', ['acceptor']],
])('a %s that lacks the quorum rule is not ready until it runs a program that has it', async (_, roles) => {
  const cluster = await start(roles);
  cluster.restart('c', { parts: [older] });
  await cluster.settle(cluster.run(3000).node('a').of(current).add());
  expect(whyNotReady(cluster.run(15_000).node('c').status())).toMatch(/quorum/);
  expect(findingsIn(cluster)).toMatchObject([{ code: 'UNKNOWN_QUORUMS', weight: 'may soon', nodes: ['c'] }]);
  cluster.restart('c', { parts: [current] });
  expect(whyNotReady(cluster.run(3000).node('c').status())).toBeUndefined();
});

test('a member that no longer votes is reported as a non-voter, although it lacks the quorum rule', async () => {
  const cluster = await start(['*']);
  await cluster.settle(cluster.node('a').members.change({ roles: { c: ['proposer', 'learner'] } }));
  cluster.run(1000).restart('c', { parts: [older] });
  expect(Object.values(cluster.run(3000).node('c').status().groups)).toMatchObject([{ noVoteDiagnosis: { code: 'NOT_A_VOTER' } }]);
});
