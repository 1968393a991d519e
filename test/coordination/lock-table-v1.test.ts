import { describe, expect, test } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';

const at = (time: number, index = 0) => ({ time, index });
const acquire = (holder: string, lease = 100, lock = 'x') => ({ do: 'acquire', lock, holder, lease }) as const;

describe('version 1 of the lock table', () => {
  test('grants a lock to one caller, and reports the holder and the remaining time to others', () => {
    const table = new LockTable();
    expect(table.apply(acquire('one'), at(1000))).toEqual({ is: 'granted', token: 1 });
    expect(table.apply(acquire('two'), at(1040))).toEqual({ is: 'taken', by: 'one', left: 60 });
    expect(table.query('x')).toEqual({ holder: 'one', token: 1, until: 1100 });
  });

  test('frees a lock at the tick at which its lease ends, and grants a higher token next', () => {
    const table = new LockTable();
    table.apply(acquire('one'), at(1000));
    expect(table.deadline()).toBe(1100);
    table.advance(1099);
    expect(table.query('x')).not.toBeNull();
    table.advance(1100);
    expect(table.query('x')).toBeNull();
    expect(table.deadline()).toBeUndefined();
    expect(table.apply(acquire('two'), at(1100))).toEqual({ is: 'granted', token: 2 });
  });

  test('renews and releases only for the current token, and replies "lost" to any other', () => {
    const table = new LockTable();
    table.apply(acquire('one'), at(1000));
    expect(table.apply({ do: 'renew', lock: 'x', token: 1, lease: 500 }, at(1050))).toEqual({ is: 'renewed' });
    // A deadline may come too early. It must not come too late.
    table.advance(1100);
    expect([table.query('x')?.until, table.deadline()]).toEqual([1550, 1550]);
    expect(table.apply({ do: 'release', lock: 'x', token: 1 }, at(1200))).toEqual({ is: 'released' });
    expect(table.apply({ do: 'renew', lock: 'x', token: 1, lease: 500 }, at(1200))).toEqual({ is: 'lost' });
    table.apply(acquire('two'), at(1200));
    expect(table.apply({ do: 'release', lock: 'x', token: 1 }, at(1200))).toEqual({ is: 'lost' });
  });

  test('keeps its locks and its token counter in a snapshot', () => {
    const [table, other] = [new LockTable(), new LockTable()];
    table.apply(acquire('one'), at(1000));
    table.apply(acquire('two', 50, 'y'), at(1000));
    other.restore(table.snapshot());
    expect([...other.snapshot()]).toEqual([...table.snapshot()]);
    expect(other.deadline()).toBe(1050);
    expect(other.apply(acquire('three', 1, 'z'), at(1001))).toEqual({ is: 'granted', token: 3 });
  });

  test('grants a run of a job only from its due time until it is completed', () => {
    const table = new LockTable();
    const acquireRun = (run: number) => ({ ...acquire('one', 100, 'cleanup'), run });
    expect(table.apply(acquireRun(1050), at(1000))).toEqual({ is: 'early', left: 50 });
    expect(table.apply(acquireRun(1050), at(1050))).toEqual({ is: 'granted', token: 1 });
    // The holder crashed.
    table.advance(1150);
    expect(table.apply(acquireRun(1050), at(1150))).toEqual({ is: 'granted', token: 2 });
    expect(table.apply({ do: 'release', lock: 'cleanup', token: 1, run: 1050 }, at(1160))).toEqual({ is: 'lost' });
    expect(table.apply({ do: 'release', lock: 'cleanup', token: 2, run: 1050 }, at(1170))).toEqual({ is: 'released' });
    const other = new LockTable();
    other.restore(table.snapshot());
    for (const each of [table, other]) {
      expect(each.apply(acquireRun(1050), at(1180))).toEqual({ is: 'done' });
      expect(each.apply(acquireRun(1180), at(1180))).toEqual({ is: 'granted', token: 3 });
    }
  });

  test('refuses a lease of 0 ms and an empty lock name', () => {
    const table = new LockTable();
    expect(() => table.validate(acquire('one', 0))).toThrow('the lease is 0 ms; allowed is a whole number from 1');
    expect(() => table.validate(acquire('one', 1, ''))).toThrow('the lock is ""; it must be');
    expect(() => table.validate({ do: 'release', lock: 'x', token: 1 })).not.toThrow();
  });
});
