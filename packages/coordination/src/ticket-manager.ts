import { type Change, type ChangedState, type LogClient, RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { pause } from './abort-signals.js';
import { DualClockTimestamp } from './dual-clock-timestamp.js';
import type { ExpireCommand, ExpireResult } from './lease-queue.js';
import type { Held, Next, QueueCommand, QueueResult } from './lock-commands.js';

/** The client of a lock group. `changes` is optional, because protocols without a log have no change feed. */
export type LockGroupClient = ReplicatedClient<QueueCommand, QueueResult, string, Held | null> & Partial<Pick<LogClient, 'changes'>>;

/** A waiter's ticket in the queue of a lock. */
export interface Ticket {
  readonly lock: string;
  readonly number: number;
  /** Time in ms for which the ticket is kept unless it is renewed. */
  readonly lasts: number;
  /** When the last successful request to create or renew the ticket was submitted. */
  since: DualClockTimestamp;
  readonly run: number | undefined;
}

/**
 * The outcome of a ticket: the lock was `granted` for the ticket's remaining time, the job's run is `done`, or the ticket is `gone` from
 * the queue.
 */
export type TicketOutcome = { readonly is: 'granted'; readonly token: number } | { readonly is: 'done' | 'gone' };

type TableChange = Change<QueueCommand | ExpireCommand, QueueResult | ExpireResult> | ChangedState;

interface PendingTicket extends Ticket {
  resolve(ticketOutcome: TicketOutcome): void;
  reject(error: unknown): void;
}

/** Min and max interval in ms for polling locks that others hold. The change feed reports grants, but may be unavailable. */
const POLL_INTERVAL_MS = { least: 50, most: 1_000 };
/** Returns the delay in ms before the next poll, with exponential backoff over `looks` earlier polls. */
export const nextPollDelayMs = (looks: number): number => Math.min(POLL_INTERVAL_MS.most, POLL_INTERVAL_MS.least * 2 ** looks);
/** Time in ms after a lease's expected expiry during which polling stays frequent, because the log may record the expiry late. */
const EXPIRY_GRACE_MS = 500;
/** Number of times that a ticket is renewed within its lifetime. */
const RENEWALS_PER_TICKET_TTL = 3;
/** Max tickets per `stay` command, so that the command fits even with the longest lock names. */
const MAX_TICKETS_PER_COMMAND = 200;
/** Time in ms for which the change feed stays open after the last wait ends. A contended lock soon has waiters again. */
const CHANGE_FEED_LINGER_MS = 5_000;
/** Max number of early grants to buffer. Some are never collected, because the caller learned of them another way or the reply was lost. */
const MAX_EARLY_GRANTS = 10_000;

/** Manages the wait-queue tickets of one client's callers: renews them, and detects when they are granted the lock. */
export class TicketManager {
  readonly #waiting = new Map<number, PendingTicket>();
  /** Grants that the change feed reported before the reply that issued their ticket arrived. */
  readonly #early = new Map<number, TicketOutcome>();
  #changes: ReturnType<LogClient['changes']> | undefined;
  #isAttended = false;
  #unfollow: NodeJS.Timeout | undefined;
  /** The log time at which the first awaited lease expires, as of the last poll. */
  #leaseEnds = Number.POSITIVE_INFINITY;
  /** Offset in ms of log time from `performance.now()`, as of the last change received. */
  #ahead = Number.NaN;

  /** `deadline` is the timeout in ms for one attempt. */
  constructor(
    private readonly client: LockGroupClient,
    private readonly holder: string,
    private readonly deadline: number,
  ) {}

  turnOf(place: Ticket): Promise<TicketOutcome> {
    const early = this.#early.get(place.number);
    if (early !== undefined) return Promise.resolve(early);
    return new Promise((resolve, reject) => {
      this.#waiting.set(place.number, Object.assign(place, { resolve, reject }));
      if (!this.#isAttended) void this.#attend();
    });
  }

  /** Drops a ticket that no caller waits on any more. */
  forget(place: number): void {
    this.#waiting.delete(place);
    this.#early.delete(place);
  }

  async #attend(): Promise<void> {
    this.#isAttended = true;
    clearTimeout(this.#unfollow);
    for (let looks = 0; this.#waiting.size > 0; looks++) {
      this.#follow();
      await pause(this.#untilLook(looks));
      await Promise.all([...this.#stays(), this.#look()]);
    }
    this.#isAttended = false;
    this.#unfollow = setTimeout(() => {
      void this.#changes?.return();
      this.#early.clear();
    }, CHANGE_FEED_LINGER_MS).unref();
  }

  #untilLook(looks: number): number {
    const longest = nextPollDelayMs(looks);
    const left = this.#leaseEnds - this.#ahead - performance.now();
    return left > -EXPIRY_GRACE_MS ? Math.min(longest, Math.max(POLL_INTERVAL_MS.least, left)) : longest;
  }

  /** Renews all tickets together if any is due, so that standing by for a hundred singletons costs no more writes than for one. */
  #stays(): readonly Promise<void>[] {
    const all = [...this.#waiting.values()];
    if (!all.some(({ since, lasts }) => since.ago >= lasts / RENEWALS_PER_TICKET_TTL)) return [];
    return Array.from({ length: Math.ceil(all.length / MAX_TICKETS_PER_COMMAND) }, (_, i) =>
      this.#stay(all.slice(i * MAX_TICKETS_PER_COMMAND, (i + 1) * MAX_TICKETS_PER_COMMAND)),
    );
  }

  /** Renews the tickets. A failed renewal is retried after the next poll. */
  async #stay(asked: readonly PendingTicket[]): Promise<void> {
    const since = new DualClockTimestamp();
    const byLock = new Map<string, number[]>();
    for (const { lock, number } of asked) {
      const numbers = byLock.get(lock);
      if (numbers === undefined) byLock.set(lock, [number]);
      else numbers.push(number);
    }
    try {
      const result = await this.client.submit({ do: 'stay', places: [...byLock] }, { deadline: this.deadline });
      const stays = result.is === 'staying' ? result : undefined;
      for (const [place, token] of stays?.granted ?? []) this.#turn(place, { is: 'granted', token });
      // Any other result means that a table without wait queues was restored from a backup, so all tickets are gone.
      const gone = stays === undefined ? asked.map(({ number }) => number) : stays.gone;
      for (const place of gone) this.#turn(place, { is: 'gone' });
      // Tickets that were granted the lock have not been renewed.
      for (const place of asked) if (this.#waiting.has(place.number)) place.since = since;
    } catch (error) {
      if (error instanceof RefusedError || error instanceof UnknownOutcomeError) return;
      // The node has stopped.
      for (const { number, reject } of asked) {
        this.#waiting.delete(number);
        reject(error);
      }
    }
  }

  /** Polls the local replica, at no cost to other nodes. */
  async #look(): Promise<void> {
    const locks = new Set(Array.from(this.#waiting.values(), ({ lock }) => lock));
    let leaseEnds = Number.POSITIVE_INFINITY;
    const look = async (lock: string): Promise<void> => {
      const held = await this.client.query(lock, { consistency: 'sequential', deadline: this.deadline }).catch(() => undefined);
      // A free lock has no queue. A failed query (undefined) gives no information.
      if (held === null) return this.#end({ is: 'gone' }, (place) => place.lock === lock);
      leaseEnds = Math.min(leaseEnds, held?.until ?? Number.POSITIVE_INFINITY);
      // The holder may be another caller of this client, which already knows of its grant.
      if (held?.place !== undefined && this.#waiting.has(held.place)) this.#turn(held.place, { is: 'granted', token: held.token });
    };
    await Promise.all(Array.from(locks, look));
    this.#leaseEnds = leaseEnds;
  }

  #follow(): void {
    if (this.#changes !== undefined || this.client.changes === undefined) return;
    const changes = this.client.changes({ begin: 'now' });
    this.#changes = changes;
    const hear = async (): Promise<void> => {
      for await (const change of changes) this.#hear(change as TableChange);
    };
    // If the change feed fails, polling continues and reopens it.
    void hear()
      .catch(() => {})
      .finally(() => (this.#changes = undefined));
  }

  #hear({ command, result, time }: TableChange): void {
    this.#ahead = time - performance.now();
    if (result?.is === 'expired') for (const next of result.next) this.#handedTo(next);
    if (command?.do !== 'release' || result?.is !== 'released') return;
    if ('next' in result && result.next !== undefined) this.#handedTo(result.next);
    const { lock, run: done } = command;
    if (done !== undefined) this.#end({ is: 'done' }, (place) => place.lock === lock && place.run !== undefined && place.run <= done);
  }

  #handedTo({ holder, place, token }: Next): void {
    if (holder === this.holder) this.#turn(place, { is: 'granted', token });
  }

  #end(ticketOutcome: TicketOutcome, which: (place: Ticket) => boolean): void {
    for (const place of this.#waiting.values()) if (which(place)) this.#turn(place.number, ticketOutcome);
  }

  #turn(place: number, ticketOutcome: TicketOutcome): void {
    const waiting = this.#waiting.get(place);
    this.#waiting.delete(place);
    if (waiting !== undefined) return waiting.resolve(ticketOutcome);
    if (ticketOutcome.is === 'granted') this.#early.set(place, ticketOutcome);
    const [oldest] = this.#early.keys();
    if (oldest !== undefined && this.#early.size > MAX_EARLY_GRANTS) this.#early.delete(oldest);
  }
}
