import { expect, test } from 'vitest';
import { PRESETS, withRegionRenamed } from '../../../packages/playground/src/regions/cloud-regions.js';
import { missingInputOf, nameProblemOf, placeholderNameOf } from '../../../packages/playground/src/regions/comparison-input.js';
import { programFor } from '../../../packages/playground/src/regions/example-program.js';
import { linkTo, situationIn } from '../../../packages/playground/src/regions/url-fragment.js';
import { loadIn } from '../../../packages/playground/src/regions/workload.js';

const [[, europe]] = PRESETS;

test('a region that is renamed to a known one gets its round-trip times, in any spelling', () => {
  expect(withRegionRenamed(europe, 0, 'Tokyo').roundTrips).toEqual([[], [230], [240, 10]]);
  expect(withRegionRenamed(europe, 2, 'sao paulo').roundTrips).toEqual([[], [20], [170, 190]]);
});

test('the round-trip times of an unknown region must be entered, also after a reload', () => {
  const renamed = withRegionRenamed(europe, 1, 'Lagos');
  expect(missingInputOf(europe)).toBeUndefined();
  expect(missingInputOf(renamed)).toBe('Enter the round-trip time between Dublin and Lagos, and 1 more.');
  expect(situationIn(linkTo(renamed))).toEqual(renamed);
});

test('a region with a very low write rate is still measured', () => {
  const places = europe.places.map((region, i) => ({ ...region, writes: [0.001, 50, 0][i] as number }));
  const { callers, durationMs } = loadIn({ ...europe, places });
  expect(callers.filter(({ perSecond = 0 }) => perSecond * durationMs > 5000).map(({ node }) => node)).toEqual(['dublin', 'paris']);
});

test.each(['Lagos', 'Tokyo'])('the round-trip times that the user entered stay when their region is renamed to %s', (name) => {
  const entered = { ...withRegionRenamed(europe, 2, 'Lagso'), roundTrips: [[], [20], [95, 85]] };
  expect(withRegionRenamed(entered, 2, name).roundTrips).toEqual(entered.roundTrips);
});

test('two regions cannot have one name, whether it is typed, suggested or linked', () => {
  expect([0, 1].map((index) => nameProblemOf(europe.places, index, 'PARIS'))).toEqual([
    'Enter a name that no other region has.',
    undefined,
  ]);
  expect(placeholderNameOf([{ name: 'another region', writes: 1 }])).toBe('another region 2');
  expect(situationIn('Paris:5,paris:5;20;5')).toBeUndefined();
});

test('the example program raises only the timeouts that are too short for the distances', () => {
  const programAt = (roundTripMs: number): string => programFor({ protocol: 'fastPaxos', roundTripMs }, ['a', 'b']);
  expect(programAt(20)).toContain('fastPaxos()');
  expect(programAt(600)).toContain('fastPaxos({ retry: 900, election: { min: 1200 }, fast: { timeout: 900 } })');
});
