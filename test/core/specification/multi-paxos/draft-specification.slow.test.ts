import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { draftModel, withProgress } from '../../../../packages/core/src/specification/multi-paxos/draft-model.js';
import { draftSpecification } from '../../../../packages/core/src/specification/multi-paxos/draft-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const SMALL = withProgress(draftSpecification(['small', 'small']));
const SMALL_AND_LARGE = withProgress(draftSpecification(['small', 'large']));
const LARGE = withProgress(draftSpecification(['large']));
const OUTVOTED = withProgress(draftSpecification(['small'], { isOutvoted: true }));
const FAULT_AND_BYPASS = draftModel({ faults: 1, bypasses: 1 });
const TWO_FAULTS = draftModel({ faults: 2, bypasses: 0 });
/** It has more competing writes than may outdate a batch. */
const CONTENTION = draftModel({ faults: 0, bypasses: 3 });

const DISCARDED = 'no state that a caller was shown is discarded';
const WRONG_BASE = 'writes are applied to the contents from which they were computed';
const STARVED = 'a batch is outdated a bounded number of times';

test('two batches are answered, and take effect at most once, despite a fault and a competing write', () => {
  const { dangers } = expectSafe(SMALL, FAULT_AND_BYPASS, 13_365);
  expect(dangers.map(({ what }) => what).sort()).toEqual(Object.keys(SMALL.dangers ?? {}).sort());
  expectSafe(SMALL_AND_LARGE, FAULT_AND_BYPASS, 12_149);
});

test('two batches are answered despite two faults', () => {
  expectSafe(SMALL, TWO_FAULTS, 7660);
  expectSafe(SMALL_AND_LARGE, TWO_FAULTS, 27_468);
});

test('competing writes starve neither a small batch nor a large one', () => {
  expectSafe(SMALL, CONTENTION, 12_894);
  expectSafe(LARGE, draftModel({ faults: 1, bypasses: 3 }), 1207);
});

test('a replica whose last writes of format 11 are outvoted neither makes nor applies a draft', () => {
  expectSafe(OUTVOTED, FAULT_AND_BYPASS, 494);
});

test('an executor that keeps its pending drafts loops after a lost entry', () => {
  const { forget: _, ...tries } = TWO_FAULTS.tries;
  expect(expectViolation(SMALL, { ...TWO_FAULTS, tries })).toBe(STARVED);
});

test('a leader that keeps the draft of an expired batch stalls the other batches', () => {
  const discard = { ...SMALL.actions.discard, when: { never: () => false } };
  const specification = draftSpecification(['small', 'small']);
  const stalling = withProgress({ ...specification, actions: { ...specification.actions, discard } });
  expect(expectViolation(stalling, TWO_FAULTS)).toBe('a step is enabled while a caller waits');
});

/** For each rule, a model that needs it, and the invariant that fails without it. */
const COUNTEREXAMPLES: Readonly<Record<string, readonly [typeof SMALL, typeof TWO_FAULTS, string]>> = {
  'draft: the writes of format 11 are confirmed': [OUTVOTED, TWO_FAULTS, WRONG_BASE],
  "draft: it has executed the leader's earlier entries, or has drafted them": [SMALL_AND_LARGE, CONTENTION, STARVED],
  'draft: its index is above that of its base': [SMALL, TWO_FAULTS, 'the index increases'],
  'forget: a pending draft has missed': [SMALL, TWO_FAULTS, STARVED],
  "propose: the deadline of the draft's batch has not passed": [SMALL, TWO_FAULTS, 'a batch that was reported as refused has no effect'],
  'bypass: the next slots are not reserved': [LARGE, CONTENTION, STARVED],
  'apply: the writes of format 11 are confirmed': [OUTVOTED, FAULT_AND_BYPASS, WRONG_BASE],
  'apply: its batch has not been executed': [SMALL, FAULT_AND_BYPASS, 'a batch takes effect at most once'],
  'apply: the draft was computed from this state': [SMALL, FAULT_AND_BYPASS, WRONG_BASE],
  'apply: it has all parts of the draft': [LARGE, TWO_FAULTS, 'writes are applied wholly'],
  'pass: the entry has no draft that applies or waits': [SMALL, TWO_FAULTS, STARVED],
  'barrier: it outdates all drafts, and discards their parts': [SMALL, FAULT_AND_BYPASS, WRONG_BASE],
  'reply: the replica has applied the draft': [SMALL, FAULT_AND_BYPASS, DISCARDED],
};

test.each(rulesOf(SMALL))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  const [specification, model, invariant] = COUNTEREXAMPLES[`${action}: ${rule}`] ?? expect.unreachable('the rule has no counterexample');
  expect(expectViolation(without(specification, action, rule), model)).toBe(invariant);
});
