import { expect, test } from 'vitest';
import { ResponseTimeout } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/response-timeout.js';

/** Makes one request after another, each answered after its latency and resent if that exceeds the timeout. Returns the timeouts. */
const timeoutsAfter = (latencies: readonly number[]): readonly number[] => {
  const timeout = new ResponseTimeout(300);
  let now = 1000;
  return latencies.map((ms) => {
    timeout.onResponse({ firstSentAt: now, sentAt: ms > timeout.ms ? now + timeout.ms : now }, now + ms);
    now += ms + 10;
    return timeout.ms;
  });
};

test('the timeout is 1.5 times the round trip, and at least the retry interval', () => {
  expect(timeoutsAfter([4, 140, 250, 250])).toEqual([300, 300, 375, 375]);
});

test('the timeout doubles until a round trip is measured, up to 3 s', () => {
  expect(timeoutsAfter([1000, 1000, 1000, 1000])).toEqual([600, 1200, 1500, 1500]);
  expect(timeoutsAfter([4000, 4000, 4000, 4000, 4000])).toEqual([600, 1200, 2400, 3000, 3000]);
});

test('a lost frame or an outage does not lengthen the timeout, but a lasting delay does', () => {
  expect(timeoutsAfter([4, 330, 4, 6500, 4])).toEqual([300, 300, 300, 300, 300]);
  expect(timeoutsAfter([4, 500, 500, 500, 4, 4, 4])).toEqual([300, 300, 600, 750, 378, 300, 300]);
});

test('requests that waited behind others, or for an election, do not lengthen the timeout', () => {
  const timeout = new ResponseTimeout(300);
  for (let i = 1; i <= 20; i++) timeout.onResponse({ firstSentAt: 1000 + i, sentAt: 1000 + i }, 1000 + 100 * i);
  expect(timeout.ms).toBe(300);
  timeout.onNewLeader(4800);
  timeout.onResponse({ firstSentAt: 4000, sentAt: 4800 }, 4810);
  expect(timeout.ms).toBe(300);
});

test('a request that was resent early and answered in time does not make the next loss double the timeout', () => {
  const timeout = new ResponseTimeout(300);
  timeout.onResponse({ firstSentAt: 1000, sentAt: 1020 }, 1040);
  timeout.onResponse({ firstSentAt: 2000, sentAt: 2300 }, 2340);
  expect(timeout.ms).toBe(300);
});
