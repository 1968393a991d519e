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

/** A lock that one may hold at a time. */
const lock: Specification<Lock, Steps> = {
  name: 'lock',
  begin: () => ({ holder: undefined, inside: { a: false, b: false } }),
  actions: {
    take: {
      when: { 'nobody holds it': ({ holder }) => holder === undefined },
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
const world: BoundedModel<Lock, Steps> = { tries: { take: each, release: each } };

test('an exploration reaches every state, and a shortest way to each danger', () => {
  expect(explore(lock, world)).toEqual({
    states: 3,
    exhaustive: true,
    dangers: [{ what: 'b is inside', steps: [{ action: 'take', step: { at: 'b' } }] }],
  });
});

test('without a rule that is needed, it finds a shortest way to what must not be', () => {
  const { violation, exhaustive } = explore(without(lock, 'take', 'nobody holds it'), world);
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
    ['take', 'nobody holds it'],
    ['release', 'it holds it'],
  ]);
});

test('states that differ in names alone count once, and the steps that are told are still those of one history', () => {
  const alike: BoundedModel<Lock, Steps> = {
    ...world,
    representative: (state) => (state.holder === 'b' ? { holder: 'a', inside: { a: true, b: state.inside.a === true } } : state),
  };
  const { violation } = explore(without(lock, 'take', 'nobody holds it'), alike);
  expect(new Set(violation?.steps.map(({ step }) => step.at))).toEqual(new Set(['a', 'b']));
});

test('an exploration ends at its bounds, and says that it is not exhaustive', () => {
  expect(explore(lock, world, { states: 2 }).exhaustive).toBe(false);
});

test('histories at random find it too, and the same numbers make the same history', () => {
  const walk = () => {
    const random = new SeededRandom(1);
    return randomWalk(without(lock, 'take', 'nobody holds it'), world, (bound) => random.below(bound), { states: 1000 });
  };
  expect(walk().violation?.what).toBe('one at a time');
  expect(walk()).toEqual(walk());
});

test('a follower tells the first step that is not allowed, with the rule that it breaks', () => {
  const follower = new TraceValidator(lock);
  expect(follower.take('take', { at: 'a' })).toBeUndefined();
  expect(follower.take('take', { at: 'b' })).toBe('the rule "nobody holds it" of lock is broken: take at=b');
});
