import { describe, expect, test } from 'vitest';
import { timeOffsetRecord } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { readAcceptorLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log-dump.js';
import { VotedLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voted-log.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { AcceptorBench, addressOf, ballotOf, entryOf } from '../../synod.js';

const kinds = (messages: readonly { readonly kind: string }[]): string[] => messages.map(({ kind }) => kind);

describe('what an acceptor tells a leader', () => {
  test('is the end of its votes at that ballot, in whatever order they came, also after a restart', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x']);
    acceptor.accept('2.B', 1, ['y']);
    acceptor.accept('2.B', 2, ['z']);
    acceptor.accept('2.B', 0, ['v']);
    const end = [{ kind: 'heard', end: 3 }];
    expect(acceptor.heartbeat('2.B')).toMatchObject(end);
    acceptor.restart();
    expect(acceptor.heartbeat('2.B')).toMatchObject(end);
    expect(acceptor.heartbeat('3.A')).toMatchObject([{ end: 0 }]);
  });

  test('is the end at the highest ballot, though older votes are read after it', () => {
    const log = new VotedLog();
    log.vote(ballotOf('2.B'), 0, entryOf('x'));
    log.vote(ballotOf('1.A'), 5, entryOf('y'));
    expect([log.endAt(ballotOf('2.B')), log.endAt(ballotOf('1.A'))]).toEqual([1, 0]);
  });

  test('is nothing if the heartbeat asks for no answer', () => {
    expect(new AcceptorBench('a1').heartbeat('1.A', { round: 0 })).toEqual([]);
  });

  test('grants no lease while it may have forgotten what it promised', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('1.A');
    const ask = { kind: 'askLease', ballot: ballotOf('1.A'), asked: 0, lasts: 100 } as const;
    expect(kinds(acceptor.tell(ask))).toEqual(['leaseGranted']);
    acceptor.start();
    expect(kinds(acceptor.tell(ask))).toEqual([]);
  });
});

test('a read by quorum is told how far an acceptor may ever have voted, also of slots that are forgotten, once it may vote again', () => {
  const options = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } };
  const acceptor = new AcceptorBench('a1', ['a1'], 'without a learner', options);
  const ends = (): unknown[] => {
    const answers = acceptor.tell({ kind: 'askEnd', id: 1, era: 0, silence: 500 }, addressOf('B', 'proposer'));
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

describe('that slots are chosen', () => {
  test('is never forgotten because a late message knows of fewer', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x'], { commit: 3 });
    acceptor.heartbeat('1.A', { commit: 1 });
    expect(acceptor.gauges.chosen).toBe(3);
  });

  test('is recorded once when nothing was voted for in a while, and not before', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v']);
    const before = acceptor.records.length;
    const rest = (now: number): number => {
      acceptor.now = now;
      acceptor.tell({ kind: 'heartbeat', ballot: ballotOf('1.A'), round: 1, commit: 1, truncate: 0 }, addressOf('A', 'leader'));
      return acceptor.records.length - before;
    };
    expect([100, 499, 500, 1000, 5000].map(rest)).toEqual([0, 0, 1, 1, 1]);
  });

  test('proves a vote only at the ballot of whoever said so, or above', () => {
    const log = new VotedLog();
    for (const slot of [0, 1]) log.vote(ballotOf('2.B'), slot, entryOf('x'));
    log.vote(ballotOf('1.A'), 2, entryOf('x'));
    log.learnCommit(ballotOf('2.B'), 1);
    expect([0, 1].map((slot) => log.isProven(slot))).toEqual([true, false]);
    log.learnCommit(ballotOf('2.B'), 4);
    expect([1, 2, 3].map((slot) => log.isProven(slot))).toEqual([true, false, false]);
  });

  test('still proves the votes at an earlier ballot, however often the next leader has said more', () => {
    const log = new VotedLog();
    log.vote(ballotOf('1.A'), 0, entryOf('x'));
    for (let commit = 1; commit < 200; commit++) log.learnCommit(ballotOf(commit === 1 ? '1.A' : '2.B'), commit);
    expect(log.isProven(0)).toBe(true);
  });
});

