import { expect, test } from 'vitest';
import { SessionTable } from '../../../../packages/core/src/replication/log/session-table.js';

const LIMITS = { sessions: 3, bytes: 100, outstanding: 10 };

const run = (table: SessionTable, id: number, seq: number, bytes: number, floor = 1): void => {
  expect(table.admit(id, seq, floor).status).toBe('execute');
  table.executed(id, seq, new Uint8Array(bytes));
};

const tableOf = (...ids: number[]): SessionTable => {
  const table = new SessionTable(LIMITS);
  for (const id of ids) table.open(`nonce ${id}`, id);
  return table;
};

const idsOf = ({ summaries }: SessionTable): number[] => summaries.map(({ id }) => id);

test('restoring replaces the sessions, nonces and byte counts of a table that was in use', () => {
  const [source, table] = [tableOf(1, 2), tableOf(7)];
  run(source, 1, 1, 40);
  run(source, 2, 1, 40);
  run(table, 7, 1, 90, 1);
  table.restore(source.snapshot());
  expect([idsOf(table), table.open('nonce 1', 8), table.open('nonce 7', 9)]).toEqual([[1, 2], 1, 9]);
  run(table, 9, 1, 20);
  expect(idsOf(table)).toEqual([1, 2, 9]);
  run(table, 9, 2, 40);
  expect(idsOf(table)).toEqual([2, 9]);
});

test('evicting a session frees only the results that its floor has not freed already', () => {
  const table = tableOf(1, 2, 3);
  run(table, 1, 1, 60);
  run(table, 1, 2, 10, 2);
  run(table, 2, 1, 50);
  run(table, 3, 1, 60);
  expect(idsOf(table)).toEqual([3]);
});

test('a session that is used again after another was opened becomes the most recent one', () => {
  const table = tableOf(1);
  run(table, 1, 1, 1);
  table.open('nonce 2', 2);
  run(table, 1, 2, 1);
  expect(idsOf(table)).toEqual([2, 1]);
});

test('a table is unused until a session has a result or a raised floor, and again after restoring an unused one', () => {
  const [admitted, executed, raised] = [tableOf(1), tableOf(1), tableOf(1)];
  admitted.admit(1, 1, 1);
  run(executed, 1, 1, 1);
  raised.admit(1, 2, 2);
  raised.open('nonce 2', 2);
  expect([admitted, executed, raised].map(({ isUnused }) => isUnused)).toEqual([true, false, false]);
  raised.admit(1, 2, 2);
  raised.restore(admitted.snapshot());
  expect(raised.isUnused).toBe(true);
});

test('a result is kept without a copy if it fills its buffer, or if the table may own that buffer', () => {
  const table = tableOf(1);
  const results = [new Uint8Array(4), new Uint8Array(8).subarray(4)];
  for (const [i, result] of results.entries()) {
    table.executed(1, i + 1, result, i === 1);
    expect((table.admit(1, i + 1, 1) as { result?: Uint8Array }).result).toBe(result);
  }
});
