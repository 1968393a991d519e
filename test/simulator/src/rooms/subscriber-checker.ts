import type { CommittedHistories, CommittedHistory } from './committed-histories.js';
import type { Reporter } from './reporter.js';

/** Compares the entries and errors that one subscriber receives with the log, across its connections. */
export class SubscriberChecker {
  /** Undefined until the subscriber has received an entry, and after it has discarded its entries. */
  #position: { readonly history: CommittedHistory; readonly next: number } | undefined;
  /** The circumstances of the last subscription: its option `last`, the histories deleted by then, and the first entry that it may receive. */
  #start = { last: Number.POSITIVE_INFINITY, deletedHistories: 0, earliest: 0 };

  constructor(
    private readonly histories: CommittedHistories,
    private readonly reporter: Reporter,
    private readonly actor: string,
    private readonly name: string,
  ) {}

  /** Describes the entries that the subscriber has yet to receive, if there are any. */
  get backlog(): string | undefined {
    const [position, current] = [this.#position, this.histories.currentOf(this.actor, this.name)];
    if (position?.history.isDeleted) return `${this.#subject} has not noticed the deletion`;
    const missing = current === undefined ? 0 : current.stamps.length - (position?.next ?? current.first);
    return missing > 0 ? `${this.#subject} has not received the last ${missing} entries` : undefined;
  }

  onSubscribe(last = Number.POSITIVE_INFINITY): void {
    const current = this.histories.currentOf(this.actor, this.name);
    const deletedHistories = this.histories.allOf(this.actor, this.name).filter(({ isDeleted }) => isDeleted).length;
    this.#start = { last, deletedHistories, earliest: current === undefined ? 0 : Math.max(current.first, current.stamps.length - last) };
  }

  onEntry(stamp: string): void {
    const candidates = this.#candidates;
    const history = candidates.find(({ stamps }) => stamps.includes(stamp));
    if (history === undefined) return this.#report(`received ${stamp}, which is not an entry of its history`);
    const number = history.stamps.indexOf(stamp);
    const { last, earliest } = this.#start;
    const min = this.#position?.next ?? (history === candidates[0] ? earliest : 0);
    const max = this.#position?.next ?? Math.max(history.first, history.stamps.length - last);
    if (number < min || number > max) this.#report(`received entry ${number} instead of ${min === max ? min : `one of ${min} to ${max}`}`);
    this.#position = { history, next: number + 1 };
  }

  /** The subscriber discards its entries after an error. */
  onError({ code, message }: Error & { readonly code?: string }): void {
    const [candidates, next] = [this.#candidates, this.#position?.next ?? 0];
    if (code === 'HISTORY_RESET' && candidates.some(({ isDeleted }) => isDeleted))
      this.reporter.count('the history of a subscriber is deleted');
    else if (code === 'HISTORY_TRIMMED' && candidates.some(({ first }) => first > next))
      this.reporter.count('a subscriber misses trimmed entries');
    else this.#report(`failed without a cause: ${message}`);
    this.#position = undefined;
  }

  /** The histories from which the next entry may come. */
  get #candidates(): readonly CommittedHistory[] {
    if (this.#position !== undefined) return [this.#position.history];
    return this.histories.allOf(this.actor, this.name).slice(this.#start.deletedHistories);
  }

  get #subject(): string {
    return `a subscriber of the ${this.name} of ${this.actor}`;
  }

  #report(problem: string): void {
    this.reporter.report('ActorHistoryInOrder', `${this.#subject} ${problem}`);
  }
}
