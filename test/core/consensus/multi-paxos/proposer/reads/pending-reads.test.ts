import { describe, expect, test } from 'vitest';
import type { ReadIndexRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { encodeOutcomes } from '../../../../../../packages/core/src/replication/log/batch-encoding.js';
import { readsOfB } from '../../../proposer-reads.js';

describe('the reads of a proposer', () => {
  test('wait for the highest index that a local caller has observed, even if a lower one is reported later', () => {
    const { reads, sent, call } = readsOfB();
    for (const index of [7, 5]) reads.recordObservedIndex(index);
    reads.start([call(1000, 'sequential')]);
    expect(sent).toMatchObject([['B', { kind: 'query', index: 7 }]]);
  });

  test("of different consistency levels do not wait for each other's index", () => {
    const { reads, sent, call } = readsOfB();
    reads.recordObservedIndex(7);
    reads.start([call(1000, 'local'), call(1000, 'sequential')]);
    expect(sent.map(([, message]) => (message as { index?: number }).index).sort()).toEqual([0, 7]);
  });

  test('complete or time out individually, although they share one message', () => {
    const { reads, sent, completed, call } = readsOfB();
    const [first, second, last] = [call(), call(100), call()];
    reads.start([first, second, last]);
    const [[, { id }]] = sent as unknown as [[string, ReadIndexRequest]];
    const answer = (first: number): void =>
      reads.onQueryResults({ kind: 'answers', id, index: 3, first, outcomes: encodeOutcomes([{ ok: true, bytes: new Uint8Array(1) }]) });
    // No correct replica sends this reply.
    reads.onQueryResults({ kind: 'answers', id, index: 3, first: 0, outcomes: new Uint8Array(4) });
    answer(0);
    answer(0);
    reads.giveUp(100);
    answer(1);
    expect(completed).toEqual([first, second]);
    answer(2);
    expect(completed).toEqual([first, second, last]);
    expect(reads.isBusy).toBe(false);
  });
});
