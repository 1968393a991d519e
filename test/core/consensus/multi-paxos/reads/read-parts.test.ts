import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { LONG_POLL_TIMEOUT_MS } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-feed-server.js';
import { ChangePageFetcher } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-page-fetcher.js';
import { ChangeFeedCursor, StateCursor } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/cursor-types.js';
import { StateStreamFetcher } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/state-stream-fetcher.js';
import type { Phase2Context } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import type {
  Executed,
  ExecutedRequest,
  Read,
  StateRefused,
  StateRequest,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { leaseTime, withDefaults } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { Lease } from '../../../../../packages/core/src/consensus/multi-paxos/reads/leader-lease.js';
import { ReadIndexRounds } from '../../../../../packages/core/src/consensus/multi-paxos/reads/read-index.js';
import { encodeOutcomes } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { readsOfB } from '../../proposer-reads.js';
import { addressOf, ballotOf } from '../../synod.js';

/** ms. */
const RETRY = 300;

const two = (nodes: ReadonlySet<string>): boolean => nodes.size >= 2;

describe('a read by index', () => {
  const read = { id: 1 } as unknown as Read;

  test('is confirmed by two of three who answer its heartbeat or a later one, with the furthest end that they tell', () => {
    const rounds = new ReadIndexRounds(two);
    const first = rounds.begin([], 3);
    const second = rounds.begin([read], 4);
    const third = rounds.begin([], 5);
    expect(rounds.onHeartbeatAck('a', first, 9)).toEqual([]);
    expect(rounds.onHeartbeatAck('b', third, 7)).toEqual([]);
    expect(rounds.onHeartbeatAck('c', second, 6)).toEqual([{ round: second, commit: 4, reads: [read], by: new Set(['b', 'c']), end: 7 }]);
    expect(rounds.onHeartbeatAck('a', third, 9)).toEqual([]);
  });

  test('is not confirmed by an answer that comes twice, that was overtaken, or to a heartbeat that was never sent', () => {
    const rounds = new ReadIndexRounds(two);
    const first = rounds.begin([], 3);
    const second = rounds.begin([read], 4);
    expect(rounds.onHeartbeatAck('a', second, 0)).toEqual([]);
    expect([
      rounds.onHeartbeatAck('a', second, 0),
      rounds.onHeartbeatAck('a', first, 0),
      rounds.onHeartbeatAck('b', second + 1, 0),
    ]).toEqual([undefined, undefined, undefined]);
  });
});

describe('a lease', () => {
  const leased = (reads: 'lease' | 'index' = 'lease') => {
    const options = withDefaults({ reads });
    const sent: string[] = [];
    const leader = {
      now: 0,
      options,
      ballot: ballotOf('1.A'),
      placement: { acceptors: ['a', 'b', 'c'] },
      context: { now: () => leader.now, address: (role: string, node: string) => addressOf(node, role) },
      effects: { send: ({ node }: { node: string }, { kind }: { kind: string }) => sent.push(`${kind} ${node}`) },
    };
    return { leader, sent, lease: new Lease(leader as unknown as Phase2Context, two), lasts: leaseTime(options), options };
  };

  test('begins when the second of three was asked, and no late or repeated answer changes that', () => {
    const { leader, lease, lasts } = leased();
    const isHeldAt = (now: number): boolean => {
      leader.now = now;
      return lease.isHeld;
    };
    lease.granted('a', 100);
    expect(isHeldAt(100)).toBe(false);
    lease.granted('b', 50);
    expect([isHeldAt(50 + lasts - 1), isHeldAt(50 + lasts)]).toEqual([true, false]);
    lease.granted('a', 20);
    lease.granted('b', 20);
    expect(isHeldAt(50 + lasts - 1)).toBe(true);
    lease.granted('c', 80);
    expect([isHeldAt(80 + lasts - 1), isHeldAt(80 + lasts)]).toEqual([true, false]);
    lease.end();
    expect(isHeldAt(80)).toBe(false);
  });

  test('is asked for with each heartbeat of those who grant it, of others seldom, and of nobody if none is wanted', () => {
    const { leader, lease, sent, options } = leased();
    const asks = (now: number): readonly string[] => {
      leader.now = now;
      lease.renew();
      return sent.splice(0);
    };
    expect(asks(1000)).toEqual(['askLease a', 'askLease b', 'askLease c']);
    lease.granted('a', 1000);
    expect(asks(1001)).toEqual(['askLease a']);
    expect(asks(1000 + options.retry)).toEqual(['askLease a', 'askLease b', 'askLease c']);
    const none = leased('index');
    none.lease.renew();
    expect(none.sent).toEqual([]);
  });
});

describe('the reads of a proposer', () => {
  test('see all that a caller of its node was shown, though what was shown before is told later', () => {
    const { reads, sent, call } = readsOfB();
    for (const index of [7, 5]) reads.observe(index);
    reads.start([call(1000, 'sequential')]);
    expect(sent).toMatchObject([['B', { kind: 'query', index: 7 }]]);
  });

  test('wait for nothing that another one must see, though they are asked together', () => {
    const { reads, sent, call } = readsOfB();
    reads.observe(7);
    reads.start([call(1000, 'local'), call(1000, 'sequential')]);
    expect(sent.map(([, message]) => (message as { index?: number }).index).sort()).toEqual([0, 7]);
  });

  test('are answered each for itself or given up, though they are asked in one message', () => {
    const { reads, sent, told, call } = readsOfB();
    const [first, second, last] = [call(), call(100), call()];
    reads.start([first, second, last]);
    const [[, { id }]] = sent as unknown as [[string, Read]];
    const answer = (first: number): void =>
      reads.answers({ kind: 'answers', id, index: 3, first, outcomes: encodeOutcomes([{ ok: true, bytes: new Uint8Array(1) }]) });
    // No honest replica sends that.
    reads.answers({ kind: 'answers', id, index: 3, first: 0, outcomes: new Uint8Array(4) });
    answer(0);
    answer(0);
    reads.giveUp(100);
    answer(1);
    expect(told).toEqual([first, second]);
    answer(2);
    expect(told).toEqual([first, second, last]);
    expect(reads.isBusy).toBe(false);
  });
});

describe('what a proposer reads from learners in parts', () => {
  /** That of A. These nodes have learners; what it asks them, and tells its clients, is in `sent`. */
  const proposer = (...learners: string[]) => {
    const sent: Message[] = [];
    /** Whom it has asked. */
    const asked: string[] = [];
    const clock = { now: 0 };
    const timers: string[] = [];
    const address = (role: string, node: string) => ({ role, node });
    const context = { self: { node: 'A' }, now: () => clock.now, random: new SeededRandom(1), address };
    const effects = {
      send: ({ role, node }: ReturnType<typeof address>, message: Message) => {
        sent.push(message);
        if (role === 'learner') asked.push(node);
      },
      startTimer: (name: string) => timers.push(name),
    };
    const given = [context, effects, { learners }, RETRY] as unknown as ConstructorParameters<typeof StateStreamFetcher>;
    const told = () => sent.splice(0).flatMap((message) => ('found' in message ? [message.found] : []));
    return { sent, asked: () => asked.splice(0), told, clock, timers, given };
  };

  describe('is a state', () => {
    const reads = (...learners: string[]) => {
      const { sent, given, ...rest } = proposer(...learners);
      const reader = new StateStreamFetcher(...given);
      const reading = new StateCursor(0);
      const ask = (fragment: number | undefined): void => reader.readOn({ kind: 'readOn', reading, fragment });
      ask(0);
      const [{ transfer }] = sent as unknown as [StateRequest];
      const comes = (node: string, fragment: number, cut: number): void => {
        const rest = { next: 5, ends: false, last: false, bytes: new Uint8Array(1) };
        reader.snapshotFragment({ kind: 'snapshotFragment', transfer, cut, fragment, ...rest }, addressOf(node, 'learner'));
      };
      const refuses = (node: string, why: StateRefused['why']): void =>
        reader.stateRefused({ kind: 'stateRefused', transfer, why }, addressOf(node, 'learner'));
      return { reader, ask, comes, refuses, ...rest };
    };

    test('of one moment: no fragment of another learner or another view is taken, and none twice', () => {
      const { ask, comes, refuses, told } = reads('A', 'B');
      comes('B', 0, 9);
      for (let time = 0; time < 2; time++) comes('A', 0, 7);
      refuses('A', 'gone');
      expect(told()).toMatchObject([{ fragment: 0, cut: 7 }]);
      ask(1);
      comes('A', 0, 7);
      comes('B', 1, 7);
      refuses('B', 'gone');
      expect(told()).toEqual([]);
      comes('A', 1, 8);
      expect(told()).toEqual([{ node: 'A', why: 'gone' }]);
    });

    test('that another learner gives if one is busy or silent, but only from its beginning', () => {
      const { reader, ask, comes, refuses, asked, told, clock } = reads('A', 'B', 'C');
      refuses('A', 'busy');
      expect(asked()).toEqual(['A', 'B']);
      const waits = (ms: number) => {
        clock.now += ms;
        reader.readTimer();
        return asked();
      };
      expect([RETRY - 1, 1, RETRY, RETRY].map(waits)).toEqual([[], ['B'], ['C'], ['C']]);
      comes('C', 0, 7);
      // Its reader has something to do.
      expect(waits(RETRY)).toEqual([]);
      ask(1);
      expect(Array.from({ length: 7 }, () => waits(RETRY)).flat()).toEqual(Array(8).fill('C'));
      expect(told()).toMatchObject([{ fragment: 0 }]);
      refuses('C', 'gone');
      expect([asked(), told()]).toEqual([[], [{ node: 'C', why: 'gone' }]]);
    });

    test('that is refused if all are busy, and given up if nobody answers for 10 s', () => {
      const busy = reads('A', 'B');
      for (const node of ['A', 'B']) busy.refuses(node, 'busy');
      expect(busy.told()).toEqual([{ node: 'B', why: 'busy' }]);
      const silent = reads('A');
      const waitsUntil = (now: number) => {
        silent.clock.now = now;
        silent.reader.readTimer();
        return silent.told();
      };
      expect([9999, 10_000].map(waitsUntil)).toEqual([[], [{ node: 'A', why: 'silent' }]]);
    });

    test('of which nothing is heard any more once its reader has left', () => {
      const { ask, comes, told } = reads('A');
      for (let time = 0; time < 2; time++) ask(undefined);
      comes('A', 0, 7);
      expect(told()).toEqual([]);
    });

    test('that is asked for again in time, however often others read on', () => {
      const { ask, timers } = reads('A');
      for (let time = 0; time < 3; time++) ask(0);
      expect(timers).toEqual(['read']);
    });
  });

  describe('is a page of changes', () => {
    const reads = (...learners: string[]) => {
      const { sent, given, ...rest } = proposer(...learners);
      const reader = new ChangePageFetcher(...given);
      const reading = new ChangeFeedCursor();
      const ask = (slot: number | undefined): void => reader.readChanges({ kind: 'readChanges', reading, slot });
      ask(3);
      const [{ reader: id }] = sent as unknown as [ExecutedRequest];
      const comes = (node: string, at: number, bytes: readonly number[], page: Partial<Executed> = {}): void => {
        const whole = { slot: 3, size: 4, first: 0, next: 5, end: 5, ...page };
        reader.executed({ kind: 'executed', reader: id, at, bytes: Uint8Array.from(bytes), ...whole }, addressOf(node, 'learner'));
      };
      return { reader, ask, comes, ...rest };
    };

    test('of one learner, with each part once', () => {
      const { comes, told } = reads('A', 'B');
      comes('A', 0, [1, 2]);
      comes('A', 0, [1, 2]);
      comes('B', 2, [8, 9]);
      comes('A', 2, [3, 4]);
      expect(told()).toMatchObject([{ next: 5, bytes: Uint8Array.of(1, 2, 3, 4) }]);
    });

    test('that was asked for: not the one before, if that comes once more', () => {
      const { ask, comes, told } = reads('A');
      comes('A', 0, [1, 2, 3, 4]);
      ask(5);
      comes('A', 0, [1, 2, 3, 4]);
      expect(told()).toHaveLength(1);
      comes('A', 0, [5, 6, 7, 8], { slot: 5, next: 6 });
      expect(told()).toMatchObject([{ bytes: Uint8Array.of(5, 6, 7, 8) }]);
    });

    test('that any learner may still have: only if all have forgotten it, its reader is told so', () => {
      const { comes, asked, told } = reads('A', 'B', 'C');
      const forgets = () => {
        const [node] = asked();
        comes(node as string, 0, [], { first: 4 });
        return node;
      };
      expect(new Set([forgets(), forgets()])).toHaveLength(2);
      expect(told()).toEqual([]);
      forgets();
      expect(told()).toEqual(['forgotten']);
    });

    test('for which each learner is asked in turn while none answers, for 30 s', () => {
      const { reader, asked, told, clock } = reads('A', 'B', 'C');
      const waits = (ms: number) => {
        clock.now += ms;
        reader.followTimer();
        return asked();
      };
      const late = LONG_POLL_TIMEOUT_MS + 2 * RETRY;
      expect([asked(), waits(late - 1)]).toEqual([['A'], []]);
      expect(['A', ...waits(1), ...waits(late)].sort()).toEqual(['A', 'B', 'C']);
      expect(waits(late)).toEqual(['A']);
      expect(told()).toEqual([]);
      clock.now = 30_000;
      reader.followTimer();
      expect(told()).toEqual(['silent']);
    });

    test('that the next learner is asked for if this one knows of no more, and may be cut off', () => {
      const { ask, comes, asked } = reads('B', 'C');
      const [first] = asked();
      comes(first as string, 0, [1, 2, 3, 4], { next: 3 });
      ask(3);
      expect(new Set([first, ...asked()])).toEqual(new Set(['B', 'C']));
    });

    test('that is asked for again in time, however many others read, and one that leaves before it has asked for any', () => {
      const { reader, timers } = reads('A');
      for (const slot of [3, 3, undefined]) reader.readChanges({ kind: 'readChanges', reading: new ChangeFeedCursor(), slot });
      expect(timers).toEqual(['follow']);
    });
  });
});
