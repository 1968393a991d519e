import { colocated, msgpack, type StateMachine, silentLogger, topology } from '@synod/core';
import { type ActorContext, type Effect, Effects, type TraceEvent } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { NO_BALLOT } from '../../../../../packages/core/src/consensus/ballot.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../../../../../packages/core/src/consensus/multi-paxos/leader/learner-tracker.js';
import { Roster } from '../../../../../packages/core/src/consensus/multi-paxos/members/membership-view.js';
import type {
  Progress,
  Reply,
  SnapshotFragment,
  SnapshotRequest,
  StateToCompare,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { type Placement, placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import { Learner } from '../../../../../packages/core/src/consensus/multi-paxos/roles.js';
import { SnapshotSender } from '../../../../../packages/core/src/consensus/multi-paxos/snapshots/fragment-sender-receiver.js';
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
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/sessions.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { Listing } from '../../list-machine.js';
import { addressOf } from '../../synod.js';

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

/** A learner on its own, the messages that it sends, the timers that run, and how many snapshots it has begun. */
const learning = ({ now = () => 0, isBad, placed = placementOf(colocated(['a', 'b', 'c'])), comparable = false }: Setting = {}) => {
  const said: { kind: string }[] = [];
  /** By name, with the ms that each was started for. */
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
    if (effect.effect === 'send') said.push(effect.message);
    if (effect.effect === 'trace') traced.push(effect.event);
    if (effect.effect === 'startTimer') timers.set(effect.name, effect.delay);
    if (effect.effect === 'stopTimer') timers.delete(effect.name);
    if (effect.effect === 'checkpoint') snapshots.begun++;
  };
  const machine = new Listing(isBad);
  const another = comparable ? () => new Replica(new Listing() as StateMachine, CODECS, DEFAULTS.sessions) : undefined;
  const replica = new Replica(machine as StateMachine, CODECS, DEFAULTS.sessions, undefined, undefined, undefined, another);
  const learner = new Learner(context, new Effects(perform), placed, DEFAULTS, replica);
  learner.start();
  return { learner, said, timers, traced, gauges, machine, snapshots };
};

const noop = emptyEntry(EntryType.Noop, 0);

/** What the leader of a ballot proposes, as its barrier and its commands have it. */
const begun = (ballot: string): Entry => barrierEntry(0, ballot, NEWEST_FORMAT);
/** It opens session 1 if it is in slot 1. */
const opened: Entry = { ...noop, type: EntryType.Open, origin: 'b', firstBallot: '1.a', payload: new Uint8Array(NONCE_BYTES) };
const command = (words: string, seq = 1): Entry => ({
  ...opened,
  type: EntryType.Batch,
  session: 1,
  seq,
  payload: encodeCommands(words.split(' ').map((word) => msgpack().encode(word))),
});

test('each command is traced with what became of it: had an effect, had had one, came too late, or was refused', () => {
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

describe('a learner answers', () => {
  const replies = (said: readonly { kind: string }[]) => said.filter(({ kind }) => kind === 'reply');

  test('the commands that the leader of its node has decided, though it hears of the later ones first', () => {
    const { learner, said } = learning();
    learner.decided({ kind: 'decided', first: 2, entries: [command('x')], answer: true });
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened], answer: true });
    expect(replies(said)).toMatchObject([{ status: 'opened' }, { status: 'executed', seq: 1 }]);
  });

  test('nobody for a leader elsewhere', () => {
    const { learner, said } = learning();
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened, command('x')], answer: false });
    expect(replies(said)).toEqual([]);
  });

  test('that a command came too late only to clients that know what that means', () => {
    for (const [marked, expected] of [
      [0, ['opened']],
      [1, ['opened', 'late']],
    ] as const) {
      const { learner, said } = learning();
      const open = { ...opened, payload: new Uint8Array(NONCE_BYTES + marked) };
      const late = { ...command('x'), firstBallot: '0.a' };
      learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), open, late], answer: true });
      expect(replies(said).map((reply) => (reply as Reply).status)).toEqual(expected);
    }
  });
});

