import { expect, test } from 'vitest';
import type { RuntimeContext } from '../../../packages/durable-actors/src/context/runtime-context.js';
import { CallShedder } from '../../../packages/durable-actors/src/hosting/call-shedder.js';
import type { QueuedCall } from '../../../packages/durable-actors/src/turns/work-queue.js';

const TIMEOUT_MS = 2000;

/** Creates a shedder that has seen one expiry. */
const start = () => {
  let now = 70_000;
  const shedder = new CallShedder({ self: 'a', scheduler: { now: () => now }, countMetric: () => {} } as unknown as RuntimeContext);
  const callWith = (leftMs: number): QueuedCall => {
    const request = { actor: 'Show/gala', method: 'reserve', timeoutMs: TIMEOUT_MS, incarnation: 'first' } as QueuedCall['request'];
    return { request, deadline: now + leftMs, isAnswered: false, phase: 'queued', onOutcome: undefined, reply: () => {} };
  };
  const wasteClaim = (leftMs: number, claimMs: number): void => {
    const call = callWith(leftMs);
    shedder.onStart(call);
    call.phase = 'claimed';
    now += claimMs;
    shedder.onExpiry(call, now);
  };
  shedder.onExpiry(callWith(-3), now);
  return { wasteClaim, sheds: (leftMs: number): boolean => shedder.shedIfLate(callWith(leftMs), now) };
};

test('shedding begins with the second claim in a row during which a call expires', () => {
  const { wasteClaim, sheds } = start();
  wasteClaim(4, 12);
  expect(sheds(150)).toBe(false);
  wasteClaim(4, 12);
  expect([sheds(150), sheds(250)]).toEqual([true, false]);
});

test('a claim that meets a stall raises the needed time by only a tenth of the timeout', () => {
  const { wasteClaim, sheds } = start();
  for (const claimMs of [12, 12, 3000]) wasteClaim(4, claimMs);
  expect([sheds(350), sheds(450)]).toEqual([true, false]);
});

test('calls that expire in log time with most of their timeout left cause no shedding', () => {
  const { wasteClaim, sheds } = start();
  for (let attempt = 0; attempt < 5; attempt++) wasteClaim(TIMEOUT_MS - 100 * attempt, 12);
  expect(sheds(150)).toBe(false);
});
