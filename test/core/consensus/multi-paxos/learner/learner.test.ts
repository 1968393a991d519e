import { colocated, msgpack, type StateMachine, StorageError, silentLogger, type Topology, topology } from '@synod/core';
import { type ActorContext, type Effect, Effects, type TraceEvent } from '@synod/core/consensus';
import { describe, expect, test, vi } from 'vitest';
import { NO_BALLOT } from '../../../../../packages/core/src/consensus/ballot.js';
import { divergedCommandsIn } from '../../../../../packages/core/src/consensus/multi-paxos/apply-errors/apply-error-handler.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../../../../../packages/core/src/consensus/multi-paxos/leader/learner-tracker.js';
import { MembershipView } from '../../../../../packages/core/src/consensus/multi-paxos/members/membership-view.js';
import type {
  CancelBatch,
  ComparisonStateRequest,
  MultiPaxosMessage,
  Progress,
  Reply,
  SnapshotFragment,
  SnapshotRequest,
  StateDigest,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { type Placement, placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import { Learner } from '../../../../../packages/core/src/consensus/multi-paxos/roles.js';
import { SnapshotSender } from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/snapshot-transfer.js';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import {
  barrierEntry,
  type Entry,
  EntryType,
  emptyEntry,
  NEWEST_FORMAT,
  VERSIONS_FORMAT,
} from '../../../../../packages/core/src/replication/log/entry.js';
import { FOUNDER_GENERATION } from '../../../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { addressOf, changingTo, rosterOf } from '../../fixtures.js';
import { ListMachine } from '../../list-machine.js';
import { RoleBench } from '../../role-bench.js';
import { batchOf, LOG_START, NOOP, replicaOf } from './log-fixtures.js';

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
const MEBIBYTE = 1024 * 1024;

interface Setting {
  readonly now?: () => number;
  /** Whether its state machine throws at a command. */
  readonly isBad?: (command: string) => boolean;
  readonly placed?: Placement;
  /** Whether its state can be compared with that of others. */
  readonly comparable?: boolean;
}

/** Runs a learner in isolation, and records its messages, its running timers and the number of snapshots that it starts. */
const learning = ({ now = () => 0, isBad, placed = placementOf(colocated(['a', 'b', 'c'])), comparable = false }: Setting = {}) => {
  const sent: { kind: string }[] = [];
  /** The delay of each running timer, by name. */
  const timers = new Map<string, number>();
  const traced: TraceEvent[] = [];
  const gauges: Record<string, unknown> = {};
  const snapshots = { begun: 0 };
  const context: ActorContext = {
    self: addressOf('a', 'learner'),
    generation: 'first',
    random: { uint32: () => 0 },
    logger: silentLogger,
    tracing: true,
    recovered: { records: [] },
    gauges,
    now,
    wallClock: () => 0,
    address: (role, node = 'a') => addressOf(node, role),
  };
  const perform = (effect: Effect): void => {
    if (effect.effect === 'send') sent.push(effect.message);
    if (effect.effect === 'trace') traced.push(effect.event);
    if (effect.effect === 'startTimer') timers.set(effect.name, effect.delay);
    if (effect.effect === 'stopTimer') timers.delete(effect.name);
    if (effect.effect === 'checkpoint') snapshots.begun++;
  };
  const machine = new ListMachine(isBad);
  const another = comparable ? () => new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions) : undefined;
  const replica = new Replica(machine as StateMachine, CODECS, DEFAULTS.sessions, undefined, undefined, undefined, another);
  const learner = new Learner(context, new Effects(perform), placed, DEFAULTS, replica);
  learner.start();
  return { learner, sent, timers, traced, gauges, machine, snapshots };
};

const noop = emptyEntry(EntryType.Noop, 0);

/** Returns the first entry that the leader of a ballot proposes. */
const begun = (ballot: string, format = NEWEST_FORMAT): Entry => barrierEntry(0, ballot, format);
/** In slot 1, this entry opens session 1. */
const opened: Entry = { ...noop, type: EntryType.Open, origin: 'b', firstBallot: '1.a', payload: new Uint8Array(NONCE_BYTES) };
const command = (words: string, seq = 1): Entry => ({
  ...opened,
  type: EntryType.Batch,
  session: 1,
  seq,
  payload: encodeCommands(words.split(' ').map((word) => msgpack().encode(word))),
});

