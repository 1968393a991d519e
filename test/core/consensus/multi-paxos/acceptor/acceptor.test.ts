import { describe, expect, test } from 'vitest';
import {
  entriesBackedBy,
  votesRecord,
  votesRecordChunks,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { AcceptorBench, addressOf, ballotOf, entryOf, promised, votesOf, wordOf } from '../../synod.js';

describe('an acceptor', () => {
  test('that promised ballot 2 rejects an accept at ballot 1, and says what it promised', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('2.B');
    expect(acceptor.accept('1.A', 0, ['x'])).toEqual([{ kind: 'nack', ballot: ballotOf('1.A'), promised: ballotOf('2.B') }]);
    expect(votesOf(acceptor.prepare('3.C'))).toEqual([]);
  });

  test('persists its promise before it answers, and only once for a repeated Prepare', () => {
    const acceptor = new AcceptorBench('a1');
    const before = acceptor.records.length;
    acceptor.prepare('2.B');
    expect(acceptor.records.length).toBe(before + 1);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise', ballot: ballotOf('2.B') }]);
    expect(acceptor.records.length).toBe(before + 1);
  });

  test('answers a repeated Accept again without a second record, and a second value at the same ballot not at all', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 4, ['x', 'y']);
    const before = acceptor.records.length;
    expect(acceptor.accept('1.A', 4, ['x', 'y'])).toEqual([{ kind: 'accepted', ballot: ballotOf('1.A'), first: 4, count: 2 }]);
    expect(acceptor.records.length).toBe(before);
    expect(acceptor.accept('1.A', 5, ['z'])).toEqual([]);
    expect(votesOf(acceptor.prepare('2.B'))).toEqual(['4:1.A=x', '5:1.A=y']);
  });

  test('raises its promise by voting, and by the heartbeat of a ballot that it had not promised', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('3.A', 0, ['x']);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'nack', promised: ballotOf('3.A') }]);
    expect(acceptor.heartbeat('5.C', { round: 7 })).toEqual([{ kind: 'heard', ballot: ballotOf('5.C'), round: 7, end: 0 }]);
    expect(acceptor.gauges.promised).toBe('5.C');
    expect(acceptor.traced.filter(({ event }) => event === 'promise')).toEqual([{ event: 'promise', ballot: ballotOf('5.C') }]);
    expect(acceptor.accept('3.A', 1, ['y'])).toMatchObject([{ kind: 'nack', promised: ballotOf('5.C') }]);
    acceptor.restart();
    expect(acceptor.prepare('4.B')).toMatchObject([{ kind: 'nack', promised: ballotOf('5.C') }]);
  });

  test('never confirms a heartbeat below what it promised', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('2.B');
    expect(acceptor.heartbeat('1.A', { round: 9 })).toMatchObject([{ kind: 'nack' }]);
  });

  test('reports every vote from the slot asked for, those known to be chosen included', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y'], { commit: 0 });
    acceptor.heartbeat('1.A', { commit: 3 });
    const answers = acceptor.prepare('2.B', 1);
    expect(votesOf(answers)).toEqual(['1:1.A=w', '2:1.A=x', '3:1.A=y']);
    expect(promised(answers)).toMatchObject([{ chosen: 3, truncated: 0, chunk: 0, chunks: 1 }]);
  });

  test('keeps what it voted for in its own record, not in the frame that it came in, and nothing beside it', () => {
    const ballot = ballotOf('7.longer-name');
    for (const words of [
      ['x', 'yyy', '', 'zz'],
      ['x', 'y'.repeat(5000)],
    ]) {
      const entries = words.map((word) => ({ ...entryOf(word), learner: word.slice(0, 5) }));
      const record = votesRecord(ballot, 4, entries, 3);
      const kept = entriesBackedBy(record, ballot, entries);
      expect(kept).toEqual(entries.map((entry) => ({ ...entry, payload: new Uint8Array(entry.payload) })));
      for (const { payload } of kept) expect(payload.buffer.byteLength).toBe(record.length);
      expect(new Set(kept.map(({ payload }) => payload.buffer)).size).toBe(1);
    }
  });

  test('keeps large entries as they came, and its record of them is the one that it makes of small ones', () => {
    const entries = [entryOf('small'), { ...entryOf('large'), payload: new Uint8Array(100_000).fill(7) }];
    const pieces = votesRecordChunks(ballotOf('2.B'), 4, entries, 3);
    expect(pieces).toContain(entries[1]?.payload);
    expect(Buffer.compare(Buffer.concat(pieces), votesRecord(ballotOf('2.B'), 4, entries, 3))).toBe(0);
  });

  test('says below which slot it has forgotten, and keeps no vote there', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y']);
    acceptor.heartbeat('1.A', { commit: 3, truncate: 2 });
    expect(promised(acceptor.prepare('2.B', 0))).toMatchObject([{ truncated: 2, chosen: 3 }]);
    expect(acceptor.accept('2.B', 1, ['w', 'x'])).toEqual([{ kind: 'accepted', ballot: ballotOf('2.B'), first: 1, count: 2 }]);
    expect(votesOf(acceptor.prepare('3.C', 0))).toEqual(['2:2.B=x', '3:1.A=y']);
  });

  test('neither learns nor forgets anything for a ballot that it has not promised', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y']);
    acceptor.heartbeat('5.C', { commit: 3, truncate: 2 });
    expect(acceptor.traced.slice(-2)).toEqual([
      { event: 'promise', ballot: ballotOf('5.C') },
      { event: 'truncate', below: 2, ballot: ballotOf('5.C') },
    ]);
    expect(acceptor.accept('1.A', 1, ['w'])).toMatchObject([{ kind: 'nack', promised: ballotOf('5.C') }]);
  });

  test('forgets nothing that it does not know to be chosen', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y'], { commit: 1, truncate: 3 });
    expect(votesOf(acceptor.prepare('2.B', 0))).toHaveLength(4);
  });

  test('forgets what a leap of the truncation passes over, however far it is, and nothing above', () => {
    const acceptor = new AcceptorBench('a1');
    const far = 1e12;
    acceptor.accept('1.A', 0, ['v', 'w']);
    acceptor.accept('1.A', far, ['x', 'y'], { commit: far + 1, truncate: far });
    expect(acceptor.gauges).toMatchObject({ votes: 2, truncatedBelow: far, chosen: far + 1 });
    expect(votesOf(acceptor.prepare('2.B', 0))).toEqual([`${far}:1.A=x`, `${far + 1}:1.A=y`]);
    acceptor.heartbeat('2.B', { commit: far + 2, truncate: far + 2 });
    expect(acceptor.gauges).toMatchObject({ votes: 0, retainedBytes: 0 });
  });

  test('cuts a long promise into chunks that together hold every vote', () => {
    const acceptor = new AcceptorBench('a1');
    const large = Array.from({ length: 10 }, (_, i) => String.fromCharCode(97 + i).repeat(100));
    for (const [slot, value] of large.entries()) {
      const entry = { ...entryOf(value.charAt(0)), payload: new Uint8Array(100_000).fill(slot) };
      acceptor.tell({ kind: 'accept', ballot: ballotOf('1.A'), first: slot, entries: [entry], commit: 0, truncate: 0 });
    }
    const chunks = promised(acceptor.prepare('2.B', 0));
    expect(chunks.length).toBeGreaterThan(2);
    expect(chunks.map(({ chunk }) => chunk)).toEqual(chunks.map((_, i) => i));
    for (const one of chunks) expect(one.chunks).toBe(chunks.length);
    expect(chunks.flatMap(({ votes }) => votes.map(({ slot }) => slot))).toEqual(large.map((_, slot) => slot));
  });

  test('ignores a leap of rounds that no honest node makes, so that one bad message cannot exhaust them', () => {
    const acceptor = new AcceptorBench('a1');
    const leap = `${2 ** 40}.Z`;
    expect([...acceptor.prepare(leap), ...acceptor.accept(leap, 0, ['x']), ...acceptor.heartbeat(leap)]).toEqual([]);
    expect(acceptor.prepare('1.A')).toMatchObject([{ kind: 'promise' }]);
  });

  test('tells a candidate that it heard of a leader lately, and that it did not', () => {
    const acceptor = new AcceptorBench('a1');
    const probe = { kind: 'probe', nonce: 5, silence: 400 } as const;
    expect(acceptor.tell(probe)).toMatchObject([{ kind: 'probed', nonce: 5, silent: true }]);
    acceptor.now = 1000;
    acceptor.heartbeat('1.A');
    acceptor.now = 1399;
    expect(acceptor.tell(probe)).toMatchObject([{ silent: false, promised: ballotOf('1.A') }]);
    acceptor.now = 1400;
    expect(acceptor.tell(probe)).toMatchObject([{ silent: true }]);
    expect(acceptor.records.length).toBe(recordsOf('1.A'));
  });
});

