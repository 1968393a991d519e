import type { Message } from '@synod/core/consensus';
import { multiPaxosInvariants } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../packages/core/src/consensus/ballot.js';
import { genesis } from '../../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import { EntryType, emptyEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { membersEntry, settledEntry } from '../../../../../packages/core/src/replication/log/member-entries.js';
import { topology } from '../../../../../packages/core/src/wiring/topology.js';
import { watching } from '../watching.js';

const placed = topology({ a: ['*'], b: ['*'], c: ['*'] });
const first = genesis(placed);
const [a, b, c] = first.newest.members as [
  (typeof first.newest.members)[0],
  (typeof first.newest.members)[0],
  (typeof first.newest.members)[0],
];
/** b has lost its disk. */
const replaced = { newest: { version: 1, era: 1, members: [a, { ...b, data: 'b#2' }, c] }, before: first.newest, settled: first.settled };

/** Returns the named invariant, after an entry in slot 0 has replaced b. */
const afterReplacing = (name: string) => {
  const invariant = multiPaxosInvariants({ topology: placed, changing: true }).find((one) => one.name === name);
  if (invariant === undefined) throw new Error(`no invariant ${name}`);
  const seen = watching(invariant);
  const boot = (node: string, generation: string): void =>
    seen.observer.recovered?.({ node, group: 'list', role: 'acceptor' } as never, { records: [] }, generation);
  for (const node of ['a', 'b', 'c']) boot(node, `${node}#1`);
  seen.trace('a', { event: 'apply', slot: 0, entry: membersEntry(1, '1.a', replaced), repeated: false });
  return { ...seen, boot };
};

const of = (era: number, node: string, round = 1) => ({ round: beginOf(era) + round, node });

