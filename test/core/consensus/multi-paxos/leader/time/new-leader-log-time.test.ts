import { expect, test } from 'vitest';
import { startTime } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/time/new-leader-log-time.js';

const voted = (time: number, round: number, end: number) => ({ time, source: { ballot: { round, node: 'a' }, end } });

test.each([
  ['the only voter of the newest ballot is not outvoted', [voted(2000, 2, 5), voted(10_000, 1, 9), voted(10_000, 1, 9)], 2000],
  ['the only voter of the newest slot is not outvoted', [voted(10_000, 1, 8), voted(2000, 1, 9), voted(10_000, 1, 8)], 2000],
  [
    'an acceptor that may be the newest voter is not outvoted',
    [{ time: 2000, source: undefined }, voted(10_000, 1, 9), voted(10_000, 1, 9)],
    2000,
  ],
  ['the newest voter cannot set it ahead', [voted(99_000, 2, 5), voted(10_000, 1, 9), voted(10_000, 1, 9)], 10_000],
  ['one of three voters cannot set it back', [voted(2000, 1, 9), voted(10_000, 1, 9), voted(10_000, 1, 9)], 10_000],
  ['an acceptor that missed the newest entry cannot set it back', [voted(2000, 1, 8), voted(10_000, 1, 9), voted(10_000, 1, 9)], 10_000],
  ['there is none without estimates', [], undefined],
])('the log time of a new leader: %s', (_, estimates, time) => {
  expect(startTime(estimates)).toBe(time);
});