describe('a learner that has what the log says of a command at which others threw', () => {
  const without = (ballot: string): Entry => skippedCommandsEntry(0, ballot, { slot: 2, commands: [0] });

  test('waits for the last word on it, whatever earlier leaders and other learners say', () => {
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

  test('stops at once if it throws at another command of that batch, which the others have executed', () => {
    const { learner } = learning({ isBad: (word) => word === 'y' });
    const entries = [begun('1.a'), opened, command('x y'), without('1.a')];
    learner.found({ kind: 'found', end: 4, marked: new Map([[2, 3]]) });
    expect(() => learner.chosen({ kind: 'chosen', first: 0, entries, commit: 4 })).toThrow(
      expect.objectContaining({ code: 'THREW_ALONE', message: expect.stringMatching(/slot 2, command 1/) }),
    );
  });

  test('executes it if that was given up, and stops if the log says so once more, without a snapshot that has its effect', () => {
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

test('a learner that throws stops once too few are left that might throw as well, also if one of the others has died since', () => {
  const { learner } = learning({ isBad: (word) => word === 'x' });
  learner.found({ kind: 'found', end: 0, marked: new Map() });
  learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x')], commit: 3 });
  const executed = (node: string): void =>
    learner.hasExecuted({ kind: 'hasExecuted', slot: 2, answered: false }, addressOf(node, 'learner'));
  executed('b');
  learner.throwsTimer();
  executed('c');
  // It has recorded the throw, and stops once the withdrawal of that record is durable.
  learner.progressRecorded();
  expect(() => learner.progressRecorded()).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
});

describe('a learner behind', () => {
  test('keeps no more than 64 MiB of what it cannot execute yet, and executes that much once the hole is filled', () => {
    const { learner, gauges } = learning();
    const large = { ...noop, payload: new Uint8Array(MEBIBYTE) };
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 100 }, () => large), commit: 101 });
    expect(gauges).toMatchObject({ applied: 0, chosen: 101 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 101 });
    expect(gauges).toMatchObject({ applied: 64, chosen: 101, behind: 37 });
  });

  test('executes many early entries in several turns', () => {
    const { learner, said, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 1, entries: Array.from({ length: 1000 }, () => noop), commit: 1001 });
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1001 });
    const steps = [gauges.applied as number];
    while (said.splice(0).some(({ kind }) => kind === 'proceed')) {
      learner.proceed();
      steps.push(gauges.applied as number);
    }
    expect(steps.at(-1)).toBe(1001);
    expect(Math.max(...steps.map((applied, i) => applied - (steps[i - 1] ?? 0)))).toBeLessThan(200);
  });

  test('asks nobody, and takes no state, while entries come by themselves', () => {
    const { learner, said } = learning();
    const come = (first: number): void => learner.chosen({ kind: 'chosen', first, entries: [noop], commit: 100 });
    const asks = (kind: string): number => said.filter((message) => message.kind === kind).length;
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

  test('goes on asking whoever sends entries, and once though they come twice', () => {
    const { learner, said } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 10 });
    for (let i = 0; i < 2; i++) learner.caughtUp({ kind: 'caughtUp', first: 1, entries: [noop], commit: 10 }, addressOf('b', 'learner'));
    expect(said.filter(({ kind }) => kind === 'catchUp')).toEqual([{ kind: 'catchUp', next: 2 }]);
  });

  test('asks others from time to time, unless an acceptor on its node surely tells it what is chosen', () => {
    const nodes = ['a', 'b', 'c'];
    const roles = ['acceptor', 'learner'];
    const first = placementOf({ playing: (role) => (roles.includes(role) ? ['b', 'c'] : []) });
    const { learner, said } = learning({ placed: new Roster(first, { nodes: ['b', 'c'], roles: () => roles }, majority, true) });
    const asks = (): boolean => {
      learner.reportTimer();
      return said.splice(0).some(({ kind }) => kind === 'catchUp');
    };
    const learn = (settled: number): void => {
      const members = nodes.map((node) => ({ node, data: FOUNDER_GENERATION, roles, at: '' }));
      const membership = { newest: { version: 1, era: 1, members }, settled: { era: settled, floor: 0 } };
      learner.members({ kind: 'members', membership }, addressOf('b', 'learner'));
    };
    expect(asks()).toBe(true);
    learn(0);
    expect(asks()).toBe(true);
    learn(1);
    expect(asks()).toBe(false);
  });

  test('fetches one state at a time, and none that it is ahead of', () => {
    const { learner, said } = learning();
    const offer = (next: number, node: string): void => learner.snapshotOffer({ kind: 'snapshotOffer', next }, addressOf(node, 'learner'));
    const requests = (): number => said.filter(({ kind }) => kind === 'snapshotRequest').length;
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 10 });
    learner.catchUpTimer();
    learner.catchUpTimer();
    offer(2, 'b');
    expect(requests()).toBe(0);
    offer(10, 'b');
    offer(10, 'c');
    expect(requests()).toBe(1);
  });

  test('does not take for chosen what acceptors have only voted for, as a read by quorum tells it', () => {
    const { learner, gauges } = learning();
    const told = { by: new Set(['a', 'b']), era: 0, promised: NO_BALLOT };
    learner.query({ kind: 'query', origin: 'a', id: 1, index: 5, queries: [], told });
    expect(gauges).toMatchObject({ chosen: 0, behind: 0 });
    learner.query({ kind: 'query', origin: 'a', id: 2, index: 3, queries: [] });
    expect(gauges).toMatchObject({ chosen: 3, behind: 3 });
  });

  test('is not behind what it knows by itself to be chosen, before any leader says so', () => {
    const { learner, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop, noop], commit: 0 });
    expect(gauges).toMatchObject({ applied: 2, chosen: 2, behind: 0 });
  });

  test('goes on asking when the snapshot that it fetched is older than what it has executed meanwhile', () => {
    const { learner, said, timers, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, addressOf('b', 'learner'));
    const { transfer } = said.at(-1) as SnapshotRequest;
    learner.caughtUp({ kind: 'caughtUp', first: 0, entries: [noop, noop, noop], commit: 3 }, addressOf('c', 'learner'));
    const [bytes] = new Replica(new Listing() as StateMachine, CODECS, DEFAULTS.sessions).snapshot();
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

  test('asks for each fragment of a state by itself, until the donor shows that it sends them unasked', () => {
    const { learner, said } = learning();
    const donor = addressOf('b', 'learner');
    const asked = () => said.splice(0).filter(({ kind }) => kind.startsWith('snapshot'));
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 10 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 2 }, donor);
    const { transfer } = said.find(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    expect(asked()).toMatchObject([{ kind: 'snapshotAhead' }, { kind: 'snapshotRequest', fragment: 0 }]);
    const bytes = new Uint8Array(1 << 18);
    const take = (fragment: number): void =>
      learner.snapshotFragment({ kind: 'snapshotFragment', transfer, cut: 1, next: 2, ends: false, last: false, bytes, fragment }, donor);
    take(0);
    expect(asked()).toMatchObject([{ kind: 'snapshotRequest', fragment: 1 }]);
    learner.snapshotSize({ kind: 'snapshotSize', transfer, bytes: 1 << 24 }, donor);
    take(1);
    expect(asked()).toMatchObject([{ kind: 'snapshotAhead', transfer, from: 2, end: 9 }]);
    // From here on it sets them aside, and has up to 16 MiB sent before they are durable.
    for (let i = 2; i < 70; i++) take(i);
    expect(asked().at(-1)).toMatchObject({ from: 8, end: 71 });
    learner.fragmentKept({ kind: 'fragmentKept', transfer, fragment: 30 });
    expect(asked()).toMatchObject([{ from: 31, end: 77 }]);
  });

  test.each([
    ['64 MiB of queries', MEBIBYTE, 64],
    ['16 384 of them', 1, 16_384],
  ])('keeps no more than %s until it has what they ask for, and answers those', (_, bytes, most) => {
    const { learner, said } = learning();
    const ask = (id: number, index: number): void =>
      learner.query({ kind: 'query', origin: 'b', id, index, queries: [new Uint8Array(bytes)] });
    const answered = (): number => said.filter(({ kind }) => kind === 'answers').length;
    for (let id = 0; id < most + 10; id++) ask(id, 1);
    expect(answered()).toBe(0);
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1 });
    expect(answered()).toBe(most);
    ask(-1, 2);
    learner.chosen({ kind: 'chosen', first: 1, entries: [noop], commit: 2 });
    expect(answered()).toBe(most + 1);
  });
});

