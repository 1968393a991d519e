import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareBallots, NO_BALLOT, readBallot, sizeOfBallot, writeBallot } from '../../../../../packages/core/src/consensus/ballot.js';
import { LastSeen } from '../../../../../packages/core/src/consensus/election/check-quorum-tracker.js';
import { ElectionTimeout } from '../../../../../packages/core/src/consensus/election/election-timeout.js';
import { LogClock } from '../../../../../packages/core/src/consensus/log-clock.js';
import type { NodeInfoPoller } from '../../../../../packages/core/src/consensus/multi-paxos/leader/node-info-poller.js';
import {
  entriesToRepropose,
  type Phase1Result,
  Scout,
} from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.js';
import type { Backlog } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { Commander } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/commander.js';
import { Barrier } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/leader-first-entry.js';
import type { Phase2 } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2.js';
import type { Phase2Context } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import type { LearnerState, Promise1b } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS, withDefaults } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import { ByteReader, ByteWriter } from '../../../../../packages/core/src/encoding/byte-reader-writer.js';
import { type Entry, EntryType } from '../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, entryOf, wordOf } from '../../synod.js';

const ABC = majority(['a', 'b', 'c']);

describe('ballots', () => {
  const ballot = fc.oneof(
    fc.constant(NO_BALLOT),
    fc.record({ round: fc.integer({ min: 1, max: 2 ** 53 - 1 }), node: fc.stringMatching(/^[A-Za-z0-9_-]{1,4}$/) }),
  );

  test('are totally ordered, none is below none, and the order survives the wire', () => {
    fc.assert(
      fc.property(ballot, ballot, ballot, (x, y, z) => {
        expect(Math.sign(compareBallots(x, y))).toBe(-Math.sign(compareBallots(y, x)) + 0);
        if (compareBallots(x, y) <= 0 && compareBallots(y, z) <= 0) expect(compareBallots(x, z)).toBeLessThanOrEqual(0);
        if (compareBallots(x, y) === 0) expect(x).toEqual(y);
        expect(compareBallots(x, NO_BALLOT)).toBeGreaterThanOrEqual(0);
        const writer = new ByteWriter(sizeOfBallot(x));
        writeBallot(x, writer);
        expect(readBallot(new ByteReader(writer.bytes))).toEqual(x);
      }),
    );
  });
});

describe('majorities', () => {
  test('any phase-1 quorum meets any phase-2 quorum, and strangers count for nothing', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 9 }), fc.nat(), fc.nat(), (n, x, y) => {
        const members = Array.from({ length: n }, (_, i) => `n${i}`);
        const pick = (bits: number): Set<string> => new Set(members.filter((_, i) => bits & (1 << i)));
        const [q1, q2] = [pick(x), pick(y)];
        const quorum = majority(members);
        if (quorum.isPhase1(q1) && quorum.isPhase2(q2)) expect([...q1].some((node) => q2.has(node))).toBe(true);
        expect(quorum.isPhase1(new Set([...q1, 'stranger']))).toBe(quorum.isPhase1(q1));
      }),
    );
    expect(majority(['b', 'a']).fingerprint).toBe(majority(['a', 'b']).fingerprint);
  });

  test('what may be forgotten needs the snapshots of a majority of the voting nodes, or of all learners if those are fewer', () => {
    const placed = (acceptors: string[], learners: string[]) =>
      placementOf({ playing: (role) => (role === 'acceptor' ? acceptors : role === 'learner' ? learners : ['a']) }).snapshots;
    expect(placed(['a', 'b', 'c'], ['a', 'b', 'c', 'd'])).toEqual({ learners: ['a', 'b', 'c'], needed: 2 });
    expect(placed(['a', 'b', 'c'], ['a', 'x'])).toEqual({ learners: ['a', 'x'], needed: 2 });
  });
});

