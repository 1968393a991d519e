import type { ChecksumAt } from '../../messages.js';

/** Max number of checksum changes that are kept, which keeps a record or message near 48 KiB. The oldest are dropped first. */
const MAX_CHANGES = 4096;

/** A replica's write checksum over a range of log positions. */
export class ChecksumHistory {
  /** `changes` holds the first position of the range and those at which the checksum changed, in ascending order. `end` is the last. */
  constructor(
    private changes: ChecksumAt[] = [],
    private end = -1,
  ) {}

  /** The checksum at the last position. */
  get last(): ChecksumAt | undefined {
    const change = this.changes.at(-1);
    return change && { next: this.end, checksum: change.checksum };
  }

  /** Sets the checksum at a position, and discards the later positions. */
  set(point: ChecksumAt): void {
    if (point.next <= this.end) this.changes.length = this.#countUpTo(point.next - 1);
    if (point.checksum !== this.changes.at(-1)?.checksum) this.changes.push(point);
    this.end = point.next;
    if (this.changes.length > MAX_CHANGES) this.changes.splice(0, MAX_CHANGES / 4);
  }

  /** Returns the checksum at position `next`, or undefined if that position is outside the range. */
  at(next: number): number | undefined {
    return next > this.end ? undefined : this.changes[this.#countUpTo(next) - 1]?.checksum;
  }

  /** Returns the changes at the positions after `from`, up to and including `to`. */
  between(from: number, to: number): ChecksumAt[] {
    return this.changes.slice(this.#countUpTo(from), this.#countUpTo(to));
  }

  /** Returns the highest position at which both histories have the same checksum, or 0 if there is none. */
  agreedEnd(other: ChecksumHistory): number {
    const lastOfEachRun = [...this.changes, ...other.changes].map(({ next }) => next - 1);
    const isShared = (next: number): boolean => this.at(next) !== undefined && this.at(next) === other.at(next);
    return Math.max(0, ...[...lastOfEachRun, this.end, other.end].filter(isShared));
  }

  /** Releases the checksums of the positions below `next`. */
  dropBelow(next: number): void {
    this.changes.splice(0, this.#countUpTo(next) - 1);
  }

  /** Binary search: returns the number of changes at positions up to and including `next`. */
  #countUpTo(next: number): number {
    let [low, high] = [0, this.changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.changes[middle] as ChecksumAt).next <= next) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