describe('the reports of a learner', () => {
  test('become rare while nothing happens, and regular with the next command: those after it do not put them off', () => {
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
    ['no acceptor tells it what is chosen', topology({ a: ['learner'], b: ['*'], c: ['*'], d: ['*'] }), 0],
    ['a leader depends on the learners of others', topology({ a: ['*'], b: ['proposer', 'leader', 'acceptor'], c: ['*'] }), 0],
  ])('stay regular where %s', (_, placed, commit) => {
    const { learner, timers } = learning({ placed: placementOf(placed) });
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit });
    for (let i = 0; i < 6; i++) learner.reportTimer();
    expect(timers.get('report')).toBe(PROGRESS_REPORT_INTERVAL_MS);
  });

  test('have what it answered only where all nodes know of that, as the format of the log says', () => {
    for (const format of [VERSIONS_FORMAT - 1, VERSIONS_FORMAT]) {
      const { learner, said } = learning();
      learner.chosen({ kind: 'chosen', first: 0, entries: [barrierEntry(0, '1.a', format), opened, command('x')], commit: 3 });
      learner.reportTimer();
      const { answers } = said.findLast(({ kind }) => kind === 'progress') as Progress;
      expect([format, answers !== undefined]).toEqual([format, format === VERSIONS_FORMAT]);
    }
  });
});

