/**
 * The factor by which the claims of a session lengthen its lease. Each lost session for which a claimed turn is blamed doubles it, so that a
 * method that blocks its process for longer than the lease still finishes.
 */
export class LeaseMultiplier {
  /** The number of claims, by their number of crashes. */
  readonly #counts: number[] = [];
  #total = 0;

  get isEmpty(): boolean {
    return this.#total === 0;
  }

  get value(): number {
    const maxCrashes = this.#counts.findLastIndex((count) => count > 0);
    return 2 ** Math.max(0, maxCrashes);
  }

  add(crashes: number): void {
    this.#counts[crashes] = (this.#counts[crashes] ?? 0) + 1;
    this.#total++;
  }

  remove(crashes: number): void {
    this.#counts[crashes] = (this.#counts[crashes] ?? 0) - 1;
    this.#total--;
  }
}
