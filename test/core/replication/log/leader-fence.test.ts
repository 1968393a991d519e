import { msgpack, type StateMachine } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { encodeCommands } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry } from '../../../../packages/core/src/replication/log/entry.js';
import { membersEntry, settledEntry } from '../../../../packages/core/src/replication/log/member-entries.js';
import { FOUNDER_GENERATION, type Membership } from '../../../../packages/core/src/replication/log/membership.js';
import { Replica } from '../../../../packages/core/src/replication/replica.js';
import { ListMachine } from '../../consensus/list-machine.js';

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };

/** Creates a replica in which the leader of ballot 1 has opened session 1. */
const started = (format: number): { replica: Replica; listing: ListMachine } => {
  const listing = new ListMachine();
  const replica = new Replica(listing as StateMachine, CODECS);
  replica.execute(barrierEntry(0, '1.A', format));
  replica.execute({ ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, firstBallot: '1.A', payload: Uint8Array.of(1) });
  return { replica, listing };
};

/** A batch with one command, proposed by the leader of `firstBallot`. */
const batch = (firstBallot: string, seq: number): Entry => ({
  ...emptyEntry(EntryType.Noop, 0),
  type: EntryType.Batch,
  ...{ session: 1, seq, floor: 1, firstBallot },
  payload: encodeCommands([msgpack().encode(`of ${firstBallot}`)]),
});

/** The barrier of a leader, followed by one of its commands. */
const term = (firstBallot: string, format: number, seq: number): readonly Entry[] => [
  barrierEntry(0, firstBallot, format),
  batch(firstBallot, seq),
];

describe('the barrier of an earlier leader that follows the barrier of a later one', () => {
  test.each([
    ['10.A', '9.C'],
    ['9.C', '9.B'],
    [`${2 ** 36 + 1}.A`, '70.B'],
  ])('is ignored: ballot %s, then ballot %s', (later, earlier) => {
    const { replica, listing } = started(5);
    for (const entry of [...term(later, 5, 1), ...term(earlier, 5, 2), batch(later, 3)]) replica.execute(entry);
    expect(listing.applied).toEqual([`of ${later}`, `of ${later}`]);
  });

  test('still takes effect in an older log format, as it does in earlier releases', () => {
    const { replica, listing } = started(4);
    for (const entry of [...term('3.A', 4, 1), ...term('2.B', 4, 2), batch('3.A', 3)]) replica.execute(entry);
    expect(listing.applied).toEqual(['of 3.A', 'of 2.B']);
  });

  test('does not change the log format, even to an unknown one', () => {
    const { replica, listing } = started(4);
    for (const entry of [...term('3.A', 4, 1), ...term('2.B', 5, 2), ...term('2.C', 99, 3)]) replica.execute(entry);
    expect(replica.format).toBe(4);
    expect(listing.applied).toEqual(['of 3.A']);
  });

  test('is also ignored by a replica that was restored from a snapshot', () => {
    const { replica } = started(5);
    for (const entry of term('3.A', 5, 1)) replica.execute(entry);
    const copy = started(5);
    copy.replica.restore(replica.snapshot());
    for (const entry of term('2.B', 5, 2)) copy.replica.execute(entry);
    expect(copy.listing.applied).toEqual(['of 3.A']);
  });
});

describe('an entry of an earlier leader that follows the barrier of a later one', () => {
  const members = [{ node: 'A', data: FOUNDER_GENERATION, roles: ['*'], at: '' }];
  const change: Membership = { newest: { version: 1, era: 1, members }, settled: { era: 0, floor: 0 } };
  const open = { ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, payload: Uint8Array.of(2) };

  /**
   * Executes an entry of ballot 2 before (`below`) or after (`above`) the barrier of ballot 3. Returns the membership version, the
   * settled era and the number of sessions.
   */
  const after = (entry: Entry, place: 'below' | 'above'): unknown[] => {
    const { replica } = started(5);
    const barrier = barrierEntry(0, '3.B', 5);
    for (const each of [barrierEntry(0, '2.A', 5), membersEntry(0, '2.A', change)])
      if (entry.type === EntryType.Settled) replica.execute(each);
    for (const each of place === 'below' ? [barrierEntry(0, '2.A', 5), entry, barrier] : [barrier, entry]) replica.execute(each);
    return [replica.membership?.newest.version, replica.membership?.settled.era, replica.sessions];
  };

  test('changes no members, ends no era and opens no session', () => {
    const changed = membersEntry(0, '2.A', change);
    expect([after(changed, 'below'), after(changed, 'above')]).toEqual([
      [1, 0, 1],
      [undefined, undefined, 1],
    ]);
    const settled = settledEntry(0, '2.A', { era: 1, floor: 1 });
    expect([after(settled, 'below'), after(settled, 'above')]).toEqual([
      [1, 1, 1],
      [1, 0, 1],
    ]);
    const opened = { ...open, firstBallot: '2.A' };
    expect([after(opened, 'below'), after(opened, 'above')]).toEqual([
      [undefined, undefined, 2],
      [undefined, undefined, 1],
    ]);
  });
});

describe('a cluster that is restored from the state of another', () => {
  test('accepts its own, lower ballots', () => {
    const { replica, listing } = started(5);
    for (const entry of term('70.A', 5, 1)) replica.execute(entry);
    replica.clearMembership();
    for (const entry of term('1.A', 5, 2)) replica.execute(entry);
    expect(listing.applied).toEqual(['of 70.A', 'of 1.A']);
  });

  test('accepts its own ballots if an earlier release kept the last ballot of the other cluster, and no session exists', () => {
    const listing = new ListMachine();
    const replica = new Replica(listing as StateMachine, CODECS);
    for (const entry of [barrierEntry(0, '70.A', 4), barrierEntry(0, '1.A', 5)]) replica.execute(entry);
    expect(replica.format).toBe(5);
    replica.execute({ ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, firstBallot: '1.A', payload: Uint8Array.of(1) });
    replica.execute({ ...batch('1.A', 1), session: 2 });
    expect(listing.applied).toEqual(['of 1.A']);
  });
});

test('a late batch does not mark the barrier of its ballot as executed, but a barrier at or above that ballot does', () => {
  const { replica } = started(5);
  expect(replica.execute(batch('3.C', 1))).toEqual({ outcome: 'late' });
  expect(['1.A', '2.B', '3.C'].map((ballot) => replica.hasExecutedBarrier(ballot))).toEqual([true, false, false]);
  replica.execute(barrierEntry(0, '2.B', 5));
  expect(['1.A', '2.B', '3.C'].map((ballot) => replica.hasExecutedBarrier(ballot))).toEqual([true, true, false]);
});
