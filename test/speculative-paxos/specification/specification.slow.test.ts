import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { type SpeculativePaxosWorld, speculativePaxosWorld } from '../../../packages/speculative-paxos/src/specification/model.js';
import { type State, speculativePaxosSpecification } from '../../../packages/speculative-paxos/src/specification/specification.js';
import { expectExactSymmetry, expectSafe, expectSameVerdictWithoutSymmetry, sampleViolation } from '../../core/specification/assertions.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

const three = ['a', 'b', 'c'];
const five = [...three, 'd', 'e'];

type Model = [name: string, options: Omit<SpeculativePaxosWorld, 'members'>, states: number];

test.each<Model>([
  ['two commands and two views', { commands: ['x', 'y'], views: ['network'] }, 35_958],
  ['one command, restarts and a second view in network order', { commands: ['x'], views: ['network'], restarts: true }, 337],
  ['one command, restarts and a second view in leader order', { commands: ['x'], views: ['leader'], restarts: true }, 636],
  ...byTier<Model[]>(
    [],
    [['one command, three views and restarts', { commands: ['x'], views: ['network', 'leader'], restarts: true }, 62_749]],
  ),
])('Speculative Paxos with three replicas violates no invariant (model: %s)', (_, options, states) => {
  expectSafe(speculativePaxosSpecification(three), speculativePaxosWorld({ members: three, ...options }), states);
});

test('symmetry reduction merges exactly the states that differ in the names of replicas', () => {
  const specification = speculativePaxosSpecification(three);
  const model = speculativePaxosWorld({ members: three, commands: ['x'], views: ['network'] });
  expectExactSymmetry(specification, model, three);
  expectSameVerdictWithoutSymmetry(
    without(specification, 'restart', 'with all that it has executed'),
    speculativePaxosWorld({ members: three, commands: ['x', 'y'], views: [], restarts: true }),
  );
});

test.each<SpeculativePaxosWorld>([
  { members: three, commands: ['x', 'y', 'z'], views: ['network', 'network'], restarts: true },
  { members: three, commands: ['x', 'y', 'z'], views: ['leader', 'network'], restarts: true },
  { members: [...three, 'd'], commands: ['x', 'y', 'z'], views: ['network', 'leader', 'network'] },
  { members: five, commands: ['x', 'y', 'z'], views: ['network', 'network'] },
  { members: three, commands: ['x', 'y'], views: ['network', 'leader', 'network'], ending: ['x'] },
])('random walks violate no invariant with the replicas $members and later views ordered by $views', (options) => {
  const search = { seed: FIRST_SEED, states: byTier(2000, 30_000) };
  expect(sampleViolation(speculativePaxosSpecification(options.members), speculativePaxosWorld(options), search)).toBeUndefined();
});

const MODELS = {
  two: { members: three, commands: ['x', 'y'], views: ['network', 'network'] },
  three: { members: three, commands: ['x', 'y', 'z'], views: ['network', 'network'] },
  /** Replicas a and b start view 1, and b and c start view 2, so a learns late that its view has ended. */
  late: { members: three, commands: ['x', 'y'], views: ['network', 'leader'], promising: { 1: ['a', 'b'], 2: ['b', 'c'] } },
  lateAndLed: { members: three, commands: ['x', 'y'], views: ['leader', 'leader'], promising: { 1: ['a', 'b'], 2: ['b', 'c'] } },
  led: { members: three, commands: ['x', 'y'], views: ['leader', 'network'], promising: { 2: ['b', 'c'] } },
  restarts: { members: three, commands: ['x', 'y'], views: ['network', 'network'], restarts: true },
  ended: { members: three, commands: ['x', 'y'], views: ['network', 'network'], ending: ['x'] },
} satisfies Record<string, SpeculativePaxosWorld>;

/** Each rule, with a model in which omitting it causes a violation. */
const NECESSARY_RULES: readonly (readonly [rule: string, world: keyof typeof MODELS])[] = [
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

test.each(NECESSARY_RULES)('removing the rule "%s" violates an invariant (model: %s)', (rule, model) => {
  const [action = '', name = ''] = rule.split(': ');
  const specification = without(speculativePaxosSpecification(three), action as 'enter', name);
  expect(sampleViolation(specification, speculativePaxosWorld(MODELS[model]), { seed: 1, states: 30_000 })).toBeDefined();
});

const LEADER_ORDER_RULE = 'what the leader has ordered, if that orders';

test('an invariant is violated if replicas execute commands in network order during a leader-ordered view', () => {
  const world = speculativePaxosWorld({ ...MODELS.late, views: ['leader', 'leader'] });
  // The leader orders nothing, and no replica executes in another view, which is enough for a violation.
  const execute = (state: State) => [...(world.tries.execute?.(state) ?? [])].filter(({ at }) => state.replicas[at]?.view === 1);
  const { order: _, ...tries } = { ...world.tries, execute };
  expect(explore(without(speculativePaxosSpecification(three), 'execute', LEADER_ORDER_RULE), { ...world, tries }).violation).toBeDefined();
});

test('every other rule only defines a step', () => {
  const tested = new Set([...NECESSARY_RULES.map(([rule]) => rule), `execute: ${LEADER_ORDER_RULE}`]);
  expect(
    rulesOf(speculativePaxosSpecification(three))
      .map((rule) => rule.join(': '))
      .filter((rule) => !tested.has(rule)),
  ).toEqual([
    'order: its leader orders',
    'choose: each has said that',
    'learn: that is chosen',
    'begin: it has not begun',
    'enter: with what the view began with, or somebody has there',
  ]);
});
