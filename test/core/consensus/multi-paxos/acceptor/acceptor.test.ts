import { describe, expect, test } from 'vitest';
import { type Ballot, beginOf } from '../../../../../packages/core/src/consensus/ballot.js';
import {
  entriesBackedBy,
  votesRecord,
  votesRecordChunks,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { VotedLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voted-log.js';
import type { Accept, AcceptorMessage, PreVote } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import { barrierEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import type { Membership } from '../../../../../packages/core/src/replication/log/membership.js';
import { AcceptorBench, promised, votesOf } from '../../acceptor-bench.js';
import { addressOf, ballotOf, changingTo, entryOf, kindsOf, payloadOf, settledAt } from '../../fixtures.js';

describe('an acceptor', () => {
  test('that promised ballot 2 rejects an accept at ballot 1, and reports its promise', () => {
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

  test('acknowledges a repeated Accept without a second record, and ignores a second value at the same ballot', () => {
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
    expect(acceptor.heartbeat('5.C', { round: 7 })).toEqual([{ kind: 'synod:heartbeatAck', ballot: ballotOf('5.C'), round: 7, end: 0 }]);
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

  test('stores voted entries in the buffer of its own record, so that they do not retain the received frame', () => {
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

  test('does not copy large entries, and encodes their record as it does for small ones', () => {
    const entries = [entryOf('small'), { ...entryOf('large'), payload: new Uint8Array(100_000).fill(7) }];
    const pieces = votesRecordChunks(ballotOf('2.B'), 4, entries, 3);
    expect(pieces).toContain(entries[1]?.payload);
    expect(Buffer.compare(Buffer.concat(pieces), votesRecord(ballotOf('2.B'), 4, entries, 3))).toBe(0);
  });

  test('reports its truncation point, and stores no vote below it', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y']);
    acceptor.heartbeat('1.A', { commit: 3, truncate: 2 });
    expect(promised(acceptor.prepare('2.B', 0))).toMatchObject([{ truncated: 2, chosen: 3 }]);
    expect(acceptor.accept('2.B', 1, ['w', 'x'])).toEqual([{ kind: 'accepted', ballot: ballotOf('2.B'), first: 1, count: 2 }]);
    expect(votesOf(acceptor.prepare('3.C', 0))).toEqual(['2:2.B=x', '3:1.A=y']);
  });

  test('promises the ballot of a leader before it truncates for that leader', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y']);
    acceptor.heartbeat('5.C', { commit: 3, truncate: 2 });
    expect(acceptor.traced.slice(-2)).toEqual([
      { event: 'promise', ballot: ballotOf('5.C') },
      { event: 'truncate', below: 2, ballot: ballotOf('5.C') },
    ]);
    expect(acceptor.accept('1.A', 1, ['w'])).toMatchObject([{ kind: 'nack', promised: ballotOf('5.C') }]);
  });

  test('truncates nothing above its commit index', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x', 'y'], { commit: 1, truncate: 3 });
    expect(votesOf(acceptor.prepare('2.B', 0))).toHaveLength(4);
  });

  test('truncates exactly the slots below a distant truncation point', () => {
    const acceptor = new AcceptorBench('a1');
    const far = 1e12;
    acceptor.accept('1.A', 0, ['v', 'w']);
    acceptor.accept('1.A', far, ['x', 'y'], { commit: far + 1, truncate: far });
    expect(acceptor.gauges).toMatchObject({ votes: 2, truncatedBelow: far, chosen: far + 1 });
    expect(votesOf(acceptor.prepare('2.B', 0))).toEqual([`${far}:1.A=x`, `${far + 1}:1.A=y`]);
    acceptor.heartbeat('2.B', { commit: far + 2, truncate: far + 2 });
    expect(acceptor.gauges).toMatchObject({ votes: 0, retainedBytes: 0 });
  });

  test('ignores an implausibly high round, so that one bad message cannot exhaust the rounds', () => {
    const acceptor = new AcceptorBench('a1');
    const leap = `${2 ** 40}.Z`;
    expect([...acceptor.prepare(leap), ...acceptor.accept(leap, 0, ['x']), ...acceptor.heartbeat(leap)]).toEqual([]);
    expect(acceptor.prepare('1.A')).toMatchObject([{ kind: 'promise' }]);
  });

  test('supports a candidate only after the leader has been silent for the requested time', () => {
    const acceptor = new AcceptorBench('a1');
    const probe = { kind: 'probe', nonce: 5, silence: 400 } as const;
    expect(acceptor.receive(probe)).toMatchObject([{ kind: 'probed', nonce: 5, silent: true }]);
    acceptor.now = 1000;
    acceptor.heartbeat('1.A');
    acceptor.now = 1399;
    expect(acceptor.receive(probe)).toMatchObject([{ silent: false, promised: ballotOf('1.A') }]);
    acceptor.now = 1400;
    expect(acceptor.receive(probe)).toMatchObject([{ silent: true }]);
    expect(acceptor.records.length).toBe(recordsOf('1.A'));
  });
});

/** Returns the number of records of an acceptor that has enrolled and made one promise. */
const recordsOf = (ballot: string): number => {
  const acceptor = new AcceptorBench('a1');
  acceptor.prepare(ballot);
  return acceptor.records.length;
};

describe('an acceptor feeds decided entries to the learner of its node', () => {
  const learning = () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    const handed = (): unknown[] =>
      acceptor.sent.flatMap(({ message }) =>
        message.kind === 'chosen' ? [[message.first, message.entries.map(payloadOf), message.commit]] : [],
      );
    return { acceptor, handed };
  };

  test('in order, once the learner has reported its position', () => {
    const { acceptor, handed } = learning();
    acceptor.accept('1.A', 0, ['v', 'w', 'x'], { commit: 0 });
    acceptor.heartbeat('1.A', { commit: 2 });
    expect(handed()).toEqual([]);
    acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, addressOf('a1', 'learner'));
    expect(handed()).toEqual([[0, ['v', 'w'], 2]]);
    acceptor.heartbeat('1.A', { commit: 3 });
    expect(handed()).toEqual([[2, ['x'], 3]]);
  });

  test('only if it voted for them at or above the ballot that announced the commit index (S4.2)', () => {
    const { acceptor, handed } = learning();
    acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, addressOf('a1', 'learner'));
    acceptor.accept('1.A', 0, ['x']);
    acceptor.heartbeat('2.B', { commit: 1 });
    expect(handed()).toEqual([[0, [], 1]]);
    acceptor.accept('2.B', 0, ['y'], { commit: 1 });
    expect(handed()).toEqual([[0, ['y'], 1]]);
  });

  test('up to the first gap, and continues when the gap is filled', () => {
    const { acceptor, handed } = learning();
    acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 }, addressOf('a1', 'learner'));
    acceptor.accept('1.A', 0, ['v']);
    acceptor.accept('1.A', 2, ['x'], { commit: 3 });
    expect(handed()[0]).toEqual([0, ['v'], 3]);
    acceptor.accept('1.A', 1, ['w'], { commit: 3 });
    expect(handed()).toEqual([[1, ['w', 'x'], 3]]);
  });
});

describe('the reply of an acceptor to a leader', () => {
  test('reports the end of its votes at that ballot, regardless of their order and of restarts', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x']);
    acceptor.accept('2.B', 1, ['y']);
    acceptor.accept('2.B', 2, ['z']);
    acceptor.accept('2.B', 0, ['v']);
    const end = [{ kind: 'synod:heartbeatAck', end: 3 }];
    expect(acceptor.heartbeat('2.B')).toMatchObject(end);
    acceptor.restart();
    expect(acceptor.heartbeat('2.B')).toMatchObject(end);
    expect(acceptor.heartbeat('3.A')).toMatchObject([{ end: 0 }]);
  });

  test('reports the end at the highest ballot, even if older votes are recovered later', () => {
    const log = new VotedLog();
    log.vote(ballotOf('2.B'), 0, entryOf('x'));
    log.vote(ballotOf('1.A'), 5, entryOf('y'));
    expect([log.endAt(ballotOf('2.B')), log.endAt(ballotOf('1.A'))]).toEqual([1, 0]);
  });

  test('is omitted if the heartbeat requests none', () => {
    expect(new AcceptorBench('a1').heartbeat('1.A', { round: 0 })).toEqual([]);
  });

  test('grants no lease until the acceptor is admitted after a restart', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('1.A');
    const ask = { kind: 'synod:leaseRequest', ballot: ballotOf('1.A'), asked: 0, lasts: 100 } as const;
    expect(kindsOf(acceptor.receive(ask))).toEqual(['leaseGranted']);
    acceptor.start();
    expect(kindsOf(acceptor.receive(ask))).toEqual([]);
  });
});

