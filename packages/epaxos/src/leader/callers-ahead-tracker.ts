import type { Command } from '../command.js';
import { WILDCARD_CLASS } from '../keys.js';

/**
 * Tracks whether this node's callers may have seen state that the node has not executed yet. That happens while the node may not vote, and
 * other nodes answer on its behalf. The node then runs a read of all keys, and is up to date once it has executed that read's dependencies.
 */
export class CallersAheadTracker {
  #isAhead = false;
  /** The catch-up read in flight. It covers every result that callers received before it started. */
  #survey: Command | undefined;

  /** `life` identifies this leader's incarnation. */
  constructor(private readonly life: number) {}

  get isAhead(): boolean {
    return this.#isAhead;
  }

  /** Records that another node has answered one of this node's callers. */
  told(): void {
    this.#isAhead = true;
    this.#survey = undefined;
  }

  /** Returns a catch-up read to start, if one is needed. The read has no caller. */
  survey(): Command | undefined {
    if (!this.#isAhead || this.#survey !== undefined) return undefined;
    this.#survey = { type: 'read', classes: [WILDCARD_CLASS], life: this.life, call: 0, time: 0, payloads: [] };
    return this.#survey;
  }

  isSurvey(read: Command): boolean {
    return read === this.#survey;
  }

  /** Records that all dependencies of `read` have been executed on this node. */
  answered(read: Command): void {
    if (this.isSurvey(read)) this.#isAhead = false;
  }
}
