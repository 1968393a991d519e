import { describe, expect, test } from 'vitest';
import { SnapshotFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-fetcher.js';
import type { SnapshotFragment } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { decodeChain } from '../../../../../../packages/core/src/replication/divergence/checksum-chain.js';
import { RoleBench } from '../../../role-bench.js';

const MIB = 1024 * 1024;
const RETRY_MS = 100;
const LARGE = new Uint8Array(2 * MIB);

/** Returns a fetcher whose first transfer has the id 1, for a replica that has executed the slots below `next`. */
const fetcherOf = (aside: Uint8Array[] = [], next = 0) => {
  const t = new RoleBench('learner', 'a', { records: [], aside });
  const disk = { freeBytes: Number.POSITIVE_INFINITY };
  /** The delays of the retries that the fetcher has scheduled. */
  const waits: number[] = [];
  const replica = { next, restoring: () => ({ add: () => {}, finish: () => {}, chain: decodeChain(undefined) }) };
  const context = { ...t.context, freeBytes: () => disk.freeBytes };
  const fetcher = new SnapshotFetcher(context, t.effects, replica, RETRY_MS, 0, (ms) => waits.push(ms));
  /** Delivers a fragment of a snapshot of the slots below 5. */
  const deliver = (fragment: number, fields: Partial<SnapshotFragment> = {}, donor = 'b') => {
    const defaults = { transfer: 1, cut: 1, next: 5, ends: true, last: false, bytes: new Uint8Array(1) };
    return fetcher.onFragment({ kind: 'snapshotFragment', ...defaults, fragment, ...fields }, donor);
  };
  const requested = (): number[] => t.take('snapshotRequest').map(({ fragment }) => fragment);
  const continuesAt = (now: number): boolean => {
    t.now = now;
    return fetcher.retryOrAbandon();
  };
  return { t, disk, waits, fetcher, deliver, requested, continuesAt };
};

const fetching = () => {
  const bench = fetcherOf();
  bench.fetcher.begin('b');
  return bench;
};

/** Returns a transfer whose fragment 0 is stored, and whose fragment 1 waits for the disk. */
const waitingForDisk = () => {
  const bench = fetching();
  bench.deliver(0, { bytes: LARGE });
  bench.t.clear();
  bench.deliver(1);
  return bench;
};

describe('a snapshot transfer', () => {
  test('ignores the fragments of another node', () => {
    const { fetcher, deliver } = fetching();
    expect([deliver(0, { last: true }, 'c'), fetcher.fetched]).toEqual([undefined, 0]);
    expect(deliver(0, { last: true })).toBeDefined();
    expect([fetcher.fetched, fetcher.isActive]).toEqual([1, false]);
  });

  test('is not completed by a last fragment that overtakes an earlier one', () => {
    const { fetcher, deliver } = fetching();
    expect([deliver(1, { last: true }), fetcher.isActive]).toEqual([undefined, true]);
  });

  test('repeats an unanswered request at growing intervals, and returns to the shortest after a fragment', () => {
    const { waits, deliver, requested, continuesAt } = fetching();
    for (let retry = 0; retry < 4; retry++) continuesAt(0);
    deliver(0);
    continuesAt(0);
    expect(requested()).toEqual([0, 0, 0, 0, 0, 1, 1]);
    expect(waits.map((ms) => ms / RETRY_MS)).toEqual([1, 2, 3, 4, 4, 1, 1]);
  });

  test.each([
    ['ten retry intervals', 100, 10 * RETRY_MS],
    ['half as long as it has taken', 8000, 4000],
    ['20 s, however long it has taken', 600_000, 20_000],
  ])('is abandoned once the donor has been silent for %s', (_, respondedAt, timeoutMs) => {
    const { t, deliver, continuesAt } = fetching();
    t.now = respondedAt;
    deliver(0, { bytes: LARGE });
    expect([continuesAt(respondedAt + timeoutMs - 1), t.aside.length]).toEqual([true, 1]);
    expect([continuesAt(respondedAt + timeoutMs), t.aside.length]).toEqual([false, 0]);
  });

  test('is abandoned when its donor reports the snapshot as gone, but not on a report about another transfer', () => {
    const { t, fetcher } = waitingForDisk();
    const isGone = (transfer: number, bytes: number, donor: string) =>
      fetcher.isGone({ kind: 'synod:snapshotSizeOrGone', transfer, bytes }, donor);
    expect([isGone(2, 0, 'b'), isGone(1, 0, 'c'), isGone(1, 9, 'b'), fetcher.isActive]).toEqual([false, false, false, true]);
    expect([isGone(1, 0, 'b'), fetcher.isActive, t.aside.length]).toEqual([true, false, 0]);
  });

  test('deletes the stored fragments of the previous one when it starts', () => {
    const { t, fetcher } = waitingForDisk();
    fetcher.begin('c');
    expect(t.aside).toHaveLength(0);
  });

  test.each([
    ['one fragment, even if that exceeds 2 MiB', LARGE, 2],
    ['at most 256 fragments, however small', new Uint8Array(1), 257],
  ])('allows the donor to send ahead %s', (_, bytes, end) => {
    const { t, fetcher, deliver } = fetching();
    fetcher.isGone({ kind: 'synod:snapshotSizeOrGone', transfer: 1, bytes: 9 * MIB }, 'b');
    deliver(0, { bytes });
    expect(t.take('synod:snapshotWindow')).toMatchObject([
      { from: 0, end: 1 },
      { from: 1, end },
    ]);
  });
});

describe('a fragment that waits for the disk', () => {
  test('is acknowledged only by its own confirmation, and a late confirmation does not move the window back', () => {
    const { fetcher, requested, continuesAt } = waitingForDisk();
    const confirm = (transfer: number, fragment: number): number[] => {
      fetcher.onFragmentDurable({ kind: 'synod:fragmentDurable', transfer, fragment });
      return requested();
    };
    expect([confirm(1, 0), confirm(2, 1), confirm(1, 1), confirm(1, 0)]).toEqual([[], [], [2], []]);
    continuesAt(0);
    expect(requested()).toEqual([2]);
  });

  test('does not count as silence of the donor, and the transfer is checked again', () => {
    const { t, waits, requested, continuesAt } = waitingForDisk();
    waits.length = 0;
    expect([continuesAt(600_000), requested(), t.aside.length, waits]).toEqual([true, [], 2, [RETRY_MS + 350]]);
  });

  test('is deleted with the others if the disk can no longer hold the whole snapshot twice, and the transfer continues', () => {
    const { t, disk, fetcher, continuesAt } = waitingForDisk();
    fetcher.isGone({ kind: 'synod:snapshotSizeOrGone', transfer: 1, bytes: 50 * MIB }, 'b');
    disk.freeBytes = 99 * MIB;
    expect([continuesAt(0), t.aside.length, t.take('synod:snapshotWindow')]).toMatchObject([true, 0, [{ from: 2 }]]);
  });
});

test.each([
  ['the size that the donor has reported', 50 * MIB, 99 * MIB],
  ['the bytes received from a donor that reports no size', undefined, 3 * MIB],
])('no fragment is stored on a disk that cannot hold twice %s', (_, bytes, freeBytes) => {
  const { t, disk, fetcher, deliver } = fetching();
  if (bytes !== undefined) fetcher.isGone({ kind: 'synod:snapshotSizeOrGone', transfer: 1, bytes }, 'b');
  disk.freeBytes = freeBytes;
  deliver(0, { bytes: LARGE });
  expect(t.aside).toHaveLength(0);
});

describe('after a restart, a transfer', () => {
  const resumed = (aside: Uint8Array[], next = 0) => {
    const bench = fetcherOf(aside, next);
    bench.fetcher.resume();
    return bench;
  };

  test('continues after the stored fragments, and stores the next ones for a further restart', () => {
    const { t, deliver, requested } = resumed(waitingForDisk().t.aside);
    expect([requested(), t.take('synod:snapshotWindow')]).toMatchObject([[2], [{ from: 2 }]]);
    deliver(2);
    expect(resumed(t.aside).requested()).toEqual([3]);
  });

  test('waits 20 s for the donor, which may not be connected yet', () => {
    expect([19_999, 20_000].map(resumed(waitingForDisk().t.aside).continuesAt)).toEqual([true, false]);
  });

  test('is discarded unless its snapshot is ahead of the replica', () => {
    const { aside } = waitingForDisk().t;
    const outcomes = [4, 5].map((next) => resumed(aside, next)).map(({ t, fetcher }) => [fetcher.isActive, t.aside.length]);
    expect(outcomes).toEqual([
      [true, 2],
      [false, 0],
    ]);
  });

  test('continues the newest snapshot, if the deletion of an earlier one was not durable', () => {
    const { t, fetcher, deliver } = waitingForDisk();
    const earlier = t.aside;
    fetcher.begin('c');
    deliver(0, { transfer: 2, bytes: LARGE }, 'c');
    expect(resumed([...earlier, ...t.aside]).t.take('snapshotRequest')).toMatchObject([{ to: 'learner@c', transfer: 2, fragment: 1 }]);
  });

  test('is not complete if a fragment before the stored last one is missing', () => {
    const { t, deliver } = waitingForDisk();
    deliver(2, { last: true });
    const { fetcher, requested } = fetcherOf(t.aside.filter((_, i) => i !== 1));
    expect([fetcher.resume(), requested()]).toEqual([undefined, [1]]);
  });
});
