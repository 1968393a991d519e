/** For each kind of unknown-outcome operation, the index after the last one taken. */
export type TakenIndexes = Uint16Array;

interface Visit {
  readonly taken: TakenIndexes;
  readonly row: number;
}

/**
 * The visited set of the search. A position consists of the linearized operations, the resulting state, and the unknown-outcome operations
 * taken. It need not be searched again if an earlier visit had the same operations and state, and had taken no later operation of any kind:
 * everything that can follow here could also follow there. That visit must also have taken no more operations in a row just before (`row`),
 * because such runs are bounded.
 */
export class VisitedSet {
  readonly #places = new Map<string, Visit[]>();

  /** Marks a position as visited. Returns false if it need not be searched. Full strings are compared, not hashes. */
  enter(linearized: string, state: number, taken: TakenIndexes, row: number): boolean {
    const place = String.fromCharCode(state % 0x10000, Math.floor(state / 0x10000)) + linearized;
    const before = this.#places.get(place);
    if (before === undefined) {
      this.#places.set(place, [{ taken, row }]);
      return true;
    }
    if (before.some((less) => less.row <= row && less.taken.every((count, kind) => count <= taken[kind]!))) return false;
    before.push({ taken, row });
    return true;
  }
}
