import { OverloadedError } from '../errors.js';

/** Calls up to this size in bytes have a reserve, so that a flood of large commands stops no lookups, deletions or renewals of leases. */
const MAX_SMALL_CALL_BYTES = 1024;
const RESERVE_FRACTION = 1 / 8;

/** Bounds the total size of the encoded commands and queries that the clients of all groups on a node hold for their callers. */
export class CallMemory {
  bytes = 0;

  constructor(private readonly maxBytes = Number.POSITIVE_INFINITY) {}

  /** Throws `OverloadedError` unless there is room for another call. A call of any size fits while the limit is not reached. */
  checkRoomFor(callBytes: number): void {
    if (this.bytes < (callBytes <= MAX_SMALL_CALL_BYTES ? this.maxBytes : (1 - RESERVE_FRACTION) * this.maxBytes)) return;
    throw new OverloadedError(`calls of ${Math.round(this.bytes / 1e6)} MB are pending on this node, the limit for its memory budget`);
  }
}

/** A set of pending calls that count towards a `CallMemory`. */
export class CountedCalls<Call> extends Set<Call> {
  constructor(
    private readonly sizeOf: (call: Call) => number,
    private readonly memory = new CallMemory(),
  ) {
    super();
  }

  override add(call: Call): this {
    if (!this.has(call)) this.memory.bytes += this.sizeOf(call);
    return super.add(call);
  }

  override delete(call: Call): boolean {
    const wasPending = super.delete(call);
    if (wasPending) this.memory.bytes -= this.sizeOf(call);
    return wasPending;
  }

  override clear(): void {
    for (const call of this) this.delete(call);
  }
}
