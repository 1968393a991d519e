import { nodesOf, Recording, type Scenario, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { quorumIn } from '@synod/playground/page/scenario-quorums';
import { findCounterexample, REMOVABLE_RULES } from '@synod/playground/rule-challenges';
import { expect, test } from 'vitest';

const START_MS = 500;
/** The time in which all effects of the last action occur. */
const SETTLE_MS = 50;

/** Plays the actions on real nodes. */
const played = ({ acts, without }: Pick<Scenario, 'acts' | 'without'>): Recording => {
  const recording = new Recording(nodesOf(3));
  const whole = scenarioOf({ protocol: 'synod', nodes: 3, seed: 1, byHand: true, without, acts }, STAGES);
  recording.add(new ScenarioRunner(whole, stageOf('synod')).run((acts.at(-1)?.at ?? 0) + SETTLE_MS));
  return recording;
};

/** The violation message expected for each missing rule. */
const OFFENCES: Readonly<Record<string, string>> = {
  quorum: 'the rule "a majority has promised"',
  value: 'the rule "P2c',
  promises: 'the rule "P1a',
  disk: 'reported a vote in slot 0 at ballot 1.a, but restarted without it',
};

test.each(REMOVABLE_RULES)(
  'the counterexample found without the rule "$title" leads real nodes to two values, and only without it',
  ({ name }) => {
    const { acts = [] } = findCounterexample(name, START_MS);
    const broken = played({ without: name, acts });
    expect(broken.violation).toMatch(/^Agreement does not hold/);
    expect(broken.offences.map(({ what }) => what).join()).toContain(OFFENCES[name]);
    const whole = played({ acts });
    expect(whole.violation).toBeUndefined();
    expect(whole.offences).toEqual([]);
  },
);

test('the description of quorums agrees with the rule that is missing', () => {
  const descriptionWithout = (without: string) =>
    quorumIn({ protocol: 'synod', nodes: 3, seed: 1, acts: [], without }, ['a', 'b', 'c'])?.told;
  expect(descriptionWithout('quorum')).toBe('Without this rule, any single node is a quorum');
  expect(descriptionWithout('value')).toBe('any 2 of 3 are a quorum');
});

test('with all rules enabled, the search finds no counterexample', () => {
  const { acts, states } = findCounterexample(undefined, START_MS);
  expect(acts).toBeUndefined();
  expect(states).toBeGreaterThan(1000);
});

test('a held message arrives once when it is released, although it is resent', () => {
  const ask = { at: START_MS, do: 'propose', node: 'a', text: 'tea' } as const;
  const prepare = { from: 'a', to: 'b', what: 'prepare 1.a' };
  const before = played({ acts: [ask] });
  expect(before.at(before.end).waiting.map(({ to, what }) => `${to} ${what}`)).toEqual(['b prepare 1.a', 'c prepare 1.a']);
  expect(before.at(before.end).nodes.find(({ node }) => node === 'b')?.promised).toBeUndefined();
  const after = played({ acts: [ask, { at: START_MS + 100, do: 'deliver', ...prepare }] });
  expect(after.at(after.end).waiting.map(({ from, to, what }) => `${from} ${to} ${what}`)).toEqual(['a c prepare 1.a', 'b a promise 1.a']);
  expect(after.at(after.end).nodes.find(({ node }) => node === 'b')?.promised?.ballot).toBe('1.a');
});

test('only known rules can be removed, and only from the Synod', () => {
  const scene = { protocol: 'synod', nodes: 3, seed: 1 };
  expect(() => scenarioOf({ ...scene, without: 'gravity' }, STAGES)).toThrow('unknown rule "gravity"');
  expect(() => scenarioOf({ ...scene, protocol: 'multi-paxos', byHand: true }, STAGES)).toThrow('support only the protocol synod');
});
