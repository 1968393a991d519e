/**
 * The number of consecutive checks, usually a second apart, after which a slot counts as stalled. Checks are counted, so that a pause of the
 * process is no stall.
 */
const CHECKS_UNTIL_STALLED = 5;

/** Detects that a group keeps waiting for the same slot. */
export class StallDetector {
  /** For each group that waits: the slot, and the number of checks that have found it. */
  readonly #waiting = new Map<string, { readonly slot: number; readonly checks: number }>();

  /** Records the slot for which the group waits, if any. */
  check(group: string, slot: number | undefined): void {
    const before = this.#waiting.get(group);
    if (slot === undefined) this.#waiting.delete(group);
    else this.#waiting.set(group, { slot, checks: before?.slot === slot ? before.checks + 1 : 1 });
  }

  /** Returns `slot` if the group has waited for it during the last checks. */
  ifStalled(group: string, slot: number | undefined): number | undefined {
    const waiting = this.#waiting.get(group);
    return waiting !== undefined && waiting.slot === slot && waiting.checks >= CHECKS_UNTIL_STALLED ? slot : undefined;
  }
}
