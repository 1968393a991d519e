import { multiPaxos, replicated, type Topology, topology } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const MINUTE_MS = 60_000;
const ALL = ['a', 'b', 'c'];

/** The value is too large for a digest of the whole state in every report. */
const fees = (feeOf: () => number, protocol = multiPaxos()) =>
  replicated({
    name: 'fees',
    protocol,
    initial: { total: 0, ballast: 'x'.repeat(70_000) },
    commands: { charge: (value) => void (value.total += feeOf()) },
    reads: { total: (value) => value.total },
  });
const right = fees(() => 1);
const FEES: Readonly<Record<string, number>> = { a: 1, b: 2, c: 3 };

const started = (programOf: (id: string) => typeof right, options: { topology?: Topology } = {}) => {
  const cluster = new VirtualCluster({ ...options, parts: (id) => [programOf(id)], mayFail: true }).startAll();
  const statusOf = (id: string) => cluster.node(id).status().groups.fees;
  return {
    cluster,
    statusOf,
    charge: (id = 'a') => cluster.settle(cluster.node(id).of(programOf(id)).charge()),
    totals: (ids = cluster.running) => cluster.settle(Promise.all(ids.map((id) => cluster.node(id).of(programOf(id)).total()))),
    agreements: () => cluster.running.map((id) => statusOf(id)?.verdict?.checks.agreement),
    repairs: () => cluster.log.filter((line) => line.includes('has replaced its state')).length,
  };
};

/** Returns a function that gives each node one program, so that a client finds the node's own group. */
const programsWith = (feeOf: (id: string) => number, protocol = multiPaxos) => {
  const programs = new Map(ALL.map((id) => [id, fees(() => feeOf(id), protocol())]));
  return (id: string) => programs.get(id) as typeof right;
};

describe('an outvoted replica', () => {
  test('answers no read from its state after a restart that interrupts the repair', async () => {
    const { cluster, statusOf, charge, totals } = started(programsWith((id) => (id === 'c' ? 2 : 1)));
    await charge();
    for (let steps = 0; statusOf('c')?.health?.state !== 'repairing'; steps++) expect(cluster.scheduler.step() && steps < 1e5).toBe(true);
    const reconnect = cluster.isolate('c');
    cluster.run(1000).restart('c');
    cluster.run(1000);
    expect(statusOf('c')?.health).toMatchObject({ state: 'repairing', cause: 'outvoted' });
    reconnect();
    cluster.run(5000);
    expect(await totals()).toEqual([1, 1, 1]);
  });

  test('stops at the third divergence in a row, and heals after a rollback of its program', async () => {
    let canaryFee = 2;
    const { cluster, charge, totals } = started(programsWith((id) => (id === 'c' ? canaryFee : 1)));
    for (let i = 0; i < 3; i++) await charge().then(() => cluster.run(5000));
    expect(cluster.failures).toMatchObject([{ code: 'ANSWERED_ALONE', message: expect.stringContaining('value.total: it is 4 here') }]);
    canaryFee = 1;
    cluster.restart('c');
    cluster.run(5000);
    expect(await totals(ALL)).toEqual([3, 3, 3]);
  });
});

describe('if no state has a majority', () => {
  const differing = (protocol = multiPaxos) => programsWith((id) => FEES[id] as number, protocol);

  test.each([
    ['Multi-Paxos', multiPaxos],
    ['Fast Paxos', fastPaxos],
  ])("the replicas of %s copy the leader's state", async (_, protocol) => {
    const { cluster, charge, totals, agreements } = started(differing(protocol));
    const fee = FEES[cluster.leader()];
    await charge();
    cluster.run(5000);
    expect([await totals(), agreements()]).toEqual([ALL.map(() => fee), ALL.map(() => undefined)]);
  });

  test('the replicas agree on one donor if the leader has no replica', async () => {
    const roles = topology({
      a: ['proposer', 'leader', 'acceptor'],
      b: ['proposer', 'acceptor', 'learner'],
      c: ['proposer', 'acceptor', 'learner'],
    });
    const { cluster, charge, totals } = started(differing(), { topology: roles });
    await charge();
    cluster.run(2 * MINUTE_MS);
    expect(await totals(['b', 'c'])).toEqual([2, 2]);
  });

  test('the verdict reports a second tie, which is broken only after ten minutes, also across restarts', async () => {
    const { cluster, statusOf, charge, totals, agreements, repairs } = started(differing());
    for (let i = 0; i < 2; i++) await charge().then(() => cluster.run(5000));
    for (const id of ALL) {
      cluster.stopGracefully(id).start(id);
      cluster.run(3000);
    }
    expect(statusOf('a')?.verdict).toMatchObject({ writes: true, reads: true, warning: expect.stringContaining('no majority') });
    cluster.run(9 * MINUTE_MS);
    expect([new Set(await totals()).size, agreements(), repairs()]).toEqual([3, [false, false, false], 2]);
    cluster.run(2 * MINUTE_MS);
    expect([new Set(await totals()).size, agreements()]).toEqual([1, ALL.map(() => undefined)]);
  });

  test('nothing is replaced while a member is down, and the verdict reports the difference', async () => {
    const { cluster, charge, totals, agreements } = started(differing());
    cluster.crash('c').run(5000);
    await charge();
    cluster.run(2 * MINUTE_MS);
    expect([await totals(), agreements()]).toEqual([
      [1, 2],
      [false, false],
    ]);
    cluster.start('c');
    cluster.run(MINUTE_MS);
    expect([new Set(await totals()).size, agreements()]).toEqual([1, ALL.map(() => undefined)]);
  });

  test('the others serve again if the leader fails before they have its state', async () => {
    const { cluster, statusOf, charge, totals, repairs } = started(differing());
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    await charge();
    for (let steps = 0; statusOf(follower)?.health?.cause !== 'tied'; steps++) expect(cluster.scheduler.step() && steps < 1e5).toBe(true);
    cluster.crash(leader).run(10_000);
    await charge(follower);
    expect([await totals(), repairs()]).toEqual([cluster.running.map((id) => 2 * (FEES[id] as number)), 0]);
  });

  test('a rolling deployment that is too quick for a comparison ends with one state', async () => {
    const deployed = new Set<string>();
    const { cluster, charge, totals } = started(programsWith((id) => (deployed.has(id) ? 2 : 1)));
    for (const id of ALL) {
      cluster.stopGracefully(id);
      deployed.add(id);
      cluster.start(id);
      await charge(id);
    }
    cluster.run(MINUTE_MS);
    expect(new Set(await totals()).size).toBe(1);
  });
});

test('a nondeterministic program stops no node, although majorities form by chance', async () => {
  // All nodes differ at first. Later, only c does.
  let isTie = true;
  const { cluster, charge, repairs } = started(programsWith((id) => (isTie || id === 'c' ? (FEES[id] as number) : 1)));
  for (let i = 0; i < 6; i++) {
    await charge();
    cluster.run(5000);
    isTie = false;
  }
  expect([cluster.failures, repairs()]).toEqual([[], 7]);
});
