import { readFileSync } from 'node:fs';
import type { Held, LockCommand, LockResult, QueueCommand, QueueResult } from '@synod/coordination';
import { describe, expect, test } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';

const at = (time: number, index = 0) => ({ time, index });
const DAY = 86_400_000;

/** Wraps a table so that it gets a tick at each of its deadlines, as it does in a group. */
const started = (table = new LockTableV2()) => ({
  table,
  do: (time: number, command: QueueCommand): QueueResult => {
    advance(table, time);
    return table.apply(command, at(time));
  },
  holder: (time: number, lock = 'x'): string | undefined => {
    advance(table, time);
    return table.query(lock)?.holder;
  },
});

const advance = (table: LockTableV2 | LockTable, time: number): void => {
  const deadline = table.deadline();
  if (deadline !== undefined && deadline <= time) table.advance(time);
};

const waits = (
  holder: string,
  { lock = 'x', lease = 1_000, place = lease, run }: Partial<Record<'lease' | 'place' | 'run', number>> & { lock?: string } = {},
) => ({ do: 'acquire', lock, holder, lease, place, ...(run !== undefined && { run }) }) as const;
const release = (token: number, run?: number, lock = 'x') => ({ do: 'release', lock, token, ...(run !== undefined && { run }) }) as const;

describe('a wait queue', () => {
  test('grants the lock in request order, at the moment of each release', () => {
    const { do: apply, table } = started();
    expect(apply(0, waits('a'))).toEqual({ is: 'granted', token: 1 });
    expect(apply(1, waits('b'))).toEqual({ is: 'waiting', place: 2, by: 'a' });
    expect(apply(2, waits('c'))).toEqual({ is: 'waiting', place: 3, by: 'a' });
    expect(table.query('x')).toEqual({ holder: 'a', token: 1, until: 1_000, waiting: 2 });
    expect(apply(3, release(1))).toEqual({ is: 'released', next: { holder: 'b', place: 2, token: 4 } });
    // A caller that requests the lock again goes to the end of the queue.
    expect(apply(4, waits('a'))).toMatchObject({ is: 'waiting', by: 'b' });
    expect(apply(5, release(4))).toMatchObject({ next: { holder: 'c', place: 3 } });
    expect(apply(6, release(4))).toEqual({ is: 'lost' });
  });

  test('replies "taken" to a caller that does not wait, as version 1 does', () => {
    const { do: apply } = started();
    apply(0, waits('a'));
    apply(0, waits('b'));
    expect(apply(10, { do: 'acquire', lock: 'x', holder: 'old', lease: 50 })).toEqual({ is: 'taken', by: 'a', left: 990 });
  });

  test('advances when the lease of the holder ends, and skips dead waiters', () => {
    const { do: apply, holder } = started();
    apply(0, waits('a'));
    apply(0, waits('dead'));
    const { place } = apply(500, waits('b')) as { place: number };
    apply(900, { do: 'stay', places: [['x', [place]]] });
    expect([holder(999), holder(1_000)]).toEqual(['a', 'b']);
  });

  test('is delayed no longer by many dead waiters than by one', () => {
    const { do: apply, holder } = started();
    apply(0, waits('a'));
    for (let i = 0; i < 10; i++) apply(100, waits('dead'));
    const { place } = apply(100, waits('b')) as { place: number };
    apply(600, { do: 'stay', places: [['x', [place]]] });
    apply(700, release(1));
    expect([holder(700), holder(1_099), holder(1_100)]).toEqual(['dead', 'dead', 'b']);
  });

  test('removes a waiter that leaves, or reports that it already holds the lock', () => {
    const { do: apply, holder } = started();
    apply(0, waits('a'));
    const [b, c] = [apply(0, waits('b')), apply(0, waits('c'))].map((result) => (result as { place: number }).place) as [number, number];
    const leave = (place: number) => ({ do: 'leave', lock: 'x', place }) as const;
    expect(apply(1, leave(c))).toEqual({ is: 'left' });
    apply(2, release(1));
    expect(apply(3, leave(b))).toEqual({ is: 'holding', token: 4 });
    expect(apply(3, leave(c))).toEqual({ is: 'left' });
    expect(apply(4, release(4))).toEqual({ is: 'released' });
    expect(holder(4)).toBeUndefined();
  });

  test('reports which renewed positions were granted, and which no longer exist', () => {
    const { do: apply } = started();
    apply(0, waits('a'));
    const places = ['b', 'c', 'd'].map((holder) => (apply(0, waits(holder)) as { place: number }).place);
    apply(1, release(1));
    apply(2, { do: 'leave', lock: 'x', place: places[1]! });
    expect(
      apply(3, {
        do: 'stay',
        places: [
          ['x', places],
          ['y', [9]],
        ],
      }),
    ).toEqual({
      is: 'staying',
      granted: [[places[0], 5]],
      gone: [places[1], 9],
    });
  });

  test('skips completed runs of a job, and does not restart a run that is older than a week', () => {
    const { do: apply, table } = started();
    const job = (holder: string, run: number) => waits(holder, { run, lease: 20 * DAY });
    const now = 100 * DAY;
    expect(apply(now, job('a', now))).toEqual({ is: 'granted', token: 1 });
    apply(now, job('b', now));
    apply(now + 5, job('c', now + 5));
    expect(apply(now + 10, release(1, now))).toMatchObject({ next: { holder: 'c' } });
    expect(apply(now + 10, job('d', now))).toEqual({ is: 'done' });
    expect(apply(now + 20, release(4, now + 5))).toEqual({ is: 'released' });
    const size = () => [...table.snapshot()].reduce((sum, piece) => sum + piece.length, 0);
    const before = size();
    // The table forgets the job, and still does not begin the run again.
    expect(apply(now + 8 * DAY, job('d', now + 5))).toEqual({ is: 'done' });
    expect(size()).toBeLessThan(before);
    expect(apply(now + 8 * DAY, job('d', now + 2 * DAY))).toMatchObject({ is: 'granted' });
  });

  test('refuses an invalid position lifetime and an empty lock name', () => {
    const table = new LockTableV2();
    expect(() => table.validate(waits('a', { place: 0 }))).toThrow('the time of a place is 0 ms; allowed is a whole number from 1');
    expect(() => table.validate({ do: 'stay', places: [['', [1]]] })).toThrow('the lock is ""');
    expect(() => table.validate({ do: 'leave', lock: 'x', place: 1 })).not.toThrow();
  });
});

