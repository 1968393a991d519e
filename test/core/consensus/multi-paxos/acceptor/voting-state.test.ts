import { describe, expect, test } from 'vitest';
import { beginOf } from '../../../../../packages/core/src/consensus/ballot.js';
import { recoverAcceptor } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { VotingState } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voting-state.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { barrierEntry, EXACT_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { settledEntry } from '../../../../../packages/core/src/replication/log/member-entries.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, ballotOf, changingTo, entryOf, kindsOf, membershipViewOf, settledAt } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';

describe('an acceptor writes a checkpoint', () => {
  const BYTES = 32_000;

  /** Returns how many votes of `size` bytes trigger a checkpoint while `kept` slots are retained, or undefined if 100 do not. */
  const votes = (kept: number, size = 1000, freeBytes = Number.POSITIVE_INFINITY, acceptor = benchOf()): number | undefined => {
    acceptor.freeBytes = freeBytes;
    const entries = [{ ...entryOf('x'), payload: new Uint8Array(size) }];
    const begin = (acceptor.gauges.chosen as number) + 1;
    for (let slot = begin; slot < begin + 100; slot++) {
      const before = acceptor.records.length;
      const truncate = Math.max(0, slot - kept);
      acceptor.receive({ kind: 'accept', ballot: ballotOf('1.A'), first: slot, entries, commit: slot, truncate });
      if (acceptor.records.length <= before) return slot - begin + 1;
    }
    return undefined;
  };
  const benchOf = () =>
    new AcceptorBench('a1', ['a1'], 'without a learner', { ...DEFAULTS, snapshot: { ...DEFAULTS.snapshot, bytes: BYTES } });

  test('once its new votes exceed half a snapshot interval and the retained votes', () => {
    expect(votes(1)).toBe(15);
    const acceptor = benchOf();
    votes(30, 1000, undefined, acceptor);
    acceptor.receive({ kind: 'checkpointed' });
    expect(votes(30, 1000, undefined, acceptor)).toBe(31);
  });

  test('only after it has truncated something', () => {
    expect(votes(100)).toBeUndefined();
  });

  test('earlier if disk space is low, but only if that frees more than it writes', () => {
    expect([votes(1, 1000, 0), votes(10, 1000, 0), votes(1, 1, 0)]).toEqual([4, 22, 14]);
  });

  test('one at a time', () => {
    const acceptor = benchOf();
    expect([votes(1, 1000, undefined, acceptor), votes(1, 1000, undefined, acceptor)]).toEqual([15, undefined]);
    acceptor.receive({ kind: 'checkpointed' });
    expect(acceptor.records).toEqual([]);
  });
});

const checkpointed = (acceptor: AcceptorBench) => recoverAcceptor({ checkpoint: acceptor.checkpoint ?? [], records: [] });

describe('the commit index is persisted', () => {
  test('with a vote, and then not a second time', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['x', 'y'], { commit: 1 });
    const { length } = acceptor.records;
    acceptor.now = 1000;
    acceptor.heartbeat('1.A', { commit: 1 });
    acceptor.heartbeat('1.A', { commit: 1, round: 2 });
    expect([acceptor.records.length, recoverAcceptor({ records: acceptor.records }).log.commit]).toEqual([length, 1]);
  });

  test('only for a promised ballot, because a restart would recover its record as a promise', () => {
    const t = new RoleBench('acceptor');
    const voting = new VotingState(t.context, t.effects, membershipViewOf(), DEFAULTS);
    voting.log.learnCommit(ballotOf('5.B'), 3);
    voting.promise(ballotOf('2.A'));
    expect(recoverAcceptor({ records: t.records }).promised).toEqual(ballotOf('2.A'));
  });

  test.each(['promise', 'vote'])('before a %s for the next leader, so that it still proves the earlier votes after a restart', (step) => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['x']);
    acceptor.heartbeat('1.A', { commit: 1 });
    if (step === 'promise') acceptor.prepare('2.B');
    else acceptor.accept('2.B', 1, ['y'], { commit: 1 });
    expect(recoverAcceptor({ records: acceptor.records }).log.isProven(0)).toBe(true);
  });
});

