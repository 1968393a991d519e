import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type SessionLimits, SessionTable } from '../../../../packages/core/src/replication/log/session-table.js';

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

const table = (limits: Partial<SessionLimits> = {}) => {
  const sessions = new SessionTable({ sessions: 100, bytes: 1 << 20, outstanding: 100, ...limits });
  /** Admits a batch, and executes it if it may: the first byte of its result is its seq. */
  const run = (id: number, seq: number, floor = 1, size = 1): string => {
    const found = sessions.admit(id, seq, floor);
    if (found.status !== 'execute') return found.status;
    const result = new Uint8Array(size);
    result[0] = seq;
    sessions.executed(id, seq, result);
    return 'execute';
  };
  const held = (...ids: number[]): boolean[] => {
    // Check a copy, because a lookup counts as a use.
    const copy = new SessionTable({ sessions: 100, bytes: 1 << 20, outstanding: 100 });
    copy.restore(sessions.snapshot());
    return ids.map((id) => copy.admit(id, Number.MAX_SAFE_INTEGER, 1).status !== 'no session');
  };
  return { sessions, run, held };
};

describe('a session', () => {
  test('has the slot of its registration as its id, which its nonce returns again', () => {
    const { sessions } = table();
    expect(sessions.open('nonce', 5)).toBe(5);
    expect(sessions.open('nonce', 9)).toBe(5);
    expect(sessions.open('another', 9)).toBe(9);
    expect(sessions.size).toBe(2);
  });

  test('executes a batch once, and answers a repetition with the result of the first time', () => {
    const { sessions, run } = table();
    sessions.open('n', 1);
    expect(run(1, 1)).toBe('execute');
    expect(sessions.admit(1, 1, 1)).toEqual({ status: 'executed', result: bytes(1) });
    expect(run(1, 1)).toBe('executed');
  });

  test('executes new batches at or above the floor in any order', () => {
    const { sessions, run } = table();
    sessions.open('n', 1);
    expect([5, 2, 9, 1].map((seq) => run(1, seq))).toEqual(['execute', 'execute', 'execute', 'execute']);
    expect([9, 5, 2, 1].map((seq) => run(1, seq))).toEqual(['executed', 'executed', 'executed', 'executed']);
  });

  test('reports every batch below the floor as stale', () => {
    const { sessions, run } = table();
    sessions.open('n', 1);
    run(1, 1);
    run(1, 3);
    expect(run(1, 4, 3)).toBe('execute');
    expect(run(1, 1)).toBe('stale');
    expect(run(1, 2)).toBe('stale');
    expect(run(1, 3)).toBe('executed');
  });

  test('never lowers its floor for a late request that carries an old one', () => {
    const { sessions, run } = table();
    sessions.open('n', 1);
    run(1, 10, 10);
    expect(run(1, 9, 1)).toBe('stale');
  });

  test('that is unknown executes nothing, because duplicates could not be detected', () => {
    const { run } = table();
    expect(run(7, 1)).toBe('no session');
  });

  test('refuses more outstanding batches than it keeps results for, until the floor rises', () => {
    const { sessions, run } = table({ outstanding: 3 });
    sessions.open('n', 1);
    expect([1, 2, 3, 4].map((seq) => run(1, seq))).toEqual(['execute', 'execute', 'execute', 'too many outstanding']);
    expect(run(1, 2)).toBe('executed');
    expect(run(1, 4, 2)).toBe('execute');
  });
});

describe('eviction', () => {
  test('by count removes the least recently used session', () => {
    const { sessions, run, held } = table({ sessions: 3 });
    for (const id of [1, 2, 3]) sessions.open(`n${id}`, id);
    run(1, 1);
    sessions.open('n4', 4);
    expect(held(1, 2, 3, 4)).toEqual([true, false, true, true]);
  });

  test('by size removes the least recently used sessions until the results fit', () => {
    const { sessions, run, held } = table({ bytes: 100 });
    for (const id of [1, 2, 3]) sessions.open(`n${id}`, id);
    for (const id of [1, 2, 3]) run(id, 1, 1, 30);
    expect(held(1, 2, 3)).toEqual([true, true, true]);
    run(3, 2, 1, 40);
    expect(held(1, 2, 3)).toEqual([false, true, true]);
    run(3, 3, 1, 40);
    expect(held(1, 2, 3)).toEqual([false, false, true]);
  });

  test('never removes the session in use, even if it exceeds the limit by itself', () => {
    const { sessions, run, held } = table({ bytes: 100 });
    sessions.open('n', 1);
    expect(run(1, 1, 1, 500)).toBe('execute');
    expect(held(1)).toEqual([true]);
    expect(run(1, 1)).toBe('executed');
  });

  test('counts the real memory use, because a result does not retain a larger buffer', () => {
    const { sessions } = table();
    sessions.open('n', 1);
    sessions.executed(1, 1, new Uint8Array(new ArrayBuffer(1 << 20), 100, 16));
    const copy = table().sessions;
    copy.restore(sessions.snapshot());
    for (const one of [sessions, copy]) {
      const found = one.admit(1, 1, 1);
      expect(found.status === 'executed' && found.result.buffer.byteLength).toBe(16);
    }
  });

  test('does not count results below the floor', () => {
    const { sessions, run, held } = table({ bytes: 100 });
    for (const id of [1, 2]) sessions.open(`n${id}`, id);
    for (let seq = 1; seq <= 20; seq++) expect(run(2, seq, seq, 60)).toBe('execute');
    expect(held(1, 2)).toEqual([true, true]);
  });

  test('frees the nonce: the same client then opens another session, and an old retry is never executed', () => {
    const { sessions, run } = table({ sessions: 1 });
    sessions.open('n1', 1);
    run(1, 1);
    sessions.open('n2', 2);
    expect(run(1, 1)).toBe('no session');
    expect(sessions.open('n1', 3)).toBe(3);
  });
});