test('an admitted acceptor reports the end of its log to a quorum read, including truncated slots', () => {
  const options = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } };
  const acceptor = new AcceptorBench('a1', ['a1'], 'without a learner', options);
  const ends = (): unknown[] => {
    const answers = acceptor.receive({ kind: 'synod:logEndRequest', id: 1, era: 0, silence: 500 }, addressOf('B', 'proposer'));
    return answers.map((answer) => 'end' in answer && answer.end);
  };
  acceptor.accept('1.A', 4, [...'wxyz']);
  acceptor.accept('1.A', 0, [...'rstu']);
  expect(ends()).toEqual([8]);
  acceptor.accept('1.A', 0, [], { commit: 8, truncate: 8 });
  expect([acceptor.checkpoint?.length, acceptor.gauges.votes]).toEqual([1, 0]);
  const begun = acceptor.start();
  acceptor.heartbeat('1.A', { commit: 8 });
  expect(ends()).toEqual([]);
  acceptor.admit(begun);
  expect(ends()).toEqual([8]);
});

describe('an acceptor considers a leader silent', () => {
  const isSilent = (acceptor: AcceptorBench): unknown =>
    (acceptor.receive({ kind: 'probe', nonce: 1, silence: 500 })[0] as { readonly silent?: boolean }).silent;
  const silentAfter = (now: number, nodeHeartbeat?: AcceptorBench['nodeHeartbeat'], leader = 'A'): unknown => {
    const acceptor = new AcceptorBench('a1');
    acceptor.nodeHeartbeat = { incarnation: 1, at: 0 };
    const ballot = { round: 1, node: leader };
    acceptor.receive({ kind: 'heartbeat', ballot, round: 1, commit: 0, truncate: 0, quiesces: true }, addressOf(leader, 'leader'));
    Object.assign(acceptor, { now, nodeHeartbeat });
    const answers = acceptor.receive({ kind: 'probe', nonce: 1, silence: 500 });
    return answers.find(({ kind }) => kind === 'probed');
  };

  test('during quiescence, unless the same run of its node has sent a recent node heartbeat', () => {
    const silent = (is: boolean) => expect.objectContaining({ silent: is });
    expect(silentAfter(1000, { incarnation: 1, at: 900 })).toEqual(silent(false));
    expect(silentAfter(1000, { incarnation: 2, at: 900 })).toEqual(silent(true));
    expect(silentAfter(1000)).toEqual(silent(true));
    expect(silentAfter(400, { incarnation: 1, at: -200 })).toEqual(silent(false));
    // A node sends no heartbeats to itself.
    expect(silentAfter(1000, undefined, 'a1')).toEqual(silent(false));
  });

  test.each([
    ['1.A', true],
    ['2.B', false],
  ])('after a heartbeat at ballot %s that arrived before admission: %s', (ballot, silent) => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('2.B');
    const begun = acceptor.start();
    acceptor.now = 1000;
    acceptor.heartbeat(ballot);
    acceptor.admit(begun);
    expect(isSilent(acceptor)).toBe(silent);
  });
});