test('a table with over a thousand locks is written to a snapshot in chunks', () => {
  const { do: apply, table } = started();
  for (let i = 0; i < 1_200; i++) {
    apply(1, waits('a', { lock: `lock ${i}` }));
    apply(1, waits('b', { lock: `lock ${i}` }));
  }
  const pieces = [...table.snapshot()];
  expect(pieces).toHaveLength(3);
  const other = new LockTableV2();
  other.restore(pieces);
  expect(other.query('lock 1199')).toEqual({ holder: 'a', token: 2_399, until: 1_001, waiting: 1 });
  advance(other, 1_001);
  expect(other.deadline()).toBeUndefined();
});

describe('data written by release 3ac3ade5', () => {
  const released = JSON.parse(readFileSync(new URL('released-3ac3ade5.json', import.meta.url), 'utf8')) as {
    readonly steps: readonly [time: number, command: LockCommand, result: LockResult][];
    readonly snapshot: string;
    readonly held: Readonly<Record<string, Held | null>>;
  };

  test('replays to the same results', () => {
    const table = new LockTable();
    for (const [time, command, result] of released.steps) {
      advance(table, time);
      expect(table.apply(command, at(time))).toEqual(result);
    }
    expect(Buffer.concat([...table.snapshot()]).toString('base64')).toBe(released.snapshot);
  });

  test('migrates to wait queues without losing a lock or reusing a token', () => {
    const table = new LockTable();
    table.restore([Buffer.from(released.snapshot, 'base64')]);
    for (const [lock, held] of Object.entries(released.held)) expect(table.query(lock)).toEqual(held);
    const withQueues = new LockTableV2();
    withQueues.migrate(table);
    for (const [lock, held] of Object.entries(released.held)) expect(withQueues.query(lock)).toEqual(held && { ...held, waiting: 0 });
    const tokens = released.steps.flatMap(([, , result]) => (result.is === 'granted' ? [result.token] : []));
    const [time] = released.steps.at(-1)!;
    expect(withQueues.apply(waits('new', { lock: 'another' }), at(time))).toEqual({ is: 'granted', token: Math.max(...tokens) + 1 });
    const done = released.steps.findLast(
      ([, command, { is }]) => command.do === 'release' && command.run !== undefined && is === 'released',
    );
    const { run } = done![1] as { run: number };
    expect(withQueues.apply(waits('new', { lock: 'job', run }), at(time))).toEqual({ is: 'done' });
  });
});