describe('a scout', () => {
  const promise = (over: Partial<Promise1b>): Promise1b => ({
    ...{ kind: 'promise', ballot: ballotOf('5.a'), nonce: 7, life: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] },
    ...over,
  });
  const vote = (slot: number, ballot: string, value: string) => ({ slot, ballot: ballotOf(ballot), entry: entryOf(value) });
  const scout = (from = 0) => new Scout(ballotOf('5.a'), 7, from, ABC);

  test('takes the vote of the highest ballot in each slot, not the most frequent one nor the last to come', () => {
    const answers = [
      ['a', '1.a', 'x'],
      ['b', '1.a', 'x'],
      ['c', '2.b', 'y'],
    ] as const;
    for (const order of [
      [0, 1, 2],
      [0, 2, 1],
      [2, 0, 1],
    ]) {
      const phase1 = new Scout(ballotOf('5.a'), 7, 0, majority(['a', 'b', 'c', 'd', 'e']));
      const [result] = order
        .map((i) => answers[i] as (typeof answers)[number])
        .map(([node, ballot, value]) => phase1.promise(node, promise({ votes: [vote(0, ballot, value)] })))
        .filter((found) => found !== undefined);
      expect([...(result?.votes ?? [])].map(([slot, entry]) => [slot, wordOf(entry)])).toEqual([[0, 'y']]);
    }
  });

  test('waits for every chunk of a promise, in whatever order they come', () => {
    const phase1 = scout();
    phase1.promise('a', promise({}));
    expect(phase1.promise('b', promise({ chunk: 2, chunks: 3, votes: [vote(2, '1.a', 'z')] }))).toBeUndefined();
    expect(phase1.promise('b', promise({ chunk: 0, chunks: 3, votes: [vote(0, '1.a', 'x')] }))).toBeUndefined();
    expect(phase1.promise('b', promise({ chunk: 0, chunks: 3, votes: [vote(0, '1.a', 'x')] }))).toBeUndefined();
    expect(phase1.promise('b', promise({ chunk: 1, chunks: 3, votes: [vote(1, '1.a', 'y')] }))?.end).toBe(3);
  });

  test('makes no whole of chunks from two lives of an acceptor, which may have cut its votes differently', () => {
    const phase1 = scout();
    phase1.promise('a', promise({}));
    // Slots 2 and 3 of four are in neither piece.
    expect(phase1.promise('b', promise({ life: 1, truncated: 2, chunk: 1, chunks: 2, votes: [vote(4, '1.a', 'v')] }))).toBeUndefined();
    expect(phase1.promise('b', promise({ life: 2, truncated: 0, chunk: 0, chunks: 2, votes: [vote(1, '1.a', 'w')] }))).toBeUndefined();
    expect(phase1.answered.has('b')).toBe(false);
  });

  test('begins above what anyone has forgotten, and never below what is executed here', () => {
    const behind = scout(3);
    behind.promise('a', promise({ truncated: 10, chosen: 10, votes: [vote(10, '1.a', 'x')] }));
    expect(behind.promise('b', promise({ chosen: 2 }))).toMatchObject({ first: 10, end: 11 });
    const ahead = scout(20);
    ahead.promise('a', promise({ chosen: 5 }));
    expect(ahead.promise('b', promise({}))).toMatchObject({ first: 20, end: 20 });
  });

  test('takes no vote for what may be chosen in a slot that another has forgotten: the vote that was chosen may be forgotten with it', () => {
    const phase1 = scout();
    phase1.promise('a', promise({ truncated: 10, chosen: 10 }));
    const result = phase1.promise('b', promise({ votes: [vote(9, '1.a', 'never chosen')] }));
    expect(result).toMatchObject({ first: 10, end: 10 });
    expect(result?.votes.size).toBe(0);
  });

  test('heeds no answer to another phase 1, and begins above what is settled', () => {
    const phase1 = scout();
    phase1.promise('a', promise({}));
    expect(phase1.promise('b', promise({ nonce: 8 }))).toBeUndefined();
    phase1.raiseFloor(6);
    phase1.raiseFloor(4);
    expect(phase1.promise('b', promise({ truncated: 3, chosen: 3 }))).toMatchObject({ first: 6, end: 6 });
  });

  test('heeds no acceptor that is not a member', () => {
    const phase1 = scout();
    phase1.promise('a', promise({}));
    expect(phase1.promise('stranger', promise({}))).toBeUndefined();
  });

  test('has what it found proposed again in the same slots, and a no-op in each gap', () => {
    const phase1 = scout(3);
    phase1.promise('a', promise({ votes: [vote(4, '1.a', 'x')] }));
    const result = phase1.promise('b', promise({ votes: [vote(6, '1.a', 'y')] }));
    const again = entriesToRepropose(result as Phase1Result, 7);
    expect(again.map((entry) => (entry.type === EntryType.Noop ? 'no-op' : wordOf(entry)))).toEqual(['no-op', 'x', 'no-op', 'y']);
  });
});

test('a leader begins though phase 1 found more entries than a call takes arguments', () => {
  const proposed: Entry[][] = [];
  const leader = { context: { now: () => 0 }, options: DEFAULTS, ballot: ballotOf('5.a'), stamp: () => 0 };
  const phase2: Pick<Phase2, 'propose'> = { propose: (entries) => void proposed.push([...entries]) };
  const learner = { format: 1 } as LearnerState;
  const found = new Array<Entry>(200_000).fill(entryOf('x'));
  const parts = [leader as unknown as Phase2Context, phase2 as Phase2, {} as NodeInfoPoller, {} as Backlog] as const;
  new Barrier(...parts, learner, found).proposeAfter(found, found.length);
  expect(proposed.map(({ length }) => length)).toEqual([200_001]);
});

