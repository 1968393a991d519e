import { colocated, topology } from '@synod/core';
import { type Address, type Effect, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { DiskBackpressure } from '../../../../../packages/core/src/consensus/multi-paxos/features/disks/disk-backpressure.js';
import type { NodeInfoPoller } from '../../../../../packages/core/src/consensus/multi-paxos/leader/node-info-poller.js';
import { Phase1 } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/phase-1.js';
import { HighestVotes } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/value-selection.js';
import {
  Backlog,
  MAX_QUEUED_REQUESTS,
  ReadQueue,
  RequestQueue,
} from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { Commander } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/commander.js';
import { Decisions } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/decision-announcer.js';
import { Barrier } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/leader-first-entry.js';
import { type Phase2, Proposals } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2.js';
import type { Phase2Context } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import { Roster } from '../../../../../packages/core/src/consensus/multi-paxos/members/membership-view.js';
import { MESSAGE_CHUNK_BYTES } from '../../../../../packages/core/src/consensus/multi-paxos/message-size-limits.js';
import type {
  Accept,
  LearnerState,
  MultiPaxosMessage,
  Promise1b,
  Read,
  Request,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { LinearizableReads } from '../../../../../packages/core/src/consensus/multi-paxos/reads/leader-read-confirmation.js';
import { type Placement, placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/role-placement.js';
import {
  barrierEntry,
  type Entry,
  formatOf,
  GIVEN_UP_FORMAT,
  NEWEST_FORMAT,
  sizeOfEntry,
  VERSIONS_FORMAT,
  versionOf,
} from '../../../../../packages/core/src/replication/log/entry.js';
import { addressOf, ballotOf, entryOf } from '../../synod.js';

const ABC = placementOf(colocated(['a', 'b', 'c']));

const entryOfBytes = (bytes: number): Entry => ({ ...entryOf('x'), payload: new Uint8Array(bytes) });
const requestOf = (seq: number, entry: Entry = entryOf('x')): Request => ({ ...entry, kind: 'request', hops: 0, session: 1, seq });
const readOf = (id: number, origin = 'a'): Read => ({ kind: 'read', hops: 0, origin, id, queries: [] });

/** The active leader on a node, as its parts see it, and what it does. */
class Leader {
  now = 0;
  chosen = 0;
  readonly timers: number[] = [];
  #said: { readonly to: Address; readonly message: MultiPaxosMessage }[] = [];
  readonly effects = new Effects<MultiPaxosMessage>((effect) => this.#perform(effect));
  readonly context: Phase2Context;

  constructor(node: string, placement: Placement = ABC, options: Partial<MultiPaxosOptions> = {}) {
    this.context = {
      context: {
        self: addressOf(node, 'leader'),
        now: () => this.now,
        random: { uint32: () => 7 },
        logger: { info: () => {}, warn: () => {} },
        address: (role: string, other = node) => addressOf(other, role),
      },
      effects: this.effects,
      placement,
      options: { ...DEFAULTS, ...options },
      truncation: { below: 10, proposed: () => {}, truncateTail: () => {} },
      ballot: ballotOf('5.a'),
      first: 5,
      chosen: () => void this.chosen++,
      stamp: () => 0,
    } as unknown as Phase2Context;
  }

  /** What it has said since the last time, as `accept → a`. */
  get said(): readonly string[] {
    return this.heard.map(({ to, message }) => `${message.kind} → ${to.node}`);
  }

  get heard(): readonly { readonly to: Address; readonly message: MultiPaxosMessage }[] {
    return this.#said.splice(0);
  }

  #perform(effect: Effect): void {
    if (effect.effect === 'send') this.#said.push({ to: effect.to, message: effect.message as MultiPaxosMessage });
    if (effect.effect === 'startTimer') this.timers.push(effect.delay);
  }
}

test('phase 1 asks those again that have not promised, after pauses that grow up to a limit', () => {
  const leader = new Leader('a');
  const { context } = leader.context;
  const phase1 = new Phase1(context, leader.effects, Roster.of(ABC), { retry: 200 }, ballotOf('5.a'), 0, () => new HighestVotes());
  phase1.prepare();
  expect(leader.said).toEqual(['prepare → a', 'prepare → b', 'prepare → c']);
  phase1.promise('b', { nonce: 7, life: 1, chunk: 0, chunks: 1, chosen: 0, truncated: 0, votes: [] } as unknown as Promise1b);
  for (let times = 0; times < 6; times++) phase1.prepare();
  expect(leader.said.slice(0, 2)).toEqual(['prepare → a', 'prepare → c']);
  expect(leader.timers).toEqual([100, 200, 400, 800, 1600, 2000, 2000]);
});

describe('what waits at a leader', () => {
  test('has a limit in bytes', () => {
    const large = entryOfBytes(33 * 1024 * 1024);
    const requests = new RequestQueue();
    expect([1, 2].map((seq) => requests.add(requestOf(seq, large)))).toEqual([true, false]);
  });

  test('has one in number, for which a repetition does not count', () => {
    const requests = new RequestQueue();
    const request = requestOf(1);
    for (let seq = 1; seq <= MAX_QUEUED_REQUESTS; seq++) requests.add({ ...request, seq });
    expect([requests.add(requestOf(MAX_QUEUED_REQUESTS + 1)), requests.add(request), requests.size]).toEqual([
      false,
      true,
      MAX_QUEUED_REQUESTS,
    ]);
  });

  test('are no more reads than it has room for', () => {
    const reads = new ReadQueue(2);
    for (const id of [1, 2, 3]) reads.add(readOf(id));
    expect(reads.takeAll().map(({ id }) => id)).toEqual([1, 2]);
  });

  test('is begun together at the end of the turn, and nothing is if nothing waits', () => {
    const leader = new Leader('a');
    const backlog = new Backlog(addressOf('a', 'leader'), leader.effects, DEFAULTS.window);
    backlog.resume();
    expect(leader.said).toEqual([]);
    backlog.request(requestOf(1));
    backlog.read(readOf(1));
    expect(leader.said).toEqual(['flush → a']);
    backlog.flushed();
    backlog.resume();
    expect(leader.said).toEqual(['flush → a']);
  });

  test('is proposed as far as the window has room: if that is empty, one at least', () => {
    const size = sizeOfEntry(requestOf(1));
    const taken = (bytes: number, openBytes = 0): number => {
      const backlog = new Backlog(addressOf('a', 'leader'), new Leader('a').effects, { slots: 10, bytes });
      for (const seq of [1, 2, 3]) backlog.request(requestOf(seq));
      return backlog.takeFitting({ openSlots: 0, openBytes }, 0).length;
    };
    expect([taken(2 * size), taken(1), taken(1, 1)]).toEqual([2, 1, 0]);
  });

  test('is proposed no faster than a learner has said, for a second', () => {
    const backlog = new Backlog(addressOf('a', 'leader'), new Leader('a').effects, DEFAULTS.window);
    for (let seq = 1; seq <= 40; seq++) backlog.request(requestOf(seq));
    const taken = (now: number): number => backlog.takeFitting({ openSlots: 0, openBytes: 0 }, now).length;
    // Ten a second.
    backlog.throttle.setLimit(10 * sizeOfEntry(requestOf(1)), 1000);
    expect([1000, 1050, 1100, 1200, 1900].map(taken)).toEqual([0, 1, 0, 1, 1]);
    expect(taken(2000)).toBe(37);
  });
});

describe('the barrier of a leader', () => {
  /** `missing`: nodes that have not said that they know the newest format. The barrier goes to slot `end`. */
  const barrierOf = (found: readonly Entry[], end = 0, options: Partial<MultiPaxosOptions> = {}, common = 1) => {
    const leader = new Leader('a', ABC, options);
    const proposed: Entry[] = [];
    const missing = new Set<string>();
    const phase2 = { propose: (entries: readonly Entry[]) => void proposed.push(...entries) } as unknown as Phase2;
    const facts = { missing: () => [...missing], commonFormat: () => common, isResponsive: () => true } as unknown as NodeInfoPoller;
    const barrier = new Barrier(
      leader.context,
      phase2,
      facts,
      new Backlog(addressOf('a', 'leader'), leader.effects, DEFAULTS.window),
      { format: 1 } as LearnerState,
      found,
    );
    barrier.proposeAfter([], end);
    return { barrier, missing, leader, proposed: () => proposed.splice(0) };
  };
  const formats = (...all: number[]): readonly Entry[] => all.map((format) => barrierEntry(0, '1.a', format));

  test('has the newest format that was found, but no later one before that is executed', () => {
    expect(barrierOf(formats(3, 2), 2).barrier.format).toBe(3);
    expect(barrierOf(formats(GIVEN_UP_FORMAT), 1).barrier.format).toBe(GIVEN_UP_FORMAT - 1);
  });

  test('waits for the formats that nodes know only if nothing is before it', () => {
    expect([0, 1].map((end) => barrierOf([], end).barrier.isWaiting)).toEqual([true, false]);
  });

  test('begins with the newest format and version once all know these, or after a while with what they know', () => {
    const t = barrierOf([]);
    t.missing.add('c');
    t.barrier.chooseFormat({ common: 3, allAgree: true });
    t.missing.clear();
    t.barrier.chooseFormat({ common: 3, allAgree: false });
    t.barrier.activateVersion(3);
    expect(t.proposed()).toEqual([]);
    t.barrier.chooseFormat({ common: 3, allAgree: true });
    expect(t.proposed().map((entry) => [formatOf(entry), versionOf(entry)])).toEqual([[NEWEST_FORMAT, 3]]);
    t.leader.now = 10_000;
    t.missing.add('c');
    t.barrier.chooseFormat({ common: 4, allAgree: true });
    expect(t.proposed()).toEqual([]);
    const begunLate = [1, 4, VERSIONS_FORMAT].flatMap((common) => {
      const late = barrierOf([], 0, {}, common);
      late.missing.add('c');
      late.leader.now = 10_000;
      late.barrier.chooseFormat({ common: 3, allAgree: true });
      return late.proposed().map((entry) => [formatOf(entry), versionOf(entry)]);
    });
    expect(begunLate).toEqual([
      [undefined, undefined],
      [4, undefined],
      [VERSIONS_FORMAT, 3],
    ]);
  });

  test('names no version in a format that has none, and none that is in force', () => {
    const old = barrierOf([], 0, { format: VERSIONS_FORMAT - 1 });
    old.barrier.chooseFormat({ common: 3, allAgree: true });
    expect(old.proposed().map(versionOf)).toEqual([undefined]);
    old.barrier.activateVersion(3);
    expect(old.proposed()).toEqual([]);
    const newest = barrierOf(formats(GIVEN_UP_FORMAT), 1);
    newest.barrier.switchTo(VERSIONS_FORMAT);
    newest.proposed();
    for (const version of [2, 2, 1]) newest.barrier.activateVersion(version);
    expect(newest.proposed().map(versionOf)).toEqual([2]);
  });
});

describe('a commander', () => {
  test('sends again no more than a link can carry, in messages of a usual size', () => {
    const commander = new Commander(0, ABC.quorum);
    const entry = entryOfBytes(MESSAGE_CHUNK_BYTES / 2);
    for (let slot = 0; slot < 40; slot++) commander.propose(entry, 0);
    expect(commander.unanswered('a', 0).map(({ entries }) => entries.length)).toEqual(new Array(16).fill(2));
  });

  test('takes a slot for chosen that it was told of, though one vote for it comes later', () => {
    const commander = new Commander(0, ABC.quorum);
    commander.propose(entryOf('x'), 0);
    commander.learn(1, entryOf('y'));
    commander.accepted('a', 0, 2);
    expect(commander.accepted('b', 0, 1)).toHaveLength(2);
    expect(commander.accepted('c', 0, 2)).toEqual([]);
  });
});

describe('a leader tells what is chosen', () => {
  const decisionsOf = (node: string, placement = ABC) => {
    const leader = new Leader(node, placement);
    const phase2 = { commit: 5, carried: 0, proposedAt: Number.NEGATIVE_INFINITY };
    return { leader, phase2, decisions: new Decisions(leader.context, phase2 as Phase2, { resume: () => {} } as Backlog) };
  };

  test('to each learner that no acceptor tells, once, and to its own if it has one', () => {
    const placement = placementOf(topology({ a: ['*'], b: ['acceptor', 'leader'], l: ['leader', 'learner'], m: ['learner'] }));
    const said = ['a', 'b', 'l'].map((node) => {
      const { leader, decisions } = decisionsOf(node, placement);
      decisions.chosen(0, [entryOf('x')]);
      return leader.said;
    });
    expect(said).toEqual([
      ['decided → a', 'decided → l', 'decided → m'],
      ['decided → l', 'decided → m'],
      ['decided → l', 'decided → m'],
    ]);
  });

  test('to acceptors soon, unless a heartbeat or a proposal has told them', () => {
    const told = (announced: number, carried: number): readonly number[] => {
      const { leader, phase2, decisions } = decisionsOf('a');
      if (announced > 0) decisions.heartbeat(1, announced);
      phase2.carried = carried;
      leader.said;
      decisions.announce();
      const atOnce = leader.said.length;
      if (atOnce === 0) decisions.commitTimer();
      return [atOnce, leader.said.length];
    };
    expect([told(5, 3), told(3, 5), told(3, 4)]).toEqual([
      [0, 0],
      [0, 0],
      [3, 0],
    ]);
    const { leader, phase2, decisions } = decisionsOf('a');
    phase2.commit = 6;
    for (let times = 0; times < 2; times++) decisions.chosen(0, [entryOf('x')]);
    expect(leader.timers).toHaveLength(1);
    leader.said;
    decisions.commitTimer();
    expect(leader.said).toHaveLength(3);
  });
});

describe('proposals', () => {
  const proposalsOf = (sparing?: 'sparing', slots = 100) => {
    const leader = new Leader('a', ABC, { window: { slots, bytes: 1e9 } });
    return { leader, proposals: new Proposals(leader.context, sparing) };
  };

  test('go to all acceptors, or to those first that are enough for a quorum', () => {
    const said = ([undefined, 'sparing'] as const).map((sparing) => {
      const { leader, proposals } = proposalsOf(sparing);
      proposals.beat(0, new Set(['a', 'b', 'c']));
      for (const value of 'xy') proposals.propose([entryOf(value)]);
      return leader.said.length;
    });
    expect(said).toEqual([6, 5]);
  });

  test('have acceptors forget no slot in which they are to vote', () => {
    const { leader, proposals } = proposalsOf();
    proposals.propose([entryOf('x')]);
    expect(leader.heard.map(({ message }) => (message as Accept).truncate)).toEqual([5, 5, 5]);
  });

  test('are sent little by little if there are more than a window holds, and than a link carries', () => {
    const sent = [2, 10].map((slots) => {
      const { leader, proposals } = proposalsOf(undefined, slots);
      proposals.propose(new Array<Entry>(5).fill(entryOfBytes(1024 * 1024)));
      return leader.said.length;
    });
    expect(sent).toEqual([9, 15]);
  });

  test('are told to be chosen once', () => {
    const { leader, proposals } = proposalsOf();
    proposals.propose([entryOf('x')]);
    for (const node of ['a', 'b', 'c']) proposals.accepted(node, 5, 1);
    expect(leader.chosen).toBe(1);
  });
});

test('while disks are full, a session is opened for nobody, and a command taken of who was not told yet', () => {
  const { context } = new Leader('a');
  const disks = new DiskBackpressure(context);
  for (const node of ['b', 'c']) disks.told(node);
  disks.beat(new Set(['a', 'b', 'c']));
  expect([disks.takes(requestOf(0)), disks.takes(requestOf(1))]).toEqual([false, true]);
});

describe('a leader that is asked for reads', () => {
  const readsOf = (options: Partial<MultiPaxosOptions> = {}) => {
    const leader = new Leader('a', ABC, options);
    const phase2 = { commit: 5, isReadQuorum: ABC.quorum.isPhase2 } as unknown as Phase2;
    const asked: string[] = [];
    const decisions = { heartbeat: () => void asked.push('heartbeat'), announce: () => void asked.push('announce') };
    return { reads: new LinearizableReads(leader.context, phase2, decisions as unknown as Decisions, () => 'lease'), asked };
  };

  test('asks the acceptors for all of a turn at once, and for nothing if there are none', () => {
    const { reads, asked } = readsOf();
    reads.begin([]);
    reads.begin([readOf(1), readOf(2)]);
    expect(asked).toEqual(['heartbeat']);
  });

  test('asks nobody while it has a lease, and says what is chosen if learners elsewhere wait for it', () => {
    const { reads, asked } = readsOf({ reads: 'lease' });
    for (const node of ['a', 'b']) reads.leaseGranted(node, 0);
    reads.begin([readOf(1)]);
    expect(asked).toEqual([]);
    reads.begin([readOf(1, 'b')]);
    expect(asked).toEqual(['announce']);
  });
});
