import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { type LogTimeWorld, logTimeWorld } from '../../../../packages/core/src/specification/multi-paxos/log-time-model.js';
import { logTimeSpecification } from '../../../../packages/core/src/specification/multi-paxos/log-time-specification.js';
import { expectSafe } from '../assertions.js';

const SKEW = 2;
const world = (skewOfC: number, fault?: LogTimeWorld['fault']): LogTimeWorld => ({
  ...{ clocks: { a: 0, b: 0, c: skewOfC }, quorum: 2, tick: 2, most: 1, fault },
});

const jumpsBack = world(0, { at: 'c', is: 'jumps', by: -SKEW });
const pauses = world(0, { at: 'c', is: 'stands still', by: SKEW });

const lateAmongFive: LogTimeWorld = { clocks: { a: 0, b: 0, c: 0, d: 0, e: 0 }, quorum: 3, tick: 2, most: 1, late: true, crashing: [] };

const slightlyLateAmongFive = { ...lateAmongFive, tolerance: SKEW };

const late = { ...world(0), late: true };
const suspends = { ...late, suspends: true };
const lateAndUnchosen: LogTimeWorld = { ...late, tolerance: SKEW, unchosen: true, crashing: [] };

test.each<[string, LogTimeWorld, number]>([
  ['correct clocks', world(0), 49],
  ['a clock that jumps back', jumpsBack, 6438],
  ['a clock that jumps ahead', world(0, { at: 'c', is: 'jumps', by: SKEW }), 329],
  ['a clock that is ahead', world(SKEW), 91],
  ['a clock that is behind', world(-SKEW), 91],
  ['a delayed entry and suspends', suspends, 49],
  ['a clock that pauses, and suspends', { ...pauses, suspends: true }, 6382],
  ['a slightly delayed entry', { ...late, tolerance: SKEW }, 2490],
  ['a slightly delayed entry and an unchosen one', lateAndUnchosen, 966],
  ['five acceptors and a delayed entry', lateAmongFive, 14],
  ['five acceptors and a slightly delayed entry', slightlyLateAmongFive, 1313],
])('log time never expires a lease early (model: %s)', (_, model, states) => {
  expectSafe(logTimeSpecification(model), logTimeWorld(model), states);
});

/** The rules that `jumpsBack` does not need, each with a model that does. */
const MODEL_BY_RULE: readonly (readonly [excerpt: string, world: LogTimeWorld])[] = [
  ['new entries', pauses],
  ['outdated', late],
  ['time of a suspend', suspends],
  ['repeats phase 1', suspends],
  ['voter of the last entry', slightlyLateAmongFive],
  ['superseded entries', lateAndUnchosen],
];

test.each(rulesOf(logTimeSpecification(jumpsBack)))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  const one = MODEL_BY_RULE.find(([excerpt]) => rule.includes(excerpt))?.[1] ?? jumpsBack;
  // The counterexample cannot be replayed, because the model's reduction changes which steps are tried.
  expect(explore(without(logTimeSpecification(one), action, rule), logTimeWorld(one)).violation).toBeDefined();
});
