import { SeededRandom } from '@synod/core/simulation';
import { explore, randomWalk, rulesOf, without } from '@synod/core/specification';
import {
  type SpeculativePaxosWorld,
  type State,
  speculativePaxosSpecification,
  speculativePaxosWorld,
} from '@synod/speculative-paxos/specification';
import { describe, expect, test } from 'vitest';
import { byTier, isDeep } from '../support/tier.js';

const three = ['a', 'b', 'c'];
const five = [...three, 'd', 'e'];

/** Takes a random walk through a world that is too large to explore fully. `left` names a rule to omit. */
const through = (world: SpeculativePaxosWorld, states: number, left?: readonly [action: string, rule: string]) => {
  const whole = speculativePaxosSpecification(world.members);
  const random = new SeededRandom(1);
  const specification = left === undefined ? whole : without(whole, left[0] as 'enter', left[1]);
  return randomWalk(specification, speculativePaxosWorld(world), (bound) => random.below(bound), { states });
};

describe('by the rules of Speculative Paxos, one log is chosen and kept', () => {
  test.runIf(isDeep).each<Omit<SpeculativePaxosWorld, 'members'>>([
    { commands: ['x', 'y'], views: ['network'] },
    { commands: ['x'], views: ['network', 'leader'], restarts: true },
  ])('in any interleaving of a small world: $commands, then views by $views', (world) => {
    const { exhaustive, violation } = explore(speculativePaxosSpecification(three), speculativePaxosWorld({ members: three, ...world }));
    expect(violation).toBeUndefined();
    expect(exhaustive).toBe(true);
  });

  const large: readonly SpeculativePaxosWorld[] = [
    { members: three, commands: ['x', 'y', 'z'], views: ['network', 'network'], restarts: true },
    { members: three, commands: ['x', 'y', 'z'], views: ['leader', 'network'], restarts: true },
    { members: [...three, 'd'], commands: ['x', 'y', 'z'], views: ['network', 'leader', 'network'] },
    { members: five, commands: ['x', 'y', 'z'], views: ['network', 'network'] },
    { members: three, commands: ['x', 'y'], views: ['network', 'leader', 'network'], ending: ['x'] },
  ];

  test.each(large)('however often a view ends: $members, then views by $views', (world) => {
    const { states, violation } = through(world, byTier(500, 30_000));
    expect(violation).toBeUndefined();
    expect(states).toBeGreaterThanOrEqual(500);
  });
});

const worlds = {
  two: { members: three, commands: ['x', 'y'], views: ['network', 'network'] },
  three: { members: three, commands: ['x', 'y', 'z'], views: ['network', 'network'] },
  /** The first view after that of the network is started by a and b, the second by b and c: one of them loses, and a learns of it late. */
  late: { members: three, commands: ['x', 'y'], views: ['network', 'leader'], promising: { 1: ['a', 'b'], 2: ['b', 'c'] } },
  lateAndLed: { members: three, commands: ['x', 'y'], views: ['leader', 'leader'], promising: { 1: ['a', 'b'], 2: ['b', 'c'] } },
  led: { members: three, commands: ['x', 'y'], views: ['leader', 'network'], promising: { 2: ['b', 'c'] } },
  restarts: { members: three, commands: ['x', 'y'], views: ['network', 'network'], restarts: true },
  ended: { members: three, commands: ['x', 'y'], views: ['network', 'network'], ending: ['x'] },
} satisfies Record<string, SpeculativePaxosWorld>;

/** Each rule, with a world in which omitting it causes a violation. */
const MISSED: readonly (readonly [rule: string, world: keyof typeof worlds])[] = [
  ['execute: it has promised no other view', 'late'],
  ['choose: of the same log, not of its last command', 'three'],
  ['choose: in the same view', 'two'],
  ['choose: they are a majority', 'late'],
  ['choose: they are a fast quorum for what the network has ordered', 'two'],
  ['enter: it has promised no later view', 'two'],
  ['enter: with as many commands as it knows to be chosen', 'late'],
  ['enter: and with the same ones', 'lateAndLed'],
  ['restart: with all that it has executed', 'restarts'],
  ['begin: with all that their newest view began with', 'late'],
  ['begin: with what may be chosen there, if the network ordered', 'lateAndLed'],
  ['begin: with the longest log from there, if its leader ordered', 'lateAndLed'],
  ['begin: with nothing else', 'ended'],
  ['begin: a majority has promised it', 'two'],
  ['promise: it has promised no view as high', 'led'],
  ['enter: it was in none as late', 'two'],
];

const CHECKED = MISSED.filter((_, i) => i % byTier(4, 1) === 0);

test.each(CHECKED)('without the rule "%s", a safety invariant is violated', (rule, world) => {
  const [action = '', name = ''] = rule.split(': ');
  expect(through(worlds[world], 30_000, [action, name]).violation).toBeDefined();
});

const AS_LED = 'what the leader has ordered, if that orders';

test.runIf(isDeep)('where replicas execute what the network delivers in a view that its leader orders, two logs are chosen', () => {
  const world = speculativePaxosWorld({ ...worlds.late, views: ['leader', 'leader'] });
  // The leader orders nothing, and no replica executes in another view, which is enough for a violation.
  const execute = (state: State) => [...(world.tries.execute?.(state) ?? [])].filter(({ at }) => state.replicas[at]?.view === 1);
  const { order: _, ...tries } = { ...world.tries, execute };
  expect(explore(without(speculativePaxosSpecification(three), 'execute', AS_LED), { ...world, tries }).violation).toBeDefined();
});

test('every rule is either covered above or only defines a step', () => {
  const missed = new Set([...MISSED.map(([rule]) => rule), `execute: ${AS_LED}`]);
  expect(
    rulesOf(speculativePaxosSpecification(three))
      .map((rule) => rule.join(': '))
      .filter((rule) => !missed.has(rule)),
  ).toEqual([
    'order: its leader orders',
    'choose: each has said that',
    'learn: that is chosen',
    'begin: it has not begun',
    'enter: with what the view began with, or somebody has there',
  ]);
});