describe('a learner that others contradict', () => {
  const contradicted = { kind: 'contradicted', others: ['b', 'c'], most: 'answered otherwise' } as const;
  const log = [begun('1.a'), opened, command('x'), command('y', 2)];

  /** What another learner sends that has executed these. */
  const stateOf = (entries: readonly Entry[]) => {
    const replica = new Replica(new Listing() as StateMachine, CODECS, DEFAULTS.sessions);
    for (const entry of entries) replica.execute(entry);
    const donor = new SnapshotSender({ uint32: () => 0 });
    return ({ transfer, fragment }: Pick<StateToCompare, 'transfer' | 'fragment'>): SnapshotFragment =>
      donor.fragment('a', transfer, fragment, 0, () => ({ next: replica.next, pieces: replica.snapshot() })) as SnapshotFragment;
  };

  test.each([
    [2, 2, /diverged from b and c at slot 2 \(.*x.*\)/],
    [2, 3, /diverged from b and c at slots 2 to 3 \(.*x.*y.*\)/],
  ])('stops in a later turn, once what it has done has left, if states cannot be compared (%i to %i)', (from, to, message) => {
    const { learner, timers } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    learner.contradicted({ ...contradicted, from, to });
    expect(timers.has('doubt')).toBe(true);
    learner.doubtTimer();
    expect(() => learner.doubtTimer()).toThrow(
      expect.objectContaining({ code: 'ANSWERED_ALONE', message: expect.stringMatching(message) }),
    );
  });

  test('tells nobody anything until it knows who is right, and then goes on with what came meanwhile', () => {
    const { learner, said, machine } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log.slice(0, 3), commit: 3 });
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    const [request] = said.filter(({ kind }) => kind === 'stateToCompare') as StateToCompare[];
    said.length = 0;
    learner.decided({ kind: 'decided', first: 3, entries: log.slice(3), answer: true });
    learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    learner.catchUp({ kind: 'catchUp', next: 0 }, addressOf('b', 'learner'));
    learner.doubtTimer();
    expect(machine.applied).toEqual(['x']);
    expect(said.filter(({ kind }) => ['reply', 'answers', 'snapshotOffer'].includes(kind))).toEqual([]);
    // It is further than this one was.
    const answer = stateOf(log);
    learner.snapshotFragment(answer(request as StateToCompare), addressOf('b', 'learner'));
    learner.snapshotFragment(answer(said.findLast(({ kind }) => kind === 'stateToCompare') as StateToCompare), addressOf('b', 'learner'));
    learner.doubtTimer();
    expect(said.map(({ kind }) => kind)).toContain('goesOn');
    learner.proceed();
    expect(machine.applied).toEqual(['x', 'y']);
    expect(said.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['reply', 'answers']));
  });

  test('tells nobody anything either if most turn out to have done the same while it compares', () => {
    const { learner, said } = learning({ comparable: true });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    const ask = (): void => learner.query({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [msgpack().encode('all')] });
    const answered = (): number => said.filter(({ kind }) => kind === 'answers').length;
    learner.contradicted({ ...contradicted, from: 2, to: 2, most: 'differ' });
    ask();
    expect(answered()).toBe(1);
    learner.contradicted({ ...contradicted, from: 3, to: 3 });
    ask();
    expect(answered()).toBe(1);
  });

  test('stops by what most answered if the others do not send their states in time', () => {
    let now = 0;
    const { learner } = learning({ comparable: true, now: () => now });
    learner.chosen({ kind: 'chosen', first: 0, entries: log, commit: 4 });
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    for (; now < 2000; now += 100) learner.doubtTimer();
    learner.doubtTimer();
    expect(() => learner.doubtTimer()).toThrow(/the latest commands here reproduces this node's state/);
  });

  test('stops with these words though it has taken over the state, and never had what was in that slot', () => {
    const { learner, said, gauges } = learning();
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit: 3 });
    learner.snapshotOffer({ kind: 'snapshotOffer', next: 3 }, addressOf('b', 'learner'));
    const request = said.findLast(({ kind }) => kind === 'snapshotRequest') as SnapshotRequest;
    const answer = stateOf([noop, noop, noop]);
    for (const fragment of [0, 1]) learner.snapshotFragment(answer({ ...request, fragment }), addressOf('b', 'learner'));
    expect(gauges.applied).toBe(3);
    learner.contradicted({ ...contradicted, from: 2, to: 2 });
    learner.doubtTimer();
    expect(() => learner.doubtTimer()).toThrow(/diverged from b and c at slot 2 and is stopping/);
  });
});
