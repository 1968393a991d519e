import { appendOnlyList, type ListInvocation, type Operation, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { checkLinearizability } from '../../../packages/core/src/simulation/linearizability/check.js';
import type { HistoryOperation } from '../../../packages/core/src/simulation/linearizability/history-format.js';
import { historyOf } from '../../../packages/core/src/simulation/operations-to-history.js';
import { faultsOf, networkOf, subjectOf } from '../../simulator/src/campaign.js';
import { FAULT_KINDS } from '../../simulator/src/options.js';

const check = (operations: readonly Operation[], steps?: number) =>
  checkLinearizability(
    historyOf(operations) as HistoryOperation<ListInvocation, number>[],
    appendOnlyList(),
    steps === undefined ? {} : { steps },
  ).outcome;

/** A history checked by the invariant `Linearizable`, which needs no search because it observes the order at the replicas. */
const { operations } = simulate({
  ...subjectOf('multi-paxos', 3),
  seed: 3,
  duration: 8000,
  faults: faultsOf(FAULT_KINDS),
  network: networkOf(FAULT_KINDS),
});

test('the search over the client history accepts a history that is linearizable in the order of the replicas', () => {
  expect(operations.filter(({ outcome }) => outcome === 'unknown').length).toBeGreaterThan(5);
  expect(check(operations)).toBe('linearizable');
});

test('a refused operation is omitted from the history, and an unanswered one has an unknown outcome', () => {
  const asked = { client: 'a', node: 'n', op: 'append', invokedAt: 1 } as const;
  const ended = (id: string, outcome: Operation['outcome'], result?: number): Operation => ({
    ...asked,
    id,
    outcome,
    ...(outcome !== 'pending' && { answeredAt: 2 }),
    ...(result !== undefined && { result }),
  });
  const seen = [ended('1', 'done', 0), ended('2', 'refused'), ended('3', 'unknown'), ended('4', 'pending')];
  const unknown = { client: 'a', op: 'append', call: 1, ret: null };
  expect(historyOf(seen)).toEqual([{ client: 'a', op: 'append', result: 0, call: 1, ret: 2 }, unknown, unknown]);
});

test('two appends at one position are a violation, and a search that exceeds its budget is undecided', () => {
  const done = operations.filter(({ op, outcome }) => op === 'append' && outcome === 'done');
  const twice = [...operations, { ...done.at(-1)!, id: 'twice' }];
  expect(check(twice)).toBe('not linearizable');
  expect(check(operations, 10)).toBe('undecided');
});
