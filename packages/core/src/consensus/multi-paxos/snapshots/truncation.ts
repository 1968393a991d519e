import type { Placement } from '../placement.js';

/** Number of marks per max log size. The log's size is known only at the marks. */
const MARKS_PER_LOG = 1024;
/** The retained tail is limited to the max log size divided by this number. The limit matters when commands are large. */
const TAIL_SIZE_DIVISOR = 32;

/**
 * Log truncation (compaction) policy at the leader. Slots may be truncated once enough learners have them in durable snapshots, except for
 * a tail, bounded in slots and bytes, that serves slightly lagging learners. Also measures the log that cannot be truncated yet, so that
 * the leader can refuse commands when it is too large.
 */
export class Truncation {
  readonly #snapshots = new Map<string, number>();
  /** Samples of the log's size, oldest first: a slot and the total bytes proposed up to it. */
  #marks: { readonly slot: number; readonly bytes: number }[] = [];
  /** The slot after the last proposal. */
  #next = 0;
  #proposed = 0;
  #forgotten = 0;
  #below = 0;
  /** All slots below this one are in enough snapshots. */
  #common = 0;
  /** Returns the slot from which nothing may be truncated, regardless of the learners' snapshots. */
  #limit = (): number => Number.POSITIVE_INFINITY;

  /**
   * `learners` are the learners on voting nodes if these are a majority of the voting nodes, otherwise all learners. `needed` is how many
   * of them must have a slot in a snapshot. `tail` is in slots. `mostBytes` is the log size at which the leader accepts no more commands.
   */
  constructor(
    private learners: readonly string[],
    private needed: number,
    private readonly tail: number,
    private readonly mostBytes: number,
  ) {}

  /** All slots below this one may be truncated. */
  get below(): number {
    return Math.min(this.#below, this.#limit());
  }

  /**
   * True if a learner that has executed the slots below `applied` lags beyond the retained tail. Sizes are known only for this leader's own
   * proposals, so an empty learner counts as beyond the tail as soon as a snapshot exists.
   */
  isBelowTail(applied: number): boolean {
    return applied < this.below || (applied === 0 && this.#common > 0);
  }

  /**
   * Limits truncation to the slots below `chosen()`. A leader lets acceptors truncate only slots that it knows to be chosen, and only once
   * it knows everything chosen before it led. Learners may have executed entries chosen at a later ballot that it is unaware of.
   * (`RULES.md` §4.5, E3)
   */
  limitTo(chosen: () => number): void {
    this.#limit = chosen;
  }

  /** Sets the learners whose snapshots count from now on. */
  judgeBy({ learners, needed }: Placement['snapshots']): void {
    this.learners = learners;
    this.needed = needed;
    this.#below = 0;
    this.#look();
  }

  /** Bytes proposed by this leader that cannot be truncated yet. */
  get bytes(): number {
    return this.#proposed - this.#forgotten;
  }

  /** Returns the untruncated bytes that this leader has proposed from `slot` on. */
  bytesFrom(slot: number): number {
    return this.#proposed - (this.#marks.findLast((mark) => mark.slot < slot)?.bytes ?? this.#forgotten);
  }

  proposed(slot: number, bytes: number): void {
    if (slot < this.#next) this.#beginAgainAt(slot);
    this.#next = slot + 1;
    if (slot < this.#below) return;
    this.#proposed += bytes;
    if (this.#proposed - (this.#marks.at(-1)?.bytes ?? 0) >= this.mostBytes / MARKS_PER_LOG)
      this.#marks.push({ slot, bytes: this.#proposed });
  }

  /** Drops the marks from `slot` on when a re-elected leader proposes these slots again, so that no slot is counted twice. */
  #beginAgainAt(slot: number): void {
    while ((this.#marks.at(-1)?.slot ?? -1) >= slot) this.#marks.pop();
    this.#proposed = this.#marks.at(-1)?.bytes ?? this.#forgotten;
  }

  /** Records that a learner has a durable snapshot of all slots below `next`. */
  snapshotted(node: string, next: number): void {
    if (next <= (this.#snapshots.get(node) ?? 0)) return;
    this.#snapshots.set(node, next);
    this.#look();
  }

  #look(): void {
    const held = this.learners.flatMap((node) => this.#snapshots.get(node) ?? []).sort((a, b) => b - a);
    // forget: enough replicas hold it in durable snapshots
    const common = held[this.needed - 1];
    if (common === undefined) return;
    this.#common = common;
    this.#forget(Math.max(common - this.tail, this.#lightTail(common)));
  }

  /** Allows the tail to be truncated because space is short. Slightly lagging learners then need a snapshot. */
  forgetTail(): void {
    this.#forget(this.#common);
  }

  #forget(below: number): void {
    this.#below = Math.max(this.#below, below);
    while (this.#marks.length > 0 && (this.#marks[0] as { slot: number }).slot < this.#below)
      this.#forgotten = (this.#marks.shift() as { bytes: number }).bytes;
  }

  /** Returns the first slot of the longest tail that ends at `end` and fits the byte limit. */
  #lightTail(end: number): number {
    const marks = this.#marks.filter(({ slot }) => slot < end);
    const upTo = marks.at(-1)?.bytes ?? this.#forgotten;
    const most = this.mostBytes / TAIL_SIZE_DIVISOR;
    if (upTo - this.#forgotten <= most) return 0;
    return (marks.find(({ bytes }) => upTo - bytes <= most)?.slot ?? end - 1) + 1;
  }
}
