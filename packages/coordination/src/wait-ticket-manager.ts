import { type Change, type ChangedState, type LogClient, RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { pause } from './abort-signals.js';
import { DualClockTimestamp } from './dual-clock-timestamp.js';
import type { ExpireCommand, ExpireResult } from './leases-by-duration.js';
import type { Held, Next, QueueCommand, QueueResult } from './lock-commands.js';

/** The client of a lock group. `changes` is optional, because protocols without a log have no change feed. */
export type LockGroupClient = ReplicatedClient<QueueCommand, QueueResult, string, Held | null> & Partial<Pick<LogClient, 'changes'>>;

/** A waiter's ticket in the queue of a lock. */
export interface Ticket {
  readonly lock: string;
  readonly number: number;
  /** Time in ms for which the waiter keeps its place in the lock's queue, unless it renews this ticket. */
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
/** Returns the delay in ms before the next poll, with exponential backoff over `polls` earlier polls. */
export const nextPollDelayMs = (polls: number): number => Math.min(POLL_INTERVAL_MS.most, POLL_INTERVAL_MS.least * 2 ** polls);
/** Time in ms after a lease's expected expiry during which polling stays frequent, because the log may record the expiry late. */
const EXPIRY_GRACE_MS = 500;
/** Number of times that a ticket is renewed within its lifetime. */
const RENEWALS_PER_TICKET_TTL = 3;
/** Max tickets per `stay` command, so that the command fits even with the longest lock names. */
const MAX_TICKETS_PER_COMMAND = 200;
/** Time in ms for which the change feed stays open after the last wait ends. A contended lock soon has waiters again. */
const CHANGE_FEED_LINGER_MS = 5_000;
/**
 * Max number of buffered grants that were reported before their caller started waiting for them. Some are never collected, because the
 * caller learned of them another way or the reply was lost.
 */
const MAX_EARLY_GRANTS = 10_000;

/** Manages the wait-queue tickets of one client's callers: renews them, and detects when they are granted the lock. */
export class WaitTicketManager {
  readonly #waiting = new Map<number, PendingTicket>();
  /**
   * Lock grants by ticket number, which the change feed reported before the caller had received that number. Kept until the caller starts
   * waiting.
   */
  readonly #earlyGrants = new Map<number, TicketOutcome>();
  #changes: ReturnType<LogClient['changes']> | undefined;
  #isPolling = false;
  #closeFeedTimer: NodeJS.Timeout | undefined;
  /**
   * The earliest lease expiry among the locks that callers wait for, in log time, as of the last poll. Polling becomes more frequent around
   * that time.
   */
  #firstLeaseExpiry = Number.POSITIVE_INFINITY;
  /** Offset in ms of the replicated log's timestamps from `performance.now()`, measured when the change feed last delivered a command. */
  #logTimeOffsetMs = Number.NaN;

  /**
   * `holder` is the name under which this client holds locks. `attemptTimeoutMs` is the timeout for each command or query that is sent to
   * the lock state machine.
   */
  constructor(
    private readonly client: LockGroupClient,
    private readonly holder: string,
    private readonly attemptTimeoutMs: number,
  ) {}

  waitForOutcome(ticket: Ticket): Promise<TicketOutcome> {
    const early = this.#earlyGrants.get(ticket.number);
    if (early !== undefined) return Promise.resolve(early);
    return new Promise((resolve, reject) => {
      this.#waiting.set(ticket.number, Object.assign(ticket, { resolve, reject }));
      if (!this.#isPolling) void this.#runPollLoop();
    });
  }

  /** Stops tracking and renewing a ticket (a place in a lock's wait queue), because its caller no longer waits for the lock. */
  dropTicket(ticketNumber: number): void {
    this.#waiting.delete(ticketNumber);
    this.#earlyGrants.delete(ticketNumber);
  }

  async #runPollLoop(): Promise<void> {
    this.#isPolling = true;
    clearTimeout(this.#closeFeedTimer);
    for (let polls = 0; this.#waiting.size > 0; polls++) {
      this.#openChangeFeed();
      await pause(this.#pollDelayMs(polls));
      await Promise.all([...this.#renewIfDue(), this.#poll()]);
    }
    this.#isPolling = false;
    this.#closeFeedTimer = setTimeout(() => {
      void this.#changes?.return();
      this.#earlyGrants.clear();
    }, CHANGE_FEED_LINGER_MS).unref();
  }

  #pollDelayMs(polls: number): number {
    const maxDelayMs = nextPollDelayMs(polls);
    const left = this.#firstLeaseExpiry - this.#logTimeOffsetMs - performance.now();
    return left > -EXPIRY_GRACE_MS ? Math.min(maxDelayMs, Math.max(POLL_INTERVAL_MS.least, left)) : maxDelayMs;
  }

  /** Renews all tickets together if any is due, so that standing by for a hundred singletons costs no more writes than for one. */
  #renewIfDue(): readonly Promise<void>[] {
    const all = [...this.#waiting.values()];
    if (!all.some(({ since, lasts: ttlMs }) => since.elapsedMs >= ttlMs / RENEWALS_PER_TICKET_TTL)) return [];
    return Array.from({ length: Math.ceil(all.length / MAX_TICKETS_PER_COMMAND) }, (_, i) =>
      this.#renew(all.slice(i * MAX_TICKETS_PER_COMMAND, (i + 1) * MAX_TICKETS_PER_COMMAND)),
    );
  }

  /**
   * Renews the tickets, so that their callers keep their places in the locks' wait queues. A failed renewal is retried after the next poll.
   */
  async #renew(tickets: readonly PendingTicket[]): Promise<void> {
    const since = new DualClockTimestamp();
    const byLock = new Map<string, number[]>();
    for (const { lock, number } of tickets) {
      const numbers = byLock.get(lock);
      if (numbers === undefined) byLock.set(lock, [number]);
      else numbers.push(number);
    }
    try {
      const result = await this.client.submit({ do: 'stay', places: [...byLock] }, { deadline: this.attemptTimeoutMs });
      const renewal = result.is === 'staying' ? result : undefined;
      for (const [place, token] of renewal?.granted ?? []) this.#resolveTicket(place, { is: 'granted', token });
      // If the renewal's result is not `staying`, a backup of a lock state machine without wait queues was restored, so no ticket is queued
      // any more.
      const gone = renewal === undefined ? tickets.map(({ number }) => number) : renewal.gone;
      for (const place of gone) this.#resolveTicket(place, { is: 'gone' });
      // Record the renewal only for the tickets that are still waiting. Tickets that were granted the lock have not been renewed.
      for (const place of tickets) if (this.#waiting.has(place.number)) place.since = since;
    } catch (error) {
      if (error instanceof RefusedError || error instanceof UnknownOutcomeError) return;
      // An error other than a refusal or an unknown outcome means that the node has stopped, so fail the callers that wait for a lock.
      for (const { number, reject } of tickets) {
        this.#waiting.delete(number);
        reject(error);
      }
    }
  }

  /** Checks whether any waiting caller has been granted its lock, by querying the local replica, at no cost to other nodes. */
  async #poll(): Promise<void> {
    const locks = new Set(Array.from(this.#waiting.values(), ({ lock }) => lock));
    let firstLeaseExpiry = Number.POSITIVE_INFINITY;
    const pollLock = async (lock: string): Promise<void> => {
      const held = await this.client.query(lock, { consistency: 'sequential', deadline: this.attemptTimeoutMs }).catch(() => undefined);
      // A null answer means that the lock is free and so has no wait queue: report its tickets as gone. Undefined means that the query
      // failed, which gives no information.
      if (held === null) return this.#resolveMatchingTickets({ is: 'gone' }, (ticket) => ticket.lock === lock);
      firstLeaseExpiry = Math.min(firstLeaseExpiry, held?.until ?? Number.POSITIVE_INFINITY);
      // If the lock was granted to a ticket on which a local caller still waits, notify that caller. A caller that already knows of its
      // grant no longer waits.
      if (held?.place !== undefined && this.#waiting.has(held.place)) this.#resolveTicket(held.place, { is: 'granted', token: held.token });
    };
    await Promise.all(Array.from(locks, pollLock));
    this.#firstLeaseExpiry = firstLeaseExpiry;
  }

  #openChangeFeed(): void {
    if (this.#changes !== undefined || this.client.changes === undefined) return;
    const changes = this.client.changes({ begin: 'now' });
    this.#changes = changes;
    const consume = async (): Promise<void> => {
      for await (const change of changes) this.#onChange(change as TableChange);
    };
    // If the change feed fails, polling continues and reopens it.
    void consume()
      .catch(() => {})
      .finally(() => (this.#changes = undefined));
  }

  #onChange({ command, result, time }: TableChange): void {
    this.#logTimeOffsetMs = time - performance.now();
    if (result?.is === 'expired') for (const next of result.next) this.#onGranted(next);
    if (command?.do !== 'release' || result?.is !== 'released') return;
    if ('next' in result && result.next !== undefined) this.#onGranted(result.next);
    const { lock, run: done } = command;
    if (done !== undefined)
      this.#resolveMatchingTickets({ is: 'done' }, (ticket) => ticket.lock === lock && ticket.run !== undefined && ticket.run <= done);
  }

  #onGranted({ holder, place, token }: Next): void {
    if (holder === this.holder) this.#resolveTicket(place, { is: 'granted', token });
  }

  #resolveMatchingTickets(ticketOutcome: TicketOutcome, matches: (ticket: Ticket) => boolean): void {
    for (const ticket of this.#waiting.values()) if (matches(ticket)) this.#resolveTicket(ticket.number, ticketOutcome);
  }

  #resolveTicket(ticketNumber: number, ticketOutcome: TicketOutcome): void {
    const waiting = this.#waiting.get(ticketNumber);
    this.#waiting.delete(ticketNumber);
    if (waiting !== undefined) return waiting.resolve(ticketOutcome);
    if (ticketOutcome.is === 'granted') this.#earlyGrants.set(ticketNumber, ticketOutcome);
    const [oldest] = this.#earlyGrants.keys();
    if (oldest !== undefined && this.#earlyGrants.size > MAX_EARLY_GRANTS) this.#earlyGrants.delete(oldest);
  }
}