test.each<[string, (acceptor: AcceptorBench) => unknown]>([
  ['a promise', (acceptor) => acceptor.prepare('2.A')],
  ['a vote', (acceptor) => acceptor.accept('1.A', 0, ['x'])],
  ['a first lease', (acceptor) => acceptor.receive({ kind: 'synod:leaseRequest', ballot: ballotOf('1.A'), asked: 0, lasts: 100 })],
])('%s starts the timer for the next data epoch, by which an old copy is detected', (_, act) => {
  const acceptor = new AcceptorBench('a1');
  acceptor.prepare('1.A');
  acceptor.restart();
  expect(acceptor.timers).not.toContain('epoch');
  act(acceptor);
  expect(acceptor.timers).toContain('epoch');
});

test.each([
  [100, 500],
  [500, 100],
])('after leases of %i and %i ms, a restarted acceptor honours the longer one', (...durations) => {
  const acceptor = new AcceptorBench('a1');
  for (const lasts of durations) acceptor.receive({ kind: 'synod:leaseRequest', ballot: ballotOf('1.A'), asked: 0, lasts });
  acceptor.restart();
  const repliesAt = (now: number) => kindsOf(Object.assign(acceptor, { now }).prepare('2.B'));
  expect([499, 500].map(repliesAt)).toEqual([[], ['promise']]);
});

test('a promise cannot be lowered, even by a protocol that asks for it', () => {
  const t = new RoleBench('acceptor');
  const voting = new VotingState(t.context, t.effects, membershipViewOf(), DEFAULTS);
  voting.promise(ballotOf('2.B'));
  expect(() => voting.promise(ballotOf('1.A'))).toThrow('a promise never decreases');
});

test('a vote for the entry that settles an era persists the settlement first', () => {
  const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
  acceptor.receive({ kind: 'members', membership: changingTo(['a1', 'a2'], ['a1', 'a2']) });
  acceptor.restart();
  const ballot = { round: beginOf(1) + 1, node: 'A' };
  acceptor.receive({ kind: 'accept', ballot, first: 9, entries: [settledEntry(0, '1.A', { era: 1, floor: 5 })], commit: 0, truncate: 0 });
  const { membership, log } = recoverAcceptor({ records: acceptor.records.slice(0, -1) });
  expect([membership?.settled, log.size]).toEqual([{ era: 1, floor: 5 }, 0]);
});

test('a newcomer that becomes a member durably discards its earlier records of other nodes', () => {
  const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
  acceptor.receive({ kind: 'enrol', generation: 'stale', epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
  acceptor.receive({ kind: 'members', membership: changingTo(['a1/first', 'a2'], ['a1', 'a2']) });
  expect(recoverAcceptor({ records: acceptor.records }).admission.enrolled.size).toBe(0);
});

test('a new acceptor never restarts with the right to vote but without the slot at which its log starts', () => {
  const { records } = new AcceptorBench('a1', ['a1', 'a2'], 'without a learner', DEFAULTS, undefined, 7);
  const restarts = records.map((_, last) => recoverAcceptor({ records: records.slice(0, last + 1) }));
  expect(new Set(restarts.filter(({ admission }) => admission.formed).map(({ log }) => log.truncatedBelow))).toEqual(new Set([7]));
});

test('a heartbeat that truncates the log starts a due checkpoint, which includes the membership and the log time offset', () => {
  const acceptor = new AcceptorBench('a1', ['a1'], 'without a learner', { ...DEFAULTS, snapshot: { slots: 1000, bytes: 10 } });
  const membership = changingTo(['a1', 'a2'], ['a1']);
  acceptor.receive({ kind: 'members', membership });
  acceptor.receive({
    kind: 'accept',
    ballot: ballotOf('1.A'),
    first: 0,
    entries: [barrierEntry(9000, '1.A', EXACT_FORMAT)],
    commit: 0,
    truncate: 0,
  });
  expect(recoverAcceptor({ records: acceptor.records }).ahead).toBe(9000);
  acceptor.heartbeat('1.A', { commit: 1, truncate: 1 });
  expect(checkpointed(acceptor)).toMatchObject({ membership, ahead: 9000 });
});

test.each([
  [EXACT_FORMAT - 1, undefined],
  [EXACT_FORMAT, 9000],
])('an acceptor that missed the barrier, and whose learner reports format %i, persists the log time offset %s', (format, ahead) => {
  const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
  acceptor.receive({ kind: 'synod:resumeLearnerFeed', next: 1, format });
  const entries = [{ ...entryOf('x'), time: 9000, firstBallot: '1.A' }];
  acceptor.receive({ kind: 'accept', ballot: ballotOf('1.A'), first: 1, entries, commit: 0, truncate: 0 });
  expect(recoverAcceptor({ records: acceptor.records }).ahead).toBe(ahead);
});

describe('slots that a leader allows to truncate', () => {
  /** Returns an acceptor that may truncate 2 slots, and whose learner has no snapshot yet. */
  const retaining = ({ logBytes = DEFAULTS.logBytes, freeBytes = Number.POSITIVE_INFINITY } = {}): AcceptorBench => {
    const acceptor = Object.assign(new AcceptorBench('a1', ['a1'], 'with a learner', { ...DEFAULTS, logBytes }), { freeBytes });
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 0 });
    acceptor.accept('1.A', 0, ['x', 'y'], { commit: 2, truncate: 2 });
    return acceptor;
  };

  test('are retained until the local learner has them in a snapshot', () => {
    const acceptor = retaining();
    const truncatedAfter = (next: number): unknown => {
      acceptor.receive({ kind: 'synod:snapshotSaved', next });
      return acceptor.gauges.truncatedBelow;
    };
    expect([0, 1, 3].map(truncatedAfter)).toEqual([0, 1, 2]);
  });

  test('are not truncated on that permission once another ballot is promised', () => {
    const acceptor = retaining();
    acceptor.prepare('2.B');
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 2 });
    expect(acceptor.gauges.truncatedBelow).toBe(0);
  });

  test.each([
    ['the log is half full', { logBytes: 2 }],
    ['disk space is low', { freeBytes: 0 }],
  ])('are not retained if %s', (_, limits) => {
    expect(retaining(limits).gauges.truncatedBelow).toBe(2);
  });

  test('are not retained for a learner that already lacks earlier slots', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2'], 'with a learner', DEFAULTS, undefined, 7);
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 0 });
    acceptor.accept('1.A', 7, ['x', 'y'], { commit: 9, truncate: 9 });
    expect(acceptor.gauges.truncatedBelow).toBe(9);
  });
});