describe('a commander', () => {
  const proposing = (...values: string[]) => {
    const commander = new Commander(10, ABC);
    for (const value of values) commander.propose(entryOf(value), 0);
    return commander;
  };
  const words = (entries: readonly ReturnType<typeof entryOf>[]): string[] => entries.map(wordOf);

  test('chooses what a quorum of distinct nodes voted for, and tells it in the order of the slots', () => {
    const commander = proposing('x', 'y', 'z');
    expect(commander.accepted('a', 10, 3)).toEqual([]);
    expect(commander.accepted('a', 10, 3)).toEqual([]);
    expect(words(commander.accepted('b', 11, 2))).toEqual([]);
    expect(commander.commit).toBe(10);
    expect(words(commander.accepted('c', 10, 1))).toEqual(['x', 'y', 'z']);
    expect(commander.commit).toBe(13);
  });

  test('counts no stranger, and no vote for a slot that it never proposed', () => {
    const commander = proposing('x');
    commander.accepted('a', 10, 1);
    expect(commander.accepted('stranger', 10, 1)).toEqual([]);
    expect(commander.accepted('b', 11, 4_000_000_000)).toEqual([]);
    expect(commander.accepted('b', 0, 4_000_000_000)).toHaveLength(1);
  });

  test('takes what was chosen without it once, in any order, and goes on behind that', () => {
    const commander = proposing('x');
    expect(commander.learn(12, entryOf('z'))).toEqual([]);
    expect(words(commander.learn(10, entryOf('v')))).toEqual(['v']);
    expect([commander.learn(10, entryOf('x')), commander.learn(12, entryOf('x'))]).toEqual([[], []]);
    expect(words(commander.learn(11, entryOf('w')))).toEqual(['w', 'z']);
    expect([commander.commit, commander.next, commander.openSlots, commander.openBytes]).toEqual([13, 13, 0, 0]);
  });

  test('counts no votes against what it knows to be chosen', () => {
    const commander = proposing('x');
    commander.learn(11, entryOf('y'));
    commander.accepted('a', 10, 2);
    expect(words(commander.accepted('b', 10, 2))).toEqual(['x', 'y']);
  });

  test('knows what each node has not voted for, in consecutive ranges, until it is chosen', () => {
    const commander = proposing('u', 'v', 'w', 'x');
    commander.accepted('a', 11, 1);
    commander.accepted('b', 13, 1);
    commander.accepted('c', 13, 1);
    expect(commander.unanswered('a', 0).map(({ first, entries }) => [first, words(entries)])).toEqual([
      [10, ['u']],
      [12, ['w']],
    ]);
    expect(commander.unanswered('b', -1)).toEqual([]);
  });
});

describe('the clock of the log', () => {
  test('never goes back, whatever the wall clock does, and gains or loses no more than an eighth on real time', () => {
    const step = fc.record({ elapsed: fc.nat(10_000), jump: fc.integer({ min: -1_000_000, max: 1_000_000 }) });
    fc.assert(
      fc.property(fc.nat(1_000_000), fc.nat(1_000_000), fc.array(step, { maxLength: 30 }), (last, wall, steps) => {
        const clock = new LogClock(last, wall, 0);
        let [now, before] = [0, Math.max(last, wall)];
        for (const { elapsed, jump } of steps) {
          now += elapsed;
          const stamp = clock.stamp(wall + now + jump, now);
          expect(stamp).toBeGreaterThanOrEqual(Math.floor(before + elapsed * 0.875) - 1);
          expect(stamp).toBeLessThanOrEqual(before + elapsed * 1.125 + 1);
          expect(Number.isSafeInteger(stamp)).toBe(true);
          before = stamp;
        }
      }),
    );
  });
});

describe('options', () => {
  test('that are given in part keep the defaults of the rest, at any depth', () => {
    const whole = withDefaults({ retry: 200.5, window: { slots: 8 }, election: { most: 9000 } });
    expect(whole).toEqual({
      ...DEFAULTS,
      retry: 200.5,
      window: { slots: 8, bytes: DEFAULTS.window.bytes },
      election: { least: DEFAULTS.election.least, most: 9000 },
    });
    expect(withDefaults({})).toEqual(DEFAULTS);
  });
});

describe('the patience of a candidate', () => {
  test('grows when it was preempted, shrinks a little with progress, and stays within its bounds', () => {
    const timeout = new ElectionTimeout(400, 5000, { uint32: () => 0xffff_ffff });
    expect(timeout.jittered()).toBeLessThan(400 + 400 / 3 + 1);
    for (let i = 0; i < 20; i++) timeout.preempted();
    expect(timeout.time).toBe(5000);
    timeout.progressed();
    expect(timeout.time).toBe(4980);
    for (let i = 0; i < 1000; i++) timeout.progressed();
    expect(timeout.time).toBe(400);
  });

  test('knows who was heard of since when', () => {
    const contact = new LastSeen(['a', 'b'], 100);
    contact.markSeen('b', 200);
    contact.markSeen('stranger', 300);
    expect([...contact.since(150)]).toEqual(['b']);
    expect([...contact.since(100)]).toEqual(['a', 'b']);
  });
});