const acceptAt = (ballot: Ballot, commit = 0): Accept => ({
  kind: 'accept',
  ballot,
  first: 0,
  entries: [entryOf('x')],
  commit,
  truncate: 0,
});
const probeOf = (era = 0): PreVote => ({ kind: 'probe', nonce: 1, silence: 500, era });
const ERA_1 = { round: beginOf(1) + 1, node: 'A' };

describe('a promise', () => {
  test('of a ballot is repeated only for the same phase 1, and not after a restart or for a ballot that a vote has promised', () => {
    const acceptor = new AcceptorBench('a1');
    const prepare = (ballot: string, nonce: number) =>
      kindsOf(acceptor.receive({ kind: 'prepare', ballot: ballotOf(ballot), nonce, from: 0 }));
    expect([prepare('1.A', 7), prepare('1.A', 8), prepare('1.A', 7)]).toEqual([['promise'], [], ['promise']]);
    acceptor.restart();
    expect([prepare('1.A', 7), prepare('2.A', 7)]).toEqual([[], ['promise']]);
    acceptor.accept('3.A', 0, ['x']);
    expect(prepare('3.A', 7)).toEqual([]);
  });

  test('identifies the incarnation, and counts as contact with a leader', () => {
    const acceptor = new AcceptorBench('a1');
    const [before] = promised(acceptor.prepare('1.A'));
    acceptor.restart();
    expect(promised(acceptor.prepare('2.A'))[0]?.incarnation).not.toBe(before?.incarnation);
    expect(acceptor.receive(probeOf())).toMatchObject([{ silent: false }]);
  });

  test('cannot be combined with the same promise from before the fast votes were dropped, whose chunks held other votes', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.records.push(votesRecord({ ...ballotOf('1.A'), step: 1 }, 4, [entryOf('fast')], 0));
    acceptor.restart();
    acceptor.accept('2.A', 5, ['classic']);
    const change = changingTo(['a1'], ['a1']);
    const rollback = { ...change, newest: { ...change.newest, began: majority(['a1']).fingerprint } };
    acceptor.admit(acceptor.receive({ kind: 'members', membership: rollback }));
    const ballot = `${beginOf(1) + 1}.B`;
    const before = acceptor.prepare(ballot);
    acceptor.receive({ kind: 'members', membership: settledAt(0, rollback) });
    const [after, again] = [acceptor.prepare(ballot), acceptor.prepare(ballot)];
    expect([votesOf(before), votesOf(after)]).toEqual([['4:1.A=fast', '5:2.A=classic'], ['5:2.A=classic']]);
    expect(promised(after)[0]?.incarnation).not.toBe(promised(before)[0]?.incarnation);
    expect(again).toEqual(after);
  });

  test('is preceded by the log time, extrapolated from the last vote', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.receive({ ...acceptAt(ballotOf('1.A')), entries: [barrierEntry(9000, '1.A', 2)] });
    acceptor.now = 40;
    acceptor.prepare('2.B');
    expect(acceptor.sent[0]?.message).toEqual({
      kind: 'synod:logTimeEstimateReport',
      time: 9040,
      source: { ballot: ballotOf('1.A'), end: 1 },
    });
  });
});

