/** An amount of data in logical bytes (`logical-size.ts`). */
export interface DataSize {
  readonly totalBytes: number;
  /** The part of the data that is in V8's heap. */
  readonly heapBytes: number;
}

/** Fraction of the limit by which the data may exceed it, through requests that started below the limit or that also delete. */
const OVERSHOOT_FRACTION = 1 / 8;

/**
 * The memory limits that the members have recorded in the log, as part of the replicated state. The smallest applies at every replica, so
 * all refuse the same commands. A log without records has no limit.
 */
export class MemoryLimits {
  #byNode: ReadonlyMap<string, DataSize> = new Map();
  #smallest: DataSize | undefined;

  get byNode(): ReadonlyMap<string, DataSize> {
    return this.#byNode;
  }

  get isLimited(): boolean {
    return this.#smallest !== undefined;
  }

  /** Sets the limit of `node`. If `members` is given, drops the limits of all other nodes. */
  record(node: string, limit: DataSize, members?: readonly string[]): void {
    const kept = [...this.#byNode].filter(([each]) => members?.includes(each) ?? true);
    this.#byNode = new Map([...kept, [node, limit]]);
    const smallest = (part: keyof DataSize): number => Math.min(...Array.from(this.#byNode.values(), (each) => each[part]));
    this.#smallest = { totalBytes: smallest('totalBytes'), heapBytes: smallest('heapBytes') };
  }

  isExceededBy({ totalBytes, heapBytes }: DataSize): boolean {
    return this.#smallest !== undefined && (totalBytes > this.#smallest.totalBytes || heapBytes > this.#smallest.heapBytes);
  }

  /** Returns the bytes by which data of this size may still grow. Negative if it is too large already. Requires `isLimited`. */
  headroomFor({ totalBytes, heapBytes }: DataSize): number {
    const limit = this.#smallest!;
    const factor = 1 + OVERSHOOT_FRACTION;
    return Math.floor(Math.min(factor * limit.totalBytes - totalBytes, factor * limit.heapBytes - heapBytes));
  }

  /** The bytes that a request may use temporarily, however full the store is. Requires `isLimited`. */
  get workingBytes(): number {
    return Math.floor(OVERSHOOT_FRACTION * Math.min(this.#smallest!.totalBytes, this.#smallest!.heapBytes));
  }
}
