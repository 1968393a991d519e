import type { ActorContext } from '../../../../actor/actor.js';
import { type Entry, sizeOfEntry } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import { type LogMemory, logShareBytes, MIN_THROTTLED_BYTES_PER_SECOND, withinRetentionBudget } from '../../shared/log-memory.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { SpilledLog } from './spilled-log.js';

interface Bounds {
  readonly slots: number;
  readonly bytes: number;
  /** Max bytes of executed entries to retain while another learner installs a snapshot, after which it needs those entries. */
  readonly bytesForReceivers: number;
}

interface Receiver {
  /** The first slot that the learner needs. */
  readonly next: number;
  readonly askedAt: number;
  /** When the learner last made progress. One that is stalled only repeats its request, and throttling the writes would not help it. */
  readonly advancedAt: number;
}

/** Min number of executed entries that a learner keeps in memory, so that lagging learners can catch up from it without a snapshot. */
const MIN_TAIL_SLOTS = 10_000;
/**
 * Beyond the min number, a learner keeps executed entries for lagging learners while their size is at most this fraction of its last
 * snapshot. A large state justifies more: a node then takes longer to restart, and fetching the state instead of the entries costs more.
 */
const TAIL_SNAPSHOT_FRACTION = 1 / 8;
/** Max size of the spilled entries that wait in memory for their write, as a fraction of `snapshot.bytes`. */
const SPILL_BLOCK_FRACTION = 1 / 16;
/** Max bytes by which one call shrinks the tail through spilling, which blocks the node. */
const MAX_SPILL_BURST_BYTES = 1024 * 1024;
/** Approximate memory overhead of an entry in bytes, excluding its payload. */
const ENTRY_OVERHEAD_BYTES = 250;
/**
 * Time in ms after which a snapshot receiver that has not requested entries counts as gone. It is long because a large state takes long to
 * install.
 */
const RECEIVER_IDLE_TIMEOUT_MS = 120_000;

/** Time in ms without progress after which a receiver no longer makes the leader throttle its proposals. */
const RECEIVER_THROTTLE_TTL_MS = 5000;
/**
 * When to throttle proposals while entries are retained for a learner that is fetching a snapshot: once the fraction `from` of the
 * retention limit is used. The rate makes the rest of that limit last `lasts` ms, but is at least `least` bytes per second.
 */
const THROTTLE_POLICY = { from: 1 / 2, lasts: 30_000, least: MIN_THROTTLED_BYTES_PER_SECOND };

/**
 * An in-memory buffer of the most recently executed entries, for slightly lagging learners. A learner that lags further needs a snapshot,
 * and then all entries executed since that snapshot. The buffer retains these too, or else under load that learner would need one snapshot
 * after another and never catch up. With an on-disk state, older entries spill to the disk, so that both limits grow with that state.
 */
export class LogTail {
  /** The entries by slot, from `#base` on. A `Map` would miss the processor's cache at each access. Evicted entries are undefined. */
  #entries: (Entry | undefined)[] = [];
  /** The weight of each entry, so that an eviction need not load it. */
  #weights: number[] = [];
  #base: number;
  #first: number;
  #next: number;
  #bytes = 0;
  /** The learners that were sent a snapshot or spilled entries, and still need the entries after that. */
  readonly #receivers = new Map<string, Receiver>();
  /** The lowest slot that a receiver still needs; infinite if there is none. */
  #retainedFrom = Number.POSITIVE_INFINITY;

  constructor(
    next: number,
    private readonly bounds: Bounds,
    /** Returns a total size in bytes up to which more entries may be retained than `bounds.slots` allows. */
    private readonly extraBytesLimit: () => number = () => 0,
    private readonly spill?: { readonly log: SpilledLog; maxBytes(): number },
  ) {
    this.#base = this.#first = this.#next = next;
  }

  /** The oldest slot whose executed entry is still in this buffer. */
  get first(): number {
    return this.#first;
  }

  /** The oldest slot that `from` can return, from memory or from the disk. */
  get firstRetained(): number {
    return this.spill?.log.first ?? this.#first;
  }

  /** The slot after the last executed entry. */
  get next(): number {
    return this.#next;
  }

