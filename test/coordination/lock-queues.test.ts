import { readFileSync } from 'node:fs';
import { type Held, type LockCommand, type LockResult, LockTable, type QueueCommand, type QueueResult } from '@synod/coordination';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';

const at = (time: number, index = 0) => ({ time, index });
const DAY = 86_400_000;

/** A table whose log has a tick wherever it asks for one, as that of a group. */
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

describe('a line', () => {
  test('gives the lock to each in the order in which they asked, at the moment of a release', () => {
    const { do: say, table } = started();
    expect(say(0, waits('a'))).toEqual({ is: 'granted', token: 1 });
    expect(say(1, waits('b'))).toEqual({ is: 'waiting', place: 2, by: 'a' });
    expect(say(2, waits('c'))).toEqual({ is: 'waiting', place: 3, by: 'a' });
    expect(table.query('x')).toEqual({ holder: 'a', token: 1, until: 1_000, waiting: 2 });
    expect(say(3, release(1))).toEqual({ is: 'released', next: { holder: 'b', place: 2, token: 4 } });
    // Whoever asks again comes last.
    expect(say(4, waits('a'))).toMatchObject({ is: 'waiting', by: 'b' });
    expect(say(5, release(4))).toMatchObject({ next: { holder: 'c', place: 3 } });
    expect(say(6, release(4))).toEqual({ is: 'lost' });
  });

  test('tells those who do not wait that the lock is taken, as the released table did', () => {
    const { do: say } = started();
    say(0, waits('a'));
    say(0, waits('b'));
    expect(say(10, { do: 'acquire', lock: 'x', holder: 'old', lease: 50 })).toEqual({ is: 'taken', by: 'a', left: 990 });
  });

  test('goes on when the lease of a holder ends, and leaves out who has died in it', () => {
    const { do: say, holder } = started();
    say(0, waits('a'));
    say(0, waits('dead'));
    const { place } = say(500, waits('b')) as { place: number };
    say(900, { do: 'stay', places: [['x', [place]]] });
    expect([holder(999), holder(1_000)]).toEqual(['a', 'b']);
  });

  test('is held up by all that have died in it together for no longer than by one', () => {
    const { do: say, holder } = started();
    say(0, waits('a'));
    for (let i = 0; i < 10; i++) say(100, waits('dead'));
    const { place } = say(100, waits('b')) as { place: number };
    say(600, { do: 'stay', places: [['x', [place]]] });
    say(700, release(1));
    expect([holder(700), holder(1_099), holder(1_100)]).toEqual(['dead', 'dead', 'b']);
  });

  test('tells who leaves that it has become his turn, and forgets him otherwise', () => {
    const { do: say, holder } = started();
    say(0, waits('a'));
    const [b, c] = [say(0, waits('b')), say(0, waits('c'))].map((result) => (result as { place: number }).place) as [number, number];
    const leave = (place: number) => ({ do: 'leave', lock: 'x', place }) as const;
    expect(say(1, leave(c))).toEqual({ is: 'left' });
    say(2, release(1));
    expect(say(3, leave(b))).toEqual({ is: 'holding', token: 4 });
    expect(say(3, leave(c))).toEqual({ is: 'left' });
    expect(say(4, release(4))).toEqual({ is: 'released' });
    expect(holder(4)).toBeUndefined();
  });

  test('tells who stays whose turn has come, and who has no place any more', () => {
    const { do: say } = started();
    say(0, waits('a'));
    const places = ['b', 'c', 'd'].map((holder) => (say(0, waits(holder)) as { place: number }).place);
    say(1, release(1));
    say(2, { do: 'leave', lock: 'x', place: places[1]! });
    expect(
      say(3, {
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

  test('passes over runs of a job that are done, and begins none anew that is older than a week', () => {
    const { do: say, table } = started();
    const job = (holder: string, run: number) => waits(holder, { run, lease: 20 * DAY });
    const now = 100 * DAY;
    expect(say(now, job('a', now))).toEqual({ is: 'granted', token: 1 });
    say(now, job('b', now));
    say(now + 5, job('c', now + 5));
    expect(say(now + 10, release(1, now))).toMatchObject({ next: { holder: 'c' } });
    expect(say(now + 10, job('d', now))).toEqual({ is: 'done' });
    expect(say(now + 20, release(4, now + 5))).toEqual({ is: 'released' });
    const size = () => [...table.snapshot()].reduce((sum, piece) => sum + piece.length, 0);
    const before = size();
    // The table forgets the job, and still does not begin the run again.
    expect(say(now + 8 * DAY, job('d', now + 5))).toEqual({ is: 'done' });
    expect(size()).toBeLessThan(before);
    expect(say(now + 8 * DAY, job('d', now + 2 * DAY))).toMatchObject({ is: 'granted' });
  });

  test('refuses a place and a name that are none', () => {
    const table = new LockTableV2();
    expect(() => table.validate(waits('a', { place: 0 }))).toThrow('the time of a place is 0 ms; allowed is a whole number from 1');
    expect(() => table.validate({ do: 'stay', places: [['', [1]]] })).toThrow('the lock is ""');
    expect(() => table.validate({ do: 'leave', lock: 'x', place: 1 })).not.toThrow();
  });
});

/** What somebody may ask of the table; numbers below 60 are those of places and grants that there may be. */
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

test('replicas with lines answer the same, whether they come from a snapshot or not, and however many ticks their logs had', () => {
  const steps = fc.array(fc.record({ command: anyCommand, pause: fc.integer({ min: 0, max: 30 }), restarts: fc.boolean() }), {
    minLength: 20,
    maxLength: 80,
  });
  fc.assert(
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

test('a table of thousands of names goes through a snapshot in pieces', () => {
  const { do: say, table } = started();
  for (let i = 0; i < 1_200; i++) {
    say(1, waits('a', { lock: `lock ${i}` }));
    say(1, waits('b', { lock: `lock ${i}` }));
  }
  const pieces = [...table.snapshot()];
  expect(pieces).toHaveLength(3);
  const other = new LockTableV2();
  other.restore(pieces);
  expect(other.query('lock 1199')).toEqual({ holder: 'a', token: 2_399, until: 1_001, waiting: 1 });
  advance(other, 1_001);
  expect(other.deadline()).toBeUndefined();
});

describe('what release 3ac3ade5 wrote', () => {
  const released = JSON.parse(readFileSync(new URL('released-3ac3ade5.json', import.meta.url), 'utf8')) as {
    readonly steps: readonly [time: number, command: LockCommand, result: LockResult][];
    readonly snapshot: string;
    readonly held: Readonly<Record<string, Held | null>>;
  };

  test('is executed to the same results', () => {
    const table = new LockTable();
    for (const [time, command, result] of released.steps) {
      advance(table, time);
      expect(table.apply(command, at(time))).toEqual(result);
    }
    expect(Buffer.concat([...table.snapshot()]).toString('base64')).toBe(released.snapshot);
  });

  test('is opened from a snapshot, and goes on with lines: nobody loses a lock, and no token comes twice', () => {
    const table = new LockTable();
    table.restore([Buffer.from(released.snapshot, 'base64')]);
    for (const [lock, held] of Object.entries(released.held)) expect(table.query(lock)).toEqual(held);
    const lines = new LockTableV2();
    lines.migrate(table);
    for (const [lock, held] of Object.entries(released.held)) expect(lines.query(lock)).toEqual(held && { ...held, waiting: 0 });
    const tokens = released.steps.flatMap(([, , result]) => (result.is === 'granted' ? [result.token] : []));
    const [time] = released.steps.at(-1)!;
    expect(lines.apply(waits('new', { lock: 'another' }), at(time))).toEqual({ is: 'granted', token: Math.max(...tokens) + 1 });
    const done = released.steps.findLast(
      ([, command, { is }]) => command.do === 'release' && command.run !== undefined && is === 'released',
    );
    const { run } = done![1] as { run: number };
    expect(lines.apply(waits('new', { lock: 'job', run }), at(time))).toEqual({ is: 'done' });
  });
});
