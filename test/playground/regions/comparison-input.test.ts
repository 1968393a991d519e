import { expect, test } from 'vitest';
import { PRESETS, withRegionRenamed } from '../../../packages/playground/src/regions/cloud-regions.js';
import { missingInputOf } from '../../../packages/playground/src/regions/comparison-input.js';
import { linkTo, situationIn } from '../../../packages/playground/src/regions/url-fragment.js';
import { writesIn } from '../../../packages/playground/src/regions/workload.js';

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
  expect(new Set(writesIn({ ...europe, places }).map(({ node }) => node))).toEqual(new Set(['dublin', 'paris']));
});
