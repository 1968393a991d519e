import type { ActivationParts } from '../claims/claim-keeper.js';
import type { OutgoingMessage } from '../store/commands.js';
import type { StoredMessage } from '../store/message-table.js';

/** Max number of timers whose dates an actor remembers. An actor that always has a commit in flight never prunes them. */
const MAX_DATED_TIMERS = 10_000;

const isDelayedTimer = ({ delayMs, dueAt, timeoutMs }: OutgoingMessage): boolean =>
  delayMs !== undefined && (dueAt ?? timeoutMs) === undefined;

/** Sorts the items that have a date among their own places. The sort is stable. */
const sortByDate = <Item>(items: readonly Item[], dateOf: (item: Item) => number | undefined): Item[] => {
  const dated = items.filter((item) => dateOf(item) !== undefined).sort((a, b) => (dateOf(a) as number) - (dateOf(b) as number));
  let next = 0;
  return items.map((item) => (dateOf(item) === undefined ? item : (dated[next++] as Item)));
};

/**
 * The store counts a timer's delay from the commit, whose log time can precede an estimated `ctx.now`, as after a leader change or on a
 * fast path. So unless the log has reached `ctx.now`, an actor's timers get dates, as far as that keeps those of equal delay in order.
 *
 * The store raises a date that has passed to the time of its commit, and fires timers of equal date in the order of their arrival. So each
 * commit lists its timers by date, and the host restores the order among the timers of several commits when it reads the inbox.
 */
export class TimerDates {
  /** The log time from which the last dates under a claim were counted. */
  #lastStart = 0;
  /** True if a commit in flight may have a timer without a date, which a later timer with a date would overtake. */
  #isDelayInFlight = false;
  /** The timers that have received a date here, by id, as long as the store may hold them with a later date. */
  readonly #dated = new Map<string, { readonly key: string; readonly date: number }>();

  constructor(private readonly parts: Pick<ActivationParts, 'actor' | 'context' | 'pipeline' | 'queue'>) {}

  /** True if only this object knows the order of timers that are about to run. */
  get holdsOrder(): boolean {
    this.#prune();
    return this.#dated.size > 1;
  }

  /** Returns the messages for the next commit. `now` is the turn's time, if its method has read it. */
  assign(outgoing: OutgoingMessage[], now: number | undefined, hasClaim: boolean): OutgoingMessage[] {
    const messages = outgoing.some(isDelayedTimer) ? this.#withDates(outgoing, now, hasClaim) : outgoing;
    if (messages.length < 2 || messages.every(({ dueAt }) => dueAt === undefined)) return messages;
    // A timer must not follow the one that replaces it.
    const lastByKey = new Map(messages.map((each) => [each.key, each]));
    const current = messages.filter((each) => lastByKey.get(each.key) === each);
    // Dates that had already passed when they were set count as equal.
    const setAt = now ?? this.parts.context.replica.tables.time;
    return sortByDate(current, ({ dueAt }) => (dueAt === undefined ? undefined : Math.max(setAt, dueAt)));
  }

  #withDates(outgoing: OutgoingMessage[], now: number | undefined, hasClaim: boolean): OutgoingMessage[] {
    const { context, pipeline, queue } = this.parts;
    const { time, turnTime } = context.replica.tables;
    const expected = context.store.claimClock.expected();
    // The turns that follow a claim count from the same clock while it runs, until the log has reached the claim's last date.
    const usesClaimClock = hasClaim || (time < this.#lastStart && this.#lastStart <= expected);
    // Without a claim, the store refuses a time that is ahead of `turnTime`.
    const minStart = usesClaimClock ? Math.max(now ?? 0, this.#lastStart) : turnTime > time ? (now ?? 0) : 0;
    this.#isDelayInFlight = minStart <= time || (this.#isDelayInFlight && !pipeline.isEmpty);
    if (this.#isDelayInFlight) return outgoing;
    const start = Math.max(minStart, expected);
    if (hasClaim) this.#lastStart = start;
    this.#prune();
    if (this.#dated.size >= MAX_DATED_TIMERS)
      for (const id of [...this.#dated.keys()].slice(0, -MAX_DATED_TIMERS / 2)) this.#dated.delete(id);
    queue.reorder ??= (messages) => this.#restoreOrder(messages);
    return outgoing.map((each) => {
      if (!isDelayedTimer(each)) return each;
      const date = start + (each.delayMs as number);
      this.#dated.set(each.id, { key: each.key, date });
      return { ...each, dueAt: date };
    });
  }

  /** Returns messages of the inbox, with the timers in the order of their original dates. */
  #restoreOrder(messages: StoredMessage[]): StoredMessage[] {
    this.#prune();
    return this.#dated.size === 0 ? messages : sortByDate(messages, ({ id }) => this.#dated.get(id)?.date);
  }

  /** Forgets the timers that have been attempted or cancelled, and those that the store holds with their own date. */
  #prune(): void {
    const { actor, context, pipeline } = this.parts;
    if (!pipeline.isReplicaCurrent) return;
    const { timers, inboxes } = context.replica.tables.queues;
    for (const [id, { key, date }] of this.#dated) {
      const stored = timers.get(actor, key) ?? inboxes.forActor(actor).get(key);
      if (stored?.id !== id || stored.dueAt === date || stored.failures > 0 || stored.unsupportedBy !== undefined) this.#dated.delete(id);
    }
  }
}