test('each applied command is traced as executed, repeated, late or refused', () => {
  const { learner, traced, machine } = learning();
  const late = { ...command('late', 2), firstBallot: '0.a' };
  const refused = { ...command('refused'), session: 7 };
  learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x'), command('x'), late, refused], commit: 6 });
  const nothing = { repeated: false, late: false, refused: false };
  expect(traced.filter(({ event }) => event === 'apply')).toMatchObject([
    nothing,
    nothing,
    nothing,
    { ...nothing, repeated: true },
    { ...nothing, late: true },
    { ...nothing, refused: true },
  ]);
  expect(machine.applied).toEqual(['x']);
});

describe('a learner replies', () => {
  const replies = (sent: readonly { kind: string }[]) => sent.filter(({ kind }) => kind === 'reply');

  test('to commands that the local leader has decided, even if they arrive out of order', () => {
    const { learner, sent } = learning();
    learner.decided({ kind: 'decided', first: 2, entries: [command('x')], answer: true });
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened], answer: true });
    expect(replies(sent)).toMatchObject([{ status: 'opened' }, { status: 'executed', seq: 1 }]);
  });

  test('to no command that a remote leader has decided', () => {
    const { learner, sent } = learning();
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened, command('x')], answer: false });
    expect(replies(sent)).toEqual([]);
  });

  test('with the status "late" only to clients that support it', () => {
    for (const [marked, expected] of [
      [0, ['opened']],
      [1, ['opened', 'late']],
    ] as const) {
      const { learner, sent } = learning();
      const open = { ...opened, payload: new Uint8Array(NONCE_BYTES + marked) };
      const late = { ...command('x'), firstBallot: '0.a' };
      learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), open, late], answer: true });
      expect(replies(sent).map((reply) => (reply as Reply).status)).toEqual(expected);
    }
  });
});

describe('a learner whose log has skip entries for a command', () => {
  const without = (ballot: string): Entry => skippedCommandsEntry(0, ballot, { slot: 2, commands: [0] });

  test('waits for the last skip entry, regardless of earlier leaders and other learners', () => {
    const { learner, machine, gauges } = learning();
    learner.found({ kind: 'found', end: 6, marked: new Map([[2, 5]]) });
    const entries = [begun('1.a'), opened, command('x'), begun('2.b'), without('1.a')];
    learner.chosen({ kind: 'chosen', first: 0, entries, commit: 6 });
    learner.throwsAt({ kind: 'throwsAt', slot: 2, commands: [0], found: true }, addressOf('b', 'learner'));
    learner.hasExecuted({ kind: 'hasExecuted', slot: 2, answered: true }, addressOf('c', 'learner'));
    expect([gauges.applied, machine.applied]).toEqual([2, []]);
    learner.chosen({ kind: 'chosen', first: 5, entries: [without('2.b')], commit: 6 });
    expect([gauges.applied, machine.applied]).toEqual([6, []]);
  });

  test('in format 9, stops immediately if another command of that batch throws, which the other learners have executed', () => {
    const { learner } = learning({ isBad: (word) => word === 'y' });
    const entries = [begun('1.a', 9), opened, command('x y'), without('1.a')];
    learner.found({ kind: 'found', end: 4, marked: new Map([[2, 3]]) });
    expect(() => learner.chosen({ kind: 'chosen', first: 0, entries, commit: 4 })).toThrow(
      expect.objectContaining({ code: 'THREW_ALONE', message: expect.stringMatching(/slot 2, command 1/) }),
    );
  });

  test('executes the command if the skip was abandoned, and stops without saving a snapshot if a later skip is valid', () => {
    const { learner, machine, gauges, snapshots } = learning();
    const entries = [begun('1.a'), opened, command('x'), begun('2.b'), without('1.a')];
    learner.chosen({ kind: 'chosen', first: 0, entries, commit: 5 });
    expect([gauges.applied, machine.applied]).toEqual([5, ['x']]);
    learner.chosen({ kind: 'chosen', first: 5, entries: [without('2.b')], commit: 6 });
    learner.saveBelow({ kind: 'saveBelow', below: 5 }, addressOf('b', 'leader'));
    expect([gauges.applied, snapshots.begun]).toEqual([5, 0]);
    expect(() => learner.wentAstray({ kind: 'wentAstray', slot: 2, commands: [0] })).toThrow(
      expect.objectContaining({ code: 'EXECUTED_ALONE' }),
    );
  });
});

