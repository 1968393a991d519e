export interface Region {
  /** The region's name as shown to the user, such as `Dublin`. */
  readonly name: string;
  /** Writes per second that originate in the region. */
  readonly writes: number;
}

/** The input of a comparison, as entered by the user. */
export interface Situation {
  readonly places: readonly Region[];
  /** Round-trip times in ms: for each region, the times to the regions before it in the list; undefined until it is entered. */
  readonly roundTrips: readonly (readonly (number | undefined)[])[];
  /** The percentage of writes that go to a key shared by all regions. The others go to keys of their own region. */
  readonly shared: number;
}

/** Asks for the input that a comparison still lacks. Returns undefined if it is complete. */
export const missingInputOf = ({ places, roundTrips }: Situation): string | undefined => {
  const [first, ...more] = roundTrips.flatMap((row, one) =>
    row.flatMap((ms, other) => (ms === undefined ? `${places[other]?.name} and ${places[one]?.name}` : [])),
  );
  if (first !== undefined) return `Enter the round-trip time between ${first}${more.length > 0 ? `, and ${more.length} more` : ''}.`;
  return places.some(({ writes }) => writes > 0) ? undefined : 'Enter a write rate for at least one region.';
};

/** Min and max number of regions in a comparison. */
export const [MIN_REGIONS, MAX_REGIONS] = [2, 7];

/** Max input values: writes per second in a region, round-trip time in ms, and percentage of writes to the shared key. */
export const LIMITS = { writes: 50, ms: 1000, shared: 100 } as const;

const MAX_NAME_CHARACTERS = 30;

/** Compares the names of two regions, ignoring case and accents. */
export const isSameName = (one: string, other: string): boolean => one.localeCompare(other, 'en', { sensitivity: 'base' }) === 0;

/** Returns what the user must enter instead of `name` for the region at `index`, or undefined if the name is valid. */
export const nameProblemOf = (places: readonly Region[], index: number, name: string): string | undefined => {
  if (name === '' || name.length > MAX_NAME_CHARACTERS) return `Enter a name of 1 to ${MAX_NAME_CHARACTERS} characters.`;
  return places.some((other, i) => i !== index && isSameName(other.name, name)) ? 'Enter a name that no other region has.' : undefined;
};

/** Returns a name that none of the regions has, for a region that the user has yet to name. */
export const placeholderNameOf = (places: readonly Region[]): string => {
  for (let number = 1; ; number++) {
    const name = number === 1 ? 'another region' : `another region ${number}`;
    if (!places.some((region) => isSameName(region.name, name))) return name;
  }
};

/** Returns the round-trip time in ms between two regions. */
export const roundTrip = ({ roundTrips }: Situation, one: number, other: number): number =>
  one === other ? 0 : (roundTrips[Math.max(one, other)]?.[Math.min(one, other)] ?? 0);

/** Derives valid node names from the names of the regions. */
export const nodesOf = ({ places }: Situation): readonly string[] => {
  const nodes: string[] = [];
  for (const { name } of places) {
    const slug = name
      .normalize('NFD')
      .replace(/\p{M}/gu, '')
      .replace(/[^A-Za-z0-9]+/g, '-')
      .replace(/^-|-$/g, '')
      .toLowerCase()
      .slice(0, 40);
    nodes.push(slug === '' || nodes.includes(slug) ? `place-${nodes.length + 1}` : slug);
  }
  return nodes;
};
