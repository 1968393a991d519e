import { expect, test } from 'vitest';
import { timeAfter } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/time/log-time-after-recovery.js';
import { barrierEntry, type Entry, EntryType, emptyEntry } from '../../../../../../packages/core/src/replication/log/entry.js';

const tick = (time: number, firstBallot: string): Entry => ({ ...emptyEntry(EntryType.Tick, time), firstBallot });

/** The learner has executed 10 slots, the last at time 100 under ballot 1.a. Phase 1 found `entries` from slot `first` on. */
const timeWith = (first: number, entries: readonly Entry[], newestBallot?: string): number =>
  timeAfter(
    { kind: 'learnerState', next: 10, behind: 0, fetched: 0, time: 100, format: 8, deadline: undefined, ballot: '1.a' },
    {
      first,
      votes: new Map(entries.map((entry, i) => [first + i, entry])),
      end: first + entries.length,
      by: new Set(),
      time: 0,
      newestBallot,
    },
  );

test('with the whole log, an entry counts unless it follows a later barrier', () => {
  expect(timeWith(10, [tick(900, '1.a'), barrierEntry(200, '2.b', 8)])).toBe(900);
  expect(timeWith(10, [barrierEntry(200, '2.b', 8), tick(900, '1.a')])).toBe(200);
});

test('after a truncated part, only the highest known ballot counts, wherever its entries are', () => {
  expect(timeWith(50, [tick(900, '1.a'), barrierEntry(300, '3.c', 8)])).toBe(300);
  expect(timeWith(50, [tick(900, '1.a')], '2.b')).toBe(100);
  expect(timeWith(50, [tick(900, '1.a')], '1.a')).toBe(900);
});
