import { type ActorContext, type Effect, Effects, type Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { divergedCommandsIn } from '../../../../../packages/core/src/consensus/multi-paxos/apply-errors/apply-error-handler.js';
import { ChangeFeedServer } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-feed-server.js';
import { StateStreamServer } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/state-stream-server.js';
import { ReorderBuffer } from '../../../../../packages/core/src/consensus/multi-paxos/learner/reorder-buffer.js';
import { changeOf } from '../../../../../packages/core/src/consensus/multi-paxos/members/change-description.js';
import type { Executed, SnapshotFragment } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import {
  SnapshotReceiver,
  SnapshotSender,
} from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/fragment-sender-receiver.js';
import { LogTail } from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/log-tail.js';
import { SnapshotWriter } from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/snapshot-writer.js';
import { ChangeLog } from '../../../../../packages/core/src/replication/log/change-feed-buffer.js';
import { sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import {
  type Configuration,
  FOUNDER_GENERATION,
  type Membership,
} from '../../../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { byTier } from '../../../../support/tier.js';
import { addressOf, entryOf, wordOf } from '../../synod.js';

const receiving = () => {
  const pieces: Uint8Array[] = [];
  return { pieces, add: (piece: Uint8Array) => pieces.push(piece), finish: () => {} };
};

describe('a snapshot', () => {
  const pieces = fc
    .array(fc.integer({ min: 0, max: 600_000 }), { minLength: 1, maxLength: 4 })
    .map((sizes) => sizes.map((size, i) => new Uint8Array(size).fill(i + 1)));

  test('arrives piece by piece as it was cut, over a network that loses and repeats', () => {
    fc.assert(
      fc.property(pieces, fc.array(fc.constantFrom('lose', 'twice', 'late', 'once'), { maxLength: 40 }), (cut, fates) => {
        const sender = new SnapshotSender(new SeededRandom(1));
        const received = receiving();
        const receiver = new SnapshotReceiver('donor', 7, received);
        let cuts = 0;
        const late: SnapshotFragment[] = [];
        const ask = (fragment: number): SnapshotFragment | undefined =>
          sender.fragment('me', 7, fragment, 0, () => {
            cuts++;
            return { next: 5, pieces: cut };
          });
        let done = false;
        for (let i = 0; !done && i < 1000; i++) {
          const expected = receiver.expected;
          const answer = ask(expected);
          // A late copy of an earlier request must not begin the transfer anew.
          if (expected > 1) ask(expected - 2);
          const fate = fates[i] ?? 'once';
          if (answer === undefined || fate === 'lose') continue;
          if (fate === 'late') late.push(answer);
          else for (let n = fate === 'twice' ? 2 : 1; n > 0; n--) done = (receiver.take(answer) && answer.last) || done;
          for (const old of late) if (old.fragment < receiver.expected) expect(receiver.take(old)).toBe(false);
        }
        expect(received.pieces.map(({ length }) => length)).toEqual(cut.map(({ length }) => length));
        expect(received.pieces.every((piece, i) => piece.every((byte) => byte === i + 1))).toBe(true);
        expect(cuts).toBe(1);
      }),
      { numRuns: byTier(25, 100) },
    );
  });
});

// Seed 802913 of multi-paxos on four nodes: a replica that was none of the two.
test('a snapshot is of one view, though its donor started again and cut another under the number of the transfer', () => {
  const cutOf = (byte: number) => () => ({ next: 5, pieces: [1, 2, 3].map(() => new Uint8Array(4).fill(byte)) });
  const [before, after] = [new SnapshotSender(new SeededRandom(1)), new SnapshotSender(new SeededRandom(2))];
  const received = receiving();
  const receiver = new SnapshotReceiver('donor', 7, received);
  const take = (fragment: SnapshotFragment | undefined): boolean => fragment !== undefined && receiver.take(fragment);
  expect(take(before.fragment('me', 7, 0, 0, cutOf(1)))).toBe(true);
  // A copy of the request for the first fragment comes to the donor's next life.
  expect(take(after.fragment('me', 7, 0, 0, cutOf(2)))).toBe(false);
  expect(take(after.fragment('me', 7, receiver.expected, 0, cutOf(2)))).toBe(false);
  expect(take(before.fragment('me', 7, receiver.expected, 0, cutOf(1)))).toBe(true);
  expect(received.pieces.map(([byte]) => byte)).toEqual([1, 1]);
});

test('a snapshot does not begin with a fragment of an earlier one, which comes late', () => {
  const donor = new SnapshotSender(new SeededRandom(1));
  const cutOf = (byte: number) => () => ({ next: 5, pieces: [new Uint8Array(4).fill(byte)] });
  const received = receiving();
  const receiver = new SnapshotReceiver('donor', 7, received);
  const [earlier, present] = [donor.fragment('me', 6, 0, 0, cutOf(1)), donor.fragment('me', 7, 0, 0, cutOf(2))];
  expect([receiver.take(earlier as SnapshotFragment), receiver.take(present as SnapshotFragment)]).toEqual([false, true]);
  expect(received.pieces.map(([byte]) => byte)).toEqual([2]);
});

describe('a donor of snapshots', () => {
  const cut = () => ({ next: 5, pieces: [new Uint8Array(10), new Uint8Array(10)] });

  test('serves two receivers at a time, and a third within a second of when one of them was sent all', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    const ask = (node: string, fragment: number, at: number): boolean => donor.fragment(node, 7, fragment, at, cut) !== undefined;
    for (const node of ['a', 'b']) expect(ask(node, 0, 0)).toBe(true);
    expect(ask('a', 1, 100)).toBe(true);
    expect(ask('c', 0, 200)).toBe(false);
    // Its last fragment was lost: it asks again.
    expect(ask('a', 1, 400)).toBe(true);
    expect(ask('c', 0, 1300)).toBe(false);
    expect(ask('c', 0, 1500)).toBe(true);
    // One that was not sent all keeps its place for long.
    expect(ask('d', 0, 20_000)).toBe(false);
    expect(ask('b', 1, 29_000)).toBe(true);
  });

  test('lets go of the view of a receiver that has not asked for two minutes, so that it may restart', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 7, 0, 0, cut);
    donor.releaseIdle(120_000);
    expect(donor.fragment('a', 7, 0, 120_000, cut)).toBeDefined();
    donor.releaseIdle(240_001);
    expect(donor.fragment('a', 7, 1, 240_001, cut)).toBeUndefined();
  });

  test('gives the place of a receiver that has not asked for 30 s to another', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    for (const node of ['a', 'b']) donor.fragment(node, 7, 0, 0, cut);
    expect(donor.fragment('c', 7, 0, 30_000, cut)).toBeUndefined();
    expect(donor.fragment('c', 7, 0, 30_001, cut)).toBeDefined();
  });

  test('pushes as many fragments as each receiver allows, round-robin, and resends missing fragments', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    const many = () => ({ next: 5, pieces: Array.from({ length: 9 }, () => new Uint8Array(1)) });
    const unasked = () =>
      Array.from({ length: 20 }, () => donor.nextUnrequested()).flatMap((one) => one && `${one.node}${one.fragment.fragment}`);
    const sent = () => unasked().filter((one) => one !== undefined);
    for (const node of ['a', 'b']) {
      expect(donor.allow(node, { transfer: 7, from: 0, end: 3 }, 0)).toBe(true);
      expect(donor.fragment(node, 7, 0, 0, many)?.fragment).toBe(0);
    }
    expect(sent()).toEqual(['a1', 'b1', 'a2', 'b2']);
    donor.allow('a', { transfer: 7, from: 1, end: 4 }, 0);
    expect(sent()).toEqual(['a3']);
    expect(donor.fragment('a', 7, 2, 0, many)?.fragment).toBe(2);
    expect(sent()).toEqual(['a3']);
    // The receiver has acknowledged the first fragments.
    expect(donor.fragment('a', 7, 0, 0, many)).toBeUndefined();
    expect(donor.allow('a', { transfer: 6, from: 4, end: 8 }, 0)).toBe(false);
  });

  test('keeps its current view if a late request for an earlier view arrives', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 8, 0, 0, cut);
    expect(donor.fragment('a', 7, 1, 0, cut)).toBeUndefined();
    expect(donor.fragment('a', 8, 1, 0, cut)).toMatchObject({ transfer: 8, last: true });
  });

  test('keeps the last fragment of a completed transfer while no other receiver waits', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    for (const fragment of [0, 1]) donor.fragment('a', 7, fragment, 0, cut);
    expect(donor.fragment('b', 8, 0, 20_000, cut)).toBeDefined();
    expect(donor.fragment('a', 7, 1, 20_000, cut)).toMatchObject({ last: true });
  });
});

