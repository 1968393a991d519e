import { multiPaxos, replicated, type Topology, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { showDataInMessages } from '../../../support/show-data.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

showDataInMessages();

const MINUTE_MS = 60_000;
const ALL = ['a', 'b', 'c'];
/** In format 11 every replica runs the commands. Replicas that do not confirm their writes compare them afterwards. */
const UNCONFIRMED = { format: 11, confirm: false };

/** The value is too large for a digest of the whole state in every report. */
const fees = (feeOf: () => number, protocol = multiPaxos(UNCONFIRMED)) =>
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
  const programs = new Map(ALL.map((id) => [id, fees(() => feeOf(id), protocol(UNCONFIRMED))]));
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
  ])('the replicas of %s keep their states, until the operator chooses one', async (_, protocol) => {
    const { cluster, charge, totals, agreements } = started(differing(protocol));
    await charge();
    cluster.run(15 * MINUTE_MS);
    expect([await totals(), agreements()]).toEqual([
      [1, 2, 3],
      [false, false, false],
    ]);
    const chosen = cluster.follower();
    expect(await cluster.settle(cluster.node(chosen).repairOthers({ group: 'fees' }))).toEqual(ALL.filter((id) => id !== chosen));
    cluster.run(5000);
    expect([await totals(), agreements()]).toEqual([ALL.map(() => FEES[chosen]), ALL.map(() => undefined)]);
  });

  test('a node without a replica, an unknown group and a misspelled option are refused', async () => {
    const roles = topology({
      a: ['proposer', 'leader', 'acceptor'],
      b: ['proposer', 'acceptor', 'learner'],
      c: ['proposer', 'acceptor', 'learner'],
    });
    const { cluster, charge, totals } = started(differing(), { topology: roles });
    await charge();
    cluster.run(2 * MINUTE_MS);
    const codeOf = (id: string, options: object) =>
      cluster.settle(cluster.node(id).repairOthers(options as never)).catch(({ code }) => code);
    expect(await codeOf('a', { group: 'fees' })).toBe('REPAIR_REFUSED');
    expect(await codeOf('b', { group: 'tolls' })).toBe('UNKNOWN_GROUP');
    expect(await codeOf('b', { groups: ['fees'] })).toBe('BAD_OPTION');
    expect(await codeOf('b', { group: 'fees', discardUnsaved: 'no' })).toBe('BAD_OPTION');
    expect(await totals(['b', 'c'])).toEqual([2, 3]);
    expect([await codeOf('c', { group: 'fees' }), await totals(['b', 'c'])]).toEqual([['b'], [3, 3]]);
  });

  test('the status shows the tie and the first difference, also after restarts', async () => {
    const { cluster, statusOf, charge, repairs } = started(differing());
    await charge();
    for (const id of ALL) {
      cluster.run(5000).stopGracefully(id).start(id);
      cluster.run(3000);
    }
    expect(statusOf('c')).toMatchObject({
      verdict: { writes: true, reads: true, warning: expect.stringContaining('no majority') },
      split: { states: [['a'], ['b'], ['c']], difference: 'The states differ first at value.total: it is 3 at c, and 1 at a' },
    });
    expect(repairs()).toBe(0);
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
    const repair = cluster.settle(cluster.node('b').repairOthers({ group: 'fees' }));
    await expect(repair).rejects.toMatchObject({ code: 'REPAIR_INCOMPLETE', message: expect.stringContaining('Node c has not responded') });
    expect(await totals()).toEqual([2, 2]);
  });

  test('the others serve again if the chosen node fails before they have its state', async () => {
    const { cluster, statusOf, charge, totals, repairs } = started(differing());
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    await charge();
    const repair = cluster.run(5000).node(leader).repairOthers({ group: 'fees' });
    for (let steps = 0; statusOf(follower)?.health?.cause !== 'tied'; steps++) expect(cluster.scheduler.step() && steps < 1e5).toBe(true);
    cluster.crash(leader).run(10_000);
    await expect(repair).rejects.toMatchObject({ code: 'STOPPED' });
    await charge(follower);
    expect([await totals(), repairs()]).toEqual([cluster.running.map((id) => 2 * (FEES[id] as number)), 0]);
  });
});

test('a nondeterministic program stops no node, although majorities form by chance', async () => {
  // All nodes differ at first. Later, only c does.
  let isTie = true;
  const { cluster, charge, repairs } = started(programsWith((id) => (isTie || id === 'c' ? (FEES[id] as number) : 1)));
  for (let i = 0; i < 6; i++) {
    await charge();
    cluster.run(5000);
    if (isTie) await cluster.settle(cluster.node('a').repairOthers({ group: 'fees' })).then(() => cluster.run(5000));
    isTie = false;
  }
  expect([cluster.failures, repairs()]).toEqual([[], 7]);
});
