import { expect, test } from 'vitest';
import type { Evidence } from '../../../../packages/core/src/replication/health/health-transition.js';
import { ReplicaHealth } from '../../../../packages/core/src/replication/health/replica-health.js';
import {
  PERMISSIONS,
  type ReplicaAction,
  type ReplicaCondition,
} from '../../../../packages/core/src/replication/health/replica-permissions.js';
import { permissionsOf } from '../../consensus/multi-paxos/learner/log-fixtures.js';

const ACTIONS: readonly ReplicaAction[] = ['execute', 'snapshot', 'donate', 'replace'];
const FINDING = { slot: 4, reason: '' };
const EVIDENCE: Partial<Record<ReplicaCondition, Evidence>> = {
  blocked: { kind: 'halted', cause: 'crashed', ...FINDING },
  outdated: { kind: 'overruled', donor: 'b' },
  distrusted: { kind: 'suspected', cause: 'outvoted', ...FINDING },
  wrong: { kind: 'confirmed', cause: 'outvoted', donors: ['b'], ...FINDING },
};

/** Returns the permissions of a replica in which exactly these conditions hold. */
const permissionsWhile = (conditions: readonly ReplicaCondition[], evidence = conditions.flatMap((each) => EVIDENCE[each] ?? [])) => {
  const health = new ReplicaHealth({ next: 4, time: 0 });
  health.observer = { now: () => 0, onHealthChanged: () => {} };
  for (const each of evidence) health.report(each);
  const replica = {
    health,
    next: 4,
    lostNext: conditions.includes('lostState') ? 9 : 0,
    stallReason: conditions.includes('stalled') ? 'the disk is full' : undefined,
    defect: conditions.includes('defective') ? ('discarded' as const) : undefined,
  };
  return permissionsOf(replica, Object.fromEntries(conditions.map((condition) => [condition, () => true])));
};

const CASES: readonly [conditions: ReplicaCondition[], allowed: string][] = [
  [[], 'execute snapshot donate replace'],
  [['stopped'], 'snapshot donate'],
  [['finalSnapshotRequested'], 'execute snapshot donate replace'],
  [['dormant'], 'snapshot donate replace'],
  [['awaitingCopy'], 'snapshot donate replace'],
  [['awaitingConfirmation'], 'snapshot donate replace'],
  [['awaitingCrashRecord'], 'snapshot donate replace'],
  [['blocked'], 'snapshot donate replace'],
  [['outdated'], 'snapshot donate replace'],
  [['distrusted'], ''],
  [['wrong'], 'replace'],
  [['lostState'], 'execute donate replace'],
  [['stalled'], 'execute snapshot replace'],
  [['defective'], 'execute snapshot replace'],
  [['aheadOfOwnVote'], 'execute snapshot replace'],
  [['discardingDigests'], 'execute donate replace'],
  [['unsaved'], 'execute snapshot donate'],
  [['disputed'], 'execute donate replace'],
  [['disputed', 'copyNotDurable'], 'execute snapshot donate replace'],
  [['disputed', 'stopped'], 'donate'],
  [['disputed', 'stopped', 'finalSnapshotRequested'], 'snapshot donate'],
  [['verifyingReplay'], 'execute donate replace'],
  [['verifyingReplay', 'stopped'], 'snapshot donate'],
  [['wrong', 'copyNotDurable', 'stopped'], ''],
  [['wrong', 'unsaved'], ''],
  [['wrong', 'disputed', 'unsaved', 'unsavable'], 'snapshot'],
  [['wrong', 'unsaved', 'unsavable', 'discardingDigests'], ''],
  [['distrusted', 'unsavable'], 'snapshot'],
];

test.each(CASES)('a replica with the conditions %j may: %s', (conditions, allowed) => {
  const permissions = permissionsWhile(conditions);
  expect(ACTIONS.filter((action) => permissions.may(action)).join(' ')).toBe(allowed);
});

test('the cases cover every condition', () => {
  expect(new Set(CASES.flatMap(([conditions]) => conditions))).toEqual(new Set(Object.keys(PERMISSIONS)));
});

test('a failed replica may do nothing, and a damaged one may only be replaced', () => {
  const failed = permissionsWhile([], [{ kind: 'fatal', cause: 'threw', error: new Error('failed'), ...FINDING }]);
  const damaged = permissionsWhile([], [{ kind: 'suspected', cause: 'damaged', ...FINDING }]);
  expect([failed, damaged].map((permissions) => ACTIONS.filter((action) => permissions.may(action)))).toEqual([[], ['replace']]);
});

test('a caller can set aside one condition, and no other', () => {
  expect(permissionsWhile(['unsaved']).may('replace', 'unsaved')).toBe(true);
  expect(permissionsWhile(['unsaved', 'stopped']).may('replace', 'unsaved')).toBe(false);
});
