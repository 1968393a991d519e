import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { lateCommandsWorld } from '../../../../packages/core/src/specification/multi-paxos/late-commands-model.js';
import { lateCommandsSpecification } from '../../../../packages/core/src/specification/multi-paxos/late-commands-specification.js';
import { byTier } from '../../../support/tier.js';
import { expectSafe, expectViolation, unreduced } from '../assertions.js';

const MODELS = {
  failures: { deadline: 1, election: 2, ballots: 3, slots: 2, with: ['failures'] },
  questions: { deadline: 1, election: 1, ballots: 3, slots: 4, with: ['questions'] },
  'questions and failures': { deadline: 1, election: 1, ballots: 2, slots: 2, with: ['questions', 'failures'] },
  'three ballots with questions and failures': { deadline: 1, election: 1, ballots: 3, slots: 3, with: ['questions', 'failures'] },
} as const;

test.each<[keyof typeof MODELS, number]>([
  ['failures', 11_596],
  ['questions', 20_637],
  ['questions and failures', 8936],
  ...byTier<[keyof typeof MODELS, number][]>([], [['three ballots with questions and failures', 98_677]]),
])('an abandoned command takes effect within two elections or never (model: %s)', (name, states) => {
  expectSafe(lateCommandsSpecification(MODELS[name]), lateCommandsWorld(MODELS[name]), states);
});

/** Each rule, with a model in which removing it causes a violation. */
const NECESSARY_RULES: readonly (readonly [action: string, rule: string, world: keyof typeof MODELS])[] = [
  ['pass', 'a leader that is up gets done what it has proposed', 'failures'],
  ['pass', 'a silent leader is replaced in time', 'failures'],
  ['fail', 'what a new leader has found is chosen before that fails, too', 'failures'],
  ['fail', 'no leader is suspended again and again while a request is under way', 'failures'],
  ['goOn', 'it was suspended', 'failures'],
  ['hear', 'no more than the clock of that leader has shown', 'failures'],
  ['send', 'until its deadline', 'questions and failures'],
  ['send', 'with a last moment that is not after its deadline', 'failures'],
  ['send', 'with a last moment that is not before its deadline', 'failures'],
  ['ask', 'once it sends no commands any more', 'questions'],
  ['ask', 'with the latest moment that it gave this ballot', 'questions and failures'],
  ['propose', 'it leads at the ballot that the request names', 'failures'],
  ['propose', 'commands while it has led for no longer than the request says', 'failures'],
  ['propose', 'a question once it has led for longer than the request says', 'questions and failures'],
  ['choose', 'with a ballot only if nothing below that has an effect any more', 'questions'],
  ['conclude', 'it has sent the commands to no higher ballot than the answer tells', 'questions'],
];

test.each(NECESSARY_RULES)('removing the rule "%s: %s" violates an invariant (model: %s)', (action, rule, name) => {
  const world = MODELS[name];
  const specification = without(lateCommandsSpecification(world), action as 'send', rule);
  // The model's reduction relies on the rules, so it could produce a spurious counterexample without one of them.
  expectViolation(specification, unreduced(lateCommandsWorld(world)));
});

test('every other rule only defines a step', () => {
  const tested = new Set(NECESSARY_RULES.map(([action, rule]) => `${action}: ${rule}`));
  const rules = rulesOf(lateCommandsSpecification(MODELS.failures)).map((rule) => rule.join(': '));
  expect(rules.filter((rule) => !tested.has(rule))).toEqual(['lead: it finds what was voted for']);
});
