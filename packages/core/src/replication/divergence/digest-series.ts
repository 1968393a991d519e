import { partitionPoint } from '../partition-point.js';

/** Digests by log position, in ascending order. Every history of digests or checksums is one of these. */
export class DigestSeries<Digest> {
  /** The position after the last digest; 0 if there is none. It is a field, because every slot reads it. */
  end = 0;
  readonly #positions: number[] = [];
  readonly #digests: Digest[] = [];

  /** Beyond `capacity` digests, the oldest quarter is dropped. */
  constructor(private readonly capacity = Number.POSITIVE_INFINITY) {}

  set(position: number, digest: Digest): void {
    if (position >= this.end) {
      this.#positions.push(position);
      this.#digests.push(digest);
      this.end = position + 1;
    } else {
      const index = this.#countBelow(position);
      if (this.#positions[index] === position) this.#digests[index] = digest;
      else {
        this.#positions.splice(index, 0, position);
        this.#digests.splice(index, 0, digest);
      }
    }
    if (this.#positions.length > this.capacity) this.#remove(0, Math.ceil(this.capacity / 4));
  }

  at(position: number): Digest | undefined {
    const index = this.#countBelow(position);
    return this.#positions[index] === position ? this.#digests[index] : undefined;
  }

  /** Returns the digests at the positions from `from` up to, but excluding, `end`. */
  entries(from = 0, end = this.end): (readonly [position: number, digest: Digest])[] {
    const first = this.#countBelow(from);
    return this.#positions.slice(first, this.#countBelow(end)).map((position, i) => [position, this.#digests[first + i] as Digest]);
  }

  /** Returns one digest for each of these positions, or `unknown`. */
  range(from: number, end: number, unknown: Digest): Digest[] {
    const digests = new Array<Digest>(end - from).fill(unknown);
    for (let i = this.#countBelow(from); (this.#positions[i] ?? end) < end; i++)
      digests[(this.#positions[i] as number) - from] = this.#digests[i] as Digest;
    return digests;
  }

  /** Returns the first position from `from` on at which both series have a digest, and the two differ, or else Infinity. */
  firstDifference(other: DigestSeries<Digest>, from: number): number {
    const [ours, theirs] = [this.#positions, other.#positions];
    for (let i = this.#countBelow(from), j = other.#countBelow(from); i < ours.length && j < theirs.length;) {
      const gap = (ours[i] as number) - (theirs[j] as number);
      if (gap === 0 && this.#digests[i] !== other.#digests[j]) return ours[i] as number;
      if (gap <= 0) i++;
      if (gap >= 0) j++;
    }
    return Number.POSITIVE_INFINITY;
  }

  dropFrom(position: number): void {
    this.#remove(this.#countBelow(position), this.#positions.length);
  }

  dropBelow(position: number): void {
    this.#remove(0, this.#countBelow(position));
  }

  #remove(start: number, count: number): void {
    this.#positions.splice(start, count);
    this.#digests.splice(start, count);
    this.end = (this.#positions.at(-1) ?? -1) + 1;
  }

  #countBelow(position: number): number {
    return partitionPoint(this.#positions, (each) => each < position);
  }
}
