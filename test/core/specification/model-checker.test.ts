import { SeededRandom } from '@synod/core/simulation';
import { type BoundedModel, explore, randomWalk, rulesOf, type Specification, TraceValidator, without } from '@synod/core/specification';
import { expect, test } from 'vitest';

interface Lock {
  holder: string | undefined;
  readonly inside: Record<string, boolean>;
}

interface Steps {
  readonly take: { readonly at: string };
  readonly release: { readonly at: string };
}

/** A mutex. */
const lock: Specification<Lock, Steps> = {
  name: 'lock',
  begin: () => ({ holder: undefined, inside: { a: false, b: false } }),
  actions: {
    take: {
      when: { 'it is free': ({ holder }) => holder === undefined },
      does: (state, { at }) => {
        state.holder = at;
        state.inside[at] = true;
      },
    },
    release: {
      when: { 'it holds it': ({ holder }, { at }) => holder === at },
      does: (state, { at }) => {
        state.holder = undefined;
        state.inside[at] = false;
      },
    },
  },
  invariants: { 'one at a time': ({ inside }) => Object.values(inside).filter(Boolean).length <= 1 },
  dangers: { 'b is inside': ({ inside }) => inside.b === true },
};

const each = () => ['a', 'b'].map((at) => ({ at }));
const model: BoundedModel<Lock, Steps> = { tries: { take: each, release: each } };

test('explore() visits every state, and finds a shortest path to each danger', () => {
  expect(explore(lock, model)).toEqual({
    states: 3,
    exhaustive: true,
    dangers: [{ what: 'b is inside', steps: [{ action: 'take', step: { at: 'b' } }] }],
  });
});

test('explore() finds a shortest counterexample if a necessary rule is removed', () => {
  const { violation, exhaustive } = explore(without(lock, 'take', 'it is free'), model);
  expect(exhaustive).toBe(false);
  expect(violation).toEqual({
    what: 'one at a time',
    steps: [
      { action: 'take', step: { at: 'a' } },
      { action: 'take', step: { at: 'b' } },
    ],
  });
  expect(() => without(lock, 'take', 'no such rule')).toThrow('lock: take has no rule "no such rule"');
  expect(rulesOf(lock)).toEqual([
    ['take', 'it is free'],
    ['release', 'it holds it'],
  ]);
});

test('symmetric states count once, and a counterexample still uses the names consistently', () => {
  const symmetric: BoundedModel<Lock, Steps> = {
    ...model,
    representative: (state) => (state.holder === 'b' ? { holder: 'a', inside: { a: true, b: state.inside.a === true } } : state),
  };
  expect(explore(lock, symmetric).states).toBe(2);
  const { violation } = explore(without(lock, 'take', 'it is free'), symmetric);
  expect(new Set(violation?.steps.map(({ step }) => step.at))).toEqual(new Set(['a', 'b']));
});

test('explore() stops at its bounds, and reports that it was not exhaustive', () => {
  expect(explore(lock, model, { states: 2 }).exhaustive).toBe(false);
  let nowMs = 0;
  expect(explore(lock, model, { time: 1, now: () => (nowMs += 2) }).exhaustive).toBe(false);
});

test('randomWalk() finds a violation, and repeats its walk for the same seed', () => {
  const walk = () => {
    const random = new SeededRandom(1);
    return randomWalk(without(lock, 'take', 'it is free'), model, (bound) => random.below(bound), { states: 1000 });
  };
  expect(walk().violation?.what).toBe('one at a time');
  expect(walk()).toEqual(walk());
});

test('TraceValidator reports a forbidden step with the rule that it breaks', () => {
  const validator = new TraceValidator(lock);
  expect(validator.take('take', { at: 'a' })).toBeUndefined();
  expect(validator.take('take', { at: 'b' })).toBe('the rule "it is free" of lock is broken: take at=b');
});