describe('the tail of the log', () => {
  test('keeps the newest entries within its bounds', () => {
    const tail = new LogTail(5, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    for (const value of ['v', 'w', 'x', 'y']) tail.push(entryOf(value));
    expect(tail.first).toBe(6);
    expect(tail.from(7, 1 << 20).map(wordOf)).toEqual(['x', 'y']);
    expect(tail.from(6, 1).map(wordOf)).toEqual(['w']);
    tail.reset(20);
    expect([tail.first, tail.from(20, 100)]).toEqual([20, []]);
  });

  test('lets others write so fast that it lasts until a receiver has its snapshot, and never stops them', () => {
    const [mebibyte, entry] = [1 << 20, { ...entryOf('v'), payload: new Uint8Array(1 << 20) }];
    const tail = new LogTail(0, { slots: 1, bytes: mebibyte, bytesForReceivers: 256 * mebibyte });
    const grow = (entries: number): void => {
      for (let i = 0; i < entries; i++) tail.push(entry);
    };
    grow(10);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
    tail.retainFor('b', 10, 0);
    grow(100);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
    grow(50);
    expect((tail.maxBytesPerSecond(0) as number) / mebibyte).toBeCloseTo(106 / 30, 1);
    // Another node refuses a message with a fraction.
    expect(tail.maxBytesPerSecond(0)).toSatisfy(Number.isInteger);
    grow(104);
    expect(tail.maxBytesPerSecond(0)).toBe(mebibyte);
    // It seems to be gone.
    expect(tail.maxBytesPerSecond(5000)).toBeUndefined();
  });

  test('has the newest entry however large that is', () => {
    const tail = new LogTail(0, { slots: 3, bytes: 1, bytesForReceivers: 1 });
    for (const value of ['v', 'w']) tail.push(entryOf(value));
    expect([tail.first, tail.from(1, 1).map(wordOf)]).toEqual([1, ['w']]);
  });

  test('has more slots while they take little beside the state', () => {
    const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 }, () => 100_000);
    for (let i = 0; i < 1000; i++) tail.push(entryOf('v'));
    expect(tail.first).toBeGreaterThan(500);
    expect(tail.first).toBeLessThan(900);
  });

  test('retains the entries after a snapshot for its receiver while that keeps fetching, within a byte limit', () => {
    const push = (count: number): void => {
      for (let i = 0; i < count; i++) tail.push(entryOf('v'));
    };
    const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    push(10);
    tail.retainFor('d', 10, 0);
    tail.retainFor('f', 11, 0);
    // It was given none.
    tail.onCatchUpRequest('e', 8, 1, 0);
    push(90);
    expect(tail.first).toBe(10);
    tail.onCatchUpRequest('f', 99, 1, 0);
    tail.onCatchUpRequest('d', 40, 1, 60_000);
    push(1);
    expect(tail.first).toBe(40);
    tail.releaseIdle(180_000);
    push(1);
    expect(tail.first).toBe(40);
    tail.releaseIdle(180_001);
    push(1);
    expect(tail.first).toBe(100);
    tail.retainFor('d', 103, 200_000);
    push(10_000);
    expect(tail.first).toBeGreaterThan(5000);
  });

  test('keeps no more for a node that is sent the last entry, or that is too far behind', () => {
    for (const [next, count] of [
      [10, 90],
      [100, 0],
      [9, 0],
    ] as const) {
      const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
      for (let i = 0; i < 10; i++) tail.push(entryOf('v'));
      tail.retainFor('d', 10, 0);
      for (let i = 0; i < 90; i++) tail.push(entryOf('v'));
      expect(tail.first).toBe(10);
      tail.onCatchUpRequest('d', next, count, 0);
      tail.push(entryOf('v'));
      expect(tail.first).toBe(98);
    }
  });
});

