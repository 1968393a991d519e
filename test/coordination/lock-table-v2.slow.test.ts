import type { QueueCommand } from '@synod/coordination';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';

const at = (time: number, index = 0) => ({ time, index });

const advance = (table: LockTableV2 | LockTable, time: number): void => {
  const deadline = table.deadline();
  if (deadline !== undefined && deadline <= time) table.advance(time);
};

/** Any command. Numbers up to 60 may match existing queue positions and tokens. */
const anyCommand: fc.Arbitrary<QueueCommand> = (() => {
  const lock = fc.constantFrom('x', 'y', 'job');
  const ms = fc.integer({ min: 1, max: 80 });
  const number = fc.integer({ min: 1, max: 60 });
  const run = fc.option(fc.integer({ min: 1, max: 300 }), { nil: undefined });
  const defined = <T extends object>(command: T): T => JSON.parse(JSON.stringify(command));
  return fc.oneof(
    fc.record({ do: fc.constant('acquire' as const), lock, holder: fc.constantFrom('a', 'b'), lease: ms, place: ms, run }).map(defined),
    fc.record({ do: fc.constant('release' as const), lock, token: number, run }).map(defined),
    fc.record({ do: fc.constant('renew' as const), lock, token: number, lease: ms }),
    fc.record({ do: fc.constant('leave' as const), lock, place: number }),
    fc.record({ do: fc.constant('stay' as const), places: fc.array(fc.tuple(lock, fc.array(number)), { maxLength: 3 }) }),
  ) as fc.Arbitrary<QueueCommand>;
})();

test('replicas return the same results, regardless of snapshots and of the number of ticks in their logs', async () => {
  const steps = fc.array(fc.record({ command: anyCommand, pause: fc.integer({ min: 0, max: 30 }), restarts: fc.boolean() }), {
    minLength: 20,
    maxLength: 80,
  });
  await fc.assert(
    fc.property(steps, (all) => {
      const steady = new LockTableV2();
      let other = new LockTableV2();
      let time = 1;
      for (const { command, pause, restarts } of all) {
        for (let tick = 0; tick < pause; tick++) advance(steady, time + tick);
        time += pause;
        advance(steady, time);
        advance(other, time);
        if (restarts) {
          const pieces = [...other.snapshot()];
          other = new LockTableV2();
          other.restore(pieces);
        }
        expect(other.apply(command, at(time))).toEqual(steady.apply(command, at(time)));
        expect([other.query('x'), other.deadline()]).toEqual([steady.query('x'), steady.deadline()]);
      }
    }),
    { numRuns: 300 },
  );
});
