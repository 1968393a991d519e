import type { AcceptorMatch } from '../events.js';
import type { Placement } from '../view-quorums.js';
import type { SpeculativeLog } from './speculative-log.js';

/** The fraction of the window that may fill between two polls. A follower's window drains only with the second poll after a command. */
const POLL_WINDOW_FRACTION = 1 / 4;

/** The leader's progress tracker: how far each acceptor's log matches its own in the current view. */
export class ProgressTracker {
  /** For each node, the length of the prefix that it shares with the leader's log. */
  readonly #matchLengths = new Map<string, number>();
  /** Nodes whose logs have diverged from the leader's. */
  readonly #diverged = new Set<string>();
  /** For each node, the time of its last reply, in ms. */
  readonly #lastReplyAt = new Map<string, number>();
  /** Length of the leader's log at its last periodic poll (`sync`). */
  #lengthAtLastSync = 0;
  #windowFractionSincePoll = 0;
  /**
   * The last time in ms at which the view made progress: more commands were chosen, or none were waiting to be. Used to detect a stalled
   * view.
   */
  #progressAt: number;

  constructor(
    private readonly placement: Placement,
    private readonly log: SpeculativeLog,
    private readonly self: string,
    readonly startedAt: number,
  ) {
    this.#progressAt = startedAt;
  }

  /** Records a command that takes up this fraction of the window. Returns true if a poll is due before the periodic one. */
  recordCommand(windowFraction: number): boolean {
    this.#windowFractionSincePoll += windowFraction;
    return this.#windowFractionSincePoll >= POLL_WINDOW_FRACTION;
  }

  recordPoll(): void {
    this.#windowFractionSincePoll = 0;
  }

  /** Records a node's reply to `sync`: its first `length` commands have this `hash`. `now` is in ms. */
  recordReply(node: string, length: number, hash: number, now: number): void {
    this.#lastReplyAt.set(node, now);
    const localHash = this.log.history.hashAt(length);
    if (localHash === undefined) return;
    if (localHash === hash) {
      this.#matchLengths.set(node, length);
      this.#diverged.delete(node);
    } else this.#diverged.add(node);
  }

  /** Number of commands that are chosen, according to the reported logs. */
  get chosen(): number {
    const { majority, fast } = this.placement;
    const { viewState, history } = this.log;
    // Count the leader's whole log toward the quorum, even the part that is not on disk yet. This is safe because outgoing messages wait
    // for the disk, so any part that other acceptors have confirmed is durable here too.
    const lengths = [history.length, ...this.#matchLengths.values()].sort((a, b) => b - a);
    const byMajority = lengths[majority - 1] ?? 0;
    const byNetwork = lengths[fast - 1] ?? 0;
    return Math.max(Math.min(byMajority, viewState.began), viewState.order === 'leader' ? byMajority : byNetwork);
  }

  /**
   * For trace events: the acceptors that share commands with the leader that are not chosen yet, each with the hash of the shared log
   * prefix.
   */
  get matchesBeyondChosen(): readonly AcceptorMatch[] {
    const { chosen, history } = this.log;
    return [...this.#matchLengths].flatMap(([node, length]) => (length > chosen ? [{ node, hash: history.hashAt(length) }] : []));
  }

  /** Yields the nodes that still lack commands that the leader already had at its previous poll (`sync`). */
  *laggingNodes(): Iterable<string> {
    for (const [node, length] of this.#matchLengths) if (length < this.#lengthAtLastSync && !this.#diverged.has(node)) yield node;
    this.#lengthAtLastSync = this.log.history.length;
  }

  get respondentCount(): number {
    return 1 + new Set([...this.#matchLengths.keys(), ...this.#diverged]).size;
  }

  /** Returns the nodes that have not replied since the given time, in ms. */
  silentSince(since: number): readonly string[] {
    const { members } = this.placement;
    return members.filter((node) => node !== this.self && (this.#lastReplyAt.get(node) ?? this.startedAt) < since);
  }

  /**
   * True if a view change is needed: pending commands cannot be chosen in this view or made no progress for `timeoutMs` ms, or no majority
   * has replied for that long. The last case covers a leader that can send but not receive: the others would keep following it, although it
   * gets none of their commands.
   */
  isStuck(now: number, timeoutMs: number): boolean {
    const { members, majority } = this.placement;
    if (members.length - this.silentSince(now - timeoutMs).length < majority) return true;
    const { chosen, history, viewState } = this.log;
    if (chosen === history.length) {
      this.#progressAt = now;
      return false;
    }
    const needed = viewState.order === 'leader' || chosen < viewState.began ? this.placement.majority : this.placement.fast;
    return this.placement.members.length - this.#diverged.size < needed || now - this.#progressAt > timeoutMs;
  }

  recordProgress(now: number): void {
    this.#progressAt = now;
  }
}
