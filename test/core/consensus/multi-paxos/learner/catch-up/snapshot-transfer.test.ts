import { SeededRandom } from '@synod/core/simulation';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  SnapshotReceiver,
  SnapshotSender,
} from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-transfer.js';
import type { SnapshotFragment } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { byTier, FIRST_SEED } from '../../../../../support/tier.js';

const receiving = () => {
  const pieces: Uint8Array[] = [];
  return { pieces, add: (piece: Uint8Array) => pieces.push(piece), finish: () => {} };
};

describe('a snapshot', () => {
  const pieces = fc
    .array(fc.integer({ min: 0, max: 600_000 }), { minLength: 1, maxLength: 4 })
    .map((sizes) => sizes.map((size, i) => new Uint8Array(size).fill(i + 1)));

  test('arrives with its original chunks over a network that loses, delays and duplicates fragments', async () => {
    await fc.assert(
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
          // A late copy of an earlier request must not restart the transfer.
          if (expected > 1) ask(expected - 2);
          const fate = fates[i] ?? 'once';
          if (answer === undefined || fate === 'lose') continue;
          if (fate === 'late') late.push(answer);
          else for (let n = fate === 'twice' ? 2 : 1; n > 0; n--) done = (receiver.acceptFragment(answer) && answer.last) || done;
          for (const old of late) if (old.fragment < receiver.expected) expect(receiver.acceptFragment(old)).toBe(false);
        }
        expect(received.pieces.map(({ length }) => length)).toEqual(cut.map(({ length }) => length));
        expect(Buffer.concat(received.pieces).equals(Buffer.concat(cut))).toBe(true);
        expect(cuts).toBe(1);
      }),
      { numRuns: byTier(25, 100), seed: FIRST_SEED },
    );
  });
});

// Found by seed 802913 of multi-paxos on four nodes, in which a replica mixed two snapshots.
test('a transfer never mixes two snapshots, even if the donor restarts and reuses the transfer id', () => {
  const cutOf = (byte: number) => () => ({ next: 5, pieces: [1, 2, 3].map(() => new Uint8Array(4).fill(byte)) });
  const [before, after] = [new SnapshotSender(new SeededRandom(1)), new SnapshotSender(new SeededRandom(2))];
  const received = receiving();
  const receiver = new SnapshotReceiver('donor', 7, received);
  const take = (fragment: SnapshotFragment | undefined): boolean => fragment !== undefined && receiver.acceptFragment(fragment);
  expect(take(before.fragment('me', 7, 0, 0, cutOf(1)))).toBe(true);
  // A duplicate request for the first fragment reaches the restarted donor.
  expect(take(after.fragment('me', 7, 0, 0, cutOf(2)))).toBe(false);
  expect(take(after.fragment('me', 7, receiver.expected, 0, cutOf(2)))).toBe(false);
  expect(take(before.fragment('me', 7, receiver.expected, 0, cutOf(1)))).toBe(true);
  expect(received.pieces.map(([byte]) => byte)).toEqual([1, 1]);
});

test('a transfer ignores a late first fragment of an earlier transfer', () => {
  const donor = new SnapshotSender(new SeededRandom(1));
  const cutOf = (byte: number) => () => ({ next: 5, pieces: [new Uint8Array(4).fill(byte)] });
  const received = receiving();
  const receiver = new SnapshotReceiver('donor', 7, received);
  const [earlier, present] = [donor.fragment('me', 6, 0, 0, cutOf(1)), donor.fragment('me', 7, 0, 0, cutOf(2))];
  expect([receiver.acceptFragment(earlier as SnapshotFragment), receiver.acceptFragment(present as SnapshotFragment)]).toEqual([
    false,
    true,
  ]);
  expect(received.pieces.map(([byte]) => byte)).toEqual([2]);
});

test('a transfer accepts fragments only in order, and each once', () => {
  const donor = new SnapshotSender(new SeededRandom(1));
  const cut = () => ({ next: 5, pieces: [1, 2, 3].map((size) => new Uint8Array(size)) });
  const fragments = [0, 1, 2].map((index) => donor.fragment('me', 7, index, 0, cut) as SnapshotFragment);
  const receiver = new SnapshotReceiver('donor', 7, receiving());
  const accepted = [0, 0, 2, 1, 2].map((index) => receiver.acceptFragment(fragments[index] as SnapshotFragment));
  expect([accepted, receiver.bytes]).toEqual([[true, false, false, true, true], 6]);
});

