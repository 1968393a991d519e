import { expect, test } from 'vitest';
import {
  divergedCommandsIn,
  HealthRecord,
  IDLE,
} from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-record.js';
import { RoleBench } from '../../../role-bench.js';

const ATTEMPT = { stage: 'attempting', slot: 7, attempts: 2 } as const;
const REPAIR = { next: 9, donors: ['b', 'c'] };

const recover = (aside: readonly Uint8Array[] = []) => {
  const t = new RoleBench('learner', 'a', { records: [], aside: [...aside] });
  return { t, record: new HealthRecord(t) };
};

test('a restart recovers the last attempt and the last repair, from all records or from the retained ones', () => {
  const { t, record } = recover();
  record.writeAttempt({ ...ATTEMPT, attempts: 1 });
  record.writeRepair({ next: 5, donors: ['b'] });
  record.writeAttempt(ATTEMPT);
  record.writeRepair(REPAIR);
  for (const aside of [t.aside, record.retained]) expect(recover(aside).record).toMatchObject({ attempt: ATTEMPT, repair: REPAIR });
});

test('a finished attempt and a finished repair are neither recovered nor retained', () => {
  const { t, record } = recover();
  record.writeAttempt(ATTEMPT);
  record.writeRepair(REPAIR);
  record.writeAttempt(IDLE);
  record.writeRepair(undefined);
  expect([recover(t.aside).record, record.retained]).toMatchObject([{ attempt: IDLE, repair: undefined }, []]);
});

test('commands that were executed alone go into a regular record, which the deletion of auxiliary records cannot remove', () => {
  const { t, record } = recover();
  record.writeDiverged({ slot: 3, commands: [1] });
  expect([divergedCommandsIn(t.records), t.aside]).toEqual([[{ slot: 3, commands: [1] }], []]);
});

test('the record counts as being written until every write is durable', () => {
  const { record } = recover();
  record.writeAttempt(ATTEMPT);
  record.writeDiverged({ slot: 3, commands: [1] });
  record.onDurable();
  expect(record.isWriting).toBe(true);
  record.onDurable();
  expect(record.isWriting).toBe(false);
});