test('in format 9, a learner that throws stops once too few others could still throw, even if one that reported success has crashed', () => {
  const { learner } = learning({ isBad: (word) => word === 'x' });
  learner.found({ kind: 'found', end: 0, marked: new Map() });
  learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a', 9), opened, command('x')], commit: 3 });
  const executed = (node: string): void =>
    learner.hasExecuted({ kind: 'hasExecuted', slot: 2, answered: false }, addressOf(node, 'learner'));
  executed('b');
  learner.throwsTimer();
  executed('c');
  // It has recorded the throw, and stops once the withdrawal of that record is durable.
  learner.progressRecorded();
  expect(() => learner.progressRecorded()).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
});

describe('a lagging learner', () => {
  test('buffers at most 64 MiB of entries after a gap, and executes them once the gap is filled', () => {
    const { learner, gauges } = learning();
    const large = { ...noop, payload: new Uint8Array(MEBIBYTE) };
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 100 }, () => large), commit: 101 });
    expect(gauges).toMatchObject({ applied: 0, chosen: 101 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 101 });
    expect(gauges).toMatchObject({ applied: 64, chosen: 101, behind: 37 });
  });

  test('executes many early entries in several turns', () => {
    const { learner, sent, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 1000 }, () => noop), commit: 1001 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1001 });
    const steps = [gauges.applied as number];
    while (sent.splice(0).some(({ kind }) => kind === 'proceed')) {
      learner.proceed();
      steps.push(gauges.applied as number);
    }
    expect(steps.at(-1)).toBe(1001);
    expect(Math.max(...steps.map((applied, i) => applied - (steps[i - 1] ?? 0)))).toBeLessThan(200);
  });

  test('requests neither entries nor a snapshot while entries keep arriving', () => {
    const { learner, sent } = learning();
    const come = (first: number): void => learner.chosen({ kind: 'chosen', first, entries: [noop], commit: 100 });
    const asks = (kind: string): number => sent.filter((message) => message.kind === kind).length;
    come(0);
    come(1);
    learner.catchUpTimer();
    expect(asks('catchUp')).toBe(0);
    learner.catchUpTimer();
    expect(asks('catchUp')).toBe(1);
    come(2);
    const offer = (): void => learner.snapshotOffer({ kind: 'snapshotOffer', next: 100 }, addressOf('b', 'learner'));
    offer();
    expect(asks('snapshotRequest')).toBe(0);
    learner.catchUpTimer();
    learner.catchUpTimer();
    offer();
    expect(asks('snapshotRequest')).toBe(1);
  });

  test('requests more entries from the peer that sent some, once per distinct reply', () => {
    const { learner, sent } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 10 });
    for (let i = 0; i < 2; i++) learner.caughtUp({ kind: 'caughtUp', first: 1, entries: [noop], commit: 10 }, addressOf('b', 'learner'));
    expect(sent.filter(({ kind }) => kind === 'catchUp')).toEqual([{ kind: 'catchUp', next: 2 }]);
  });

  test('polls its peers as a member, unless a local acceptor is certain to feed it', () => {
    const nodes = ['a', 'b', 'c'];
    const roles = ['acceptor', 'learner'];
    const first = placementOf({ playing: (role) => (roles.includes(role) ? ['b', 'c'] : []) });
    const { learner, sent } = learning({ placed: new MembershipView(first, { nodes: ['b', 'c'], roles: () => roles }, majority, true) });
    const asks = (): boolean => {
      learner.reportTimer();
      return sent.splice(0).some(({ kind }) => kind === 'catchUp');
    };
    const learn = (settled: number): void => {
      const members = nodes.map((node) => ({ node, data: FOUNDER_GENERATION, roles, at: '' }));
      const membership = { newest: { version: 1, era: 1, members }, settled: { era: settled, floor: 0 } };
      learner.members({ kind: 'members', membership }, addressOf('b', 'learner'));
    };
    expect(asks()).toBe(false);
    learn(0);
    expect(asks()).toBe(true);
    learn(1);
    expect(asks()).toBe(false);
  });

  test('fetches one snapshot at a time, and none that is not ahead of its own state', () => {
    const { learner, sent } = learning();
    const offer = (next: number, node: string): void => learner.snapshotOffer({ kind: 'snapshotOffer', next }, addressOf(node, 'learner'));
    const requests = (): number => sent.filter(({ kind }) => kind === 'snapshotRequest').length;
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 10 });
    learner.catchUpTimer();
    learner.catchUpTimer();
    offer(2, 'b');
    expect(requests()).toBe(0);
    offer(10, 'b');
    offer(10, 'c');
    expect(requests()).toBe(1);
  });

  test('does not treat the index of a quorum read as chosen', () => {
    const { learner, gauges } = learning();
    const told = { by: new Set(['a', 'b']), era: 0, promised: NO_BALLOT };
    learner.query({ kind: 'query', origin: 'a', id: 1, index: 5, queries: [], told });
    expect(gauges).toMatchObject({ chosen: 0, behind: 0 });
    learner.query({ kind: 'query', origin: 'a', id: 2, index: 3, queries: [] });
    expect(gauges).toMatchObject({ chosen: 3, behind: 3 });
  });

  test('raises its commit index to the entries that it has executed', () => {
    const { learner, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 0 });
    expect(gauges).toMatchObject({ applied: 2, chosen: 2, behind: 0 });
  });

  test('resumes catching up if a fetched snapshot is older than its state by then', () => {
    const { learner, sent, timers, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, addressOf('b', 'learner'));
    const { transfer } = sent.at(-1) as SnapshotRequest;
    learner.caughtUp({ kind: 'caughtUp', first: 0, entries: [noop, noop, noop], commit: 3 }, addressOf('c', 'learner'));
    const [bytes] = new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions).snapshot();
    const last = {
      kind: 'snapshotFragment',
      transfer,
      cut: 1,
      next: 2,
      fragment: 0,
      ends: true,
      last: true,
      bytes: bytes!,
    } as const;
    learner.snapshotFragment(last, addressOf('b', 'learner'));
    expect(gauges).toMatchObject({ applied: 3, behind: 7 });
    expect(timers.has('catchUp')).toBe(true);
  });

  test('requests each snapshot fragment separately, until the donor shows that it can stream them', () => {
    const { learner, sent } = learning();
    const donor = addressOf('b', 'learner');
    const asked = () => sent.splice(0).filter(({ kind }) => kind.startsWith('snapshot'));
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, donor);
    const { transfer } = sent.find(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    expect(asked()).toMatchObject([{ kind: 'snapshotAhead' }, { kind: 'snapshotRequest', fragment: 0 }]);
    const bytes = new Uint8Array(1 << 18);
    const take = (fragment: number): void =>
      learner.snapshotFragment({ kind: 'snapshotFragment', transfer, cut: 1, next: 2, ends: false, last: false, bytes, fragment }, donor);
    take(0);
    expect(asked()).toMatchObject([{ kind: 'snapshotRequest', fragment: 1 }]);
    learner.snapshotSize({ kind: 'snapshotSize', transfer, bytes: 1 << 24 }, donor);
    take(1);
    expect(asked()).toMatchObject([{ kind: 'snapshotAhead', transfer, from: 2, end: 9 }]);
    // From here on the learner persists the fragments, and allows up to 16 MiB that are not yet durable.
    for (let i = 2; i < 70; i++) take(i);
    expect(asked().at(-1)).toMatchObject({ from: 8, end: 71 });
    learner.fragmentKept({ kind: 'fragmentKept', transfer, fragment: 30 });
    expect(asked()).toMatchObject([{ from: 31, end: 77 }]);
  });

  test.each([
    ['64 MiB of queries', MEBIBYTE, 64],
    ['16 384 queries', 1, 16_384],
  ])('holds at most %s until their index is executed, and then answers them', (_, bytes, most) => {
    const { learner, sent } = learning();
    const ask = (id: number, index: number): void =>
      learner.query({ kind: 'query', origin: 'b', id, index, queries: [new Uint8Array(bytes)] });
    const answered = (): number => sent.filter(({ kind }) => kind === 'answers').length;
    for (let id = 0; id < most + 10; id++) ask(id, 1);
    expect(answered()).toBe(0);
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1 });
    expect(answered()).toBe(most);
    ask(-1, 2);
    learner.chosen({ kind: 'chosen', first: 1, entries: [noop], commit: 2 });
    expect(answered()).toBe(most + 1);
  });
});

