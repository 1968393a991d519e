import type { NodeEvent } from '@synod/core';
import { Subject, VirtualTimeScheduler } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { eventText } from '../../../packages/redis-store/src/operator/event-text.js';
import { throttleEvents } from '../../../packages/redis-store/src/operator/throttle-events.js';

describe('a recurring event', () => {
  const dropped = (count: number): NodeEvent => ({ event: 'transport', status: 'dropped', node: 'b', count, reason: 'not connected' });
  const connected: NodeEvent = { event: 'transport', status: 'connected', node: 'b' };
  const closed = (count = 1): NodeEvent => ({
    event: 'transport',
    status: 'refused',
    reason: 'by b: it closes',
    ...(count > 1 && { reason: 'reworded', repeated: { reason: 'by b: it closes', count } }),
  });

  /** Returns the log lines, with their times, for events at these times in ms. */
  const logged = (events: readonly (readonly [at: number, event: NodeEvent])[], until: number): string[] => {
    const scheduler = new VirtualTimeScheduler();
    const events$ = new Subject<NodeEvent>();
    const lines: string[] = [];
    events$.pipe(throttleEvents(scheduler)).subscribe((event) => lines.push(`${scheduler.now()} ${eventText(event)}`));
    for (const [at, event] of events) scheduler.schedule(() => events$.next(event), at);
    scheduler.schedule(() => events$.complete(), until);
    scheduler.flush();
    return lines;
  };

  const everySecond = (from: number, to: number, event: NodeEvent): (readonly [number, NodeEvent])[] =>
    Array.from({ length: (to - from) / 1000 }, (_, i) => [from + i * 1000, event] as const);

  test('is logged when it begins, every 30 s with a sum, and when the peer is back', () => {
    // The transport reports the last drops after it has reconnected.
    const away = [[300, dropped(10)] as const, ...everySecond(1000, 70_000, dropped(10))];
    const events = [...away, [70_100, connected] as const, [70_900, dropped(3)] as const];
    expect(logged(events, 100_000)).toEqual([
      '300 cannot send to b: not connected',
      '30300 could not send to b 300 times in 30 s: not connected',
      '60300 could not send to b 300 times in 30 s: not connected',
      '70100 is connected to b',
      '71600 could not send to b 93 times in 11 s: not connected',
    ]);
  });

  test('is logged as new after a quiet period', () => {
    expect(logged([[0, dropped(1)] as const, [61_000, dropped(1)] as const], 62_000)).toEqual([
      '0 cannot send to b: not connected',
      '61000 cannot send to b: not connected',
    ]);
  });

  test('is summed up when the node stops', () => {
    expect(logged(everySecond(0, 3000, dropped(2)), 4000)).toEqual([
      '0 cannot send to b: not connected',
      '4000 could not send to b 4 times in 4 s: not connected',
    ]);
  });

  test('is aggregated even if the transport adds repeat counts', () => {
    expect(logged([[0, closed()] as const, [1000, closed(4)] as const, [2000, closed(5)] as const], 40_000)).toEqual([
      '0 refused by b: it closes',
      '30000 refused 9 times in 30 s: by b: it closes',
    ]);
  });

  test('is throttled by peer and reason, and does not delay other events', () => {
    const events = [dropped(1), { ...dropped(1), node: 'c' }, { ...dropped(1), reason: 'queue full' }, connected, connected];
    expect(
      logged(
        events.map((event) => [0, event] as const),
        1,
      ),
    ).toEqual([
      '0 cannot send to b: not connected',
      '0 cannot send to c: not connected',
      '0 cannot send to b: queue full',
      '0 is connected to b',
      '0 is connected to b',
    ]);
  });
});
