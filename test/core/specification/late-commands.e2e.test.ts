import { explore, lateCommandsSpecification, lateCommandsWorld, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';

const WORLDS = {
  failures: { deadline: 1, election: 2, ballots: 3, slots: 2, with: ['failures'] },
  questions: { deadline: 1, election: 1, ballots: 3, slots: 4, with: ['questions'] },
  'questions and failures': { deadline: 1, election: 1, ballots: 2, slots: 2, with: ['questions', 'failures'] },
  'more of both': { deadline: 1, election: 1, ballots: 3, slots: 3, with: ['questions', 'failures'] },
} as const;

test.each(Object.entries(WORLDS))(
  'a command that was given up happens within two elections, or never, in any interleaving of a small world with %s',
  { timeout: 600_000 },
  (_, world) => {
    expect(explore(lateCommandsSpecification(world), lateCommandsWorld(world))).toEqual({
      states: expect.any(Number),
      exhaustive: true,
      dangers: [],
    });
  },
);

/** Where it is found that a rule is missing. */
const MISSED: readonly (readonly [action: string, rule: string, world: keyof typeof WORLDS])[] = [
  ['pass', 'a leader that is up gets done what it has proposed', 'failures'],
  ['pass', 'a silent leader is replaced in time', 'failures'],
  ['fail', 'what a new leader has found is chosen before that fails, too', 'failures'],
  ['fail', 'no leader is suspended again and again while a request is under way', 'failures'],
  ['goOn', 'it was suspended', 'failures'],
  ['hear', 'no more than the clock of that leader has shown', 'failures'],
  ['send', 'until its deadline', 'failures'],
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

test.each(MISSED)('without the rule of %s that %s, it does not (%s)', (action, rule, name) => {
  const world = WORLDS[name];
  const specification = without(lateCommandsSpecification(world), action as 'send', rule);
  expect(explore(specification, lateCommandsWorld(world)).violation).toBeDefined();
});

test('every rule is one of these, or says what a step is', () => {
  const missed = new Set(MISSED.map(([action, rule]) => `${action}: ${rule}`));
  const rules = rulesOf(lateCommandsSpecification(WORLDS.failures)).map((rule) => rule.join(': '));
  expect(rules.filter((rule) => !missed.has(rule))).toEqual(['lead: it finds what was voted for']);
});