describe('the learner of its node', () => {
  const learner = addressOf('a1', 'learner');

  test('is told once what the log held when this life began, and nothing twice', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    acceptor.accept('1.A', 2, ['x', 'y']);
    acceptor.accept('1.A', 0, ['v', 'w'], { commit: 2 });
    acceptor.restart();
    expect(acceptor.tell({ kind: 'resume', next: 0 }, learner)).toMatchObject([
      { kind: 'found', end: 4 },
      { kind: 'chosen', first: 0 },
    ]);
    expect(acceptor.tell({ kind: 'resume', next: 1 }, learner)).toEqual([]);
    expect(acceptor.heartbeat('1.A', { round: 0, commit: 2 })).toEqual([]);
  });

  test('is handed a long log in pieces, each after a pause', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    const entries = Array.from({ length: 10 }, () => ({ ...entryOf('x'), payload: new Uint8Array(100_000) }));
    acceptor.tell({ kind: 'accept', ballot: ballotOf('1.A'), first: 0, entries, commit: 10, truncate: 0 });
    const handed = (): number =>
      acceptor.said.reduce((sum, { message }) => sum + (message.kind === 'chosen' ? message.entries.length : 0), 0);
    acceptor.tell({ kind: 'resume', next: 0 }, learner);
    const first = handed();
    expect(first).toBeGreaterThan(0);
    expect(first).toBeLessThan(10);
    acceptor.heartbeat('1.A', { commit: 10 });
    expect(handed()).toBe(0);
    let all = first;
    for (let pieces = 0; pieces < 10 && all < 10; pieces++) {
      acceptor.tell({ kind: 'handTimer' }, learner);
      all += handed();
    }
    expect(all).toBe(10);
  });

  test('is told the last word on commands without effect, in whatever order the log was written', () => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner');
    for (const slot of [9, 7]) {
      const entries = [skippedCommandsEntry(0, undefined, { slot: 5, commands: [0] })];
      acceptor.tell({ kind: 'accept', ballot: ballotOf('1.A'), first: slot, entries, commit: 0, truncate: 0 });
    }
    acceptor.restart();
    expect(acceptor.tell({ kind: 'resume', next: 0 }, learner)).toMatchObject([{ kind: 'found', end: 10, marked: new Map([[5, 9]]) }]);
  });

  test.each(['with a learner', 'without a learner'] as const)('hears that the acceptor may vote: %s', (learns) => {
    const acceptor = new AcceptorBench('a1', ['a1'], learns);
    expect(kinds(acceptor.said.map(({ message }) => message)).includes('admitted')).toBe(learns === 'with a learner');
  });

  test('of another node is told what it lacks, if there is anything', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w'], { commit: 2 });
    const told = [0, 2].map((next) => acceptor.tell({ kind: 'catchUp', next }, addressOf('b', 'learner')));
    expect(told).toMatchObject([[{ kind: 'caughtUp', first: 0, commit: 2 }], []]);
  });
});

