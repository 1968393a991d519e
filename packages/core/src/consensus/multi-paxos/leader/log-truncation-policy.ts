import type { Placement } from '../shared/role-placement.js';

/** Number of times that the log's size is sampled while it grows to its max size. Sizes between two sampled slots are not tracked. */
const MARKS_PER_LOG = 1024;
/**
 * The entries kept for lagging learners after a snapshot may take at most the max log size divided by this number. The limit matters when
 * commands are large.
 */
const TAIL_SIZE_DIVISOR = 32;
/** Min number of samples within the entries that are kept for lagging learners. */
const MARKS_PER_TAIL = 4;

/**
 * Log truncation (compaction) policy at the leader. Slots may be truncated once enough learners have them in durable snapshots, except for
 * a tail, bounded in slots and bytes, that serves slightly lagging learners. Also measures the log that cannot be truncated yet, so that
 * the leader can refuse commands when it is too large.
 */
export class LogTruncationPolicy {
  readonly #snapshots = new Map<string, number>();
  /** Samples of the log's size, oldest first: a slot and the total bytes proposed up to it. */
  #marks: { readonly slot: number; readonly bytes: number }[] = [];
  /**
   * One past the last slot that this node has proposed in. A lower proposal shows that slots are being proposed again after a re-election.
   */
  #next = 0;
  #proposedBytes = 0;
  #truncatedBytes = 0;
  #below = 0;
  readonly #maxTailBytes: number;
  readonly #bytesPerMark: number;
  /** All slots below this one are covered by the durable snapshots of enough learners to allow truncation. */
  #snapshottedBelow = 0;
  #isMemoryFull = false;
  /** Returns an upper bound on the truncation point that applies however far the learners' snapshots reach. Set by `limitTo`. */
  #limit = (): number => Number.POSITIVE_INFINITY;

  /**
   * A slot may be truncated once `needed` of the `learners` have it in a snapshot. These are the learners on voting nodes if they are a
   * majority of those nodes, otherwise all learners. `tail` is the number of slots kept for lagging learners. `maxBytes` is the log size at
   * which the leader accepts no more commands. `tailBytes` is the max size of the tail that the memory budget allows.
   */
  constructor(
    private learners: readonly string[],
    private needed: number,
    private readonly tail: number,
    maxBytes: number,
    tailBytes = Number.POSITIVE_INFINITY,
  ) {
    this.#maxTailBytes = Math.min(maxBytes / TAIL_SIZE_DIVISOR, tailBytes);
    this.#bytesPerMark = Math.min(maxBytes / MARKS_PER_LOG, this.#maxTailBytes / MARKS_PER_TAIL);
  }

  /** All slots below this one may be truncated. */
  get below(): number {
    return Math.min(this.#below, this.#limit());
  }

  /**
   * True if a learner that has executed the slots below `applied` is too far behind to catch up from the retained log. A learner that has
   * executed nothing counts as too far behind as soon as a snapshot exists, because sizes are known only for this leader's own proposals.
   */
  isBelowTail(applied: number): boolean {
    return applied < this.below || (applied === 0 && this.#snapshottedBelow > 0);
  }

  /**
   * Limits truncation to the slots below `chosen()`. A leader lets acceptors truncate only slots that it knows to be chosen, and only once
   * it knows everything chosen before it led. Learners may have executed entries chosen at a later ballot that it is unaware of.
   * (`RULES.md` §4.5, E3)
   */
  limitTo(chosen: () => number): void {
    this.#limit = chosen;
  }

  /** Sets the learners whose snapshots allow the log to be truncated, and how many of them are `needed`. */
  setLearners({ learners, needed }: Placement['snapshots']): void {
    this.learners = learners;
    this.needed = needed;
    this.#below = 0;
    this.#recompute();
  }

  /** Bytes proposed by this leader that cannot be truncated yet. */
  get bytes(): number {
    return this.#proposedBytes - this.#truncatedBytes;
  }

  /** Returns the untruncated bytes that this leader has proposed from `slot` on. */
  bytesFrom(slot: number): number {
    return this.#proposedBytes - (this.#marks.findLast((mark) => mark.slot < slot)?.bytes ?? this.#truncatedBytes);
  }

  proposed(slot: number, bytes: number): void {
    if (slot < this.#next) this.#rewindTo(slot);
    this.#next = slot + 1;
    if (slot < this.#below) return;
    this.#proposedBytes += bytes;
    if (this.#proposedBytes - (this.#marks.at(-1)?.bytes ?? 0) >= this.#bytesPerMark)
      this.#marks.push({ slot, bytes: this.#proposedBytes });
  }

  /** Drops the samples from `slot` on, which a re-elected leader proposes again, so that none counts twice. */
  #rewindTo(slot: number): void {
    while ((this.#marks.at(-1)?.slot ?? -1) >= slot) this.#marks.pop();
    this.#proposedBytes = this.#marks.at(-1)?.bytes ?? this.#truncatedBytes;
  }

  snapshotted(node: string, next: number): void {
    if (next <= (this.#snapshots.get(node) ?? 0)) return;
    this.#snapshots.set(node, next);
    this.#recompute();
  }

  #recompute(): void {
    const snapshotSlots = this.learners.flatMap((node) => this.#snapshots.get(node) ?? []).sort((a, b) => b - a);
    // Truncate only slots that the required number of learners hold in durable snapshots.
    // Spec rule "forget: enough replicas hold it in durable snapshots"
    const common = snapshotSlots[this.needed - 1];
    if (common === undefined) return;
    this.#snapshottedBelow = common;
    this.#truncateBelow(this.#isMemoryFull ? common : Math.max(common - this.tail, this.#tailStartWithinLimit(common)));
  }

  /**
   * Keeps no tail while the memory of an acceptor is full. The size of other leaders' entries is unknown, so they can exceed the tail's
   * limit, and while commands are refused no later entry displaces them.
   * @internal
   */
  setMemoryFull(isFull: boolean): void {
    this.#isMemoryFull = isFull;
    if (isFull) this.truncateTail();
  }

  /**
   * Allows truncating every slot that snapshots cover, including the tail normally kept for lagging learners, because space is short.
   * Slightly lagging learners then need a snapshot.
   */
  truncateTail(): void {
    this.#truncateBelow(this.#snapshottedBelow);
  }

  #truncateBelow(below: number): void {
    this.#below = Math.max(this.#below, below);
    while (this.#marks.length > 0 && (this.#marks[0] as { slot: number }).slot < this.#below)
      this.#truncatedBytes = (this.#marks.shift() as { bytes: number }).bytes;
  }

  /** Returns the lowest slot from which the entries up to `end` fit the byte limit on the log that is kept for lagging learners. */
  #tailStartWithinLimit(end: number): number {
    const marks = this.#marks.filter(({ slot }) => slot < end);
    const upTo = marks.at(-1)?.bytes ?? this.#truncatedBytes;
    const maxTailBytes = this.#maxTailBytes;
    if (upTo - this.#truncatedBytes <= maxTailBytes) return 0;
    return (marks.find(({ bytes }) => upTo - bytes <= maxTailBytes)?.slot ?? end - 1) + 1;
  }
}
