import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { confirmationModel } from '../../../../packages/core/src/specification/multi-paxos/confirmation-model.js';
import { confirmationSpecification } from '../../../../packages/core/src/specification/multi-paxos/confirmation-specification.js';
import { isDeep } from '../../../support/tier.js';
import { expectSafe, expectViolation } from '../assertions.js';

const THREE = confirmationSpecification(3);
const BESIDE_WITNESS = confirmationSpecification(2, 1);
/** Two voters replace a single one, one of three is replaced, and one replaces another. */
const MOVING = confirmationSpecification(3, 0, { leaving: 1, joining: 2 });
const REPLACING = confirmationSpecification(4, 0, { leaving: 1, joining: 1 });
const SWAPPING = confirmationSpecification(2, 0, { leaving: 1, joining: 1 });
const TWO_SLOTS_AND_TIE = confirmationModel({ slots: 2, rounds: 1, replays: 0 });
const ONE_SLOT = confirmationModel({ slots: 1, rounds: 0, replays: 0 });
const TIE_WITHOUT_REPLAY = confirmationModel({ slots: 1, rounds: 1, replays: 0 });
const TIE = confirmationModel({ slots: 1, rounds: 1, replays: 1 });
const TWO_SLOTS = confirmationModel({ slots: 2, rounds: 0, replays: 1 });

test('three replicas keep every shown state through a tie and a restart with another program', () => {
  const { dangers } = expectSafe(THREE, TIE, 15_861);
  expect(dangers.map(({ what }) => what).sort()).toEqual(Object.keys(THREE.dangers ?? {}).sort());
});

test('three replicas keep every shown state while they copy states that are only partly confirmed', () => {
  expectSafe(THREE, TWO_SLOTS, 27_486);
});

test('two replicas and a witness keep every shown state', () => {
  expectSafe(BESIDE_WITNESS, TWO_SLOTS, 7590);
  expectSafe(BESIDE_WITNESS, confirmationModel({ slots: 1, rounds: 1, replays: 2 }), 7243);
});

test('three replicas and two witnesses keep every shown state', () => {
  expectSafe(confirmationSpecification(3, 2), confirmationModel({ slots: 1, rounds: 0, replays: 1 }), 1153);
});

test('a change of members keeps every shown state', () => {
  expectSafe(REPLACING, ONE_SLOT, 2802);
});

test('a change of members keeps every shown state through a tie', () => {
  expectSafe(MOVING, TIE_WITHOUT_REPLAY, 24_352);
});

test('a new voter keeps every shown state after a tie of the old one', () => {
  expectSafe(SWAPPING, TWO_SLOTS_AND_TIE, 50_768);
});

test('a replica that adds another and a witness keeps every shown state before and after the change', () => {
  expectSafe(confirmationSpecification(2, 1, { leaving: 0, joining: 2 }), TWO_SLOTS, 27_495);
});

test.runIf(isDeep)('three replicas keep every shown state through two ties', () => {
  expectSafe(THREE, confirmationModel({ slots: 1, rounds: 2, replays: 0 }), 139_966);
});

test.each(rulesOf(THREE))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  const violates = (specification: typeof THREE, model: typeof TIE) => expectViolation(without(specification, action, rule), model);
  if (action === 'settle' || rule.includes('includes the change')) violates(MOVING, TIE_WITHOUT_REPLAY);
  else if (rule.includes('round that confirmed')) violates(SWAPPING, TWO_SLOTS_AND_TIE);
  else if (rule.includes('settled change')) violates(REPLACING, ONE_SLOT);
  else if (action === 'witness' || action === 'adopt') violates(BESIDE_WITNESS, TWO_SLOTS);
  else violates(THREE, TIE);
});
