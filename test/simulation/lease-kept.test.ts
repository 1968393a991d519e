import type { Operation } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { leaseKept } from '../simulator/src/explore/lease-kept.js';

const given = (id: string, invokedAt: number, answeredAt: number, lease = 1000): Operation => ({
  ...{ id, client: id, node: 'a', op: 'acquire', key: 'x', arg: { lease } },
  ...{ invokedAt, answeredAt, outcome: 'done', result: { is: 'granted', token: 1 } },
});

const violationsOf = (...operations: readonly Operation[]): readonly string[] => {
  const violations: string[] = [];
  const observer = leaseKept.watch((violation) => violations.push(violation));
  for (const operation of operations) observer.answered?.(operation);
  return violations;
};

test('two callers must not hold the same lock at the same time', () => {
  expect(violationsOf(given('one', 0, 10), given('other', 500, 600))).toEqual([
    'other was given x at 600 ms, which one was given until 800 ms',
  ]);
  expect(violationsOf(given('one', 0, 10), given('other', 500, 810))).toEqual([]);
});

test('a grant that arrives after its expiry does not count as holding the lock', () => {
  expect(violationsOf(given('one', 0, 900), given('other', 850, 950))).toEqual([]);
});

test('a renewal extends only the lease with its own token', () => {
  const renewed = (token: number): Operation => ({
    ...given('again', 500, 510),
    op: 'renew',
    arg: { lease: 1000, token },
    result: { is: 'renewed' },
  });
  expect(violationsOf(given('one', 0, 10), renewed(1))).toEqual([]);
  expect(violationsOf(given('one', 0, 10), renewed(1), given('other', 900, 910))).toHaveLength(1);
  expect(violationsOf(given('one', 0, 10), renewed(2))).toHaveLength(1);
});
