import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { LONG_POLL_TIMEOUT_MS } from '../../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-feed-server.js';
import { ChangePageFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-page-fetcher.js';
import {
  ChangeFeedCursor,
  StateCursor,
} from '../../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/cursor-types.js';
import { StateStreamFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/state-stream-fetcher.js';
import type {
  ChangePageChunk,
  ChangePageRequest,
  StateRefused,
  StateRequest,
} from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { addressOf } from '../../../fixtures.js';

const RETRY_MS = 300;

describe('a proposer that reads from learners in chunks', () => {
  /** Returns the dependencies of a fetcher on node A. `sent` holds its messages to these learners and to its clients. */
  const proposer = (...learners: string[]) => {
    const sent: Message[] = [];
    /** The learners that it has sent requests to. */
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
    const given = [context, effects, { learners }, RETRY_MS] as unknown as ConstructorParameters<typeof StateStreamFetcher>;
    const completed = () => sent.splice(0).flatMap((message) => ('found' in message ? [message.found] : []));
    return { sent, asked: () => asked.splice(0), completed, clock, timers, given };
  };

  describe('reads a state', () => {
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

    test('from one snapshot, ignoring duplicates and fragments of another learner or snapshot', () => {
      const { ask, comes, refuses, completed } = reads('A', 'B');
      comes('B', 0, 9);
      for (let time = 0; time < 2; time++) comes('A', 0, 7);
      refuses('A', 'gone');
      expect(completed()).toMatchObject([{ fragment: 0, cut: 7 }]);
      ask(1);
      comes('A', 0, 7);
      comes('B', 1, 7);
      refuses('B', 'gone');
      expect(completed()).toEqual([]);
      comes('A', 1, 8);
      expect(completed()).toEqual([{ node: 'A', why: 'gone' }]);
    });

    test('from another learner if one is busy or silent, but only before the first fragment', () => {
      const { reader, ask, comes, refuses, asked, completed, clock } = reads('A', 'B', 'C');
      refuses('A', 'busy');
      expect(asked()).toEqual(['A', 'B']);
      const waits = (ms: number) => {
        clock.now += ms;
        reader.readTimer();
        return asked();
      };
      expect([RETRY_MS - 1, 1, RETRY_MS, RETRY_MS].map(waits)).toEqual([[], ['B'], ['C'], ['C']]);
      comes('C', 0, 7);
      // The reader is busy with the fragment.
      expect(waits(RETRY_MS)).toEqual([]);
      ask(1);
      expect(Array.from({ length: 7 }, () => waits(RETRY_MS)).flat()).toEqual(Array(8).fill('C'));
      expect(completed()).toMatchObject([{ fragment: 0 }]);
      refuses('C', 'gone');
      expect([asked(), completed()]).toEqual([[], [{ node: 'C', why: 'gone' }]]);
    });

    test('and is refused if all learners are busy, or times out after 10 s without a reply', () => {
      const busy = reads('A', 'B');
      for (const node of ['A', 'B']) busy.refuses(node, 'busy');
      expect(busy.completed()).toEqual([{ node: 'B', why: 'busy' }]);
      const silent = reads('A');
      const waitsUntil = (now: number) => {
        silent.clock.now = now;
        silent.reader.readTimer();
        return silent.completed();
      };
      expect([9999, 10_000].map(waitsUntil)).toEqual([[], [{ node: 'A', why: 'silent' }]]);
    });

    test('and delivers nothing once its reader has left', () => {
      const { ask, comes, completed } = reads('A');
      for (let time = 0; time < 2; time++) ask(undefined);
      comes('A', 0, 7);
      expect(completed()).toEqual([]);
    });

    test('without postponing its retry timer on each request', () => {
      const { ask, timers } = reads('A');
      for (let time = 0; time < 3; time++) ask(0);
      expect(timers).toEqual(['read']);
    });
  });

  describe('reads a page of changes', () => {
    const reads = (...learners: string[]) => {
      const { sent, given, ...rest } = proposer(...learners);
      const reader = new ChangePageFetcher(...given);
      const reading = new ChangeFeedCursor();
      const ask = (slot: number | undefined): void => reader.readChanges({ kind: 'readChanges', reading, slot });
      ask(3);
      const [{ reader: id }] = sent as unknown as [ChangePageRequest];
      const comes = (node: string, at: number, bytes: readonly number[], page: Partial<ChangePageChunk> = {}): void => {
        const whole = { slot: 3, size: 4, first: 0, next: 5, end: 5, ...page };
        reader.executed({ kind: 'executed', reader: id, at, bytes: Uint8Array.from(bytes), ...whole }, addressOf(node, 'learner'));
      };
      return { reader, ask, comes, ...rest };
    };

    test('from one learner, ignoring duplicate chunks', () => {
      const { comes, completed } = reads('A', 'B');
      comes('A', 0, [1, 2]);
      comes('A', 0, [1, 2]);
      comes('B', 2, [8, 9]);
      comes('A', 2, [3, 4]);
      expect(completed()).toMatchObject([{ next: 5, bytes: Uint8Array.of(1, 2, 3, 4) }]);
    });

    test('and ignores a duplicate of the previous page', () => {
      const { ask, comes, completed } = reads('A');
      comes('A', 0, [1, 2, 3, 4]);
      ask(5);
      comes('A', 0, [1, 2, 3, 4]);
      expect(completed()).toHaveLength(1);
      comes('A', 0, [5, 6, 7, 8], { slot: 5, next: 6 });
      expect(completed()).toMatchObject([{ bytes: Uint8Array.of(5, 6, 7, 8) }]);
    });

    test('from any learner that still has it, and reports truncation only if all have truncated it', () => {
      const { comes, asked, completed } = reads('A', 'B', 'C');
      const forgets = () => {
        const [node] = asked();
        comes(node as string, 0, [], { first: 4 });
        return node;
      };
      expect(new Set([forgets(), forgets()])).toHaveLength(2);
      expect(completed()).toEqual([]);
      forgets();
      expect(completed()).toEqual(['forgotten']);
    });

    test('from each learner in turn while none replies, for 30 s', () => {
      const { reader, asked, completed, clock } = reads('A', 'B', 'C');
      const waits = (ms: number) => {
        clock.now += ms;
        reader.followTimer();
        return asked();
      };
      const late = LONG_POLL_TIMEOUT_MS + 2 * RETRY_MS;
      expect([asked(), waits(late - 1)]).toEqual([['A'], []]);
      expect(['A', ...waits(1), ...waits(late)].sort()).toEqual(['A', 'B', 'C']);
      expect(waits(late)).toEqual(['A']);
      expect(completed()).toEqual([]);
      clock.now = 30_000;
      reader.followTimer();
      expect(completed()).toEqual(['silent']);
    });

    test('from the next learner if one has no new changes, because it may be partitioned', () => {
      const { ask, comes, asked } = reads('B', 'C');
      const [first] = asked();
      comes(first as string, 0, [1, 2, 3, 4], { next: 3 });
      ask(3);
      expect(new Set([first, ...asked()])).toEqual(new Set(['B', 'C']));
    });

    test('without postponing its retry timer when other readers join or leave', () => {
      const { reader, timers } = reads('A');
      for (const slot of [3, 3, undefined]) reader.readChanges({ kind: 'readChanges', reading: new ChangeFeedCursor(), slot });
      expect(timers).toEqual(['follow']);
    });
  });
});
