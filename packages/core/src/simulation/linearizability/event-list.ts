const HEAD = 0;

/** The call and return times of an operation, in ms. */
export interface Interval {
  readonly call: number;
  readonly ret: number;
}

/**
 * The call and return events of the operations that are not yet linearized, in time order. It is a doubly linked list from which an
 * operation is lifted when it is linearized, and into which it is reinserted on backtracking (Wing and Gong, 1993; Lowe, 2017). Within the
 * same ms, calls precede returns, so these operations are concurrent.
 */
export class EventList {
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** For each call or return event, the index of its operation. */
  readonly #operation: Int32Array;
  /** For each operation, the index of its call event. */
  readonly #call: Int32Array;
  /** For each operation, the index of its return event. */
  readonly #return: Int32Array;

  /** Operations are identified by their index in `intervals`. */
  constructor(private readonly intervals: readonly Interval[]) {
    const size = intervals.length;
    const events = intervals.flatMap(({ call, ret }, operation) => [
      { at: call, returns: 0, operation },
      { at: ret, returns: 1, operation },
    ]);
    events.sort((a, b) => a.at - b.at || a.returns - b.returns || a.operation - b.operation);
    this.#next = Int32Array.from({ length: 2 * size + 1 }, (_, event) => (event < 2 * size ? event + 1 : HEAD));
    this.#previous = Int32Array.from({ length: 2 * size + 1 }, (_, event) => (event > HEAD ? event - 1 : 2 * size));
    this.#operation = new Int32Array(2 * size + 1);
    this.#call = new Int32Array(size);
    this.#return = new Int32Array(size);
    for (const [index, { operation, returns }] of events.entries()) {
      this.#operation[index + 1] = operation;
      (returns === 1 ? this.#return : this.#call)[operation] = index + 1;
    }
  }

  get empty(): boolean {
    return this.#next[HEAD] === HEAD;
  }

  /** Returns the operations that may be linearized next, in call order: the ones called before any remaining operation returned. */
  candidates(): number[] {
    const candidates: number[] = [];
    for (let event = this.#next[HEAD]!; event !== HEAD && !this.#isReturn(event); event = this.#next[event]!)
      candidates.push(this.#operation[event]!);
    return candidates;
  }

  /**
   * The earliest return time in ms among the remaining operations, or Infinity if none remain. An operation called later cannot be next.
   */
  get firstReturn(): number {
    let event = this.#next[HEAD]!;
    while (event !== HEAD && !this.#isReturn(event)) event = this.#next[event]!;
    return event === HEAD ? Number.POSITIVE_INFINITY : this.intervals[this.#operation[event]!]!.ret;
  }

  unlinkOperation(operation: number): void {
    this.#unlink(this.#call[operation]!);
    this.#unlink(this.#return[operation]!);
  }

  /**
   * Puts an operation's call and return back into the list when the search backtracks. Operations must be put back in the reverse order of
   * their removal by `unlinkOperation`.
   */
  relinkOperation(operation: number): void {
    this.#relink(this.#return[operation]!);
    this.#relink(this.#call[operation]!);
  }

  #isReturn(event: number): boolean {
    return this.#return[this.#operation[event]!] === event;
  }

  #unlink(event: number): void {
    this.#next[this.#previous[event]!] = this.#next[event]!;
    this.#previous[this.#next[event]!] = this.#previous[event]!;
  }

  #relink(event: number): void {
    this.#next[this.#previous[event]!] = event;
    this.#previous[this.#next[event]!] = event;
  }
}