describe('entries that arrive out of order', () => {
  test('are buffered within slot and byte limits, and taking or discarding entries frees space', () => {
    const size = sizeOfEntry(entryOf('x'));
    const bySlots = new ReorderBuffer(2, 100 * size);
    expect([5, 6, 7].map((slot) => bySlots.add(slot, entryOf('x')))).toEqual([true, true, false]);
    const byBytes = new ReorderBuffer(100, 2 * size);
    expect([5, 5, 6, 7].map((slot) => byBytes.add(slot, entryOf('x')))).toEqual([true, true, true, false]);
    expect([byBytes.take(4), byBytes.take(5)]).toEqual([undefined, entryOf('x')]);
    expect([7, 8].map((slot) => byBytes.add(slot, entryOf('y')))).toEqual([true, false]);
    byBytes.evictBelow(7);
    expect(byBytes.add(8, entryOf('z'))).toBe(true);
    expect([5, 6, 7, 8].map((slot) => byBytes.take(slot))).toEqual([undefined, undefined, entryOf('y'), entryOf('z')]);
  });
});

describe('a snapshot is due', () => {
  const MEBIBYTE = 1024 * 1024;

  /** Creates a snapshot writer for a state of `state` bytes. */
  const writing = (state = 1, logBytes = 0) => {
    const replica = {
      next: 0,
      checkpoint: () => [new Uint8Array(state)],
      checkpointSync: undefined,
      onCheckpointDurable: () => {},
      bytesOnDisk: undefined,
      verification: undefined,
    };
    const node = { now: 0, written: 0, free: Number.POSITIVE_INFINITY, replica };
    const perform = (effect: Effect): void => {
      if (effect.effect !== 'checkpoint') return;
      for (const _ of effect.state) node.written++;
    };
    const context = { now: () => node.now, random: { uint32: () => 0 }, tracing: false, freeBytes: () => node.free };
    const every = { slots: 1e9, bytes: 8 * MEBIBYTE };
    const writer = new SnapshotWriter(context as unknown as ActorContext, new Effects(perform), every, node.replica, logBytes);
    return { node, writer };
  };

  /** Returns the MiB of log between two snapshots of a state of `state` bytes. */
  const logged = (state: number, logBytes: number): number => {
    const { node, writer } = writing(state, logBytes);
    const next = (): number => {
      const before = node.written;
      for (let bytes = 0; ; bytes += MEBIBYTE) {
        writer.writeIfDue(false);
        if (node.written > before) return bytes;
        writer.executed(MEBIBYTE);
      }
    };
    // How large the state is shows in the first one.
    next();
    writer.written();
    return next() / MEBIBYTE;
  };

  test.each([
    ['a small state, after what the options say', 1, 8],
    ['a large one, after as much log as it has bytes itself', 40, 40],
    ['a huge one, before the log is full', 400, 256],
    ['a large one where a log may hold little, after what the options say', 40, 8, 16],
  ])('of %s', (_, state, expected, logMebibytes = 1024) => {
    expect(logged(state * MEBIBYTE, logMebibytes * MEBIBYTE)).toBe(expected);
  });

  test.each([
    ['that is more than a little', 1, MEBIBYTE / 4],
    ['that is more than the last one took', MEBIBYTE, MEBIBYTE],
  ])('early where the disk is nearly full, once the log has so much to forget %s', (_, state, least) => {
    const { node, writer } = writing(state);
    writer.request(1);
    node.replica.next = 1;
    writer.writeIfDue(false);
    writer.written();
    node.free = MEBIBYTE;
    writer.executed(least - 1);
    writer.writeIfDue(false);
    expect(node.written).toBe(1);
    writer.executed(1);
    writer.writeIfDue(false);
    expect(node.written).toBe(2);
  });

  test('once the last one is durable, and commands executed since its start do not count as saved', () => {
    const { node, writer } = writing();
    for (const next of [10, 20]) {
      node.replica.next = next;
      writer.executed(8 * MEBIBYTE);
      writer.writeIfDue(false);
    }
    writer.written();
    expect([node.written, writer.next]).toEqual([1, 10]);
    writer.writeIfDue(false);
    writer.written();
    expect([node.written, writer.next]).toEqual([2, 20]);
  });

  test('soon if the log of this node has a gap, but not while more is missing, and after a pause that is longer for a large state', () => {
    const { node, writer } = writing();
    /** Whether one is begun for a gap at this time. */
    const closes = (now: number, behind = false): boolean => {
      const before = node.written;
      node.now = now;
      writer.recordGap();
      writer.writeIfDue(behind);
      return node.written > before;
    };
    expect([closes(0, true), closes(0)]).toEqual([false, true]);
    writer.written();
    expect([closes(59_999), closes(60_000)]).toEqual([false, true]);
    node.now += 10_000;
    writer.written();
    expect([closes(269_999), closes(270_000)]).toEqual([false, true]);
  });

  test('as soon as the requested slot is executed, even if a late request names a lower slot', () => {
    const { node, writer } = writing();
    writer.request(20);
    writer.request(0);
    node.replica.next = 19;
    writer.writeIfDue(false);
    expect(node.written).toBe(0);
    node.replica.next = 20;
    writer.writeIfDue(false);
    expect(node.written).toBe(1);
  });
});

