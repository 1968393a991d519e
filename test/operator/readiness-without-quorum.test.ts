import { topology } from '@synod/core';
import { expect, test } from 'vitest';
import { whyNotReady } from '../../packages/operator/src/readiness.js';
import { counters } from '../support/counters.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test.each([
  ['a read replica', { a: ['*'], b: ['*'], c: ['*'], d: ['learner', 'proposer'] }, ['b', 'c']],
  ['a read replica without any voter', { a: ['*'], b: ['*'], c: ['*'], d: ['learner', 'proposer'] }, ['a', 'b', 'c']],
  ['a witness', { a: ['*'], b: ['*'], c: ['*'], e: ['*'], d: ['acceptor'] }, ['b', 'c', 'e']],
])('%s is ready only while a leader has a quorum, also in an idle group', async (_, roles, down) => {
  const cluster = new VirtualCluster({ topology: topology(roles), parts: [counters] }).startAll();
  const reasonAfter = (ms: number) => whyNotReady(cluster.run(ms).node('d').status());
  await cluster.settle(cluster.node('a').of(counters).submit({ add: 1 }));
  cluster.run(3000);
  for (let i = 0; i < 100; i++) expect(reasonAfter(310)).toBeUndefined();
  cluster.crash(...down);
  expect(reasonAfter(6000)).toMatch(/no leader with a quorum is known/);
  for (let i = 0; i < 100; i++) expect(reasonAfter(310)).toBeDefined();
  cluster.startAll(down);
  expect(reasonAfter(10_000)).toBeUndefined();
});

test('a witness does not take a member that has lost its data for evidence of a leader', () => {
  const cluster = new VirtualCluster({ topology: topology({ a: ['*'], w: ['acceptor'] }), parts: [counters] }).startAll();
  cluster.start('b', { join: ['a'] });
  cluster.outcome(cluster.node('a').members.change$({ add: ['b'], force: true }, { deadline: 60_000 }));
  cluster
    .run(1000)
    .wipe('b')
    .start('b', { join: ['a'] });
  const reasonAfter = (ms: number) => whyNotReady(cluster.run(ms).node('w').status());
  expect(reasonAfter(10_000)).toBeUndefined();
  cluster.crash('a');
  expect(reasonAfter(6000)).toMatch(/no leader with a quorum is known/);
  cluster.start('a');
  expect(reasonAfter(10_000)).toBeUndefined();
});

test.each([[['acceptor']], [['acceptor', 'learner']], [['learner']]])(
  'an initial node with the roles %j follows the members that have replaced the others',
  (roles) => {
    const cluster = new VirtualCluster({ topology: topology({ a: ['*'], b: ['*'], w: roles }), parts: [counters] }).startAll();
    for (const [added, removed] of ['ca', 'db'] as readonly string[]) {
      cluster.start(added!, { join: ['w'] });
      cluster.outcome(cluster.node(removed!).members.change$({ add: [added!], force: true }, { deadline: 60_000 }));
      cluster.outcome(cluster.node(added!).members.change$({ remove: [removed!], force: true }, { deadline: 60_000 }));
      cluster.crash(removed!);
    }
    const reasonAfter = (ms: number) => whyNotReady(cluster.run(ms).node('w').status());
    expect(reasonAfter(40_000)).toBeUndefined();
    const members = cluster.node('w').members.list();
    expect(members.map(({ node }) => node).sort()).toEqual(['c', 'd', 'w']);
    cluster.crash('c', 'd');
    expect(reasonAfter(6000)).toContain('the nodes that may lead (c, d) do not respond');
  },
);
