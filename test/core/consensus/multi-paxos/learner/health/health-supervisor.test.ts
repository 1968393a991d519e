import { describe, expect, test, vi } from 'vitest';
import { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { HealthRecord } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-record.js';
import { HealthSupervisor } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-supervisor.js';
import type { Evidence } from '../../../../../../packages/core/src/replication/health/health-transition.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';
import { membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';

const OUTVOTED = { cause: 'outvoted', slot: 2, reason: '' } as const;
const SUSPECTED: Evidence = { kind: 'suspected', ...OUTVOTED };
const CONFIRMED: Evidence = { kind: 'confirmed', donors: ['b'], ...OUTVOTED };

/** Starts the supervisor of a repairable replica. */
const supervisorOf = (aside: Uint8Array[] = []) => {
  const t = new RoleBench('learner', 'a', { records: [], aside });
  const replica = { next: 0, repair: {}, setAside: vi.fn() };
  const health = new ReplicaHealth(replica as never);
  const disk = { isLow: false };
  const healthContext = new HealthContext(
    t.context,
    t.effects,
    membershipViewOf(),
    100,
    Object.assign(replica, { health }) as never,
    () => disk.isLow,
  );
  const record = new HealthRecord(healthContext);
  const guard = { abandonAttempt: vi.fn() };
  const replay = { discardFrom: vi.fn(), isDiscarding: false };
  const host = { distrusted: vi.fn(), needsSnapshot: vi.fn() };
  const saver = { isOnlyInMemory: false, delaysStop: false, assumeSaved: () => {} };
  const supervisor = new HealthSupervisor(healthContext, record, guard, replay, saver, host);
  supervisor.start();
  return { t, replica, health, disk, record, guard, replay, host, supervisor };
};

test.each<[string, Evidence, number[], number]>([
  ['is outvoted keeps its state, but discards its replay digests', SUSPECTED, [2], 0],
  ['may be damaged sets its state aside, but keeps its replay digests', { ...SUSPECTED, cause: 'damaged' }, [], 1],
  ['cannot execute a batch keeps its state and its replay digests', { ...CONFIRMED, cause: 'threw' }, [], 0],
])('a replica that %s', (_, evidence, discarded, setAside) => {
  const { replica, health, replay } = supervisorOf();
  health.report(evidence);
  expect([replay.discardFrom.mock.calls.flat(), replica.setAside.mock.calls.length]).toEqual([discarded, setAside]);
});

test('a repair starts for a replica that is only behind, and starts again if its state then turns out to be wrong', () => {
  const { t, replica, health, host, guard } = supervisorOf();
  for (const evidence of [{ ...CONFIRMED, cause: 'threw' } as const, CONFIRMED]) health.report(evidence);
  expect(host.needsSnapshot.mock.calls).toEqual([[false], [true]]);
  expect([host.distrusted, replica.setAside, guard.abandonAttempt].map(({ mock }) => mock.calls.length)).toEqual([1, 1, 0]);
  expect(t.notices.filter(({ event }) => event === 'replica health')).toMatchObject([{ cause: 'threw' }, { cause: 'outvoted' }]);
});

test('a repair that a restart resumes neither writes its record again nor discards digests', () => {
  const before = supervisorOf();
  before.health.report(CONFIRMED);
  const { health, record, replay } = supervisorOf(before.t.aside);
  expect([health.needsSnapshot, record.isWriting, replay.discardFrom.mock.calls]).toEqual([true, false, []]);
});

describe('a failed replica', () => {
  /** Returns a replica that has failed while its crash guard clears the record of a running batch. */
  const failed = () => {
    const bench = supervisorOf();
    bench.guard.abandonAttempt.mockImplementation(() => bench.record.writeAttempt({ stage: 'replaying', slot: 0, attempts: 0 }));
    bench.health.report({ kind: 'fatal', error: new Error('broken'), cause: 'threw', slot: 0, reason: '' });
    return bench;
  };

  test('stops its node only once the running batch is durably cleared of blame', () => {
    const { record, supervisor } = failed();
    record.onDurable();
    expect(() => supervisor.stopIfFailed()).toThrow('broken');
  });

  test('keeps its state, unless it has failed because it needed too many repairs', () => {
    const { replica, health } = supervisorOf();
    for (const evidence of [CONFIRMED, { kind: 'installed' }, CONFIRMED, { kind: 'installed' }] as const) health.report(evidence);
    replica.setAside.mockClear();
    health.report(CONFIRMED);
    expect([health.current.status.state, replica.setAside.mock.calls.length]).toEqual(['failed', 1]);
    expect(failed().replica.setAside).not.toHaveBeenCalled();
  });

  test('does not wait for its health record on a full disk', () => {
    const { disk, supervisor } = failed();
    disk.isLow = true;
    expect(() => supervisor.stopIfFailed()).toThrow('broken');
  });
});