describe('a change of members is reported to', () => {
  const configuration = (era: number, ...nodes: string[]): Configuration => ({
    version: era,
    era,
    members: nodes.map((node) => ({ node, data: FOUNDER_GENERATION, roles: ['acceptor'], at: '' })),
  });
  const [before, newest] = [configuration(1, 'a', 'b', 'c'), configuration(2, 'a', 'b', 'd')];
  const underWay: Membership = { newest, before, settled: { era: 1, floor: 0 } };
  const settled: Membership = { newest, before, settled: { era: 2, floor: 9 } };

  test.each([
    ['a member: who has left', underWay, 'a', { left: ['c'], leaves: false, settled: false }],
    ['one that leaves: it must stay on', underWay, 'c', { left: [], leaves: true, settled: false }],
    ['one that has left, once the change is settled: it need not stay on', settled, 'c', { left: [], leaves: false, settled: true }],
    ['one that never was a member: it need not stay on', underWay, 'e', { left: ['c'], leaves: false, settled: false }],
  ])('%s', (_, membership, self, expected) => {
    expect(changeOf(membership, undefined, self)).toMatchObject({ members: ['a', 'b', 'd'], ...expected });
  });
});

test('a learner does not start on a record of a newer version, of which it knows nothing', () => {
  expect(() => divergedCommandsIn([Uint8Array.of(2)])).toThrow(expect.objectContaining({ code: 'UNKNOWN_FORMAT' }));
});