describe('during membership changes', () => {
  test('ConfigByLog: a ballot of an era is not used before the members of that era are chosen', () => {
    const { violations, trace } = afterReplacing('ConfigByLog');
    trace('a', { event: 'stand', ballot: of(1, 'a'), from: 0 });
    expect(violations).toEqual([]);
    trace('a', { event: 'stand', ballot: of(2, 'a'), from: 0 });
    expect(violations).toEqual(['a stands at 2:1.a, and the log has decided on the members of era 1 at most']);
  });

  test('ConfigByLog: a leader counts the votes of the acceptors of its era', () => {
    const { violations, trace } = afterReplacing('ConfigByLog');
    const lead = (...acceptors: readonly string[]): void =>
      trace('a', { event: 'lead', ballot: of(1, 'a'), from: 0, end: 0, adopted: 0, gaps: 0, acceptors });
    lead('a', 'b', 'c');
    expect(violations).toEqual([]);
    lead('a', 'b');
    expect(violations).toEqual(['a leads with 1:1.a by the votes of a, b, but the votes of a, b, c count in that era']);
  });

  test('VoteListed: a member votes only with the data directory with which it is listed', () => {
    const { violations, trace, boot } = afterReplacing('VoteListed');
    trace('b', { event: 'promise', ballot: of(1, 'a') });
    expect(violations).toEqual([]);
    trace('b', { event: 'vote', ballot: of(1, 'a'), first: 1, entries: [] });
    expect(violations).toEqual(['b votes at 1:1.a, but is not a member of that era with generation b#1']);
    boot('b', 'b#2');
    trace('b', { event: 'vote', ballot: of(1, 'a'), first: 1, entries: [] });
    expect(violations).toHaveLength(1);
  });

  test('ErasCovered: a node that lost its data does not count toward a quorum of the previous era', () => {
    const { violations, trace, hear } = afterReplacing('ErasCovered');
    const lead = (): void => trace('c', { event: 'lead', ballot: of(1, 'c'), from: 1, end: 1, adopted: 0, gaps: 0 });
    const promise = (node: string, by?: string): void => hear(node, { kind: 'promise', ballot: of(1, 'c'), by } as Partial<Message>);
    promise('c');
    promise('b', 'b#2');
    lead();
    expect(violations).toEqual(['c leads with 1:1.c, which no phase-1 quorum of era 0 has promised']);
    promise('a');
    lead();
    expect(violations).toHaveLength(1);
  });

  test('SettledTrue: an era is settled only at the barrier, and once enough snapshots cover it', () => {
    const settle = (floor: number, commit: number, holders: readonly string[], onOldCopy?: string): readonly string[] => {
      const { violations, trace } = afterReplacing('SettledTrue');
      const propose = (slot: number, entry: ReturnType<typeof emptyEntry>): void =>
        trace('a', { event: 'propose', ballot: of(1, 'a'), first: slot, entries: [entry], commit });
      propose(5, { ...emptyEntry(EntryType.Noop, 1), type: EntryType.Barrier });
      for (const node of holders) trace(node, { event: 'snapshotted', next: 5 });
      if (onOldCopy !== undefined) trace(onOldCopy, { event: 'snapshotted', next: 3 });
      propose(9, settledEntry(1, '1.a', { era: 1, floor }));
      return violations;
    };
    expect(settle(5, 6, ['a', 'c'])).toEqual([]);
    // The leader received the report before that node lost its newest data.
    expect(settle(5, 6, ['a', 'c'], 'c')).toEqual([]);
    expect(settle(4, 6, ['a', 'c'])).toEqual(['a proposes that era 1 is settled, with floor 4, where it has no barrier']);
    expect(settle(5, 5, ['a', 'c'])).toEqual(['a proposes that era 1 is settled, with floor 5, and its barrier there is not chosen']);
    expect(settle(5, 6, ['a'])).toEqual([expect.stringContaining('only a of a, b, c hold everything below it; 2 are required')]);
  });

  test('FloorKept: a later ballot begins at the floor or above', () => {
    const { violations, trace } = afterReplacing('FloorKept');
    const settle = (slot: number, floor: number): void =>
      trace('a', { event: 'choose', ballot: of(1, 'a'), first: slot, entries: [settledEntry(1, '1.a', { era: 1, floor })] });
    settle(9, 5);
    // A leader that was unaware of the first entry repeats it. Only the first one counts.
    settle(12, 7);
    const lead = (from: number, round: number): void =>
      trace('c', { event: 'lead', ballot: of(1, 'c', round), from, end: from, adopted: 0, gaps: 0 });
    lead(5, 2);
    expect(violations).toEqual([]);
    lead(4, 3);
    expect(violations).toEqual(['c leads with 1:3.c from slot 4, below the floor 5 of a settled era']);
  });

  test('NewcomersReady: a machine is proposed as a member only after it has caught up', () => {
    const { violations, trace, boot } = afterReplacing('NewcomersReady');
    trace('a', {
      event: 'choose',
      ballot: of(0, 'a'),
      first: 0,
      entries: Array.from({ length: 100_000 }, () => emptyEntry(EntryType.Noop, 1)),
    });
    boot('b', 'b#2');
    const propose = (): void =>
      trace('a', { event: 'propose', ballot: of(0, 'a'), first: 1, entries: [membersEntry(1, '1.a', replaced)], commit: 1 });
    propose();
    expect(violations).toEqual([expect.stringMatching(/^a proposes b as a member, which was never less than [0-9]+ slots behind$/)]);
    trace('b', { event: 'install', next: 99_999 });
    propose();
    expect(violations).toHaveLength(1);
  });

  test('NewcomersReady: an empty machine counts as caught up while the log is short', () => {
    const { violations, trace, boot } = afterReplacing('NewcomersReady');
    const choose = (first: number, count: number): void =>
      trace('a', {
        event: 'choose',
        ballot: of(0, 'a'),
        first,
        entries: Array.from({ length: count }, () => emptyEntry(EntryType.Noop, 1)),
      });
    choose(0, 3);
    boot('b', 'b#2');
    choose(3, 100_000);
    trace('a', { event: 'propose', ballot: of(0, 'a'), first: 1, entries: [membersEntry(1, '1.a', replaced)], commit: 1 });
    expect(violations).toEqual([]);
  });

  test('NewestOnRecord: a replaced machine cannot replace its successor', () => {
    const { violations, trace, boot } = afterReplacing('NewestOnRecord');
    boot('b', 'b#2');
    trace('a', { event: 'record', of: 'b', generation: 'b#2' });
    trace('c', { event: 'record', of: 'b', generation: 'b#1' });
    trace('c', { event: 'record', of: 'b', generation: 'b#2' });
    expect(violations).toEqual([]);
    trace('a', { event: 'record', of: 'b', generation: 'b#1' });
    expect(violations).toEqual(['a treats machine 1 with the name b as a member, after machine 2']);
  });

  describe('NothingLost', () => {
    /** Creates two eras. Each node holds the slots in `held` in snapshots, and then the second era is settled with floor 5. */
    const settled = (held: Readonly<Record<string, number>>, more?: (trace: ReturnType<typeof afterReplacing>['trace']) => void) => {
      const { violations, trace, boot } = afterReplacing('NothingLost');
      for (const node of ['b', 'c']) trace(node, { event: 'snapshotted', next: 100 });
      boot('b', 'b#2');
      boot('c', 'c#2');
      for (const [node, next] of Object.entries(held)) trace(node, { event: 'snapshotted', next });
      more?.(trace);
      trace('a', { event: 'choose', ballot: of(1, 'a'), first: 9, entries: [settledEntry(1, '1.a', { era: 1, floor: 5 })] });
      return { violations, trace };
    };

    test('when an era is settled, the snapshots of its members must cover the entries chosen before it', () => {
      expect(settled({ a: 5, b: 5 }).violations).toEqual([]);
      // The snapshot of b does not count, since it is on the replaced data directory. The later disk loss of c is one tolerated failure.
      expect(settled({ b: 4 }).violations).toEqual([
        'era 1 is settled with floor 5, and only c of a, b, c held everything below slot 5 in snapshots; 2 are required',
      ]);
    });

    test('the snapshot of a new machine does not count for the voting member with the same name', () => {
      const { violations, trace, boot } = afterReplacing('NothingLost');
      boot('b', 'b#2');
      boot('c', 'c#2');
      for (const node of ['a', 'c']) trace(node, { event: 'snapshotted', next: 5 });
      trace('a', { event: 'choose', ballot: of(1, 'a'), first: 9, entries: [settledEntry(1, '1.a', { era: 1, floor: 5 })] });
      expect(violations).toEqual([
        'era 1 is settled with floor 5, and only a of a, b, c held everything below slot 5 in snapshots; 2 are required',
      ]);
    });

    test('no entry chosen above the floor may be held only by the previous acceptors', () => {
      const choose = (era: number) => (trace: ReturnType<typeof afterReplacing>['trace']) =>
        trace('a', { event: 'choose', ballot: of(era, 'a'), first: 7, entries: [emptyEntry(EntryType.Noop, 1)] });
      expect(settled({ a: 5, b: 5 }, choose(1)).violations).toEqual([]);
      expect(settled({ a: 5, b: 5 }, choose(0)).violations).toEqual(['era 1 is settled, and slot 7 was last chosen in era 0']);
    });

    test('acceptors may truncate the entries that the members of the era hold', () => {
      const { violations, trace } = settled({ a: 200, b: 7 });
      trace('a', { event: 'truncate', below: 100 });
      expect(violations).toEqual([]);
      trace('a', { event: 'truncate', below: 101 });
      expect(violations).toEqual([expect.stringMatching(/^a has truncated the log below slot 101, and only a of a, b, c held everything/)]);
    });
  });

  test('SafeAt and Agreement count the votes of the era', () => {
    for (const name of ['SafeAt', 'Agreement']) {
      const { violations, trace, hear } = afterReplacing(name);
      const vote = (node: string, era: number, value: number): void => {
        trace(node, { event: 'vote', ballot: of(era, 'a'), first: 1, entries: [emptyEntry(EntryType.Noop, value)] });
        hear(node, { kind: 'accepted', ballot: of(era, 'a'), first: 1, count: 1 } as Partial<Message>);
      };
      vote('a', 0, 1);
      vote('c', 0, 1);
      expect(violations).toEqual([]);
      vote('a', 1, 2);
      vote('c', 1, 2);
      expect(violations.length).toBeGreaterThan(0);
    }
  });
});
