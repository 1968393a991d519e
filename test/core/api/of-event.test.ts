import { type NodeEvent, ofEvent } from '@synod/core';
import { from, lastValueFrom, toArray } from 'rxjs';
import { expect, expectTypeOf, test } from 'vitest';

const EVENTS: readonly NodeEvent[] = [
  { event: 'following', group: 'kv', leader: 'b', ballot: '2.b' },
  { event: 'cache warmed', leader: 7 },
  { event: 'transport', status: 'dropped', node: 'b', count: 3, reason: 'connection lost' },
  { event: 'leading', group: 'kv', ballot: '3.a', from: 9 },
];

test('selects events by name, in order, and types their fields', async () => {
  const events = await lastValueFrom(from(EVENTS).pipe(ofEvent('leading', 'following'), toArray()));
  expect(events).toEqual([EVENTS[0], EVENTS[3]]);
  for (const event of events) {
    expectTypeOf(event.event).toEqualTypeOf<'leading' | 'following'>();
    expectTypeOf(event.ballot).toEqualTypeOf<string>();
    expectTypeOf(event).not.toHaveProperty('leader');
    if (event.event === 'leading') expectTypeOf(event.from).toEqualTypeOf<number>();
  }
});

test('the status of a transport event narrows its fields', async () => {
  const event = await lastValueFrom(from(EVENTS).pipe(ofEvent('transport')));
  expect(event.status === 'dropped' && event.count + 1).toBe(4);
  expectTypeOf(event).toExtend<NodeEvent>();
});

test('a missing or unknown name fails to compile, and throws', () => {
  const calls = [
    // @ts-expect-error: no name
    () => ofEvent(),
    // @ts-expect-error: misspelled
    () => ofEvent('leading', 'folowing'),
    // @ts-expect-error: an array
    () => ofEvent(['leading']),
    // @ts-expect-error: a status is no name
    () => ofEvent('transport:slow'),
  ];
  for (const call of calls) expect(call).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});
