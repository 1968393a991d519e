import { expect, test } from 'vitest';
import { ProposalThrottle } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposal-throttle.js';

/** Returns a throttle that was limited to one byte per ms at time 5000. */
const limited = (): ProposalThrottle => {
  const throttle = new ProposalThrottle();
  throttle.setLimit(1000, 5000);
  return throttle;
};

test('a limit allows bytes at its rate, in bursts of at most 100 ms, and expires after a second', () => {
  const throttle = limited();
  expect([5000, 5010, 5030, 5999, 6000].map((now) => throttle.availableBytes(now))).toEqual([0, 10, 30, 100, Number.POSITIVE_INFINITY]);
});

test('a command that exceeds the allowance delays later ones, even if the limit is renewed', () => {
  const throttle = limited();
  throttle.consumeTokens(1500);
  throttle.setLimit(1000, 5900);
  expect([6000, 6510].map((now) => throttle.availableBytes(now))).toEqual([-500, 10]);
});

test('bytes that were proposed without a limit do not count against the next one', () => {
  const throttle = limited();
  throttle.consumeTokens(1e9);
  throttle.setLimit(1000, 6000);
  expect(throttle.availableBytes(6010)).toBe(10);
});