describe('a donor of snapshots', () => {
  const cut = () => ({ next: 5, pieces: [new Uint8Array(10), new Uint8Array(10)] });

  test('serves two receivers at a time, and a third one second after a transfer is complete', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    const ask = (node: string, fragment: number, at: number): boolean => donor.fragment(node, 7, fragment, at, cut) !== undefined;
    for (const node of ['a', 'b']) expect(ask(node, 0, 0)).toBe(true);
    expect(ask('a', 1, 100)).toBe(true);
    expect(ask('c', 0, 200)).toBe(false);
    // The last fragment was lost, so the receiver requests it again.
    expect(ask('a', 1, 400)).toBe(true);
    expect(ask('c', 0, 1300)).toBe(false);
    expect(ask('c', 0, 1500)).toBe(true);
    // An incomplete transfer keeps its slot much longer.
    expect(ask('d', 0, 20_000)).toBe(false);
    expect(ask('b', 1, 29_000)).toBe(true);
  });

  test('releases the snapshot of a receiver that has been silent for two minutes, which leaves it time to restart', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 7, 0, 0, cut);
    donor.releaseIdle(120_000);
    expect(donor.fragment('a', 7, 0, 120_000, cut)).toBeDefined();
    donor.releaseIdle(240_001);
    expect(donor.fragment('a', 7, 1, 240_001, cut)).toBeUndefined();
  });

  test('keeps the snapshot of a receiver that only advances its window, however long the transfer takes', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 7, 0, 0, cut);
    donor.updateSendWindow('a', { transfer: 7, from: 1, end: 2 }, 100_000);
    donor.releaseIdle(220_000);
    expect(donor.nextUnrequested()).toMatchObject({ node: 'a', fragment: { fragment: 1 } });
  });

  test.each<[string, (donor: SnapshotSender) => unknown]>([
    ['its receiver starts another transfer', (donor) => donor.fragment('a', 8, 0, 0, cut)],
    ['its receiver is silent', (donor) => donor.releaseIdle(120_001)],
    ['all transfers are aborted', (donor) => donor.endAll()],
  ])('closes a partly read snapshot when %s', (_, end) => {
    let isOpen = false;
    function* pieces(): Generator<Uint8Array> {
      isOpen = true;
      try {
        for (let i = 0; i < 9; i++) yield new Uint8Array(1);
      } finally {
        isOpen = false;
      }
    }
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 7, 0, 0, () => ({ next: 5, pieces: pieces() }));
    expect(isOpen).toBe(true);
    end(donor);
    expect(isOpen).toBe(false);
  });

  test('lets a receiver start over while both slots are taken', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    for (const node of ['a', 'b']) donor.fragment(node, 7, 0, 0, cut);
    expect(donor.fragment('a', 8, 0, 0, cut)).toMatchObject({ transfer: 8 });
  });

  test('gives the slot of a receiver that has been silent for 30 s to another', () => {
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
      expect(donor.updateSendWindow(node, { transfer: 7, from: 0, end: 3 }, 0)).toBe(true);
      expect(donor.fragment(node, 7, 0, 0, many)?.fragment).toBe(0);
    }
    expect(sent()).toEqual(['a1', 'b1', 'a2', 'b2']);
    donor.updateSendWindow('a', { transfer: 7, from: 1, end: 4 }, 0);
    expect(sent()).toEqual(['a3']);
    expect(donor.fragment('a', 7, 2, 0, many)?.fragment).toBe(2);
    expect(sent()).toEqual(['a3']);
    // The receiver has acknowledged the first fragments.
    expect(donor.fragment('a', 7, 0, 0, many)).toBeUndefined();
    expect(donor.updateSendWindow('a', { transfer: 6, from: 4, end: 8 }, 0)).toBe(false);
  });

  test.each<[string, (donor: SnapshotSender) => unknown]>([
    ['requested a later one', (donor) => donor.fragment('a', 7, 1, 0, cut)],
    ['moved its window past it', (donor) => donor.updateSendWindow('a', { transfer: 7, from: 1, end: 1 }, 0)],
  ])('frees a fragment once the receiver has %s', (_, acknowledge) => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.fragment('a', 7, 0, 0, cut);
    acknowledge(donor);
    expect(donor.fragment('a', 7, 0, 0, cut)).toBeUndefined();
  });

  test('continues with the next unread fragment after a request for one that is out of order', () => {
    const donor = new SnapshotSender(new SeededRandom(1));
    donor.updateSendWindow('a', { transfer: 7, from: 0, end: 9 }, 0);
    donor.fragment('a', 7, 0, 0, cut);
    expect(donor.fragment('a', 7, 5, 0, cut)).toBeUndefined();
    expect([donor.nextUnrequested()?.fragment.fragment, donor.nextUnrequested()]).toEqual([1, undefined]);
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
