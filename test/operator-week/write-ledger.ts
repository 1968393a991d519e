/** The acknowledged keys of each group at some moment. */
export type Acknowledged = ReadonlyMap<string, readonly string[]>;

const firstDifference = (one: readonly string[], other: readonly string[]): number =>
  one.findIndex((key, i) => i < other.length && other[i] !== key);

/**
 * Checks that no acknowledged write is lost, and that no group has two histories. A write returns all keys up to its own, so both hold if
 * and only if each result is a prefix of the longest one. A read returns all keys, and counts as their acknowledgement.
 */
export class WriteLedger {
  #longest = new Map<string, readonly string[]>();

  get acknowledged(): Acknowledged {
    return new Map(this.#longest);
  }

  count(group: string): number {
    return this.#longest.get(group)?.length ?? 0;
  }

  /** Records a result, and returns a description if it contradicts an earlier one. `countAtCall` is `count` from when the call began. */
  record(group: string, keys: readonly string[], countAtCall: number): string | undefined {
    const known = this.#longest.get(group) ?? [];
    const at = firstDifference(known, keys);
    if (at >= 0)
      return `${group} has acknowledged key ${known[at]} at position ${at} of ${known.length}, and now has key ${keys[at]} there`;
    if (keys.length < countAtCall) return `a read of ${group} lacks key ${known[keys.length]}, which was acknowledged before it`;
    if (new Set(keys).size < keys.length) return `${group} has executed a write twice: ${keys}`;
    if (keys.length > known.length) this.#longest.set(group, keys);
    return undefined;
  }

  /** Discards all writes except the ones that a restore must keep. */
  reset(kept: Acknowledged): void {
    this.#longest = new Map(kept);
  }
}
