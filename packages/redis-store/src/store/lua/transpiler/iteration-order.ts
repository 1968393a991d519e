/** Lua 5.1's hash of a string. */
const hashOf = (text: string): number => {
  let hash = text.length;
  const step = (text.length >> 5) + 1;
  for (let at = text.length; at >= step; at -= step) hash ^= ((hash << 5) + (hash >>> 2) + text.charCodeAt(at - 1)) | 0;
  return hash >>> 0;
};

const sizeFor = (count: number): number => (count === 0 ? 0 : 2 ** Math.ceil(Math.log2(count)));

/**
 * A model of the hash part of a Lua table, which determines the order of its fields. Programs should not rely on that order, but it shows
 * in all encoded JSON, which should be identical to Redis's.
 */
class HashPartModel {
  #places: (string | undefined)[];
  #free: number;

  constructor(count: number) {
    this.#places = new Array(sizeFor(count)).fill(undefined);
    this.#free = this.#places.length;
  }

  get names(): readonly string[] {
    return this.#places.filter((name) => name !== undefined);
  }

  add(name: string): void {
    const places = this.#places;
    const wanted = this.#wanted(name);
    if (places[wanted] === undefined && places.length > 0) {
      places[wanted] = name;
      return;
    }
    do this.#free--;
    while (this.#free >= 0 && places[this.#free] !== undefined);
    if (this.#free < 0) {
      this.#grow();
      this.add(name);
      return;
    }
    const there = places[wanted]!;
    // A key that is not in its own main position is moved to the free slot.
    const isGuest = this.#wanted(there) !== wanted;
    places[this.#free] = isGuest ? there : name;
    if (isGuest) places[wanted] = name;
  }

  #grow(): void {
    const names = this.names;
    this.#places = new Array(sizeFor(names.length + 1)).fill(undefined);
    this.#free = this.#places.length;
    for (const name of names.toReversed()) this.add(name);
  }

  #wanted(name: string): number {
    return hashOf(name) & (this.#places.length - 1);
  }
}

/**
 * Returns string keys in Lua's iteration order, given their insertion order and the number of fields that the table was preallocated for.
 */
export const inIterationOrder = (names: readonly string[], madeFor: number): readonly string[] => {
  const places = new HashPartModel(madeFor);
  for (const name of names) places.add(name);
  return places.names;
};
