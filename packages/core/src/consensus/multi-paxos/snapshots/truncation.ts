import type { Placement } from '../placement.js';

/** The distance of two marks, as a part of the largest log: the size of the log is only known at marks. */
const STEPS = 1024;
/** The largest size of the tail, as a part of the largest log. It matters when commands are large. */
const TAIL_PART = 32;

/**
 * How much of the log may be forgotten: all slots that enough learners have in durable snapshots, except a tail for learners that are a
 * little behind, which is bounded in slots and in bytes. It also measures the log that cannot be forgotten yet, so that the leader
 * refuses more commands when that is too large.
 */
export class Truncation {
  readonly #snapshots = new Map<string, number>();
  /** Where the log had grown by another step, oldest first: slot and bytes proposed up to it. */
  #marks: { readonly slot: number; readonly bytes: number }[] = [];
  /** The slot after the last proposal. */
  #next = 0;
  #proposed = 0;
  #forgotten = 0;
  #below = 0;
  /** Everything below it is in enough snapshots. */
  #common = 0;
  /** Nothing from there on may be forgotten, whatever learners hold. */
  #limit = (): number => Number.POSITIVE_INFINITY;

  /**
   * `learners`: those on voting nodes, if these are a majority of the voting nodes; otherwise all. `needed`: how many of them must hold a
   * slot in a snapshot. `tail` in slots. `mostBytes`: the size of the log at which the leader takes no more commands.
   */
  constructor(
    private learners: readonly string[],
    private needed: number,
    private readonly tail: number,
    private readonly mostBytes: number,
  ) {}

  /** All below it may be forgotten. */
  get below(): number {
    return Math.min(this.#below, this.#limit());
  }

  /**
   * Whether a learner that has executed what is below `applied` is further behind than the tail. Bytes are known only of what this leader has
   * proposed, so one that has nothing counts as such once there is a snapshot.
   */
  isBelowTail(applied: number): boolean {
    return applied < this.below || (applied === 0 && this.#common > 0);
  }

  /**
   * A leader has acceptors forget only what it knows to be chosen, once it knows that of all that was chosen before it: learners may have
   * executed what a later ballot chose, which it has not heard of. (`RULES.md` §4.5, E3)
   */
  limitTo(chosen: () => number): void {
    this.#limit = chosen;
  }

  /** From now on the snapshots of these learners count. */
  judgeBy({ learners, needed }: Placement['snapshots']): void {
    this.learners = learners;
    this.needed = needed;
    this.#below = 0;
    this.#look();
  }

  /** Bytes proposed by this leader that may not be forgotten yet. */
  get bytes(): number {
    return this.#proposed - this.#forgotten;
  }

  /** Bytes from that slot on, as far as this leader has proposed them, and they are not forgotten yet. */
  bytesFrom(slot: number): number {
    return this.#proposed - (this.#marks.findLast((mark) => mark.slot < slot)?.bytes ?? this.#forgotten);
  }

  proposed(slot: number, bytes: number): void {
    if (slot < this.#next) this.#beginAgainAt(slot);
    this.#next = slot + 1;
    if (slot < this.#below) return;
    this.#proposed += bytes;
    if (this.#proposed - (this.#marks.at(-1)?.bytes ?? 0) >= this.mostBytes / STEPS) this.#marks.push({ slot, bytes: this.#proposed });
  }

  /** A leader that leads again proposes from `slot` on once more. Drops the marks above, so that no slot is counted twice. */
  #beginAgainAt(slot: number): void {
    while ((this.#marks.at(-1)?.slot ?? -1) >= slot) this.#marks.pop();
    this.#proposed = this.#marks.at(-1)?.bytes ?? this.#forgotten;
  }

  /** A learner holds everything below `next` in a durable snapshot. */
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

  /** Gives up the tail, since room is short: learners that are a little behind need a snapshot then. */
  forgetTail(): void {
    this.#forget(this.#common);
  }

  #forget(below: number): void {
    this.#below = Math.max(this.#below, below);
    while (this.#marks.length > 0 && (this.#marks[0] as { slot: number }).slot < this.#below)
      this.#forgotten = (this.#marks.shift() as { bytes: number }).bytes;
  }

  /** The first slot of the longest tail up to `end` that is within its bytes. */
  #lightTail(end: number): number {
    const marks = this.#marks.filter(({ slot }) => slot < end);
    const upTo = marks.at(-1)?.bytes ?? this.#forgotten;
    const most = this.mostBytes / TAIL_PART;
    if (upTo - this.#forgotten <= most) return 0;
    return (marks.find(({ bytes }) => upTo - bytes <= most)?.slot ?? end - 1) + 1;
  }
}
