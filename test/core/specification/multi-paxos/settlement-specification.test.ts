import { type BoundedModel, explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import {
  type State,
  type Steps,
  settlementSpecification,
} from '../../../../packages/core/src/specification/multi-paxos/settlement-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const DIRECTORIES = ['listed', 'other'] as const;

const modelOf = (names: readonly string[]): BoundedModel<State, Steps> => {
  const each = names.map((at) => ({ at }));
  const choices = names.reduce<Steps['settle']['by'][]>(
    (all, at) => all.flatMap((by) => [by, ...DIRECTORIES.map((directory) => ({ ...by, [at]: directory }))]),
    [{}],
  );
  return {
    tries: {
      report: () => names.flatMap((at) => DIRECTORIES.map((directory) => ({ at, directory }))),
      requestReplacement: () => each,
      fail: () => each,
      settle: () => choices.map((by) => ({ by })),
    },
  };
};

const two = ['b', 'c'];
const specification = settlementSpecification(two, 2);

test.each([
  ['two replicas beside a witness', two, 240],
  ['three replicas', ['a', 'b', 'c'], 3072],
])('a settled era keeps the slots below its floor (model: %s)', (_, names, states) => {
  expectSafe(settlementSpecification(names, 2), modelOf(names), states);
});

test.each(rulesOf(specification))('removing the rule "%s: %s" violates the invariant', (action, rule) => {
  expectViolation(without(specification, action, rule), modelOf(two));
});

test('an era can be settled although a listed directory never reports a snapshot', () => {
  const isStuck = ({ isSettled, voters }: State): boolean => !isSettled || voters.c?.reported.listed === true;
  expect(explore({ ...specification, invariants: { isStuck } }, modelOf(two)).violation?.what).toBe('isStuck');
});
