import { silentLogger } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { DivergenceDetector } from '../../../../../packages/core/src/consensus/multi-paxos/leader/divergence-detector.js';
import type { DigestMismatch } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { addressOf } from '../../fixtures.js';

/** Returns a detector on node `self` that receives the digests of a, b and c, and records the messages to its learner. */
const comparing = (self: string) => {
  const notified: DigestMismatch[] = [];
  const clock = { now: 0 };
  const context = {
    self: addressOf(self, 'leader'),
    gauges: {} as { alone?: unknown },
    now: () => clock.now,
    logger: silentLogger,
    address: (role: string) => addressOf(self, role),
  };
  const effects = new Effects((effect) => void (effect.effect === 'send' && notified.push(effect.message as DigestMismatch)));
  const answers = new DivergenceDetector(context as unknown as ActorContext, effects, { learners: ['a', 'b', 'c'] });
  /** Reports a result digest and a state digest for one slot from each of a, b and c. */
  const report = (slot: number, ...done: readonly (readonly [answer: number, state: string])[]): void => {
    for (const [i, [answer, state]] of done.entries()) answers.onDigests('abc'[i] as string, { first: slot, digests: [answer], state });
  };
  return { notified, clock, answers, report, gauges: context.gauges };
};

test.each([
  ['a majority returned another result, and states have no digest', [1, ''], 'results outvoted'],
  ['a majority has another state, although the result is the same', [2, 'other'], 'state outvoted'],
  ['only its result differs, and the state digests match', [1, 'same'], 'only results differ'],
] as const)('a learner is notified if %s', (_, ofC, finding) => {
  const { notified, report } = comparing('c');
  const others = [2, ofC[1] === '' ? '' : 'same'] as const;
  report(0, others, others, ofC);
  expect(notified).toMatchObject([{ kind: 'synod:digestMismatch', from: 0, to: 0, finding }]);
});

test("a learner with a minority result but the majority's state is not notified", () => {
  const { notified, report } = comparing('c');
  report(0, [2, 'same'], [2, ''], [1, 'same']);
  expect(notified).toEqual([]);
});

test('the digests of a copy complete no majority, also if an earlier report of its node arrives late', () => {
  const { answers, notified } = comparing('c');
  const ofCopy = { first: 5, digests: [2], state: 'other' };
  answers.onProgressReport({ kind: 'synod:progressReport', applied: 6, snapshot: 0, ofCopy }, addressOf('b', 'learner'));
  answers.onDigests('b', { first: 0, digests: [], state: 'initial' });
  answers.onDigests('a', ofCopy);
  answers.onDigests('c', { first: 5, digests: [1], state: 'own' });
  expect(notified).toMatchObject([{ finding: 'no majority', copies: ['b'] }]);
});

test.each(['xabc', 'abxc'])('the digests of a node that is not a member raise no alarm and hide none, in the order %s', (order) => {
  const { answers, notified, report } = comparing('c');
  for (const node of order) answers.onDigests(node, { first: 0, digests: [node === 'x' ? 1 : 2], state: node === 'x' ? '' : 's' });
  expect(notified).toEqual([]);
  report(1, [2, ''], [2, ''], [1, '']);
  expect(notified).toMatchObject([{ from: 1, finding: 'results outvoted' }]);
});

test('a node no longer counts as diverged once its state matches, or once it reports that it continues', () => {
  const { answers, gauges } = comparing('a');
  answers.onDigests('a', { first: 0, digests: [2], state: 's' });
  answers.onDigests('c', { first: 0, digests: [1], state: '' });
  expect(gauges.alone).toEqual({ c: 'slot 0' });
  answers.onSuspectedLearnerResumed({ kind: 'synod:suspectedLearnerResumed' }, { group: 'g', role: 'learner', node: 'c' });
  expect(gauges.alone).toBeUndefined();
  const other = comparing('a');
  other.answers.onDigests('a', { first: 0, digests: [2], state: '' });
  other.answers.onDigests('c', { first: 0, digests: [1, 1], state: 's' });
  expect(other.gauges.alone).toEqual({ c: 'slot 0' });
  other.answers.onDigests('a', { first: 1, digests: [2], state: 's' });
  expect(other.gauges.alone).toBeUndefined();
});

test('results that always differ are investigated once in ten minutes, and differing states every time', () => {
  const { notified, report, clock } = comparing('c');
  for (let slot = 0; slot < 5; slot++) report(slot, [1, ''], [2, ''], [3, '']);
  expect(notified).toMatchObject([{ from: 0, finding: 'no majority' }]);
  report(5, [1, 's'], [2, 's'], [3, 't']);
  expect(notified).toMatchObject([{ from: 0 }, { to: 5, finding: 'state outvoted' }]);
  clock.now = 600_000;
  report(6, [1, ''], [2, ''], [3, '']);
  expect(notified.at(-1)).toMatchObject({ finding: 'no majority' });
  expect(notified).toHaveLength(3);
});