describe('the progress reports of a learner', () => {
  test('back off while it is idle, return to their interval with the next entry, and are not postponed by further entries', () => {
    const { learner, timers } = learning();
    const pauses = Array.from({ length: 6 }, () => {
      learner.reportTimer();
      return (timers.get('report') as number) / PROGRESS_REPORT_INTERVAL_MS;
    });
    expect(pauses).toEqual([1, 4, 16, 64, 64, 64]);
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1 });
    expect(timers.get('report')).toBe(PROGRESS_REPORT_INTERVAL_MS);
    timers.clear();
    learner.chosen({ kind: 'chosen', first: 1, entries: [noop], commit: 2 });
    expect(timers.has('report')).toBe(false);
  });

  test.each([
    ['it is behind', colocated(['a', 'b', 'c']), 5],
    ['no local acceptor feeds it', topology({ a: ['learner'], b: ['*'], c: ['*'], d: ['*'] }), 0],
    ['a leader depends on the learners of others', topology({ a: ['*'], b: ['proposer', 'leader', 'acceptor'], c: ['*'] }), 0],
  ])('keep their interval if %s', (_, placed, commit) => {
    const { learner, timers } = learning({ placed: placementOf(placed) });
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit });
    for (let i = 0; i < 6; i++) learner.reportTimer();
    expect(timers.get('report')).toBe(PROGRESS_REPORT_INTERVAL_MS);
  });

  test('include result digests only if the log format supports them', () => {
    for (const format of [VERSIONS_FORMAT - 1, VERSIONS_FORMAT]) {
      const { learner, sent } = learning();
      learner.chosen({ kind: 'chosen', first: 0, entries: [barrierEntry(0, '1.a', format), opened, command('x')], commit: 3 });
      learner.reportTimer();
      const { answers } = sent.findLast(({ kind }) => kind === 'progress') as Progress;
      expect([format, answers !== undefined]).toEqual([format, format === VERSIONS_FORMAT]);
    }
  });
});

