/** Max number of checksum changes that are kept. A peer's report about an older position is ignored, and a newer one is awaited. */
const MAX_CHANGES = 65_536;

/** A replica's write checksum after it has executed all slots below `next`. */
export interface ChecksumAt {
  readonly next: number;
  readonly checksum: number;
}

/** This replica's write checksum at its recent log positions, for comparison with peers that are behind it. */
export class ChecksumHistory {
  /** The positions at which the checksum changed, in ascending order. */
  #changes: ChecksumAt[] = [];
  #latest: ChecksumAt | undefined;

  get latest(): ChecksumAt | undefined {
    return this.#latest;
  }

  /** Adds the checksum at a position. Call it after every slot. */
  add(point: ChecksumAt): void {
    if (point.checksum !== this.#latest?.checksum) this.#changes.push(point);
    this.#latest = point;
    if (this.#changes.length > MAX_CHANGES) this.#changes.splice(0, MAX_CHANGES / 2);
  }

  /** Returns the checksum at position `next`, or undefined if that position is outside the history. */
  at(next: number): number | undefined {
    return next > (this.#latest?.next ?? -1) ? undefined : this.#changes.findLast((change) => change.next <= next)?.checksum;
  }

  /** Releases the checksums of the positions below `next`. */
  dropBelow(next: number): void {
    const last = this.#changes.findLastIndex((change) => change.next <= next);
    if (last > 0) this.#changes.splice(0, last);
  }

  clear(): void {
    this.#changes = [];
    this.#latest = undefined;
  }
}
