import { isSameName, type Situation } from './comparison-input.js';

/**
 * Cloud regions by location, each with its round-trip times in ms to the regions listed before it. They are the medians that Azure measured
 * between its regions, rounded.
 */
const REGIONS: readonly (readonly [place: string, roundTrips: readonly number[]])[] = [
  ['Dublin', []],
  ['London', [15]],
  ['Paris', [20, 10]],
  ['Frankfurt', [25, 15, 10]],
  ['Virginia', [70, 80, 90, 100]],
  ['Iowa', [100, 110, 120, 120, 30]],
  ['California', [140, 140, 150, 150, 70, 45]],
  ['São Paulo', [170, 180, 190, 200, 120, 150, 170]],
  ['Johannesburg', [170, 160, 160, 170, 220, 240, 280, 320]],
  ['Pune', [150, 140, 140, 140, 200, 230, 230, 310, 140]],
  ['Singapore', [180, 170, 160, 170, 240, 200, 170, 340, 180, 60]],
  ['Tokyo', [230, 230, 230, 240, 170, 140, 110, 260, 250, 130, 70]],
  ['Sydney', [270, 260, 260, 270, 200, 180, 150, 300, 270, 150, 100, 100]],
];

/** The URL of the source of the median round-trip times between regions. */
export const SOURCE = 'https://github.com/MicrosoftDocs/azure-docs/blob/main/articles/networking/azure-network-latency.md';
/** The URL of the source of the round-trip times between zones of one region: 0.25 to 3.4 ms. */
export const SOURCE_OF_ZONES = 'https://www.xkyle.com/Measuring-AWS-Region-and-AZ-Latency/';

export const KNOWN_REGIONS: readonly string[] = REGIONS.map(([region]) => region);

/** Returns the position of a region in `REGIONS`, or -1. */
const indexOf = (name: string): number => KNOWN_REGIONS.findIndex((known) => isSameName(known, name));

/** Returns the round-trip time in ms between two regions, or undefined if either is unknown. */
const knownRoundTrip = (one: string, other: string): number | undefined => {
  const [first, second] = [indexOf(one), indexOf(other)].sort((a, b) => a - b) as [number, number];
  return first < 0 ? undefined : REGIONS[second]?.[1][first];
};

/** Returns the round-trip times from a new region to the existing ones, as far as they are known. */
export const roundTripsTo = (region: string, others: readonly string[]): readonly (number | undefined)[] =>
  others.map((other) => knownRoundTrip(region, other));

/** Renames a region. The round-trip times that the user entered stay, and those that came with the old name follow the new one. */
export const withRegionRenamed = (situation: Situation, index: number, name: string): Situation => {
  const places = situation.places.map((region, i) => (i === index ? { ...region, name } : region));
  const presetOf = (regions: Situation['places'], one: number, other: number): number | undefined =>
    knownRoundTrip(regions[one]?.name ?? '', regions[other]?.name ?? '');
  const roundTrips = situation.roundTrips.map((row, one) =>
    row.map((ms, other) => {
      const isEntered = ms !== undefined && ms !== presetOf(situation.places, one, other);
      return isEntered || (one !== index && other !== index) ? ms : presetOf(places, one, other);
    }),
  );
  return { ...situation, places, roundTrips };
};

const situationOf = (names: readonly string[], writes: number, shared: number): Situation => ({
  places: names.map((name) => ({ name, writes })),
  roundTrips: names.map((name, i) => roundTripsTo(name, names.slice(0, i))),
  shared,
});

type Preset = readonly [title: string, situation: Situation];

export const PRESETS: readonly [Preset, ...Preset[]] = [
  ['three in Europe', situationOf(['Dublin', 'Paris', 'Frankfurt'], 5, 5)],
  ['five on both sides of the Atlantic', situationOf(['Virginia', 'Iowa', 'Dublin', 'London', 'Frankfurt'], 5, 5)],
  ['five around the world', situationOf(['Virginia', 'California', 'Frankfurt', 'Singapore', 'Tokyo'], 5, 5)],
  ['three zones of one region', { ...situationOf(['zone 1', 'zone 2', 'zone 3'], 20, 5), roundTrips: [[], [1], [1, 1]] }],
];