describe('a client that follows the change feed', () => {
  const following = () => {
    const said: Executed[] = [];
    const effects = new Effects((effect: Effect) => {
      if (effect.effect === 'send' && effect.message.kind === 'executed') said.push(effect.message as Executed);
    });
    const node = { now: 0, next: 0, changes: new ChangeLog(), isInDoubt: false };
    const context = { now: () => node.now } as unknown as ActorContext;
    const teller = new ChangeFeedServer(context, effects, node);
    const execute = (slot: number): void => {
      node.next = slot + 1;
      node.changes.add({ slot, time: 0, commands: new Uint8Array(1), results: new Uint8Array(1) });
      teller.moreExecuted();
    };
    const ask = (slot: number): void => {
      teller.executedRequest({ kind: 'executedRequest', reader: slot, slot, at: 0 }, addressOf('client', 'proposer'));
    };
    const told = (): readonly Executed[] => said.splice(0);
    return { node, teller, execute, ask, told };
  };

  test('waits until there is more, or for a second, and is never sent back by a learner that is behind it', () => {
    const { node, teller, execute, ask, told } = following();
    execute(3);
    ask(0);
    expect(told()).toMatchObject([{ slot: 0, next: 4 }]);
    ask(4);
    ask(9);
    expect(told()).toEqual([]);
    execute(5);
    expect(told()).toMatchObject([{ slot: 4, next: 6 }]);
    node.now = 1000;
    teller.nothingTimer();
    expect(told()).toMatchObject([{ slot: 9, next: 9 }]);
  });

  test('gets an empty reply at once if 10 000 others already wait', () => {
    const { ask, told } = following();
    for (let slot = 0; slot < 10_000; slot++) ask(slot);
    expect(told()).toEqual([]);
    ask(10_000);
    expect(told()).toMatchObject([{ slot: 10_000, next: 10_000 }]);
  });

  test('gets no reply from a learner that most others contradict', () => {
    const { node, execute, ask, told } = following();
    execute(3);
    node.isInDoubt = true;
    ask(0);
    expect(told()).toEqual([]);
  });

  test('is notified at once if the requested slots were truncated', () => {
    const { node, ask, told } = following();
    node.next = 7;
    node.changes.restore(7);
    ask(5);
    expect(told()).toMatchObject([{ slot: 5, first: 7 }]);
  });
});

