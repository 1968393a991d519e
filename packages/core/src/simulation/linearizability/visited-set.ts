/**
 * Records which operations with an unknown outcome the search has linearized. They are grouped by effect; each element is the index, within
 * one group, of the operation after the last linearized one.
 */
export type TakenIndexes = Uint16Array;

interface Visit {
  readonly taken: TakenIndexes;
  readonly row: number;
}

/**
 * The positions that the linearizability search has visited. A position consists of the linearized operations with known outcomes, the
 * resulting state, and the linearized unknown-outcome operations.
 *
 * It need not be searched again if an earlier visit had the same known operations and state, and was no further along in any group of
 * unknown-outcome operations: everything that can follow here could also follow there. That visit must also have linearized no more
 * unknown-outcome operations in a row just before (`row`), because such runs are bounded.
 */
export class VisitedSet {
  readonly #visits = new Map<string, Visit[]>();

  /**
   * Marks a position of the linearizability search as visited. Returns false if an earlier visit makes searching it unnecessary. Positions
   * are compared as full strings, so no hash collision can skip one.
   */
  markVisited(linearized: string, state: number, taken: TakenIndexes, runLength: number): boolean {
    const key = String.fromCharCode(state % 0x10000, Math.floor(state / 0x10000)) + linearized;
    const before = this.#visits.getOrInsert(key, []);
    if (before.some((visit) => visit.row <= runLength && visit.taken.every((count, kind) => count <= taken[kind]!))) return false;
    before.push({ taken, row: runLength });
    return true;
  }
}