/** Formation and one promise: what an acceptor holds that only heard a leader. */
const recordsOf = (ballot: string): number => {
  const acceptor = new AcceptorBench('a1');
  acceptor.prepare(ballot);
  return acceptor.records.length;
};

describe('an acceptor hands decided entries to the learner of its node', () => {
  const learning = () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    const handed = (): unknown[] =>
      acceptor.said.flatMap(({ message }) =>
        message.kind === 'chosen' ? [[message.first, message.entries.map(wordOf), message.commit]] : [],
      );
    return { acceptor, handed };
  };

  test('once the learner has said where it stands, and in order', () => {
    const { acceptor, handed } = learning();
    acceptor.accept('1.A', 0, ['v', 'w', 'x'], { commit: 0 });
    acceptor.heartbeat('1.A', { commit: 2 });
    expect(handed()).toEqual([]);
    acceptor.tell({ kind: 'resume', next: 0 }, addressOf('a1', 'learner'));
    expect(handed()).toEqual([[0, ['v', 'w'], 2]]);
    acceptor.heartbeat('1.A', { commit: 3 });
    expect(handed()).toEqual([[2, ['x'], 3]]);
  });

  test('but only votes at the ballot of whoever says that they are chosen, or above (S4.2)', () => {
    const { acceptor, handed } = learning();
    acceptor.tell({ kind: 'resume', next: 0 }, addressOf('a1', 'learner'));
    acceptor.accept('1.A', 0, ['x']);
    acceptor.heartbeat('2.B', { commit: 1 });
    expect(handed()).toEqual([[0, [], 1]]);
    acceptor.accept('2.B', 0, ['y'], { commit: 1 });
    expect(handed()).toEqual([[0, ['y'], 1]]);
  });

  test('and stops at a hole until that is filled', () => {
    const { acceptor, handed } = learning();
    acceptor.tell({ kind: 'resume', next: 0 }, addressOf('a1', 'learner'));
    acceptor.accept('1.A', 0, ['v']);
    acceptor.accept('1.A', 2, ['x'], { commit: 3 });
    expect(handed()[0]).toEqual([0, ['v'], 3]);
    acceptor.accept('1.A', 1, ['w'], { commit: 3 });
    expect(handed()).toEqual([[1, ['w', 'x'], 3]]);
  });
});