describe('a learner that others contradict in log format 9', () => {
  const contradicted = { kind: 'contradicted', others: ['b', 'c'], most: 'answered otherwise' } as const;
  const log = [begun('1.a', 9), opened, command('x'), command('y', 2)];

  /** Returns a donor of the snapshot of a replica that has executed these entries. */
  const stateOf = (entries: readonly Entry[]) => {
    const replica = new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions);
    for (const entry of entries) replica.execute(entry);
    const donor = new SnapshotSender({ uint32: () => 0 });
    return ({ transfer, fragment }: Pick<ComparisonStateRequest, 'transfer' | 'fragment'>): SnapshotFragment =>
      donor.fragment('a', transfer, fragment, 0, () => ({ next: replica.next, pieces: replica.snapshot() })) as SnapshotFragment;
  };

  test.each([
    [2, 2, /diverged from b and c at slot 2 \(.*x.*\)/],
    [2, 3, /diverged from b and c at slots 2 to 3 \(.*x.*y.*\)/],
  ])('stops in a later turn, after sending its pending messages, if states cannot be compared (slots %i to %i)', (from, to, message) => {
    const { learner, timers } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    learner.contradicted({ ...contradicted, from, to });
    expect(timers.has('doubt')).toBe(true);
    learner.digestsDiscarded();
    expect(() => learner.doubtTimer()).toThrow(
      expect.objectContaining({ code: 'ANSWERED_ALONE', message: expect.stringMatching(message) }),
    );
  });

  test('serves no requests until the comparison clears it, and then processes the queued work', () => {
    const { learner, sent, machine } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log.slice(0, 3), commit: 3 });
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    const [request] = sent.filter(({ kind }) => kind === 'stateToCompare') as ComparisonStateRequest[];
    sent.length = 0;
    learner.decided({ kind: 'decided', first: 3, entries: log.slice(3), answer: true });
    learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    learner.catchUp({ kind: 'catchUp', next: 0 }, addressOf('b', 'learner'));
    learner.doubtTimer();
    expect(machine.applied).toEqual(['x']);
    expect(sent.filter(({ kind }) => ['reply', 'answers', 'snapshotOffer'].includes(kind))).toEqual([]);
    // The donor is ahead of this learner.
    const answer = stateOf(log);
    learner.snapshotFragment(answer(request as ComparisonStateRequest), addressOf('b', 'learner'));
    learner.snapshotFragment(
      answer(sent.findLast(({ kind }) => kind === 'stateToCompare') as ComparisonStateRequest),
      addressOf('b', 'learner'),
    );
    learner.doubtTimer();
    expect(sent.map(({ kind }) => kind)).toContain('goesOn');
    learner.proceed();
    expect(machine.applied).toEqual(['x', 'y']);
    expect(sent.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['reply', 'answers']));
  });

  test('stops serving requests if a majority turns out to agree during a comparison', () => {
    const { learner, sent } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    const ask = (): void => learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    const answered = (): number => sent.filter(({ kind }) => kind === 'answers').length;
    learner.contradicted({ ...contradicted, from: 2, to: 2, most: 'differ' });
    ask();
    expect(answered()).toBe(1);
    learner.contradicted({ ...contradicted, from: 3, to: 3 });
    ask();
    expect(answered()).toBe(1);
  });

  test('stops on the evidence of the results if its peers do not send their states in time', () => {
    let now = 0;
    const { learner } = learning({ comparable: true, now: () => now });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    for (; now < 2000; now += 100) learner.doubtTimer();
    learner.doubtTimer();
    // The node stops once the digests of its wrong execution are discarded durably.
    expect(() => learner.digestsDiscarded()).toThrow(/diverged from b and c/);
  });

  test('names the slot in its error even if it installed a snapshot and never had that entry', () => {
    const { learner, sent, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 3 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 3 }, addressOf('b', 'learner'));
    const request = sent.findLast(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    const answer = stateOf([noop, noop, noop]);
    for (const fragment of [0, 1]) learner.snapshotFragment(answer({ ...request, fragment }), addressOf('b', 'learner'));
    expect(gauges.applied).toBe(3);
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    expect(() => learner.doubtTimer()).toThrow(/diverged from b and c at slot 2 and is stopping/);
  });
});

