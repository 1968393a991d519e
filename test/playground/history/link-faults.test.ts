import { type Act, nodesOf, Recording, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';

const scene = (acts: readonly Act[]) => ({ protocol: 'synod', nodes: 3, seed: 1, acts });

/** Runs the actions, and returns a lookup of the messages that were sent between 500 ms and 700 ms. */
const flights = (acts: readonly Act[]) => {
  const recording = new Recording(nodesOf(3));
  recording.add(new ScenarioRunner(scenarioOf(scene(acts), STAGES), stageOf('synod')).run(700));
  const seen = new Map(
    Array.from({ length: 200 }, (_, ms) => recording.at(500 + ms).flights.map((flight) => [flight.id, flight] as const)).flat(),
  );
  return (from: string, to: string) =>
    [...seen.values()].filter((flight) => flight.from === from && flight.to === to && flight.leaves >= 500);
};

test('a link that is cut one way still carries messages the other way', () => {
  const between = flights([
    { at: 490, do: 'cut', from: 'a', to: 'b' },
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
    { at: 500, do: 'propose', node: 'b', text: 'milk' },
  ]);
  expect(between('a', 'b').every(({ lost }) => lost?.why === 'the link is cut')).toBe(true);
  expect(between('a', 'b').length).toBeGreaterThan(0);
  expect(between('b', 'a').every(({ lost }) => lost === undefined)).toBe(true);
  expect(between('b', 'a').length).toBeGreaterThan(0);
});

test('a slow link delays messages until its delay is reset to 0', () => {
  const slow = { at: 490, do: 'slow', from: 'a', to: 'b', ms: 100 } as const;
  const proposes = { at: 500, do: 'propose', node: 'a', text: 'tea' } as const;
  const takes = (acts: readonly Act[], to: string): number => {
    const [first] = flights(acts)('a', to);
    return first === undefined ? Number.NaN : first.arrives - first.leaves;
  };
  expect(takes([slow, proposes], 'b')).toBeGreaterThan(100);
  expect(takes([slow, proposes], 'c')).toBeLessThan(30);
  expect(takes([slow, { ...slow, at: 495, ms: 0 }, proposes], 'b')).toBeLessThan(30);
});

test('a link with a loss rate of 100% loses every message, and other links lose none', () => {
  const between = flights([
    { at: 490, do: 'lose', from: 'a', to: 'b', perMille: 1000 },
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
  ]);
  expect(between('a', 'b').every(({ lost }) => lost?.why === 'lost')).toBe(true);
  expect(between('a', 'c').every(({ lost }) => lost === undefined)).toBe(true);
});

test('a scenario from an older URL, without slow or lossy links, is parsed unchanged', () => {
  const acts: readonly Act[] = [
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
    { at: 510, do: 'cut', from: 'a', to: 'b' },
    { at: 520, do: 'pause', node: 'c', ms: 600 },
    { at: 530, do: 'mend', from: 'a', to: 'b' },
  ];
  expect(scenarioOf(scene(acts), STAGES)).toEqual(scene(acts));
});

test.each([
  { at: 1, do: 'slow', from: 'a', to: 'b' },
  { at: 1, do: 'lose', from: 'a', to: 'b', perMille: 1001 },
  { at: 1, do: 'cut', from: 'a' },
  { at: 1, do: 'toString', node: 'a' },
  { at: -1, do: 'kill', node: 'a' },
  null,
])('the invalid action %j is refused', (act) => {
  expect(() => scenarioOf(scene([act as Act]), STAGES)).toThrow('an unknown or invalid action');
});
