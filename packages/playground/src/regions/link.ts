import { LIMITS, MAX_REGIONS, MIN_REGIONS, type Situation } from './situation.js';

/**
 * Encodes a situation as a URL fragment, such as `Dublin:5,Paris:5;20;10`: the regions with their write rates, the round-trip times, and
 * the percentage of writes to the shared key.
 */
export const linkTo = ({ places, roundTrips, shared }: Situation): string =>
  [places.map(({ name, writes }) => `${encodeURIComponent(name)}:${writes}`), roundTrips.flat(), shared].join(';');

const isWithin = (most: number, ...values: readonly number[]): boolean => values.every((value) => value >= 0 && value <= most);

/** Decodes a URL fragment. Returns undefined if it is not a valid situation. */
export const situationIn = (link: string): Situation | undefined => {
  const [listed = '', ways = '', shared = Number.NaN] = link.split(';');
  const roundTrips = ways.split(',').map(Number);
  try {
    const places = listed.split(',').map((place) => {
      const [name = '', writes = Number.NaN] = place.split(':');
      return { name: decodeURIComponent(name), writes: Number(writes) };
    });
    const count = places.length;
    if (count < MIN_REGIONS || count > MAX_REGIONS || roundTrips.length !== (count * (count - 1)) / 2) return undefined;
    if (!isWithin(LIMITS.writes, ...places.map(({ writes }) => writes))) return undefined;
    if (!isWithin(LIMITS.ms, ...roundTrips) || !isWithin(LIMITS.shared, Number(shared))) return undefined;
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
