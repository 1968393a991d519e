import { expect, test } from 'vitest';
import { MalformedError } from '../../../../packages/core/src/encoding/byte-reader-writer.js';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { SharedMachine } from '../../../../packages/core/src/replication/partitions/shared-machine.js';
import type { StateMachine } from '../../../../packages/core/src/replication/state-machine.js';
import type { DraftTransaction, ManagedState } from '../../../../packages/core/src/replication/values/managed-state.js';
import { managedStateOf, valueMachine } from '../../../../packages/core/src/replication/values/value-machine.js';

const createLog = (partitions: number) => {
  const apply = (list: string[], item: string): void => {
    if (item !== 'read') list.push(item);
    if (item === 'throw') throw new Error(item);
  };
  const machines = Array.from(
    { length: partitions },
    () => valueMachine({ initial: [], apply, query: () => null }, () => {}) as StateMachine,
  );
  const machine = new SharedMachine(machines, 0, 1);
  const values = managedStateOf(machine) as ManagedState<unknown>;
  values.setFormat(NEWEST_FORMAT);
  const draft = values.beginDraft() as DraftTransaction;
  const record = (calls: readonly (readonly [partition: number, call: string])[], maxBytes = 1000) =>
    draft.record(() => {
      for (const [partition, call] of calls) {
        draft.savepoint();
        try {
          machine.apply({ partition, call }, { index: 1, time: 0 });
        } catch {
          draft.rollbackToSavepoint();
        }
      }
    }, maxBytes);
  return { values, draft, record };
};

test('the drafts of a shared log carry the writes of each partition, and build on each other', () => {
  const clone = structuredClone;
  const [executor, follower] = [createLog(3), createLog(3)];
  const first = executor.record([
    [2, 'a'],
    [0, 'b'],
    [2, 'throw'],
  ]);
  const second = executor.record([
    [0, 'throw'],
    [2, 'c'],
  ]);
  expect(executor.record([[1, 'read']])).toHaveLength(0);
  executor.draft.rollback();
  for (const writes of [first, second]) follower.draft.applyWrites(writes as Uint8Array);
  follower.draft.commit();
  expect(executor.values.value).toEqual({ 0: [], 1: [], 2: [] });
  expect(follower.values.value).toEqual({ 0: ['b'], 1: [], 2: ['a', 'c'] });
  expect(structuredClone).toBe(clone);
});

test('the limit applies to the writes of all partitions together', () => {
  const calls = [0, 1].map((partition) => [partition, 'item'] as const);
  const size = createLog(2).record(calls)?.length as number;
  expect([createLog(2).record(calls, size)?.length, createLog(2).record(calls, size - 1)]).toEqual([size, undefined]);
});

test('writes for a partition that the log lacks are refused', () => {
  const writes = createLog(3).record([[2, 'a']]) as Uint8Array;
  expect(() => createLog(2).draft.applyWrites(writes)).toThrow(MalformedError);
});
