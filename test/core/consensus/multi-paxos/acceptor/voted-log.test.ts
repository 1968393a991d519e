import { describe, expect, test } from 'vitest';
import { VotedLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voted-log.js';
import { MESSAGE_CHUNK_BYTES } from '../../../../../packages/core/src/consensus/multi-paxos/shared/message-size-limits.js';
import { sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, ballotOf, entryOf } from '../../fixtures.js';

describe('the commit index of an acceptor', () => {
  test('is not lowered by a late message', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x'], { commit: 3 });
    acceptor.heartbeat('1.A', { commit: 1 });
    expect(acceptor.gauges.chosen).toBe(3);
  });

  test('is persisted once after 500 ms without a vote, and not earlier', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v']);
    const before = acceptor.records.length;
    const rest = (now: number): number => {
      acceptor.now = now;
      acceptor.receive({ kind: 'heartbeat', ballot: ballotOf('1.A'), round: 1, commit: 1, truncate: 0 }, addressOf('A', 'leader'));
      return acceptor.records.length - before;
    };
    expect([100, 499, 500, 1000, 5000].map(rest)).toEqual([0, 0, 1, 1, 1]);
  });

  test('proves only votes at or above the ballot that announced it', () => {
    const log = new VotedLog();
    for (const slot of [0, 1]) log.vote(ballotOf('2.B'), slot, entryOf('x'));
    log.vote(ballotOf('1.A'), 2, entryOf('x'));
    log.learnCommit(ballotOf('2.B'), 1);
    expect([0, 1].map((slot) => log.isProven(slot))).toEqual([true, false]);
    log.learnCommit(ballotOf('2.B'), 4);
    expect([1, 2, 3].map((slot) => log.isProven(slot))).toEqual([true, false, false]);
  });

  test('still proves votes at an earlier ballot after many announcements by the next leader', () => {
    const log = new VotedLog();
    log.vote(ballotOf('1.A'), 0, entryOf('x'));
    for (let commit = 1; commit < 200; commit++) log.learnCommit(ballotOf(commit === 1 ? '1.A' : '2.B'), commit);
    expect(log.isProven(0)).toBe(true);
  });
});

test('a vote that replaces another is counted once in the size of the log', () => {
  const log = new VotedLog();
  for (const ballot of ['1.A', '2.B']) log.vote(ballotOf(ballot), 0, entryOf('x'));
  expect(log.bytes).toBe(sizeOfEntry(entryOf('x')));
});

test('the truncation point never moves back, and drops the commit indexes at or below it', () => {
  const log = new VotedLog();
  for (const [i, ballot] of ['1.A', '2.B', '3.C'].entries()) log.learnCommit(ballotOf(ballot), 2 * (i + 1));
  expect([2, 2, 1].map((below) => log.truncate(below))).toEqual([true, false, false]);
  expect([log.truncatedBelow, log.earlier]).toEqual([2, [{ ballot: ballotOf('2.B'), commit: 4 }]]);
});

test('an equal commit index from a stale leader does not replace the ballot that announced it', () => {
  const log = new VotedLog();
  for (const ballot of ['2.B', '1.A']) log.learnCommit(ballotOf(ballot), 2);
  expect([log.commitBallot, log.earlier]).toEqual([ballotOf('2.B'), []]);
});

test('each chunk of a promise is filled to the size of a message', () => {
  const log = new VotedLog();
  for (let slot = 0; slot < 6; slot++)
    log.vote(ballotOf('1.A'), slot, { ...entryOf('x'), payload: new Uint8Array(MESSAGE_CHUNK_BYTES / 2) });
  expect(log.chunksFrom(0).map(({ length }) => length)).toEqual([2, 2, 2]);
});
