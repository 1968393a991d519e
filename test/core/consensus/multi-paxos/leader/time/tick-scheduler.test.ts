import { expect, test } from 'vitest';
import { TickScheduler } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/time/tick-scheduler.js';

test('a tick is due once, when log time reaches its deadline', () => {
  let time = 4_000;
  const timers: number[] = [];
  const ticks = new TickScheduler({ startTimer: (_name, ms) => void timers.push(ms), stopTimer: () => {} }, () => time);
  ticks.setDeadline(5_000);
  expect(ticks.onTimer()).toBeUndefined();
  expect(timers).toEqual([1_000, 1_000]);
  time = 5_001;
  expect([ticks.onTimer(), ticks.onTimer()]).toEqual([5_001, undefined]);
});
