import { describe, expect, test } from 'vitest';
import { ChangeFeedCursor } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/cursors.js';
import type { ChangePageChunk, ChangePageRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ChangePageFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/change-page-fetcher.js';
import { LONG_POLL_TIMEOUT_MS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/report-intervals.js';
import { addressOf } from '../../../fixtures.js';
import { proposer, RETRY_MS } from './fetcher-bench.js';

describe('a proposer reads a page of changes', () => {
  const reads = (...learners: string[]) => {
    const { sent, given, ...rest } = proposer(...learners);
    const reader = new ChangePageFetcher(...given);
    const reading = new ChangeFeedCursor();
    const ask = (slot: number | undefined): void => reader.readChanges({ kind: 'readChanges', reading, slot });
    ask(3);
    const [{ reader: id }] = sent as unknown as [ChangePageRequest];
    const comes = (node: string, at: number, bytes: readonly number[], page: Partial<ChangePageChunk> = {}): void => {
      const whole = { slot: 3, size: 4, first: 0, next: 5, end: 5, ...page };
      reader['synod:changePageChunk'](
        { kind: 'synod:changePageChunk', reader: id, at, bytes: Uint8Array.from(bytes), ...whole },
        addressOf(node, 'learner'),
      );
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

  test("and does not request it again while an earlier reader's page occupies the link", () => {
    const { reader, comes, asked, clock } = reads('A');
    reader.readChanges({ kind: 'readChanges', reading: new ChangeFeedCursor(), slot: 4 });
    asked();
    clock.now += LONG_POLL_TIMEOUT_MS;
    comes('A', 0, [1, 2, 3, 4]);
    const resends = [2 * RETRY_MS, LONG_POLL_TIMEOUT_MS].map((ms) => {
      clock.now += ms;
      reader['synod:changeFeedTimer']();
      return asked();
    });
    expect(resends).toEqual([[], ['A']]);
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
      reader['synod:changeFeedTimer']();
      return asked();
    };
    const late = LONG_POLL_TIMEOUT_MS + 2 * RETRY_MS;
    expect([asked(), waits(late - 1)]).toEqual([['A'], []]);
    expect(['A', ...waits(1), ...waits(late)].sort()).toEqual(['A', 'B', 'C']);
    expect(waits(late)).toEqual(['A']);
    expect(completed()).toEqual([]);
    clock.now = 30_000;
    reader['synod:changeFeedTimer']();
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
