import { describe, expect, test } from 'vitest';
import { Scout } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.js';
import type { Promise1b } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import { AcceptorBench, promised } from '../../acceptor-bench.js';
import { addressOf, ballotOf, entryOf } from '../../fixtures.js';

const [BALLOT, NONCE, FROM] = [ballotOf('2.B'), 7, 3];
const SLOTS = Array.from({ length: 40 }, (_, i) => FROM + i);

const vote = (acceptor: AcceptorBench, ballot: string, first: number, bytes = 100_000): void => {
  const entries = [{ ...entryOf('x'), payload: new Uint8Array(bytes) }];
  acceptor.receive({ kind: 'accept', ballot: ballotOf(ballot), first, entries, commit: 0, truncate: 0 });
};

/** Returns an acceptor with a vote in each of `SLOTS`. Two votes of the default size fill a chunk. */
const withVotes = (bytes?: number): AcceptorBench => {
  const acceptor = new AcceptorBench('a1');
  for (const slot of SLOTS) vote(acceptor, '1.A', slot, bytes);
  return acceptor;
};

const request = (acceptor: AcceptorBench, chunk: number): Promise1b[] =>
  promised(acceptor.receive({ kind: 'prepare', ballot: BALLOT, nonce: NONCE, from: FROM, chunk }, addressOf('B', 'leader')));
const slotsOf = (chunks: readonly Promise1b[]): number[] => chunks.flatMap(({ votes }) => votes.map(({ slot }) => slot));

describe('a large promise', () => {
  test('starts with an empty chunk, and continues in the windows that the candidate requests', () => {
    const acceptor = withVotes();
    expect(request(acceptor, 0)).toMatchObject([{ chunk: 0, chunks: 21, votes: [], windowEnd: 1 }]);
    expect(request(acceptor, 0)[0]?.nextBytes).toBeGreaterThan(200_000);
    const windows = [request(acceptor, 1), request(acceptor, 12), request(acceptor, 21)];
    expect(windows.map((window) => window.at(0)?.windowEnd)).toEqual([12, 21, undefined]);
    expect(slotsOf(windows.flat())).toEqual(SLOTS);
    expect(new Set(windows.flat().map(({ incarnation }) => incarnation)).size).toBe(1);
  });

  test('does not combine with the chunks of a later one, which splits the votes differently', () => {
    const acceptor = withVotes();
    vote(acceptor, '1.A', FROM + SLOTS.length);
    const before = [...request(acceptor, 0), ...request(acceptor, 1)];
    // A smaller vote makes room for a third in the first chunk, and a further one restores the number of chunks.
    vote(acceptor, '2.B', FROM, 10);
    vote(acceptor, '2.B', FROM + SLOTS.length + 1);
    const after = request(acceptor, 12);
    expect(after[0]).toMatchObject({ chunks: before[0]?.chunks, truncated: before[0]?.truncated });
    expect(slotsOf([...before, ...after])).not.toContain(FROM + 22);

    const scout = new Scout(BALLOT, NONCE, FROM, majority(['a1']));
    const resultOf = (chunks: readonly Promise1b[]) => chunks.map((chunk) => scout.onPromise('a1', chunk)).find(Boolean);
    expect(resultOf([...before, ...after])).toBeUndefined();
    expect(resultOf([...request(acceptor, 0), ...request(acceptor, 1), ...request(acceptor, 12)])?.votes.size).toBe(SLOTS.length + 2);
  });

  test('is not continued after a restart', () => {
    const acceptor = withVotes();
    request(acceptor, 0);
    acceptor.restart();
    expect(request(acceptor, 1)).toEqual([]);
  });
});

test('a small promise is sent whole in reply to the first Prepare', () => {
  const chunks = request(withVotes(1000), 0);
  expect([slotsOf(chunks), chunks.length, chunks[0]?.windowEnd]).toEqual([SLOTS, 1, undefined]);
});
