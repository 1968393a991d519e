import type { Operation } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { leaseKept } from '../simulator/src/explore/lease-kept.js';

const given = (id: string, invokedAt: number, answeredAt: number, lease = 1000): Operation => ({
  ...{ id, client: id, node: 'a', op: 'acquire', key: 'x', arg: { lease } },
  ...{ invokedAt, answeredAt, outcome: 'done', result: { is: 'granted', token: 1 } },
});

const judged = (...operations: readonly Operation[]): readonly string[] => {
  const violations: string[] = [];
  const observer = leaseKept.watch((violation) => violations.push(violation));
  for (const operation of operations) observer.answered?.(operation);
  return violations;
};

test('two callers have the same lock only one after the other', () => {
  expect(judged(given('one', 0, 10), given('other', 500, 600))).toEqual(['other was given x at 600 ms, which one was given until 800 ms']);
  expect(judged(given('one', 0, 10), given('other', 500, 810))).toEqual([]);
});

test('whoever is told too late that he had it has had nothing', () => {
  expect(judged(given('one', 0, 900), given('other', 850, 950))).toEqual([]);
});

test('a renewal extends the hold of its own token, and of no other', () => {
  const renewed = (token: number): Operation => ({
    ...given('again', 500, 510),
    op: 'renew',
    arg: { lease: 1000, token },
    result: { is: 'renewed' },
  });
  expect(judged(given('one', 0, 10), renewed(1))).toEqual([]);
  expect(judged(given('one', 0, 10), renewed(1), given('other', 900, 910))).toHaveLength(1);
  expect(judged(given('one', 0, 10), renewed(2))).toHaveLength(1);
});
