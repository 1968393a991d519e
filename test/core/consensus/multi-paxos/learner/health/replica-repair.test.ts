import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { ReplicaRepair } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/replica-repair.js';
import { addressOf, membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';
import { LOG, RepairableMachine } from '../learner-bench.js';
import { replicaOf } from '../log-fixtures.js';

/** Returns the repair of a replica on node a that has executed the slots below 4. Each letter of `nodes` is a member. */
const repairOf = (nodes = 'abc') => {
  const t = new RoleBench('learner');
  const machine = new RepairableMachine();
  const replica = replicaOf(machine);
  for (const entry of LOG) replica.execute(entry);
  const catchUp = { isFetching: false, fetchedFragments: 0, fetchSnapshotFrom: () => {}, abandonSnapshot: () => {} };
  const repair = new ReplicaRepair(
    new HealthContext(t.context, t.effects, membershipViewOf(colocated([...nodes])), 100, replica, () => false),
    catchUp,
    { prepare: () => true, failure: undefined },
    { abandoned: () => {} },
  );
  t.role = { 'synod:repairRetryTimer': () => repair.poll() };
  repair.start(false);
  return { t, machine, health: replica.health, catchUp, repair };
};

describe('a damaged replica', () => {
  const damaged = (nodes?: string, error?: Error) => {
    const bench = repairOf(nodes);
    bench.machine.damage = new Error('a corrupt page');
    return { ...bench, isRepairable: bench.repair.checkDamage(error) };
  };

  test('can be repaired only if the other learners form a majority', () => {
    expect(['ab', 'abc'].map((nodes) => damaged(nodes).isRepairable)).toEqual([false, true]);
  });

  test('accepts a snapshot only once a majority of distinct learners has executed as far as it has', () => {
    const { t, repair, health } = damaged();
    expect(t.fire('repair').take('synod:catchUpRequest')).toMatchObject(['b', 'c'].map((node) => ({ to: `learner@${node}`, next: 3 })));
    const acceptsAfter = (node: string, next: number): boolean => {
      repair.checkDamage();
      repair.peerReached(next, addressOf(node, 'learner'));
      return repair.accepts(4);
    };
    expect([acceptsAfter('b', 4), acceptsAfter('b', 4), acceptsAfter('c', 3), acceptsAfter('c', 4)]).toEqual([false, false, false, true]);
    expect(health.current.source).toEqual({ next: 4, donors: ['b', 'c'] });
  });

  test('is detected even while it waits for a snapshot because it cannot execute a batch', () => {
    const { machine, health, repair } = repairOf();
    health.report({ kind: 'confirmed', cause: 'threw', slot: 4, reason: '', donors: ['b'] });
    expect(repair.checkDamage()).toBe(false);
    machine.damage = new Error('a corrupt page');
    expect([repair.checkDamage(), health.isTrusted]).toEqual([true, false]);
  });

  test('stops its node with the original error if no majority responds within 10 s', () => {
    const { t } = damaged('abc', new Error('the query failed'));
    Object.assign(t, { now: 9999 }).fire('repair');
    expect(() => Object.assign(t, { now: 10_000 }).receive({ kind: 'synod:repairRetryTimer' })).toThrow('the query failed');
  });
});

describe('an outvoted replica', () => {
  const outvotedBy = (...donors: string[]) => {
    const bench = repairOf('abcd');
    bench.health.report({ kind: 'confirmed', cause: 'outvoted', slot: 2, reason: '', donors });
    return bench;
  };

  test.each([
    ['its donors in turn', ['b', 'c'], 'bcbc'],
    ['only the donors that are still members', ['x', 'c'], 'cccc'],
    ['its donors and then every learner, if no donor is a member any more', ['x'], 'xbcd'],
  ])('polls %s', (_, donors, polled) => {
    const { t } = outvotedBy(...donors);
    for (let round = 0; round < 4; round++) t.fire('repair');
    expect(t.receiversOf('synod:catchUpRequest')).toEqual([...polled].map((node) => `learner@${node}`));
  });

  test('polls no donor during a transfer, and stops its timer once it is repaired', () => {
    const { t, catchUp, repair } = outvotedBy('b');
    catchUp.isFetching = true;
    expect([t.fire('repair').take(), t.timers]).toEqual([[], { repair: 100 }]);
    repair.installed('b');
    expect(t.fire('repair').timers).toEqual({});
  });
});
