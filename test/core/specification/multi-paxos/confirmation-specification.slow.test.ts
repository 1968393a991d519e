import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { confirmationModel } from '../../../../packages/core/src/specification/multi-paxos/confirmation-model.js';
import { confirmationSpecification } from '../../../../packages/core/src/specification/multi-paxos/confirmation-specification.js';
import { isDeep } from '../../../support/tier.js';
import { expectSafe, expectViolation } from '../assertions.js';

const THREE = confirmationSpecification(3);
const BESIDE_WITNESS = confirmationSpecification(2, 1);
const TIE = confirmationModel({ slots: 1, rounds: 1, replays: 1 });
const TWO_SLOTS = confirmationModel({ slots: 2, rounds: 0, replays: 1 });

test('three replicas keep every shown state through a tie and a restart with another program', () => {
  const { dangers } = expectSafe(THREE, TIE, 13_893);
  expect(dangers.map(({ what }) => what).sort()).toEqual(Object.keys(THREE.dangers ?? {}).sort());
});

test('three replicas keep every shown state while they copy states that are only partly confirmed', () => {
  expectSafe(THREE, TWO_SLOTS, 27_486);
});

test('two replicas and a witness keep every shown state', () => {
  expectSafe(BESIDE_WITNESS, TWO_SLOTS, 7590);
  expectSafe(BESIDE_WITNESS, confirmationModel({ slots: 1, rounds: 1, replays: 2 }), 6899);
});

test('three replicas and two witnesses keep every shown state', () => {
  expectSafe(confirmationSpecification(3, 2), confirmationModel({ slots: 1, rounds: 0, replays: 1 }), 1153);
});

test.runIf(isDeep)('three replicas keep every shown state through two ties', () => {
  expectSafe(THREE, confirmationModel({ slots: 1, rounds: 2, replays: 0 }), 119_110);
});

test.each(rulesOf(THREE))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  const [specification, model] = action === 'witness' || action === 'adopt' ? [BESIDE_WITNESS, TWO_SLOTS] : [THREE, TIE];
  expectViolation(without(specification, action, rule), model);
});
