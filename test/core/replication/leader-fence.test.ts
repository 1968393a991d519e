import { msgpack, type StateMachine } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { encodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry } from '../../../packages/core/src/replication/log/entry.js';
import { membersEntry, settledEntry } from '../../../packages/core/src/replication/log/member-entries.js';
import { FOUNDER_GENERATION, type Membership } from '../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import { Listing } from '../consensus/list-machine.js';

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };

/** A replica whose session 1 the leader of ballot 1 has opened. */
const begun = (format: number): { replica: Replica; listing: Listing } => {
  const listing = new Listing();
  const replica = new Replica(listing as StateMachine, CODECS);
  replica.execute(barrierEntry(0, '1.A', format));
  replica.execute({ ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, firstBallot: '1.A', payload: Uint8Array.of(1) });
  return { replica, listing };
};

/** The only command of a batch, which the leader of `firstBallot` proposed. */
const batch = (firstBallot: string, seq: number): Entry => ({
  ...emptyEntry(EntryType.Noop, 0),
  type: EntryType.Batch,
  ...{ session: 1, seq, floor: 1, firstBallot },
  payload: encodeCommands([msgpack().encode(`of ${firstBallot}`)]),
});

/** The barrier of a leader and a command of it. */
const reign = (firstBallot: string, format: number, seq: number): readonly Entry[] => [
  barrierEntry(0, firstBallot, format),
  batch(firstBallot, seq),
];

describe('the barrier of an earlier leader above that of a later one', () => {
  test.each([
    ['10.A', '9.C'],
    ['9.C', '9.B'],
    [`${2 ** 36 + 1}.A`, '70.B'],
  ])('brings back nothing: %s was there before %s', (later, earlier) => {
    const { replica, listing } = begun(5);
    for (const entry of [...reign(later, 5, 1), ...reign(earlier, 5, 2), batch(later, 3)]) replica.execute(entry);
    expect(listing.applied).toEqual([`of ${later}`, `of ${later}`]);
  });

  test('counts as it always did while the log has an older format: versions that know no other execute it too', () => {
    const { replica, listing } = begun(4);
    for (const entry of [...reign('3.A', 4, 1), ...reign('2.B', 4, 2), batch('3.A', 3)]) replica.execute(entry);
    expect(listing.applied).toEqual(['of 3.A', 'of 2.B']);
  });

  test('switches the log to no other format, be it one that this version does not know', () => {
    const { replica, listing } = begun(4);
    for (const entry of [...reign('3.A', 4, 1), ...reign('2.B', 5, 2), ...reign('2.C', 99, 3)]) replica.execute(entry);
    expect(replica.format).toBe(4);
    expect(listing.applied).toEqual(['of 3.A']);
  });

  test('has no say in a replica that took the state from a snapshot either', () => {
    const { replica } = begun(5);
    for (const entry of reign('3.A', 5, 1)) replica.execute(entry);
    const copy = begun(5);
    copy.replica.restore(replica.snapshot());
    for (const entry of reign('2.B', 5, 2)) copy.replica.execute(entry);
    expect(copy.listing.applied).toEqual(['of 3.A']);
  });
});

describe('what an earlier leader proposed above the barrier of a later one', () => {
  const members = [{ node: 'A', data: FOUNDER_GENERATION, roles: ['*'], at: '' }];
  const change: Membership = { newest: { version: 1, era: 1, members }, settled: { era: 0, floor: 0 } };
  const open = { ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, payload: Uint8Array.of(2) };

  /** What a replica has, as far as it tells, once the leader of ballot 2 has this executed: below the barrier of that of ballot 3, or above. */
  const after = (entry: Entry, place: 'below' | 'above'): unknown[] => {
    const { replica } = begun(5);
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

describe('a cluster that goes on from the state of another', () => {
  test('begins with ballots of its own', () => {
    const { replica, listing } = begun(5);
    for (const entry of reign('70.A', 5, 1)) replica.execute(entry);
    replica.clearMembership();
    for (const entry of reign('1.A', 5, 2)) replica.execute(entry);
    expect(listing.applied).toEqual(['of 70.A', 'of 1.A']);
  });

  test('does so too where an earlier version restored it with the last ballot of the other, and nobody had used it', () => {
    const listing = new Listing();
    const replica = new Replica(listing as StateMachine, CODECS);
    for (const entry of [barrierEntry(0, '70.A', 4), barrierEntry(0, '1.A', 5)]) replica.execute(entry);
    expect(replica.format).toBe(5);
    replica.execute({ ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, firstBallot: '1.A', payload: Uint8Array.of(1) });
    replica.execute({ ...batch('1.A', 1), session: 2 });
    expect(listing.applied).toEqual(['of 1.A']);
  });
});

test('a batch that is late tells nothing of its ballot before the barrier of that ballot was executed, or a higher one', () => {
  const { replica } = begun(5);
  expect(replica.execute(batch('3.C', 1))).toEqual({ outcome: 'late' });
  expect(['1.A', '2.B', '3.C'].map((ballot) => replica.hasExecutedBarrier(ballot))).toEqual([true, false, false]);
  replica.execute(barrierEntry(0, '2.B', 5));
  expect(['1.A', '2.B', '3.C'].map((ballot) => replica.hasExecutedBarrier(ballot))).toEqual([true, true, false]);
});
