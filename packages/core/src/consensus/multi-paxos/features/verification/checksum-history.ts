import { DigestSeries } from '../../../../replication/divergence/digest-series.js';
import type { ChecksumAt } from '../../messages.js';

/** Max number of checksum changes that are kept, which keeps a record or message near 48 KiB. */
const MAX_CHANGES = 4096;

/** A replica's write checksum over a range of log positions. */
export class ChecksumHistory {
  /** The checksum at the first position of the range, and at each position where it changed. */
  readonly #changes = new DigestSeries<number>(MAX_CHANGES);

  /** `end` is the last position of the range. */
  constructor(
    changes: readonly ChecksumAt[] = [],
    private end = -1,
  ) {
    for (const { next, checksum } of changes) this.#changes.set(next, checksum);
  }

  get last(): ChecksumAt | undefined {
    const checksum = this.at(this.end);
    return checksum === undefined ? undefined : { next: this.end, checksum };
  }

  /** Sets the checksum at a position, and discards the later positions. */
  set({ next, checksum }: ChecksumAt): void {
    if (next <= this.end) this.#changes.dropFrom(next);
    if (checksum !== this.#changes.latest(next)) this.#changes.set(next, checksum);
    this.end = next;
  }

  at(next: number): number | undefined {
    return next > this.end ? undefined : this.#changes.latest(next);
  }

  /** Returns the changes at the positions after `from`, up to and including `to`. */
  between(from: number, to: number): ChecksumAt[] {
    return this.#changes.entries(from + 1, to + 1).map(([next, checksum]) => ({ next, checksum }));
  }

  /** Returns the highest position at which both histories have the same checksum, or 0 if there is none. */
  agreedEnd(other: ChecksumHistory): number {
    const lastOfEachRun = [...this.#changes.entries(), ...other.#changes.entries()].map(([next]) => next - 1);
    const isShared = (next: number): boolean => this.at(next) !== undefined && this.at(next) === other.at(next);
    return Math.max(0, ...[...lastOfEachRun, this.end, other.end].filter(isShared));
  }

  /** Releases the checksums of the positions below `next`. */
  dropBelow(next: number): void {
    this.#changes.dropBelow(this.#changes.entries(0, next + 1).at(-1)?.[0] ?? 0);
  }
}
