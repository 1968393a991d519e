import type { AcceptorMatch } from '../events.js';
import type { Placement } from '../placement.js';
import type { Log } from './log.js';

/** The leader's progress tracker: how far each acceptor's log matches its own in the current view. */
export class ProgressTracker {
  /** For each node, the length of the prefix that it shares with the leader's log. */
  readonly #same = new Map<string, number>();
  /** Nodes whose logs have diverged from the leader's. */
  readonly #other = new Set<string>();
  /** For each node, the time of its last reply, in ms. */
  readonly #heardAt = new Map<string, number>();
  /** Length of the log at the last `sync`. */
  #asked = 0;
  /** The last time at which more commands were chosen or none were pending, in ms. */
  #progressAt: number;

  constructor(
    private readonly placement: Placement,
    private readonly log: Log,
    private readonly self: string,
    readonly begunAt: number,
  ) {
    this.#progressAt = begunAt;
  }

  /** Records a node's reply to `sync`: its first `length` commands have this `hash`. `now` is in ms. */
  heard(node: string, length: number, hash: number, now: number): void {
    this.#heardAt.set(node, now);
    const own = this.log.history.hashAt(length);
    if (own === undefined) return;
    if (own === hash) {
      this.#same.set(node, length);
      this.#other.delete(node);
    } else this.#other.add(node);
  }

  /** Number of commands that are chosen, according to the reported logs. */
  get chosen(): number {
    const { majority, fast } = this.placement;
    const { place, history } = this.log;
    // The local log counts even where it is not durable yet: all messages wait for durability, including the `sync` that the others have
    // answered.
    const lengths = [history.length, ...this.#same.values()].sort((a, b) => b - a);
    const byMajority = lengths[majority - 1] ?? 0;
    const byNetwork = lengths[fast - 1] ?? 0;
    return Math.max(Math.min(byMajority, place.began), place.order === 'leader' ? byMajority : byNetwork);
  }

  /** The nodes that share more of this log than is known to be chosen. */
  get counted(): readonly AcceptorMatch[] {
    const { chosen, history } = this.log;
    return [...this.#same].flatMap(([node, length]) => (length > chosen ? [{ node, hash: history.hashAt(length) }] : []));
  }

  /** Yields the nodes that still lack commands that the previous `sync` covered. */
  *behind(): Iterable<string> {
    for (const [node, length] of this.#same) if (length < this.#asked && !this.#other.has(node)) yield node;
    this.#asked = this.log.history.length;
  }

  get heardOf(): number {
    return 1 + new Set([...this.#same.keys(), ...this.#other]).size;
  }

  /** Returns the nodes that have not replied since the given time, in ms. */
  silentSince(since: number): readonly string[] {
    const { members } = this.placement;
    return members.filter((node) => node !== this.self && (this.#heardAt.get(node) ?? this.begunAt) < since);
  }

  /**
   * True if a view change is needed: pending commands cannot be chosen in this view or made no progress for `patience` ms, or no majority
   * has replied for that long. In the last case the others may still receive this leader's messages and follow it, although it gets none of
   * their commands.
   */
  isStuck(now: number, patience: number): boolean {
    const { members, majority } = this.placement;
    if (members.length - this.silentSince(now - patience).length < majority) return true;
    const { chosen, history, place } = this.log;
    if (chosen === history.length) {
      this.#progressAt = now;
      return false;
    }
    const needed = place.order === 'leader' || chosen < place.began ? this.placement.majority : this.placement.fast;
    return this.placement.members.length - this.#other.size < needed || now - this.#progressAt > patience;
  }

  progressed(now: number): void {
    this.#progressAt = now;
  }
}