describe('an acceptor that is not admitted', () => {
  test.each<AcceptorMessage>([{ kind: 'prepare', ballot: ballotOf('1.A'), nonce: 1, from: 0 }, acceptAt(ballotOf('1.A')), probeOf()])(
    'neither replies to $kind nor persists anything',
    (message) => {
      const acceptor = new AcceptorBench('a1');
      acceptor.start();
      const { length } = acceptor.records;
      expect([acceptor.receive(message), acceptor.records.length]).toEqual([[], length]);
    },
  );

  test('passes the commit index to its learner, but does not persist it under a ballot that it has not promised', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    const startup = acceptor.start();
    acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0 });
    expect(acceptor.receive(acceptAt(ballotOf('5.B'), 3))).toMatchObject([{ kind: 'chosen', first: 0, entries: [], commit: 3 }]);
    acceptor.admit(startup);
    acceptor.prepare('2.A');
    acceptor.restart();
    expect(acceptor.gauges.promised).toBe('2.A');
  });
});

describe('a probe', () => {
  test.each([
    [100, false],
    [101, true],
  ])('after a heartbeat at 100 ms and a lost connection to the leader at %i ms finds it silent: %s', (lostAt, silent) => {
    const acceptor = Object.assign(new AcceptorBench('a1'), { now: 100, lostAt: { A: lostAt } });
    acceptor.heartbeat('1.A');
    expect(acceptor.receive(probeOf())).toMatchObject([{ silent }]);
  });

  test('wakes a quiescent leader once', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.receive(
      { kind: 'heartbeat', ballot: ballotOf('1.A'), round: 1, commit: 0, truncate: 0, quiesces: true },
      addressOf('A', 'leader'),
    );
    acceptor.receive(probeOf());
    expect(acceptor.sent[0]).toEqual({ to: addressOf('A', 'leader'), message: { kind: 'synod:endQuiescence' } });
    expect(kindsOf(acceptor.receive(probeOf()))).toEqual(['probed']);
  });
});

