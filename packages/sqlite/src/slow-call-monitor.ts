/**
 * Duration in ms above which a call is reported, because peers may consider this node dead. Slightly less than the minimum leader timeout.
 */
const SLOW_CALL_THRESHOLD_MS = 200;
/** Min time in ms between warnings about the same call. */
const WARNING_INTERVAL_MS = 60_000;

/** Warns the operator about slow calls. A running call blocks the node's event loop, so another node may be elected leader. */
export class SlowCallMonitor {
  readonly #toldAt = new Map<string, number>();

  constructor(private readonly tell: (message: string) => void) {}

  /** Calls `run`, times it, and returns its result. `name` identifies the call, such as `write.book`. */
  watch<T>(name: string, run: () => T): T {
    const began = performance.now();
    try {
      return run();
    } finally {
      const now = performance.now();
      if (now - began > SLOW_CALL_THRESHOLD_MS && now - (this.#toldAt.get(name) ?? Number.NEGATIVE_INFINITY) > WARNING_INTERVAL_MS) {
        this.#toldAt.set(name, now);
        this.tell(
          `${name} took ${Math.round(now - began)} ms and blocked this node; a pause of ${SLOW_CALL_THRESHOLD_MS} ms or more can trigger an election. Run it in several calls${name.startsWith('read.') ? ' or in a read-only transaction' : ''}, or check for a missing index`,
        );
      }
    }
  }
}
