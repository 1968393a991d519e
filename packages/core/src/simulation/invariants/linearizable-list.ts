import type { Applied, Invariant, Observer, Operation, Report } from '../../consensus/simulation-observer-types.js';

/**
 * Linearizable (Herlihy and Wing, 1990), for the list that simulations replicate. The replicas reveal the order, so no search is needed:
 * the append at position p has rank 2p + 1, and a read of length n has rank 2n. An operation must not rank below one that had completed
 * when it was invoked. Appends with an unknown outcome count if they were executed.
 */
export const linearizableList: Invariant = { name: 'Linearizable', watch: (report) => new LinearizableList(report) };

/** The operations that must be linearizable. Other reads may be stale. */
const LINEARIZABLE: readonly string[] = ['append', 'length'];

class LinearizableList implements Observer {
  /** The highest rank among the completed operations, where a rank is an operation's place in the order that the list's contents imply. */
  #highestRank = -1;
  /** The id of the completed operation that comes last in the linearization order so far, for violation reports. */
  #highestRankId = '';
  /**
   * For each operation, the highest rank (place in the linearization order) among the operations that had completed when it was invoked. It
   * must not rank lower.
   */
  readonly #floors = new Map<string, { readonly rank: number; readonly by: string }>();
  readonly #executed = new Set<string>();

  constructor(private readonly report: Report) {}

  invoked({ id, op, arg }: Operation): void {
    this.#floors.set(op === 'append' ? (arg as string) : id, { rank: this.#highestRank, by: this.#highestRankId });
  }

  applied({ op, position }: Applied): void {
    if (this.#executed.has(op)) return;
    this.#executed.add(op);
    this.#compare(op, 2 * position + 1);
  }

  answered({ id, op, outcome, result }: Operation): void {
    if (outcome !== 'done' || typeof result !== 'number' || !LINEARIZABLE.includes(op)) return;
    const rank = op === 'append' ? 2 * result + 1 : 2 * result;
    if (op === 'length') {
      this.#compare(id, rank);
      if (result > this.#executed.size) this.report(`${id} read length ${result}, but only ${this.#executed.size} commands were executed`);
    }
    if (rank > this.#highestRank) {
      this.#highestRank = rank;
      this.#highestRankId = id;
    }
  }

  #compare(id: string, rank: number): void {
    const floor = this.#floors.get(id);
    if (floor !== undefined && rank < floor.rank)
      this.report(`${id} started after ${floor.by} was answered, but is ordered before it (at ${rank}, not above ${floor.rank})`);
  }
}