describe('an acceptor that a change removes', () => {
  const CHANGE = changingTo(['a2'], ['a1', 'a2']);
  const removed = (membership: Membership): AcceptorBench => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
    acceptor.receive({ kind: 'members', membership });
    return acceptor;
  };

  test('promises and supports ballots of the new era until that is settled, but never votes in it', () => {
    const replies = [CHANGE, settledAt(0, CHANGE)].map((membership) => {
      const acceptor = removed(membership);
      const messages = [probeOf(1), { kind: 'prepare', ballot: ERA_1, nonce: 1, from: 0 } as const, acceptAt(ERA_1)];
      return messages.map((message) => kindsOf(acceptor.receive(message)).join());
    });
    expect(replies).toEqual([
      ['probed', 'promise', ''],
      ['members', 'members', 'members'],
    ]);
  });

  test('sends the membership to a candidate of the old era, and along with each nack', () => {
    const acceptor = removed(CHANGE);
    expect(kindsOf(acceptor.receive(probeOf(0)))).toEqual(['members', 'probed']);
    acceptor.prepare('2.B');
    expect(kindsOf(acceptor.prepare('1.A'))).toEqual(['members', 'nack']);
  });

  test('announces itself to the leaders only when its learner asks it to', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2'], 'with a learner');
    expect(kindsOf(acceptor.receive({ kind: 'members', membership: settledAt(0, CHANGE) }))).toEqual(['members']);
    expect(acceptor.gauges.noVote).toEqual(expect.any(String));
    const started = kindsOf(acceptor.start());
    expect([started.includes('members'), started.includes('synod:nonMemberAvailable')]).toEqual([true, false]);
    expect(kindsOf(acceptor.receive({ kind: 'synod:joinTimer' }))).toEqual(['synod:nonMemberAvailable']);
  });
});

test('an acceptor ignores a leap of rounds within its era', () => {
  expect(new AcceptorBench('a1').prepare(`${2 ** 33}.Z`)).toEqual([]);
});

test('an acceptor reports the end of its votes to its learner on request, and to a quorum read', () => {
  const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
  for (const slot of [6, 2]) acceptor.accept('1.A', slot, ['x']);
  expect(acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 0, wantsVotedEnd: true }).at(-1)).toEqual({
    kind: 'synod:votedEndAtShutdown',
    end: 7,
  });
  expect(acceptor.receive({ kind: 'synod:logEndRequest', id: 3, era: 0, silence: 1 })).toEqual([
    { kind: 'synod:logEndResponse', id: 3, end: 7, promised: ballotOf('1.A') },
  ]);
});
