import { silentLogger } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { DivergenceDetector } from '../../../../../packages/core/src/consensus/multi-paxos/features/divergence/divergence-detector.js';
import type { Contradicted } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { addressOf } from '../../synod.js';

/** ms of the quickest of some hundreds of reports, after so many slots. */
const reporting = (slots: number): number => {
  const answers = new DivergenceDetector({ gauges: {} } as ActorContext, new Effects(() => {}), { learners: ['a', 'b', 'c'] });
  const report = (first: number, count: number): void =>
    answers.onDigests('a', { first, digests: new Array<number>(count).fill(7), state: '' });
  for (let first = 0; first < slots; first += 1000) report(first, 1000);
  const times = Array.from({ length: 20 }, (_, round) => {
    const begun = performance.now();
    for (let i = 0; i < 100; i++) report(slots + 100 * round + i, 1);
    return performance.now() - begun;
  });
  return Math.min(...times);
};

test('a report takes no longer because much was reported before', () => {
  reporting(8000);
  expect(reporting(8000) / reporting(0)).toBeLessThan(20);
});

/** What the learner of node `self` is told, as `a`, `b` and `c` report. */
const comparing = (self: string) => {
  const told: Contradicted[] = [];
  const clock = { now: 0 };
  const context = {
    self: addressOf(self, 'leader'),
    gauges: {} as { alone?: unknown },
    now: () => clock.now,
    logger: silentLogger,
    address: (role: string) => addressOf(self, role),
  };
  const effects = new Effects((effect) => void (effect.effect === 'send' && told.push(effect.message as Contradicted)));
  const answers = new DivergenceDetector(context as unknown as ActorContext, effects, { learners: ['a', 'b', 'c'] });
  /** Each answers one slot, and holds a state after it. */
  const report = (slot: number, ...done: readonly (readonly [answer: number, state: string])[]): void => {
    for (const [i, [answer, state]] of done.entries()) answers.onDigests('abc'[i] as string, { first: slot, digests: [answer], state });
  };
  return { told, clock, answers, report, gauges: context.gauges };
};

test.each([
  ['most gave another answer, and states have no digest', [1, ''], 'answered otherwise'],
  ['most hold another state, though the answer is the same', [2, 'other'], 'hold another state'],
  ['only its answer differs, as digests say', [1, 'same'], 'hold the same'],
] as const)('a learner is told if %s', (_, ofC, most) => {
  const { told, report } = comparing('c');
  const others = [2, ofC[1] === '' ? '' : 'same'] as const;
  report(0, others, others, ofC);
  expect(told).toMatchObject([{ kind: 'contradicted', from: 0, to: 0, most }]);
});

test('a learner with the answer of few and the state of most is not told that it is alone', () => {
  const { told, report } = comparing('c');
  report(0, [2, 'same'], [2, ''], [1, 'same']);
  expect(told).toEqual([]);
});

test.each(['xabc', 'abxc'])('the digests of a node that is not a member raise no alarm and hide none, in the order %s', (order) => {
  const { answers, told, report } = comparing('c');
  for (const node of order) answers.onDigests(node, { first: 0, digests: [node === 'x' ? 1 : 2], state: node === 'x' ? '' : 's' });
  expect(told).toEqual([]);
  report(1, [2, ''], [2, ''], [1, '']);
  expect(told).toMatchObject([{ from: 1, most: 'answered otherwise' }]);
});

test('a node counts as alone no longer once it is known to hold the same, or says that it goes on', () => {
  const { answers, gauges } = comparing('a');
  answers.onDigests('a', { first: 0, digests: [2], state: 's' });
  answers.onDigests('c', { first: 0, digests: [1], state: '' });
  expect(gauges.alone).toEqual({ c: 'slot 0' });
  answers.onLearnerContinues('c');
  expect(gauges.alone).toBeUndefined();
  const other = comparing('a');
  other.answers.onDigests('a', { first: 0, digests: [2], state: '' });
  other.answers.onDigests('c', { first: 0, digests: [1, 1], state: 's' });
  expect(other.gauges.alone).toEqual({ c: 'slot 0' });
  other.answers.onDigests('a', { first: 1, digests: [2], state: 's' });
  expect(other.gauges.alone).toBeUndefined();
});

test('answers that differ each time are looked into once in ten minutes, and states each time', () => {
  const { told, report, clock } = comparing('c');
  for (let slot = 0; slot < 5; slot++) report(slot, [1, ''], [2, ''], [3, '']);
  expect(told).toMatchObject([{ from: 0, most: 'differ' }]);
  report(5, [1, 's'], [2, 's'], [3, 't']);
  expect(told).toMatchObject([{ from: 0 }, { to: 5, most: 'hold another state' }]);
  clock.now = 600_000;
  report(6, [1, ''], [2, ''], [3, '']);
  expect(told.at(-1)).toMatchObject({ most: 'differ' });
  expect(told).toHaveLength(3);
});