describe('a client that reads a whole state', () => {
  const reading = (next = 5) => {
    const said: Message[] = [];
    const effects = new Effects((effect: Effect) => {
      if (effect.effect === 'send') said.push(effect.message);
    });
    const replica = { next, snapshot: () => [new Uint8Array(10), new Uint8Array(10)], isInDoubt: false, timesSetAside: 0 };
    const context = { now: () => 0, random: new SeededRandom(1) } as unknown as ActorContext;
    const reads = new StateStreamServer(context, effects, replica);
    /** Returns the replies of the learner to a request for this fragment. */
    const ask = (fragment: number | undefined, transfer = 7, atLeast = 0): readonly Message[] => {
      reads.stateRequest({ kind: 'stateRequest', transfer, fragment, atLeast }, addressOf('client', 'proposer'));
      return said.splice(0);
    };
    return { replica, ask };
  };

  test('gets no state older than the last one that it saw', () => {
    const { replica, ask } = reading();
    expect(ask(0, 7, 6)).toEqual([]);
    replica.next = 6;
    expect(ask(0, 7, 6)).toMatchObject([{ kind: 'snapshotFragment', next: 6 }]);
  });

  test('gets no reply from a learner that most others contradict, until the doubt is resolved', () => {
    const { replica, ask } = reading();
    replica.isInDoubt = true;
    expect(ask(0)).toEqual([]);
    replica.isInDoubt = false;
    expect(ask(0)).toMatchObject([{ kind: 'snapshotFragment' }]);
  });

  test('is refused only if too many read, or its view is gone: a request that comes twice ends nothing', () => {
    const { ask } = reading();
    for (const fragment of [0, 1]) expect(ask(fragment)).toMatchObject([{ kind: 'snapshotFragment', fragment }]);
    expect(ask(0)).toEqual([]);
    ask(0, 8);
    expect(ask(0, 9)).toMatchObject([{ kind: 'stateRefused', transfer: 9, why: 'busy' }]);
    ask(undefined);
    expect(ask(1)).toMatchObject([{ kind: 'stateRefused', transfer: 7, why: 'gone' }]);
    expect(ask(0, 9)).toMatchObject([{ kind: 'snapshotFragment', transfer: 9 }]);
  });
});