describe('a learner that others contradict', () => {
  const [b, c] = [addressOf('b', 'learner'), addressOf('c', 'learner')];

  /** Returns a learner that has asked for a mark, and has hashed its state there unless the mark is lost. */
  const disputed = (isMarked = true) => {
    const clock = { now: 0 };
    const bench = learning({ now: () => clock.now });
    const { learner, sent } = bench;
    learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x')], commit: 3 });
    learner.contradicted({ kind: 'contradicted', others: ['b', 'c'], most: 'answered otherwise', from: 2, to: 2 });
    learner.doubtTimer();
    const request = sent.find(({ kind }) => kind === 'cancelBatch') as CancelBatch;
    if (isMarked) learner.chosen({ kind: 'chosen', first: 3, entries: [skippedCommandsEntry(0, '1.a', request)], commit: 4 });
    for (let step = 0; step < 3; step++) learner.scanTimer();
    learner.doubtTimer();
    const hashes = (): StateDigest[] => sent.filter(({ kind }) => kind === 'stateDigest') as StateDigest[];
    return { ...bench, clock, hashes, own: hashes()[0] as StateDigest };
  };

  test("waits at the mark, repeats its request, and continues once a majority has its state's hash", () => {
    const { learner, gauges, clock, hashes, own } = disputed();
    clock.now += DEFAULTS.retry;
    learner.doubtTimer();
    expect([gauges.health, hashes().at(-1)]).toMatchObject([{ state: 'checking' }, { at: 4, wantsReply: true }]);
    learner.stateDigest({ ...own, wantsReply: true }, b);
    expect(hashes().at(-1)).toEqual(own);
    learner.doubtTimer();
    expect(gauges.health).toEqual({ state: 'serving' });
  });

  test('stops if a majority has another hash', () => {
    const { learner, own } = disputed();
    learner.digestsDiscarded();
    for (const peer of [b, c]) learner.stateDigest({ ...own, digest: 'other' }, peer);
    expect(() => learner.doubtTimer()).toThrow(expect.objectContaining({ code: 'ANSWERED_ALONE' }));
  });

  test('stops on the evidence of the digests if the log never gets a mark', () => {
    const { learner, gauges, clock } = disputed(false);
    expect(gauges.health).toEqual({ state: 'serving' });
    clock.now = 10_000;
    learner.doubtTimer();
    expect(() => learner.digestsDiscarded()).toThrow(/diverged from b and c at slot 2/);
  });
});

test('a learner refuses to start on a record of a newer release', () => {
  expect(() => divergedCommandsIn([Uint8Array.of(2)])).toThrow(expect.objectContaining({ code: 'UNKNOWN_FORMAT' }));
});

