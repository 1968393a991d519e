import { describe, expect, test, vi } from 'vitest';
import type { Entry } from '../../../../../../packages/core/src/replication/log/entry.js';
import type { Replica } from '../../../../../../packages/core/src/replication/replica.js';
import { kindsOf } from '../../../fixtures.js';
import { startLearner, upToDate } from '../learner-bench.js';
import { NOOP, replicaOf } from '../log-fixtures.js';

const MIB = 1024 * 1024;

/**
 * Returns a learner that has executed 4 slots, and whose snapshot has 4 fragments. It retains only its last entry, or up to 4 MiB for the
 * receiver of a snapshot.
 */
const donorOf = () => {
  const replica = replicaOf();
  vi.spyOn(replica, 'snapshot').mockImplementation(() => Array.from({ length: 4 }, () => new Uint8Array(1)));
  const t = upToDate({ replica, options: { snapshot: { slots: 1e6, bytes: 2 }, logBytes: 16 * MIB } });
  return {
    t,
    replica,
    execute: (...entries: Entry[]) => t.receive({ kind: 'decided', first: replica.next, entries, answer: false }, 'leader@b'),
    /** Returns the kinds of the responses to a request for the entries from slot `next` on. */
    catchUp: (next: number) =>
      kindsOf(t.receive({ kind: 'synod:catchUpRequest', next }, 'learner@c').take('synod:catchUpResponse', 'snapshotOffer')),
    request: (fragment: number) => t.receive({ kind: 'snapshotRequest', transfer: 1, fragment }, 'learner@c'),
    allow: (from: number, end: number) => t.receive({ kind: 'synod:snapshotWindow', transfer: 1, from, end }, 'learner@c'),
    sentFragments: () => t.take('snapshotFragment').map(({ fragment }) => fragment),
  };
};

const stall = (replica: Replica): unknown => vi.spyOn(replica, 'stallReason', 'get').mockReturnValue('the disk is full');

describe('a catch-up request', () => {
  test('is answered with the retained entries, with a snapshot offer if they are gone, and not at all if the requester is level', () => {
    expect([3, 2, 4].map(donorOf().catchUp)).toEqual([['synod:catchUpResponse'], ['snapshotOffer'], []]);
  });

  test('for the whole log gets a snapshot offer only if the state is a value whose initial state the log does not record', () => {
    const responseTo = (next: number, isValue: boolean): string[] => {
      const t = upToDate({ replica: Object.defineProperty(replicaOf(), 'isValue', { value: isValue }) });
      return kindsOf(t.receive({ kind: 'synod:catchUpRequest', next }, 'learner@c').take());
    };
    expect([responseTo(0, true), responseTo(1, true), responseTo(0, false)]).toEqual([
      ['snapshotOffer'],
      ['synod:catchUpResponse'],
      ['synod:catchUpResponse'],
    ]);
  });

  test.each<[string, (replica: Replica) => unknown]>([
    ['is in doubt', ({ health }) => health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' })],
    ['lacks a resource', stall],
  ])('is answered with entries but no snapshot offer while the replica %s', (_, change) => {
    const { replica, catchUp } = donorOf();
    change(replica);
    expect([3, 2].map(catchUp)).toEqual([['synod:catchUpResponse'], []]);
  });
});

describe('a donor', () => {
  test('sends no fragment while its state machine lacks a resource', () => {
    const { replica, request, sentFragments } = donorOf();
    stall(replica);
    request(0);
    expect(sentFragments()).toEqual([]);
  });

  test('ignores a request within a transfer that it does not know', () => {
    expect(donorOf().request(2).take()).toEqual([]);
  });

  test('closes the snapshots that it is sending when its state comes into doubt', () => {
    const { replica, request } = donorOf();
    const close = vi.fn(() => ({ done: true, value: undefined }) as const);
    const endless = { next: () => ({ value: new Uint8Array(1) }), return: close };
    vi.mocked(replica.snapshot).mockReturnValue({ [Symbol.iterator]: () => endless } as never);
    request(0);
    replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' });
    expect(close).toHaveBeenCalledOnce();
  });

  test('sends only the requested fragment to a receiver that has sent no window, as an older release expects', () => {
    expect(kindsOf(donorOf().request(0).take())).toEqual(['snapshotFragment']);
  });

  test('streams fragments up to the end of the window, and continues when the window advances', () => {
    const { allow, request, sentFragments } = donorOf();
    allow(0, 3);
    request(0);
    expect(sentFragments()).toEqual([0, 1, 2]);
    allow(2, 9);
    expect(sentFragments()).toEqual([3]);
  });

  test('reports a size above 0 even before its first snapshot is measured, because 0 means that the snapshot is gone', () => {
    const empty = startLearner().receive({ kind: 'synod:snapshotWindow', transfer: 1, from: 0, end: 1 }, 'learner@c');
    expect(
      empty.receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c').take('synod:snapshotSizeOrGone'),
    ).toMatchObject([{ bytes: 1 }]);
  });
});

describe('the entries after a snapshot', () => {
  test('are retained for its receiver until that has fetched them', () => {
    const { request, execute, catchUp } = donorOf();
    request(0);
    execute(NOOP, NOOP, NOOP);
    expect(catchUp(4)).toEqual(['synod:catchUpResponse']);
    execute(NOOP);
    expect(catchUp(4)).toEqual(['snapshotOffer']);
  });

  test('are released once the receiver has not advanced its window for two minutes', () => {
    const answerAt = (now: number): string[] => {
      const { t, request, allow, execute, catchUp } = donorOf();
      request(0);
      t.now = 100_000;
      allow(1, 2);
      t.now = 200_000;
      allow(1, 2);
      Object.assign(t, { now }).fire('report');
      execute(NOOP, NOOP);
      return catchUp(4);
    };
    expect([220_000, 220_001].map(answerAt)).toEqual([['synod:catchUpResponse'], ['snapshotOffer']]);
  });

  test('make the donor throttle every leader once they fill half of their limit, at most every 250 ms', () => {
    const { t, request, execute } = donorOf();
    request(0);
    const throttledAt = (now: number, bytes: number): string[] => {
      t.now = now;
      return execute({ ...NOOP, payload: new Uint8Array(bytes) }).receiversOf('synod:throttleForSnapshotTransfer');
    };
    const leaders = ['leader@a', 'leader@b', 'leader@c'];
    expect([throttledAt(0, MIB), throttledAt(0, MIB), throttledAt(249, 0), throttledAt(250, 0)]).toEqual([[], leaders, [], leaders]);
  });

  test('do not throttle the leaders for a receiver that only repeats its window, as when its disk hangs', () => {
    const isThrottledAfter = (from: number): boolean => {
      const { t, request, allow, execute } = donorOf();
      request(0);
      allow(0, 2);
      t.now = 5000;
      allow(from, from + 2);
      return execute({ ...NOOP, payload: new Uint8Array(2 * MIB) }).receiversOf('synod:throttleForSnapshotTransfer').length > 0;
    };
    expect([0, 1].map(isThrottledAfter)).toEqual([false, true]);
  });
});
