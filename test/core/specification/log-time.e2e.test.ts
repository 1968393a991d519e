import { explore, type LogTimeWorld, logTimeSpecification, logTimeWorld, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';

const OFF = 2;
const world = (atC: number, fault?: LogTimeWorld['fault']): LogTimeWorld => ({
  ...{ clocks: { a: 0, b: 0, c: atC }, quorum: 2, tick: 2, most: 1, fault },
});

const jumpsBack = world(0, { at: 'c', is: 'jumps', by: -OFF });
const standsStill = world(0, { at: 'c', is: 'stands still', by: OFF });

const lateAmongFive: LogTimeWorld = { clocks: { a: 0, b: 0, c: 0, d: 0, e: 0 }, quorum: 3, tick: 2, most: 1, late: true, crashing: [] };

const lateAndUnchosen: LogTimeWorld = { ...world(0), late: true, unchosen: true, crashing: [] };

/** The clock of one acceptor. */
const WORLDS: readonly (readonly [clock: string, world: LogTimeWorld])[] = [
  ['is right', world(0)],
  ['jumps back', jumpsBack],
  ['stands still for a while', standsStill],
  ['is right, and an entry comes late', { ...world(0), late: true }],
  ['is right, an entry comes late, and another remains unchosen', lateAndUnchosen],
  ['is ahead', world(OFF)],
  ['is behind', world(-OFF)],
  ['jumps ahead', world(0, { at: 'c', is: 'jumps', by: OFF })],
];

test.each(WORLDS)('if the clock of one acceptor %s, log time ends no lease early, however often nodes start again', (_, one) => {
  expect(explore(logTimeSpecification(one), logTimeWorld(one))).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
});

test('among five acceptors, log time ends no lease early if votes come late', () => {
  const explored = explore(logTimeSpecification(lateAmongFive), logTimeWorld(lateAmongFive));
  expect(explored).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
});

/** The rules whose absence does harm only in another world than `jumpsBack`. */
const NEEDS: readonly (readonly [words: string, world: LogTimeWorld])[] = [
  ['new entries', standsStill],
  ['voter of the last entry', lateAmongFive],
  ['superseded entries', lateAndUnchosen],
];

test.each(rulesOf(logTimeSpecification(jumpsBack)))(
  'without the rule of %s that %s, it does, or is wrong with right clocks',
  (action, rule) => {
    const one = NEEDS.find(([words]) => rule.includes(words))?.[1] ?? jumpsBack;
    expect(explore(without(logTimeSpecification(one), action, rule), logTimeWorld(one)).violation).toBeDefined();
  },
);
