import { colocated, initialMembers, MEMORY, MemoryFullError, replicated, type Topology, topology } from '@synod/core';
import { METRICS } from '@synod/operator';
import { expect, test } from 'vitest';
import { findingsOf } from '../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../packages/operator/src/status/status.js';
import { viewOf } from '../../packages/operator/src/view/cluster-view.js';
import { constantPart } from '../support/part.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const ALL = ['*'];
const THREE = colocated(['a', 'b', 'c']);
const WITNESS = topology({ a: ALL, b: ALL, w: ['acceptor'] });
const READERS = topology({ a: ALL, b: ALL, c: ALL, r: ['proposer', 'learner'], s: ['proposer', 'learner'] });
const APART = topology({ v: ['leader', 'acceptor'], a: ['learner'], b: ['learner'], c: ['learner'], gate: ['proposer'] });
const FIVE = colocated(['a', 'b', 'c', 'd', 'e']);

const setUp = (roles: Topology, members?: readonly string[]) => {
  const placement = members === undefined ? [] : [initialMembers(members)];
  const value = replicated({ name: 'data', initial: { total: 0 }, commands: { add: (state) => ++state.total } }, ...placement);
  const full = new Set<string>();
  const parts = (id: string) => [value, constantPart(MEMORY, { isShort: () => full.has(id) })];
  const cluster = new VirtualCluster({ topology: roles, parts }).startAll();
  const log = (id: string) => cluster.node(id).of(value.group);
  cluster.start('web');
  const servers = () => cluster.running.filter((id) => id !== 'web');
  const samplesOf = (name: string) =>
    servers().flatMap((id) => {
      const metric = METRICS.find((each) => each.name === name);
      return metric?.type === 'gauge' ? metric.read({ status: cluster.node(id).status(), measures: cluster.node(id).measures() }) : [];
    });
  return {
    cluster,
    log,
    fill: (nodes: readonly string[]) => {
      for (const node of nodes) full.add(node);
      cluster.run(10_000);
    },
    isRefused: () => cluster.outcome(log('web').submit$(['add'])) instanceof MemoryFullError,
    /** The condition of `SynodGroupReadOnly`, on the metrics of the members alone. */
    isAlerting: () => {
      const checks = samplesOf('synod_group_check').filter(({ labels }) => labels.check === 'memory');
      return samplesOf('synod_group_clients_refused').length > 0 || checks.every(({ value }) => value === 0);
    },
    findings: (change = (status: OperatorStatus) => status) => {
      const none = { count: 0, mean: 0 };
      const answers = servers().map((id) => ({
        place: { host: id, port: 7300, text: id },
        clock: { least: 0, most: 0 },
        status: change({
          ...cluster.node(id).status(),
          time: 0,
          warnings: [],
          lately: { seconds: 60, syncs: none, lag: none, leaderChanges: 0 },
        }),
      }));
      return findingsOf(viewOf(answers));
    },
  };
};

test.each<[string, boolean, Topology, string[], { down?: string; members?: string[] }?]>([
  ['one of three is full', false, THREE, ['c']],
  ['two of three are full', true, THREE, ['b', 'c']],
  ['all are full', true, THREE, ['a', 'b', 'c']],
  ['one is full and one is down', true, THREE, ['c'], { down: 'b' }],
  ['one is down', false, THREE, [], { down: 'b' }],
  ['one of two beside a witness is full', true, WITNESS, ['b']],
  ['a witness is full', false, WITNESS, ['w']],
  ['a voter and two read replicas are full', false, READERS, ['c', 'r', 's']],
  ['two voters are full beside read replicas', true, READERS, ['b', 'c']],
  ['one replica and the only proposer are full, with roles apart', false, APART, ['c', 'gate']],
  ['two replicas are full, with roles apart', true, APART, ['b', 'c']],
  ['one member of a placed group and both other nodes are full', false, FIVE, ['c', 'd', 'e'], { members: ['a', 'b', 'c'] }],
  ['two members of a placed group are full', true, FIVE, ['b', 'c'], { members: ['a', 'b', 'c'] }],
])('if %s, refusals of clients and the critical alert are both %s', (_name, expected, roles, full, { down, members } = {}) => {
  const { cluster, fill, isRefused, isAlerting } = setUp(roles, members);
  if (down !== undefined) cluster.crash(down);
  fill(full);
  expect([isRefused(), isAlerting()]).toEqual([expected, expected]);
});

test('a full node that is cut off from the other members raises no critical alert', () => {
  const { cluster, fill, isRefused, isAlerting } = setUp(THREE);
  cluster.network.partition(['c'], ['a', 'b']);
  fill(['c']);
  expect([isRefused(), isAlerting()]).toEqual([false, false]);
});

test('a witness counts the replicas that were added', () => {
  const { cluster, log, fill, isRefused, isAlerting } = setUp(topology({ a: ALL, b: ALL, w: ['acceptor'] }));
  cluster.start('d', { joins: true });
  const change = cluster.outcome(log('a').changeMembers$({ add: ['d'] }));
  expect(String(change)).not.toMatch(/Error/);
  fill(['a']);
  expect([isRefused(), isAlerting()]).toEqual([false, false]);
});

test.each([
  ['a voter', THREE],
  ['a replica without the role proposer', APART],
])('synod why says to restart %s that is full and outnumbered, or to raise its budget', (_name, roles) => {
  const { fill, findings } = setUp(roles);
  fill(['c']);
  const advice = expect.stringMatching(/^Restart c, or raise its budget.* may kill it/);
  expect(findings()).toMatchObject([{ code: 'MEMORY_FULL', step: 'RESTART_OR_RAISE_BUDGET', weight: 'may soon', nodes: ['c'], advice }]);
});

test('synod why does not say to restart a node that copies a state', () => {
  const { fill, findings } = setUp(THREE);
  fill(['c']);
  const copying = { isCopyingState: true, catchingUp: 'it is fetching the state of a' };
  const found = findings((status) =>
    status.node === 'c' ? { ...status, groups: { data: { ...status.groups.data!, ...copying } } } : status,
  );
  expect(found.map(({ text }) => text)).toEqual([expect.stringContaining('Node c is catching up')]);
});

test('synod why reports refused clients first, unless no node serves writes', () => {
  const { fill, findings } = setUp(THREE);
  const advice = expect.stringContaining('Delete data');
  fill(['b', 'c']);
  expect(findings()).toMatchObject([
    {
      code: 'CLIENTS_REFUSED',
      text: expect.stringMatching(/^Only callers at a replica with free memory/),
      weight: 'nothing commits',
      nodes: ['b', 'c'],
      groups: ['data'],
      advice,
    },
    { code: 'MEMORY_FULL', step: 'FREE_MEMORY', nodes: ['b', 'c'], advice },
  ]);
  fill(['a']);
  expect(findings()).toMatchObject([{ code: 'MEMORY_FULL', weight: 'nothing commits', advice }]);
});