describe('a learner', () => {
  const LOG = [...LOG_START, batchOf('x'), batchOf('y', 2)];

  const start = ({ options = {}, checkpoint, placed, replica = replicaOf() }: LearnerSetup = {}) => {
    const t = new RoleBench('learner', 'a', { records: [], ...(checkpoint && { checkpoint }) });
    const learner = new Learner(t.context, t.effects, rosterOf(placed), { ...DEFAULTS, ...options }, replica);
    t.role = learner;
    learner.start();
    return t.receive({ kind: 'found', end: 0, marked: new Map() }, 'acceptor@a');
  };

  interface LearnerSetup {
    readonly options?: Partial<MultiPaxosOptions>;
    readonly checkpoint?: Uint8Array[];
    readonly placed?: Topology;
    readonly replica?: Replica;
  }

  const feed = (t: RoleBench, first: number, end: number, commit = end) =>
    t.receive({ kind: 'chosen', first, entries: LOG.slice(first, end), commit }, 'acceptor@a');

  /** Returns a learner that has executed the whole log. */
  const upToDate = (setup?: LearnerSetup) => feed(start(setup), 0, LOG.length).clear();

  /** Offers `t` the snapshot of `donor`, and relays the transfer. */
  const transfer = (donor: RoleBench, t: RoleBench): RoleBench => {
    t.receive({ kind: 'snapshotOffer', next: 99 }, 'learner@b');
    for (let requests = t.take('snapshotRequest'); requests.length > 0; requests = t.take('snapshotRequest')) {
      for (const request of requests) donor.receive(request, 'learner@c');
      for (const fragment of donor.take('snapshotFragment')) t.receive(fragment, 'learner@b');
    }
    return t;
  };

  test('writes a requested snapshot, and reports it to its acceptor and the leaders only once it is durable', () => {
    const t = upToDate().receive({ kind: 'admitted' });
    expect(t.take('progress')).toMatchObject(['a', 'b', 'c'].map((node) => ({ to: `leader@${node}`, applied: 4, snapshot: 0 })));
    t.receive({ kind: 'saveBelow', below: 4 }, 'leader@x');
    expect([t.checkpoints.length, t.take('saved', 'progress')]).toMatchObject([1, [{ to: 'leader@x', snapshot: 0 }]]);
    t.receive({ kind: 'checkpointed' });
    expect([t.take('saved'), t.take('progress')[0]]).toMatchObject([[{ next: 4 }], { snapshot: 4 }]);
  });

  test('writes a snapshot after the configured number of bytes, and the next one once that is durable', () => {
    const t = start({ options: { snapshot: { slots: 1e6, bytes: 1 } } });
    expect([feed(t, 0, 2).checkpoints.length, feed(t, 2, 4).receive({ kind: 'saveBelow', below: 4 }).checkpoints.length]).toEqual([1, 1]);
    expect(t.receive({ kind: 'checkpointed' }).checkpoints).toHaveLength(2);
  });

  test('writes no snapshot of a state that is in doubt, and catches up on that at its next report', () => {
    const replica = replicaOf();
    const t = upToDate({ replica });
    replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' });
    expect(t.receive({ kind: 'saveBelow', below: 4 }).checkpoints).toEqual([]);
    expect(t.receive({ kind: 'snapshotOffer', next: 9 }, 'learner@b').take('snapshotRequest')).toEqual([]);
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    expect(t.fire('report').checkpoints).toHaveLength(1);
  });

  test('restarts from its snapshot, and reports that position', () => {
    const [checkpoint] = upToDate().receive({ kind: 'saveBelow', below: 4 }).checkpoints as [Uint8Array[]];
    const machine = new ListMachine();
    const t = start({ checkpoint, replica: replicaOf(machine) });
    expect([machine.applied, t.timers.report, t.gauges.catchingUp]).toEqual([['x', 'y'], DEFAULTS.retry, undefined]);
    expect(t.take('resume', 'learnerState', 'saved')).toMatchObject([{ next: 4 }, { next: 4 }, { next: 4 }]);
  });

  test('whose state is lost waits for a snapshot if there are other learners, and fails on any other error', () => {
    const restoring = (error: Error, placed?: Topology) => () => {
      const replica = replicaOf();
      vi.spyOn(replica, 'restore').mockImplementation(() => {
        throw error;
      });
      return start({ checkpoint: [], replica, ...(placed && { placed }) }).gauges.catchingUp;
    };
    const lost = new StorageError('STATE_LOST', 'the file is gone');
    expect(restoring(lost, colocated(['a', 'b']))()).toContain('the file is gone');
    expect(restoring(lost, colocated(['a']))).toThrow(lost);
    expect(restoring(new StorageError('UNKNOWN_FORMAT', 'too new'))).toThrow('too new');
  });

  test('reports its position on request, to a remote leader with its membership, and to the local one when it falls behind', () => {
    const t = upToDate();
    expect(t.receive({ kind: 'locate' }).take('learnerState')).toMatchObject([{ next: 4, behind: 0 }]);
    expect(t.receive({ kind: 'howFar' }, 'leader@b').take('progress')).toMatchObject([{ to: 'leader@b', applied: 4 }]);
    const membership = changingTo(['a', 'b']);
    expect(['leader@a', 'leader@b'].map((from) => t.receive({ kind: 'members', membership }, from).take('progress').length)).toEqual([
      0, 3,
    ]);
    expect(feed(t, 4, 4, 9).take('learnerState')).toMatchObject([{ behind: 5 }]);
  });

  test.each<MultiPaxosMessage>([
    { kind: 'leaderChose', commit: 3 },
    { kind: 'chosen', first: 0, entries: [], commit: 3 },
    { kind: 'query', origin: 'b', id: 1, index: 3, queries: [] },
  ])('requests the missing entries after $kind reveals a higher commit index', (message) => {
    expect(start().receive(message).fire('catchUp').take('catchUp')).toEqual([{ kind: 'catchUp', next: 0, to: 'learner@b' }]);
  });

  test('requests entries that did not fit in its buffer from its own acceptor', () => {
    const t = start().receive({ kind: 'chosen', first: 1, entries: new Array<Entry>(8193).fill(NOOP), commit: 9000 });
    expect(t.fire('catchUp').receiversOf('catchUp')).toEqual(['acceptor@a']);
  });

  test('that has fetched entries resumes its acceptor, stops requesting, and saves a snapshot, since its local log has a gap', () => {
    const caughtUp = (from: string, placed?: Topology) =>
      start(placed && { placed })
        .clear()
        .receive({ kind: 'caughtUp', first: 0, entries: [NOOP, NOOP], commit: 2 }, from);
    expect(caughtUp('learner@b').take('resume', 'catchUp')).toEqual([{ kind: 'resume', next: 2, to: 'acceptor@a' }]);
    const duplicate = upToDate().receive({ kind: 'caughtUp', first: 0, entries: LOG, commit: 4 }, 'learner@b');
    const benches = [
      caughtUp('learner@b'),
      caughtUp('acceptor@a'),
      caughtUp('learner@b', topology({ a: ['learner'], b: ['*'] })),
      duplicate,
    ];
    expect(benches.map((t) => t.fire('report').checkpoints.length)).toEqual([1, 0, 0, 0]);
  });

  test('serves executed entries to a peer, and answers a held query once its index is executed', () => {
    const t = start().receive({ kind: 'query', origin: 'b', id: 1, index: 4, queries: [msgpack().encode(0)] });
    expect([feed(t, 0, 3).take('answers').length, feed(t, 3, 4).take('answers').length]).toEqual([0, 1]);
    expect(t.receive({ kind: 'catchUp', next: 2 }, 'learner@b').take('caughtUp')).toMatchObject([{ first: 2, entries: LOG.slice(2) }]);
  });

  test('installs a snapshot, saves it, executes the buffered entries after it, and continues from the donor', () => {
    const machine = new ListMachine();
    const t = feed(start({ replica: replicaOf(machine) }), 3, 4).clear();
    transfer(feed(start(), 0, 3), t);
    expect([machine.applied, t.notices.at(-1)]).toEqual([['x', 'y'], { event: 'snapshot installed', from: 'b', next: 3 }]);
    expect(t.take('resume', 'catchUp')).toMatchObject([
      { to: 'acceptor@a', next: 4 },
      { to: 'learner@b', next: 4 },
    ]);
    expect(t.fire('report').checkpoints).toHaveLength(1);
  });

  test.each<[string, (t: RoleBench, replica: Replica) => unknown]>([
    ['is in doubt', (_, replica) => replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' })],
    ['is stopping', (t) => t.receive({ kind: 'saveState' })],
  ])('that %s neither starts a transfer nor completes one', (_, change) => {
    const outcomes = [false, true].map((hasStarted) => {
      const replica = replicaOf();
      const t = start({ replica, placed: topology({ a: ['learner'], b: ['*'] }) });
      if (hasStarted) t.receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b');
      change(t, replica);
      return transfer(upToDate(), t).notices.flatMap(({ event }) => (event === 'replica health' ? [] : [event]));
    });
    expect(outcomes).toEqual([[], ['snapshot transfer']]);
  });

  test('does not install a snapshot of the slot that it has reached', () => {
    const t = feed(start().receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b'), 0, 4);
    expect(transfer(upToDate(), t).notices.map(({ event }) => event)).toEqual(['snapshot transfer']);
  });

  test('that is stopping executes up to the known commit index, saves its state, and then fetches no snapshot', () => {
    const t = feed(start({ placed: topology({ a: ['learner'], b: ['*'] }) }), 0, 3, 4).receive({ kind: 'saveState' });
    expect([t.checkpoints.length, feed(t, 3, 4).checkpoints.length, t.gauges.saving]).toEqual([0, 1, true]);
    expect(t.receive({ kind: 'checkpointed' }).gauges).toMatchObject({ saving: false, snapshot: 4 });
    expect(t.receive({ kind: 'snapshotOffer', next: 9 }, 'learner@b').take('snapshotRequest')).toEqual([]);
  });
});
