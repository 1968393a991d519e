/** ms after which others may take this node for dead: the least time that a leader may be silent, and a little less. */
const LONG = 200;
/** ms for which the same call is not told of again. */
const QUIET = 60_000;

/** Tells an operator of calls that hold up their node: while one runs, it does nothing else, and another node may be elected. */
export class LongCalls {
  readonly #toldAt = new Map<string, number>();

  constructor(private readonly tell: (message: string) => void) {}

  /** Returns what `run` does. `name`: such as `write.book`. */
  watch<T>(name: string, run: () => T): T {
    const began = performance.now();
    try {
      return run();
    } finally {
      const now = performance.now();
      if (now - began > LONG && now - (this.#toldAt.get(name) ?? Number.NEGATIVE_INFINITY) > QUIET) {
        this.#toldAt.set(name, now);
        this.tell(
          `${name} took ${Math.round(now - began)} ms, in which this node did nothing else: from ${LONG} ms on, another may be elected. Do it in several calls${name.startsWith('read.') ? ' or in a read-only transaction' : ''}, or see whether an index is missing`,
        );
      }
    }
  }
}
