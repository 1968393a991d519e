import { expect, test } from 'vitest';
import { KNOWN_REGIONS, PRESETS, roundTripsTo } from '../../../packages/playground/src/regions/cloud-regions.js';
import { nodesOf, type Situation } from '../../../packages/playground/src/regions/comparison-input.js';
import { findingsIn, type LatencyResult, type OutageResult } from '../../../packages/playground/src/regions/measure.js';
import { contendersIn } from '../../../packages/playground/src/regions/protocol-configurations.js';
import { linkTo, situationIn } from '../../../packages/playground/src/regions/url-fragment.js';
import { loadIn } from '../../../packages/playground/src/regions/workload.js';

const situationOf = (names: readonly string[], writes: readonly number[]): Situation => ({
  places: names.map((name, i) => ({ name, writes: writes[i] ?? 0 })),
  roundTrips: names.map((name, i) => roundTripsTo(name, names.slice(0, i))),
  shared: 5,
});

/** Measures the contender with this title: with all regions up, and after the loss of each of the first `lost` regions. */
const measure = async (
  title: string,
  situation: Situation,
  lost: number,
): Promise<{ readonly served: LatencyResult; readonly losses: readonly OutageResult[] }> => {
  const contender = contendersIn(situation).find((each) => each.title === title);
  if (contender === undefined) throw new Error(`no contender has the title ${title}`);
  const findings = findingsIn(situation, [contender]);
  const next = async () => (await findings.next()).value;
  return { served: (await next()) as LatencyResult, losses: (await Array.fromAsync({ length: lost }, next)) as OutageResult[] };
};

test('a write takes a round trip to the nearest majority, or to the leader from elsewhere', async () => {
  const { served, losses } = await measure('Multi-Paxos (leader in Paris)', situationOf(['Dublin', 'Paris', 'Frankfurt'], [50, 50, 0]), 2);
  const [dublin, paris, frankfurt] = served.took;
  expect(paris?.median).toBeGreaterThan(10);
  expect(paris?.median).toBeLessThan(15);
  expect(dublin?.median).toBeGreaterThan(20);
  expect(dublin?.median).toBeLessThan(25);
  expect(frankfurt).toBeUndefined();
  expect(served.cost.syncs).toBeCloseTo(3, 0);
  // The loss of the leader's region requires an election. The loss of another one causes no outage.
  const worst = losses.map(({ longest }) => Math.max(...longest.filter((ms) => ms !== undefined)));
  expect(worst[1]).toBeGreaterThan(400);
  expect(worst[1]).toBeLessThan(2000);
  expect(worst[0]).toBeLessThan(100);
});

test.each([600, 1000])('with regions %i ms apart, a write takes one round trip in each of three', async (ms) => {
  const situation = { ...situationOf(['x', 'y', 'z'], [5, 5, 5]), roundTrips: [[], [ms], [ms, ms]] };
  const { took } = (await measure('Multi-Paxos (leader in y)', situation, 0)).served;
  expect(took.map((latency) => Math.round((latency?.median ?? 0) / ms))).toEqual([1, 1, 1]);
});

test('with two regions, no write succeeds once one is lost', async () => {
  const { losses } = await measure('Egalitarian Paxos', situationOf(['Dublin', 'Paris'], [50, 50]), 1);
  expect(losses[0]?.longest).toEqual([undefined, Number.POSITIVE_INFINITY]);
});

test('the region that writes most is the best place for the leader', () => {
  const best = (writes: readonly number[]): string | undefined =>
    contendersIn(situationOf(['Virginia', 'Iowa', 'Dublin', 'London', 'Frankfurt'], writes))[0]?.title;
  expect(best([50, 1, 1, 1, 1])).toBe('Multi-Paxos (leader in Virginia)');
  expect(best([1, 1, 1, 1, 50])).toBe('Multi-Paxos (leader in Frankfurt)');
});

test('each region that writes gets a caller at its rate', () => {
  expect(loadIn(situationOf(['Dublin', 'Paris', 'Tokyo'], [1, 3, 0])).callers).toEqual([
    { node: 'dublin', perSecond: 1 },
    { node: 'paris', perSecond: 3 },
  ]);
});

test('each node gets a valid, unique id that is derived from the name of its region', () => {
  expect(nodesOf(situationOf(['São Paulo', 'zone 1', '東京', 'zone 1'], []))).toEqual(['sao-paulo', 'zone-1', 'place-3', 'place-4']);
});

test('the round trip between any two known regions is known', () => {
  const ways = KNOWN_REGIONS.flatMap((place, i) => roundTripsTo(place, KNOWN_REGIONS.slice(0, i)));
  expect(ways.every((ms) => ms !== undefined && ms >= 10 && ms <= 340 && ms % 5 === 0)).toBe(true);
  expect(roundTripsTo('Sydney', ['Dublin', 'elsewhere'])).toEqual([270, undefined]);
  for (const [, { places, roundTrips }] of PRESETS) expect(roundTrips.map(({ length }) => length)).toEqual(places.map((_, i) => i));
});

test('a link restores the input, and an invalid link is ignored', () => {
  const entered = situationOf(['São Paulo; a, b: c', 'Tokyo', 'Dublin'], [0, 2.5, 50]);
  const link = linkTo(entered);
  expect(situationIn(link)).toEqual(entered);
  for (const other of ['', 'decision', link.slice(0, -2), link.replace('2.5', '-1'), link.replace('%C3', '%'), `x:1,${link}`])
    expect(situationIn(other)).toBeUndefined();
});
