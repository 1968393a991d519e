/** Lua 5.1's hash of a string. */
const hashOf = (text: string): number => {
  let hash = text.length;
  const step = (text.length >> 5) + 1;
  for (let at = text.length; at >= step; at -= step) hash ^= ((hash << 5) + (hash >>> 2) + text.charCodeAt(at - 1)) | 0;
  return hash >>> 0;
};

const sizeFor = (count: number): number => (count === 0 ? 0 : 2 ** Math.ceil(Math.log2(count)));

/**
 * Simulates the hash part of a Lua table, to reproduce the order in which Lua iterates over its fields. Scripts should not rely on that
 * order, but it shows in all encoded JSON, which should be identical to Redis's.
 */
class HashPartModel {
  #slots: (string | undefined)[];
  #free: number;

  constructor(count: number) {
    this.#slots = new Array(sizeFor(count)).fill(undefined);
    this.#free = this.#slots.length;
  }

  get names(): readonly string[] {
    return this.#slots.filter((name) => name !== undefined);
  }

  add(name: string): void {
    const slots = this.#slots;
    const main = this.#mainPosition(name);
    if (slots[main] === undefined && slots.length > 0) {
      slots[main] = name;
      return;
    }
    do this.#free--;
    while (this.#free >= 0 && slots[this.#free] !== undefined);
    if (this.#free < 0) {
      this.#grow();
      this.add(name);
      return;
    }
    const occupant = slots[main]!;
    // A key that is not in its own main position is moved to the free slot.
    const isDisplaced = this.#mainPosition(occupant) !== main;
    slots[this.#free] = isDisplaced ? occupant : name;
    if (isDisplaced) slots[main] = name;
  }

  #grow(): void {
    const names = this.names;
    this.#slots = new Array(sizeFor(names.length + 1)).fill(undefined);
    this.#free = this.#slots.length;
    for (const name of names.toReversed()) this.add(name);
  }

  #mainPosition(name: string): number {
    return hashOf(name) & (this.#slots.length - 1);
  }
}

/**
 * Returns a table's string keys in the order in which Lua would iterate over them. That depends on their insertion order (`names`), and on
 * how many fields Lua has preallocated for the table.
 */
export const inIterationOrder = (names: readonly string[], preallocated: number): readonly string[] => {
  const model = new HashPartModel(preallocated);
  for (const name of names) model.add(name);
  return model.names;
};