/** An operation that a client, or a duplicating network, may apply to the table. */
const step = fc.oneof(
  { weight: 1, arbitrary: fc.record({ step: fc.constant('open' as const), nonce: fc.constantFrom('a', 'b', 'c', 'd', 'e') }) },
  {
    weight: 6,
    arbitrary: fc.record({
      step: fc.constant('batch' as const),
      session: fc.nat(11),
      seq: fc.integer({ min: 1, max: 8 }),
      floor: fc.integer({ min: 1, max: 4 }),
      size: fc.nat(40),
    }),
  },
);

describe('the session table', () => {
  const limits = { sessions: 3, bytes: 120, outstanding: 4 };

  test('is identical on every replica, including one that was restored from a snapshot', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), fc.nat(60), (steps, at) => {
        const one = table(limits);
        let other = table(limits);
        const apply = ({ sessions, run }: typeof one, i: number): unknown => {
          const next = steps[i] as (typeof steps)[number];
          return next.step === 'open' ? sessions.open(next.nonce, i) : run(next.session, next.seq, next.floor, next.size + 1);
        };
        for (let i = 0; i < steps.length; i++) {
          if (i === at) {
            const bytes = other.sessions.snapshot();
            other = table(limits);
            other.sessions.restore(bytes);
          }
          expect(apply(other, i)).toEqual(apply(one, i));
          expect(one.sessions.snapshot()).toEqual(other.sessions.snapshot());
        }
      }),
      { numRuns: 200 },
    );
  });

  test('never executes a sequence number twice, and stays within its limits', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 120 }), (steps) => {
        const { sessions, run } = table(limits);
        const executed = new Set<string>();
        steps.forEach((next, i) => {
          if (next.step === 'open') sessions.open(next.nonce, i);
          else if (run(next.session, next.seq, next.floor, next.size) === 'execute') {
            const number = `${next.session}:${next.seq}`;
            expect(executed.has(number)).toBe(false);
            executed.add(number);
          }
          expect(sessions.size).toBeLessThanOrEqual(limits.sessions);
        });
      }),
      { numRuns: 200 },
    );
  });

  test('refuses a truncated or overlong snapshot', () => {
    const { sessions } = table();
    sessions.open('n', 1);
    const whole = sessions.snapshot();
    for (let length = 0; length < whole.length; length++) expect(() => table().sessions.restore(whole.subarray(0, length))).toThrow();
    expect(() => table().sessions.restore(Uint8Array.of(...whole, 0))).toThrow('1 bytes too many');
  });
});

describe('a table of at most three sessions and 100 bytes', () => {
  const LIMITS = { sessions: 3, bytes: 100, outstanding: 10 };

  const run = (sessions: SessionTable, id: number, seq: number, bytes: number, floor = 1): void => {
    expect(sessions.admit(id, seq, floor).status).toBe('execute');
    sessions.executed(id, seq, new Uint8Array(bytes));
  };

  const tableOf = (...ids: number[]): SessionTable => {
    const sessions = new SessionTable(LIMITS);
    for (const id of ids) sessions.open(`nonce ${id}`, id);
    return sessions;
  };

  const idsOf = ({ summaries }: SessionTable): number[] => summaries.map(({ id }) => id);

  test('restoring replaces the sessions, nonces and byte counts of a table that was in use', () => {
    const [source, sessions] = [tableOf(1, 2), tableOf(7)];
    run(source, 1, 1, 40);
    run(source, 2, 1, 40);
    run(sessions, 7, 1, 90, 1);
    sessions.restore(source.snapshot());
    expect([idsOf(sessions), sessions.open('nonce 1', 8), sessions.open('nonce 7', 9)]).toEqual([[1, 2], 1, 9]);
    run(sessions, 9, 1, 20);
    expect(idsOf(sessions)).toEqual([1, 2, 9]);
    run(sessions, 9, 2, 40);
    expect(idsOf(sessions)).toEqual([2, 9]);
  });

  test('evicting a session frees only the results that its floor has not freed already', () => {
    const sessions = tableOf(1, 2, 3);
    run(sessions, 1, 1, 60);
    run(sessions, 1, 2, 10, 2);
    run(sessions, 2, 1, 50);
    run(sessions, 3, 1, 60);
    expect(idsOf(sessions)).toEqual([3]);
  });

  test('a session that is used again after another was opened becomes the most recent one', () => {
    const sessions = tableOf(1);
    run(sessions, 1, 1, 1);
    sessions.open('nonce 2', 2);
    run(sessions, 1, 2, 1);
    expect(idsOf(sessions)).toEqual([2, 1]);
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
    const sessions = tableOf(1);
    const results = [new Uint8Array(4), new Uint8Array(8).subarray(4)];
    for (const [i, result] of results.entries()) {
      sessions.executed(1, i + 1, result, i === 1);
      expect((sessions.admit(1, i + 1, 1) as { result?: Uint8Array }).result).toBe(result);
    }
  });
});
