import { expect, test } from 'vitest';
import { TimerDates } from '../../packages/durable-actors/src/hosting/timer-dates.js';

test('an actor that always has a commit in flight remembers the dates of only its recent timers', () => {
  const queue: { reorder?(messages: { id: string }[]): { id: string }[] } = {};
  const context = { replica: { tables: { time: 100, turnTime: 100 } }, store: { claimClock: { expected: () => 150 } } };
  const dates = new TimerDates({ context, queue, pipeline: { isReplicaCurrent: false, isEmpty: false } } as never);
  for (let i = 1; i <= 12_000; i++) dates.assign([{ id: `${i}`, key: 'idle', delayMs: 50_000 - i } as never], 150, true);
  const orderOf = (...ids: string[]) => queue.reorder?.(ids.map((id) => ({ id }))).map(({ id }) => id);
  expect(orderOf('9000', '12000')).toEqual(['12000', '9000']);
  expect(orderOf('1', '2')).toEqual(['1', '2']);
});
