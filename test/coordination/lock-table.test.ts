import type { QueueCommand } from '@synod/coordination';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ExpireCommand, LEASE_SUMMARY_QUERY } from '../../packages/coordination/src/leases-by-duration.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { LockTable } from '../../packages/coordination/src/lock-table.js';

const LEASE = 10_000;
const HOUR = 3_600_000;
const at = (time: number) => ({ time, index: 0 });
const acquire = (holder: string, lease = LEASE) => ({ do: 'acquire', lock: 'x', holder, lease }) as const;

describe('the lock table', () => {
  const expireAll = (table: LockTable): ExpireCommand => ({
    do: 'expire',
    elapsed: table.query(LEASE_SUMMARY_QUERY).map(([length, , newest]) => [length, newest]),
  });

  test('ignores an expiry that was measured before a renewal, or for an earlier holder', () => {
    const table = new LockTable();
    table.apply(acquire('first'), at(0));
    const stale = expireAll(table);
    table.apply({ do: 'renew', lock: 'x', token: 1, lease: LEASE }, at(1));
    table.apply(stale, at(HOUR));
    expect(table.query('x')?.holder).toBe('first');
    const current = expireAll(table);
    table.apply(current, at(HOUR));
    table.apply(acquire('second'), at(HOUR));
    table.apply(current, at(HOUR));
    expect(table.query('x')?.holder).toBe('second');
  });

  test('does not grant a lock to a waiter whose queue position expires in the same command', () => {
    const table = new LockTable();
    table.apply(acquire('first'), at(0));
    table.apply({ ...acquire('dead'), place: LEASE }, at(0));
    const expiry = expireAll(table);
    table.apply({ ...acquire('alive'), place: LEASE }, at(0));
    expect(table.apply(expiry, at(0))).toEqual({ is: 'expired', next: [{ holder: 'alive', place: 3, token: 4 }] });
  });

  const lock = fc.constantFrom('x', 'y');
  const ms = fc.constantFrom(10, 20);
  const number = fc.integer({ min: 1, max: 15 });
  const command = fc.oneof(
    fc.record({ do: fc.constant('acquire'), lock, holder: fc.constantFrom('a', 'b'), lease: ms, place: ms }),
    fc.record({ do: fc.constant('release'), lock, token: number }),
    fc.record({ do: fc.constant('renew'), lock, token: number, lease: ms }),
    fc.record({ do: fc.constant('leave'), lock, place: number }),
    fc.record({ do: fc.constant('stay'), places: fc.array(fc.tuple(lock, fc.array(number)), { maxLength: 2 }) }),
  ) as fc.Arbitrary<QueueCommand>;
  const expiry = fc.record({ do: fc.constant('expire' as const), elapsed: fc.array(fc.tuple(ms, number), { maxLength: 2 }) });

  test('answers as version 2 does while no lease ends', async () => {
    await fc.assert(
      fc.property(fc.array(command, { minLength: 40, maxLength: 60 }), (commands) => {
        const [table, before] = [new LockTable(), new LockTableV2()];
        expect(commands.map((each) => table.apply(each, at(0)))).toEqual(commands.map((each) => before.apply(each, at(0))));
      }),
    );
  });

  test('answers the same after a snapshot', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.oneof({ weight: 5, arbitrary: command }, { weight: 1, arbitrary: expiry }), { minLength: 40, maxLength: 60 }),
        (commands) => {
          const [steady, restored] = [new LockTable(), new LockTable()];
          const afterSnapshot = commands.map((each, time) => {
            restored.restore([...restored.snapshot()]);
            return restored.apply(each, at(time));
          });
          expect(afterSnapshot).toEqual(commands.map((each, time) => steady.apply(each, at(time))));
          expect([...restored.snapshot()]).toEqual([...steady.snapshot()]);
        },
      ),
      { numRuns: 50 },
    );
  });
});
