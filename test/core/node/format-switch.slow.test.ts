import { MemoryStorage, multiPaxos, type Part, replicated } from '@synod/core';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, writeLegacyFormat } from '../../support/legacy-format.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const MINUTE_MS = 60_000;
const ALL = ['a', 'b', 'c'];

const counterUnder = (protocol: ReturnType<typeof multiPaxos>) =>
  replicated({
    protocol,
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
const counter = counterUnder(multiPaxos());

const statusOf = (cluster: VirtualCluster, field: string): unknown[] =>
  cluster.running.map((id) => cluster.node(id).status().groups.replicated?.[field]);

/** Writes to a group in an older format, and restarts all nodes with `program`. */
const upgradedCluster = async (program: Part = counter, before = counterUnder(multiPaxos({ format: 11 }))): Promise<VirtualCluster> => {
  const cluster = new VirtualCluster({ parts: [before] }).startAll();
  await cluster.settle(cluster.node('a').of(before).add(1));
  for (const id of ALL) cluster.restart(id, { parts: [program] });
  return cluster.run(5000);
};

afterEach(() => void vi.unstubAllEnvs());

test.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('an idle group in format 11 switches by itself after an hour, under %s', async (_, protocol) => {
  const program = counterUnder(protocol());
  const cluster = await upgradedCluster(program, counterUnder(protocol({ format: 11 })));
  expect(statusOf(cluster.run(59 * MINUTE_MS), 'format')).toEqual([11, 11, 11]);
  expect(statusOf(cluster.run(2 * MINUTE_MS), 'format')).toEqual([12, 12, 12]);
  expect(await cluster.settle(cluster.node('b').of(program).add(1))).toBe(2);
  expect(cluster.node('a').status().formatSwitch).toBeUndefined();
});

test('the switch waits for a member that is down, and then until that member has run for an hour', async () => {
  const cluster = await upgradedCluster();
  const follower = cluster.follower();
  expect(statusOf(cluster.crash(follower).run(62 * MINUTE_MS), 'format')).toEqual([11, 11]);
  cluster.start(follower);
  expect(statusOf(cluster.run(59 * MINUTE_MS), 'format')).toEqual([11, 11, 11]);
  expect(statusOf(cluster.run(2 * MINUTE_MS), 'format')).toEqual([12, 12, 12]);
});

test('SYNOD_HOLD_FORMAT on one follower holds the switch back, until an operator asks for it', async () => {
  const cluster = await upgradedCluster();
  vi.stubEnv('SYNOD_HOLD_FORMAT', '1');
  cluster.restart(cluster.follower());
  expect(statusOf(cluster.run(62 * MINUTE_MS), 'format')).toEqual([11, 11, 11]);
  expect(await cluster.settle(cluster.node(cluster.leader()).switchFormat())).toEqual(['replicated']);
  expect(statusOf(cluster.run(1000), 'format')).toEqual([12, 12, 12]);
});

test('the option format on one follower also refuses the request of an operator', async () => {
  const cluster = await upgradedCluster();
  cluster.restart(cluster.follower(), { parts: [counterUnder(multiPaxos({ format: 11 }))] });
  cluster.run(62 * MINUTE_MS);
  await expect(cluster.settle(cluster.node(cluster.leader()).switchFormat())).rejects.toMatchObject({ code: 'OLD_NODES' });
  expect(statusOf(cluster, 'format')).toEqual([11, 11, 11]);
});

test('the switch activates no manual version', async () => {
  const cluster = await upgradedCluster(counter.next({ version: 2, activation: 'manual' }));
  expect(statusOf(cluster.run(62 * MINUTE_MS), 'format')).toEqual([12, 12, 12]);
  expect(statusOf(cluster, 'version')).toEqual([1, 1, 1]);
});

test('only the leader switches a group on request', async () => {
  const cluster = await upgradedCluster();
  const refused = cluster.node(cluster.follower()).switchFormat({ groups: ['replicated'] });
  await expect(cluster.settle(refused)).rejects.toMatchObject({ code: 'NOT_LEADING' });
});

test('the storage learns that a legacy log has switched, and not before', async () => {
  const open = vi.spyOn(MemoryStorage.prototype, 'open');
  onTestFinished(() => open.mockRestore());
  const answers = () => open.mock.calls.slice(-ALL.length).map(([identity]) => identity.hasSwitchedFormat?.());
  writeLegacyFormat(10);
  const cluster = new VirtualCluster({ parts: [counter] }).startAll().run(MINUTE_MS);
  expect(answers()).toEqual([false, false, false]);
  endLegacyFormat();
  cluster
    .crash(...ALL)
    .startAll()
    .run(MINUTE_MS);
  expect(answers()).toEqual([true, true, true]);
});
