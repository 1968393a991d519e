import { describe, expect, test } from 'vitest';
import { Kind } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import type { LogEndRequest, ReadIndexRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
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
      reads.onQueryResults({
        kind: 'synod:queryResults',
        id,
        index: 3,
        first,
        outcomes: encodeOutcomes([{ ok: true, bytes: new Uint8Array(1) }]),
      });
    // No correct replica sends this reply.
    reads.onQueryResults({ kind: 'synod:queryResults', id, index: 3, first: 0, outcomes: new Uint8Array(4) });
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

test.each(['resendOverdue', 'giveUp'] as const)('after %s of a quorum read, reads ask the leader until its index is reached', (timeOut) => {
  const { reads, sent, call } = readsOfB({ reads: 'quorum' }, { belief: { timeoutMs: 300 } });
  /** Starts a read whose quorum reports `end`. Returns the kinds of the messages that it sends to the leader and the learner. */
  const read = (end: number): string[] => {
    sent.length = 0;
    reads.start([call()]);
    const [, { id }] = sent[0] as [string, LogEndRequest];
    for (const node of ['B', 'C']) reads.onLogEnd({ kind: Kind.logEndResponse, id, end, promised: { round: 2, node: 'A' } }, node);
    return sent.map(([, { kind }]) => kind).filter((kind) => kind !== Kind.logEndRequest);
  };
  reads.recordObservedIndex(7);
  read(7);
  expect(read(20)).toEqual([Kind.query]);
  reads[timeOut](1000);
  expect([read(20), read(20), read(7)]).toEqual([[Kind.readIndexRequest], [Kind.readIndexRequest], [Kind.readIndexRequest, Kind.query]]);
  reads.recordObservedIndex(20);
  expect(read(20)).toEqual([Kind.query]);
});
