import { KeyTracker } from '@synod/core';
import { expect, test } from 'vitest';
import { LockTable } from '../../../packages/coordination/src/lock-table.js';
import { ReadSet } from '../../../packages/core/src/replication/values/read-set.js';

/** Runs `read` as a watch does, and returns whether it named its keys, and whether `write` then wrote one of them. */
const track = (read: () => unknown, write: () => unknown) => {
  let isWritten = false;
  const set = new ReadSet(() => (isWritten = true));
  set.record(read);
  const { isComplete } = set;
  write();
  set.clear();
  return { isComplete, isWritten };
};

test.each([
  ['one of its keys', (keys: KeyTracker) => keys.write('b'), true],
  ['another key', (keys: KeyTracker) => keys.write('c'), false],
  ['the same key of another machine', () => new KeyTracker().write('b'), false],
])('a read that names its keys notices a write only of those: %s', (_, write, isWritten) => {
  const keys = new KeyTracker();
  const read = () => ['a', 'b'].map((key) => keys.read(key));
  expect(track(read, () => write(keys))).toEqual({ isComplete: true, isWritten });
});

test.each([0, 257, 300])('a read that names %i keys depends on every slot', (count) => {
  const keys = new KeyTracker();
  const read = () => Array.from({ length: count }, (_, key) => keys.read(key));
  expect(track(read, () => {}).isComplete).toBe(false);
});

test('the watch of a lock is affected by the commands that change that lock, and by no others', () => {
  const table = new LockTable();
  const affected = (command: Parameters<LockTable['apply']>[0]) =>
    ['x', 'y'].filter((lock) => {
      const copy = new LockTable();
      copy.restore(table.snapshot());
      const { isComplete, isWritten } = track(
        () => copy.query(lock),
        () => copy.apply(command, { index: 0, time: 0 }),
      );
      return isWritten || !isComplete;
    });
  const commands = [
    { do: 'acquire', lock: 'x', holder: 'a', lease: 1000 },
    { do: 'acquire', lock: 'x', holder: 'b', lease: 1000, place: 1000 },
    { do: 'acquire', lock: 'x', holder: 'c', lease: 1000, place: 1000 },
    { do: 'renew', lock: 'x', token: 1, lease: 1000 },
    { do: 'leave', lock: 'x', place: 3 },
    { do: 'release', lock: 'x', token: 1 },
    { do: 'expire', elapsed: [[1000, 100]] },
  ] as const;
  for (const command of commands) {
    expect(affected(command), command.do).toEqual(['x']);
    table.apply(command, { index: 0, time: 0 });
  }
  expect(table.query('x')).toBeNull();
});
