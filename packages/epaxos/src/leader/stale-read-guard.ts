import type { Command } from '../command.js';
import { WILDCARD_CLASS } from '../conflict-keys.js';

/**
 * Tracks whether this node's callers may have seen state that the node has not executed yet. That happens while the node may not vote, and
 * other nodes answer on its behalf. The node then runs a read of all keys, and is up to date once it has executed that read's dependencies.
 */
export class StaleReadGuard {
  #isAhead = false;
  /**
   * An internal read of all keys that is in flight. Once it completes, this node has executed everything that its callers had seen when it
   * began.
   */
  #catchUpRead: Command | undefined;

  /** `incarnation` identifies this run of the leader, and changes with each restart. */
  constructor(private readonly incarnation: number) {}

  get isAhead(): boolean {
    return this.#isAhead;
  }

  /**
   * Records that a remote node answered one of this node's callers. Local state may now be older than what that caller has seen, so it must
   * not serve reads until this node has caught up.
   */
  markAnsweredRemotely(): void {
    this.#isAhead = true;
    this.#catchUpRead = undefined;
  }

  /**
   * Returns an internal read of all keys to start, if this node may lag behind what its callers have seen and no such read is in flight. No
   * caller waits for this read.
   */
  nextCatchUpRead(): Command | undefined {
    if (!this.#isAhead || this.#catchUpRead !== undefined) return undefined;
    this.#catchUpRead = { type: 'read', classes: [WILDCARD_CLASS], incarnation: this.incarnation, call: 0, time: 0, payloads: [] };
    return this.#catchUpRead;
  }

  isCatchUpRead(read: Command): boolean {
    return read === this.#catchUpRead;
  }

  /**
   * Records that all dependencies of `read` have been executed on this node. If it is the current catch-up read, the node no longer lags
   * behind its callers.
   */
  onReadAnswered(read: Command): void {
    if (this.isCatchUpRead(read)) this.#isAhead = false;
  }
}