describe('a leader seems silent to an acceptor', () => {
  const isSilent = (acceptor: AcceptorBench): unknown =>
    (acceptor.tell({ kind: 'probe', nonce: 1, silence: 500 })[0] as { readonly silent?: boolean }).silent;
  const silentAfter = (now: number, pulse?: AcceptorBench['pulse'], leader = 'A'): unknown => {
    const acceptor = new AcceptorBench('a1');
    acceptor.pulse = { life: 1, at: 0 };
    const ballot = { round: 1, node: leader };
    acceptor.tell({ kind: 'heartbeat', ballot, round: 1, commit: 0, truncate: 0, rests: true }, addressOf(leader, 'leader'));
    Object.assign(acceptor, { now, pulse });
    const answers = acceptor.tell({ kind: 'probe', nonce: 1, silence: 500 });
    return answers.find(({ kind }) => kind === 'probed');
  };

  test('that rests, unless its node has shown since that it still lives', () => {
    const silent = (is: boolean) => expect.objectContaining({ silent: is });
    expect(silentAfter(1000, { life: 1, at: 900 })).toEqual(silent(false));
    expect(silentAfter(1000, { life: 2, at: 900 })).toEqual(silent(true));
    expect(silentAfter(1000)).toEqual(silent(true));
    expect(silentAfter(400, { life: 1, at: -200 })).toEqual(silent(false));
    // It hears no pulse of its own node.
    expect(silentAfter(1000, undefined, 'a1')).toEqual(silent(false));
  });

  test.each([
    ['1.A', true],
    ['2.B', false],
  ])('also before it may vote: after a word of %s, %s', (ballot, silent) => {
    const acceptor = new AcceptorBench('a1');
    acceptor.prepare('2.B');
    const begun = acceptor.start();
    acceptor.now = 1000;
    acceptor.heartbeat(ballot);
    acceptor.admit(begun);
    expect(isSilent(acceptor)).toBe(silent);
  });
});

test('what an acceptor has left on a disk is told in words', () => {
  const acceptor = new AcceptorBench('a1');
  for (const slot of [3, 5, 4]) acceptor.accept('1.A', slot, ['v']);
  acceptor.tell({ kind: 'enrol', generation: 'first', epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
  const left = readAcceptorLog({ records: acceptor.records });
  expect(left).toMatchObject({ promised: '1.A', votes: { count: 3, first: 3, end: 6 }, formed: true });
  expect([...left.events()].map(({ event }) => event)).toEqual(['epoch', 'formed', 'on record', 'vote', 'vote', 'vote', 'enrol']);
});

test('the records of an acceptor can be inspected after its clock was set', () => {
  const acceptor = new AcceptorBench('a1');
  const events = [...readAcceptorLog({ records: [...acceptor.records, timeOffsetRecord(-3000)] }).events()];
  expect(events.at(-1)).toEqual({ event: 'log time offset', ms: -3000 });
});

describe('an acceptor writes a checkpoint', () => {
  const BYTES = 32_000;

  /** How many votes for entries of `size` bytes that takes, while only so many are kept; none after a hundred. */
  const votes = (kept: number, size = 1000, freeBytes = Number.POSITIVE_INFINITY, acceptor = benchOf()): number | undefined => {
    acceptor.freeBytes = freeBytes;
    const entries = [{ ...entryOf('x'), payload: new Uint8Array(size) }];
    const begin = (acceptor.gauges.chosen as number) + 1;
    for (let slot = begin; slot < begin + 100; slot++) {
      const before = acceptor.records.length;
      const truncate = Math.max(0, slot - kept);
      acceptor.tell({ kind: 'accept', ballot: ballotOf('1.A'), first: slot, entries, commit: slot, truncate });
      if (acceptor.records.length <= before) return slot - begin + 1;
    }
    return undefined;
  };
  const benchOf = () =>
    new AcceptorBench('a1', ['a1'], 'without a learner', { ...DEFAULTS, snapshot: { ...DEFAULTS.snapshot, bytes: BYTES } });

  test('once it has voted for half of a snapshot, and for more than it keeps', () => {
    expect(votes(1)).toBe(15);
    const acceptor = benchOf();
    votes(30, 1000, undefined, acceptor);
    acceptor.tell({ kind: 'checkpointed' });
    expect(votes(30, 1000, undefined, acceptor)).toBe(31);
  });

  test('not before it could leave out anything', () => {
    expect(votes(100)).toBeUndefined();
  });

  test('earlier if room is short, but only if that frees more than it takes', () => {
    expect([votes(1, 1000, 0), votes(10, 1000, 0), votes(1, 1, 0)]).toEqual([4, 22, 14]);
  });

  test('one at a time', () => {
    const acceptor = benchOf();
    expect([votes(1, 1000, undefined, acceptor), votes(1, 1000, undefined, acceptor)]).toEqual([15, undefined]);
    acceptor.tell({ kind: 'checkpointed' });
    expect(acceptor.records).toEqual([]);
  });
});