  /** The memory of the entries. */
  get bytes(): number {
    return this.#bytes;
  }

  get hasReceivers(): boolean {
    return this.#receivers.size > 0;
  }

  /** Returns the executed entry of a slot, if it is still retained. */
  get(slot: number): Entry | undefined {
    return slot < this.#first ? undefined : this.#entries[slot - this.#base];
  }

  push(entry: Entry): void {
    const weight = weightOf(entry);
    this.#entries.push(entry);
    this.#weights.push(weight);
    this.#next++;
    this.#bytes += weight;
    for (let spillBudget = weight + MAX_SPILL_BURST_BYTES; spillBudget > 0 && this.#isTooLong;) {
      const at = this.#first - this.#base;
      const oldest = this.#entries[at] as Entry;
      const oldestWeight = this.#weights[at] as number;
      this.#entries[at] = undefined;
      this.#bytes -= oldestWeight;
      if (this.#spillEntry(this.#first++, oldest)) spillBudget -= oldestWeight;
    }
    // Compacting the arrays takes linear time, so it is done only once half of them has been evicted.
    const evicted = this.#first - this.#base;
    if (2 * evicted < this.#entries.length) return;
    this.#entries = this.#entries.slice(evicted);
    this.#weights = this.#weights.slice(evicted);
    this.#base = this.#first;
  }

  /** Retains the entries from `next` on for `node`, which was sent a snapshot of all slots below `next`. */
  retainFor(node: string, next: number, now: number, advancedAt = now): void {
    this.#receivers.set(node, { next, askedAt: now, advancedAt });
    this.#updateRetention();
  }

  /**
   * Updates which entries are retained for `node`, if it was sent a snapshot or needs spilled entries. It has all slots below `next`, and
   * is being sent `count` more.
   */
  onCatchUpRequest(node: string, next: number, count: number, now: number): void {
    const receiver = this.#receivers.get(node);
    if (receiver === undefined && next >= this.#first) return;
    // A learner that has not installed its snapshot yet may still poll from its old position.
    if (receiver !== undefined && next < Math.min(receiver.next, this.firstRetained)) return;
    const isBehind = next >= this.firstRetained && next + count < this.#next;
    if (isBehind) return this.retainFor(node, next, now, next === receiver?.next ? receiver.advancedAt : now);
    // Stop retaining entries for this learner: it has either caught up, or fallen so far behind that it needs another snapshot.
    this.#receivers.delete(node);
    this.#updateRetention();
  }

  /** Stops retaining entries for learners that were sent a snapshot but have requested nothing for a long time. */
  releaseIdle(now: number): void {
    for (const [node, { askedAt: requestedAt }] of this.#receivers)
      if (now - requestedAt > RECEIVER_IDLE_TIMEOUT_MS) this.#receivers.delete(node);
    this.#updateRetention();
    this.#trimSpilled();
  }

  /**
   * Returns the rate in bytes per second to which proposals must be limited, so that this buffer can retain all entries for the learners
   * that are fetching a snapshot; undefined if no limit is needed.
   */
  maxBytesPerSecond(now: number): number | undefined {
    if (this.#first < this.#retainedFrom) return undefined;
    const [bytes, limit] = [this.#bytes + this.#spilledForReceivers, this.bounds.bytesForReceivers + (this.spill?.log.capacity ?? 0)];
    if (bytes < limit * THROTTLE_POLICY.from) return undefined;
    if (![...this.#receivers.values()].some(({ advancedAt }) => now - advancedAt < RECEIVER_THROTTLE_TTL_MS)) return undefined;
    return Math.max(THROTTLE_POLICY.least, Math.floor(((limit - bytes) * 1000) / THROTTLE_POLICY.lasts));
  }

  /** Empties the tail after a snapshot of all slots below `next` was installed. */
  reset(next: number): void {
    this.#entries = [];
    this.#weights = [];
    this.spill?.log.clear();
    this.#bytes = 0;
    this.#base = this.#first = this.#next = next;
  }

  /** Returns the executed entries from `slot` on, up to a total size of about `bytes`. Returns none if that slot is not retained. */
  from(slot: number, bytes: number): readonly Entry[] {
    if (slot < this.#first) return slot < this.firstRetained ? [] : (this.spill?.log.from(slot) ?? []);
    const entries: Entry[] = [];
    for (let size = 0; size < bytes && slot < this.#next; slot++) {
      const entry = this.get(slot) as Entry;
      entries.push(entry);
      size += sizeOfEntry(entry);
    }
    return entries;
  }

  get #isTooLong(): boolean {
    const { slots, bytes, bytesForReceivers } = this.bounds;
    const count = this.#next - this.#first;
    if (count <= 1) return false;
    if (this.#first >= this.#retainedFrom && !this.#maySpillForReceivers) return this.#bytes > bytesForReceivers;
    return this.#bytes > bytes || (count > slots && this.#bytes > this.extraBytesLimit());
  }

  get #spilledForReceivers(): number {
    return this.#retainedFrom < this.#first ? (this.spill?.log.bytesFrom(this.#retainedFrom) ?? 0) : 0;
  }

  /** The entries for receivers fill the disk first, and then the memory. */
  get #maySpillForReceivers(): boolean {
    return this.spill !== undefined && this.#spilledForReceivers + this.#bytes < this.spill.log.capacity;
  }

  /** Returns false if the entry is dropped instead, as for a small state. */
  #spillEntry(slot: number, entry: Entry): boolean {
    if (this.spill === undefined) return false;
    const { log, maxBytes } = this.spill;
    const isKept = (slot >= this.#retainedFrom || maxBytes() > this.#bytes) && log.capacity > 0;
    if (isKept) log.push(slot, entry);
    else log.clear();
    this.#trimSpilled();
    return isKept;
  }

  /** The capacity shrinks with the free space. Receivers keep their spilled entries while the memory has room for the difference. */
  #trimSpilled(): void {
    if (this.spill === undefined) return;
    const { log, maxBytes } = this.spill;
    const forReceivers = Math.min(this.#spilledForReceivers, log.capacity + this.bounds.bytesForReceivers - this.#bytes);
    log.trim(Math.max(Math.min(maxBytes() - this.#bytes, log.capacity), forReceivers));
  }

  #updateRetention(): void {
    this.#retainedFrom = Number.POSITIVE_INFINITY;
    for (const { next } of this.#receivers.values()) this.#retainedFrom = Math.min(this.#retainedFrom, next);
  }
}

/** Creates a learner's tail, and fits it and the replica's change feed buffer into the group's share of the memory budget. */
export const logTailFor = (
  context: Pick<ActorContext, 'memory'>,
  { tail, snapshot, logBytes }: Pick<MultiPaxosOptions, 'snapshot' | 'tail' | 'logBytes'>,
  replica: Pick<Replica, 'next' | 'changes'> & Partial<Pick<Replica, 'scratchSpace' | 'bytesOnDisk'>>,
  snapshots: { readonly size: number; readonly logMemory?: LogMemory },
): LogTail => {
  const shareBytes = logShareBytes(context, snapshot.bytes);
  const bytesForState = (): number => withinRetentionBudget(context, snapshots.size * TAIL_SNAPSHOT_FRACTION);
  const bounds = {
    slots: Math.max(tail, MIN_TAIL_SLOTS),
    get bytes() {
      return shareBytes >= snapshot.bytes ? snapshot.bytes / 2 : Math.min(snapshot.bytes / 2, Math.max(shareBytes / 2, bytesForState()));
    },
    bytesForReceivers: withinRetentionBudget(context, logBytes / 4),
  };
  replica.changes.limitTo(shareBytes);
  const [space, stateBytes] = [replica.scratchSpace, (): number => replica.bytesOnDisk ?? 0];
  const spill = space && {
    log: new SpilledLog(space, Math.min(MESSAGE_CHUNK_BYTES, snapshot.bytes * SPILL_BLOCK_FRACTION), stateBytes),
    maxBytes: () => stateBytes() * TAIL_SNAPSHOT_FRACTION,
  };
  const logTail = new LogTail(replica.next, bounds, bytesForState, spill);
  if (snapshots.logMemory !== undefined) snapshots.logMemory.tail = logTail;
  return logTail;
};

const weightOf = (entry: Entry): number => sizeOfEntry(entry) + ENTRY_OVERHEAD_BYTES;
