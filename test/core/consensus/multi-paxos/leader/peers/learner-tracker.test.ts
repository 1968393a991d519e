import { type Topology, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { LearnerTracker } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/learner-tracker.js';
import { PeerTable } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peers/peer-table.js';
import type { LearnerState, ProgressReport } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { FOUNDER_GENERATION } from '../../../../../../packages/core/src/replication/log/membership.js';
import { membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';
import { learnerStateOf } from '../leader-bench.js';

const WITHOUT_LEARNER = topology({ a: ['leader', 'acceptor'], b: ['*'], c: ['*'] });

const trackerOf = (placed?: Topology) => {
  const t = new RoleBench('leader');
  const tracker = new LearnerTracker(t.context, t.effects, membershipViewOf(placed), new PeerTable());
  const report = (node: string, applied: number, fields: Partial<ProgressReport> = {}): void =>
    tracker.onProgressReport(node, { kind: 'synod:progressReport', applied, snapshot: 0, ...fields }, 20, false);
  return { t, tracker, report };
};

test('phase 1 starts at the local learner, or else at the slowest learner, or during a repair at the furthest other one', () => {
  const executed = (placed: Topology | undefined, own: Partial<LearnerState>): number => {
    const { tracker, report } = trackerOf(placed);
    tracker.onLocalState(learnerStateOf(own));
    for (const [node, applied] of [
      ['a', 30],
      ['b', 4],
      ['c', 7],
    ] as const)
      report(node, applied);
    return tracker.executed;
  };
  expect([executed(undefined, { next: 10 }), executed(WITHOUT_LEARNER, { next: 10 })]).toEqual([10, 4]);
  expect([10, 5].map((next) => executed(undefined, { next, isRepairing: true }))).toEqual([7, 5]);
});

test('only a local learner is asked for its state', () => {
  const sent = [undefined, WITHOUT_LEARNER].map((placed) => {
    const { t, tracker } = trackerOf(placed);
    return [tracker.requestLocalState(), t.take().map(({ kind }) => kind)];
  });
  expect(sent).toEqual([
    [true, ['synod:learnerStateRequest']],
    [false, []],
  ]);
});

test('the format is the highest that any learner has reported', () => {
  const { tracker, report } = trackerOf();
  report('b', 1, { format: 6 });
  report('c', 1, { format: 5 });
  tracker.onLocalState(learnerStateOf({ format: 4 }));
  expect([tracker.format, tracker.localState.format]).toEqual([6, 6]);
  tracker.onLocalState(learnerStateOf({ format: 7 }));
  expect(tracker.format).toBe(7);
});

test('a report counts only for the generation that sent it', () => {
  const { tracker, report } = trackerOf();
  report('b', 15, { by: 'new' });
  report('c', 12);
  const behind = (node: string, data: string): number => tracker.lagOf({ node, data });
  expect([behind('b', 'new'), behind('b', FOUNDER_GENERATION), behind('c', 'any')]).toEqual([5, 5, 8]);
  expect([behind('b', 'old'), behind('a', FOUNDER_GENERATION)]).toEqual([Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY]);
  for (const node of 'bc') tracker.onGenerationChange(node);
  expect([...tracker.progress.keys()]).toEqual(['b']);
});

test('a learner is catching up while it is behind and executes slots, or has received a fragment within two timeouts', () => {
  const { t, tracker } = trackerOf();
  const isCatchingUp = (now: number, next: number, fetched: number, behind = 1): boolean => {
    t.now = now;
    tracker.onLocalState(learnerStateOf({ next, fetched, behind }));
    return tracker.isCatchingUp(100);
  };
  expect([isCatchingUp(0, 1, 0), isCatchingUp(0, 1, 0), isCatchingUp(0, 2, 0, 0)]).toEqual([true, false, false]);
  expect([isCatchingUp(50, 2, 1), isCatchingUp(249, 2, 1), isCatchingUp(250, 2, 1)]).toEqual([true, true, false]);
});

describe('a leader that started at slot 10 and has chosen 20', () => {
  /** Returns a function that reports the progress of b and c at a time, and returns whether the learners are stalled. */
  const stalledAt = (placed: Topology | undefined, own: Partial<LearnerState> = {}) => {
    const { t, tracker, report } = trackerOf(placed);
    tracker.onLocalState(learnerStateOf(own));
    return (now: number, ...applied: number[]): boolean => {
      t.now = now;
      for (const [i, slots] of applied.entries()) report('bc'.charAt(i), slots);
      return tracker.stallReason({ first: 10, since: 1000, commit: 20 }) !== undefined;
    };
  };

  test('is stalled if every fresh report is below its first slot', () => {
    const at = stalledAt(WITHOUT_LEARNER);
    expect([at(3000), at(3000, 9, 9), at(3001, 9, 10), at(3001, 9, 9)]).toEqual([false, false, false, true]);
    expect([at(8000), at(8001)]).toEqual([true, false]);
  });

  test('is stalled if the furthest learner makes no progress for 8 s of its leadership', () => {
    const at = stalledAt(WITHOUT_LEARNER);
    expect([at(0, 12, 11), at(9000, 12, 11), at(9001, 12, 11)]).toEqual([false, false, true]);
    expect([at(9002, 13, 11), at(17_002, 13, 11), at(17_003, 13, 11)]).toEqual([false, false, true]);
    expect([at(17_004, 20, 11), at(30_000, 20, 11), at(40_000), at(50_000)]).toEqual([false, false, false, false]);
  });

  test('is never stalled with a local learner, unless that is being repaired', () => {
    expect([stalledAt(undefined)(3001, 9, 9), stalledAt(undefined, { isRepairing: true })(3001, 9, 9)]).toEqual([false, true]);
  });
});
