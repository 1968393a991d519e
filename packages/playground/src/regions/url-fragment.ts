import { LIMITS, MAX_REGIONS, MIN_REGIONS, nameProblemOf, type Situation } from './comparison-input.js';

/**
 * Encodes the inputs of a latency comparison as a URL fragment, such as `Dublin:5,Paris:5;20;10`: the regions with their write rates, the
 * round-trip times, and the percentage of writes to the shared key.
 */
export const linkTo = ({ places, roundTrips, shared }: Situation): string =>
  [places.map(({ name, writes }) => `${encodeURIComponent(name)}:${writes}`), roundTrips.flat(), shared].join(';');

const isWithin = (max: number, ...values: readonly number[]): boolean => values.every((value) => value >= 0 && value <= max);

/** Decodes the inputs of a latency comparison from a URL fragment. Returns undefined if they are invalid. */
export const situationIn = (link: string): Situation | undefined => {
  const [regionList = '', roundTripList = '', shared = Number.NaN] = link.split(';');
  const roundTrips = roundTripList.split(',').map((ms) => (ms === '' ? undefined : Number(ms)));
  try {
    const places = regionList.split(',').map((region) => {
      const [name = '', writes = Number.NaN] = region.split(':');
      return { name: decodeURIComponent(name), writes: Number(writes) };
    });
    const count = places.length;
    if (count < MIN_REGIONS || count > MAX_REGIONS || roundTrips.length !== (count * (count - 1)) / 2) return undefined;
    if (places.some(({ name }, i) => nameProblemOf(places, i, name) !== undefined)) return undefined;
    if (!isWithin(LIMITS.writes, ...places.map(({ writes }) => writes))) return undefined;
    if (!isWithin(LIMITS.ms, ...roundTrips.filter((ms) => ms !== undefined)) || !isWithin(LIMITS.shared, Number(shared))) return undefined;
    return {
      places,
      roundTrips: places.map((_, i) => roundTrips.slice((i * (i - 1)) / 2, (i * (i + 1)) / 2)),
      shared: Number(shared),
    };
  } catch {
    // `decodeURIComponent` throws if the link was cut off in the middle of a character.
    return undefined;
  }
};