describe('once an era is settled, an acceptor', () => {
  const settled = (): AcceptorBench => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
    acceptor.receive({ kind: 'members', membership: settledAt(5, changingTo(['a1', 'a2'], ['a1', 'a2'])) });
    acceptor.restart();
    return acceptor;
  };

  test('rejects a ballot of an earlier era, even above its promise, and sends its leader the membership', () => {
    const acceptor = settled();
    expect(acceptor.accept('9.A', 7, ['x'])).toMatchObject([{ kind: 'members' }, { kind: 'nack', promised: { round: beginOf(1) } }]);
    expect(acceptor.gauges.votes).toBe(0);
  });

  test('reports the slots below the floor of that era as truncated, because it may lack their votes', () => {
    expect(settled().prepare(`${beginOf(1) + 1}.A`)).toMatchObject([{ kind: 'promise', truncated: 5 }]);
  });
});

test('a member keeps its records of other nodes through later membership changes, and persists each membership once', () => {
  const acceptor = new AcceptorBench('a1', ['a1', 'a2']);
  const membership = changingTo(['a1/first', 'a2'], ['a1', 'a2']);
  acceptor.receive({ kind: 'members', membership });
  acceptor.receive({ kind: 'enrol', generation: 'first', epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
  const { length } = acceptor.records;
  for (let i = 0; i < 2; i++) acceptor.receive({ kind: 'members', membership: settledAt(0, membership) });
  const { enrolled } = recoverAcceptor({ records: acceptor.records }).admission;
  expect([[...enrolled.keys()], acceptor.records.length]).toEqual([['a2'], length + 1]);
});

test('a lease blocks the ballots of other nodes from the moment it is granted until it expires', () => {
  const acceptor = new AcceptorBench('a1');
  acceptor.now = 9000;
  acceptor.receive({ kind: 'synod:leaseRequest', ballot: ballotOf('1.A'), asked: 0, lasts: 100 });
  const repliesAt = (now: number) => kindsOf(Object.assign(acceptor, { now }).prepare('2.B'));
  expect([9099, 9100].map(repliesAt)).toEqual([[], ['promise']]);
});

test('a small vote is copied out of the received frame, and a large one is not', () => {
  const t = new RoleBench('acceptor');
  const voting = new VotingState(t.context, t.effects, membershipViewOf(), DEFAULTS);
  const isCopied = [10, 100_000].map((bytes, slot) => {
    const payload = new Uint8Array(bytes);
    voting.vote(ballotOf('1.A'), slot, [{ ...entryOf('x'), payload }], 0);
    return voting.log.get(slot)?.entry.payload.buffer !== payload.buffer;
  });
  expect(isCopied).toEqual([true, false]);
});
