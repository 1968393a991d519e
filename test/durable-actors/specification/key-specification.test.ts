import { type BoundedModel, explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { CALLS, keySpecification, type State, type Steps } from './key-specification.js';

const BOOLEANS = [true, false];

const model: BoundedModel<State, Steps> = {
  tries: {
    reserveKey: () => CALLS.flatMap((call) => BOOLEANS.map((isNewId) => ({ call, isNewId }))),
    commitKeyed: ({ running }) => CALLS.filter((call) => running[call] !== 0).map((call) => ({ call })),
    commitUnreserved: () => CALLS.flatMap((call) => BOOLEANS.map((isRefused) => ({ call, isRefused }))),
    answerKeyed: ({ hasOutcome, answered }) =>
      CALLS.filter((call) => hasOutcome && !answered[call]).flatMap((call) =>
        BOOLEANS.flatMap((isRecorded) => BOOLEANS.map((isOutlived) => ({ call, isRecorded, isOutlived }))),
      ),
    expireKey: ({ hasOutcome }) => (hasOutcome ? [{}] : []),
  },
};

test('every interleaving of three calls with one key and its expiry keeps the invariants', () => {
  const { violation, exhaustive, states } = explore(keySpecification, model);
  expect({ violation, exhaustive }).toEqual({ violation: undefined, exhaustive: true });
  expect(states).toBeGreaterThan(100);
});

test.each(rulesOf(keySpecification))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(keySpecification, action, rule), model).violation).toBeDefined();
});
