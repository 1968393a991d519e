import { expect, test } from 'vitest';
import { AdmissionControl } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/admission/admission-control.js';
import { batchRequest, Phase2Bench } from '../phase-2-bench.js';

type Dependencies = ConstructorParameters<typeof AdmissionControl>;

const BUDGET_MS = 100;

/** Returns a function that passes a batch of one session through the queue of an idle leader, where it waits for `queuedMs`. */
const admitter = () => {
  const leader = new Phase2Bench('a');
  let deadline = 0;
  const admission = new AdmissionControl(
    leader.context,
    { commit: 5, isOpen: () => false },
    {} as Dependencies[2],
    { timeLeftMs: () => deadline - leader.now, sendClockTo: () => {} } as unknown as Dependencies[3],
    { workMs: () => 0, executedBelow: () => 0, onProposed: () => {} } as unknown as Dependencies[4],
  );
  return (seq: number, queuedMs = 10) => {
    const queued = { request: { ...batchRequest(seq), floor: 3 }, arrivedAt: leader.now };
    deadline = leader.now + BUDGET_MS;
    leader.now += queuedMs;
    const decision = admission.decide(queued, leader.now);
    if (decision === 'propose') admission.onProposed(queued, 5, leader.now);
    return decision;
  };
};

test('a leader does not propose a copy of a dropped batch after a later batch of its session', () => {
  const admit = admitter();
  expect([admit(3, 2 * BUDGET_MS), admit(4), admit(3)]).toEqual(['drop', 'propose', 'drop']);
});

test('a leader proposes copies of dropped batches that arrive in their order', () => {
  const admit = admitter();
  expect([admit(3, 2 * BUDGET_MS), admit(4, 2 * BUDGET_MS), admit(3), admit(4)]).toEqual(['drop', 'drop', 'propose', 'propose']);
});
