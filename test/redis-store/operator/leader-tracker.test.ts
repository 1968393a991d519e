import type { NodeEvent } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { LeaderTracker } from '../../../packages/redis-store/src/operator/leader-tracker.js';

describe('the leader', () => {
  const following = (ballot: string): NodeEvent => ({ event: 'following', leader: ballot.split('.')[1], ballot });
  const leading = (ballot: string): NodeEvent => ({ event: 'leading', ballot, from: 0 });

  const leaders = (...events: readonly NodeEvent[]): string[] => {
    const changes: string[] = [];
    const leadership = new LeaderTracker((leader) => changes.push(leader));
    for (const event of events) leadership.onEvent(event);
    return changes;
  };

  test('is reported when it changes, whichever node announces it first', () => {
    expect(leaders(leading('1.a'), following('1.a'), following('2.c'), leading('2.c'), following('2.c'))).toEqual(['a', 'c']);
  });

  test('is the node of the highest ballot, so a late event does not restore an earlier leader', () => {
    expect(leaders(leading('10.b'), following('9.a'), following('10.a'), following('10.c'))).toEqual(['b', 'c']);
  });

  test('is reported after membership changes too: a ballot of a later era is above all earlier ones', () => {
    expect(leaders(leading('2:3.b'), following('9.a'), following('1:9.a'), leading('3:1.c'))).toEqual(['b', 'c']);
  });

  test('is not reported again when the same node is re-elected', () => {
    expect(leaders(leading('1.a'), { event: 'stepped down', ballot: '1.a', reason: '' }, leading('2.a'))).toEqual(['a']);
  });
});
