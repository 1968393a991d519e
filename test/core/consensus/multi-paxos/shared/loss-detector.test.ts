import { expect, test } from 'vitest';
import { LossDetector, transferAllowanceMs } from '../../../../../packages/core/src/consensus/multi-paxos/shared/loss-detector.js';

const lostAt = (losses: LossDetector, sentAt: number): number => {
  let now = sentAt;
  while (!losses.isLost(sentAt, 300, now)) now++;
  return now;
};

test('a response restarts the timeouts of the requests behind it, but not of those that it overtook', () => {
  const losses = new LossDetector();
  losses.onResponse(120, 350);
  losses.onResponse(140, 390);
  expect([100, 120, 130, 150, 500].map((sentAt) => lostAt(losses, sentAt))).toEqual([400, 650, 650, 690, 800]);
});

test('a late response to an old request restarts the timeouts of all later ones', () => {
  const losses = new LossDetector();
  losses.onResponse(140, 200);
  losses.onResponse(110, 380);
  expect([120, 150].map((sentAt) => lostAt(losses, sentAt))).toEqual([680, 680]);
});

test('the time for a large transfer doubles with each copy, up to a bound', () => {
  expect([1, 2, 3, 40].map((sends) => transferAllowanceMs(8_000_000, sends))).toEqual([350, 700, 1400, 3000]);
  expect(transferAllowanceMs(20_000, 3)).toBe(0);
});
