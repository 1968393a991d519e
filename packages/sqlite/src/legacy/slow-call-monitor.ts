/**
 * Duration in ms above which a call is reported, because peers may consider this node dead. Slightly less than the minimum leader timeout.
 */
const SLOW_CALL_THRESHOLD_MS = 200;
/** Min time in ms between warnings about the same call. */
const WARNING_INTERVAL_MS = 60_000;

/** Warns the operator about slow calls. A running call blocks the node's event loop, so another node may be elected leader. */
export class SlowCallMonitor {
  readonly #warnedAt = new Map<string, number>();

  constructor(private readonly warn: (message: string) => void) {}

  /** Calls `run`, times it, and returns its result. `name` identifies the call, such as `write.book`. */
  measure<T>(name: string, run: () => T): T {
    const startedAt = performance.now();
    try {
      return run();
    } finally {
      const now = performance.now();
      if (now - startedAt > SLOW_CALL_THRESHOLD_MS && now - (this.#warnedAt.get(name) ?? Number.NEGATIVE_INFINITY) > WARNING_INTERVAL_MS) {
        this.#warnedAt.set(name, now);
        this.warn(
          `${name} took ${Math.round(now - startedAt)} ms and blocked this node; a pause of ${SLOW_CALL_THRESHOLD_MS} ms or more can trigger an election. Run it in several calls${name.startsWith('read.') ? ' or in a read-only transaction' : ''}, or check for a missing index`,
        );
      }
    }
  }
}
