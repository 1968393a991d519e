import { type Change, type ChangedState, type LogClient, RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import type { ExpireCommand, ExpireResult } from './lease-queue.js';
import type { Held, LineCommand, LineResult, Next } from './lock-commands.js';
import { Moment } from './moment.js';
import { pause } from './signals.js';

/** The client of a lock group. `changes` is optional, because protocols without a log have no change feed. */
export type LineClient = ReplicatedClient<LineCommand, LineResult, string, Held | null> & Partial<Pick<LogClient, 'changes'>>;

/** A waiter's ticket in the queue of a lock. */
export interface Place {
  readonly lock: string;
  readonly number: number;
  /** Time in ms for which the ticket is kept unless it is renewed. */
  readonly lasts: number;
  /** When the last successful request to create or renew the ticket was submitted. */
  since: Moment;
  readonly run: number | undefined;
}

/**
 * The outcome of a ticket: the lock was `granted` for the ticket's remaining time, the job's run is `done`, or the ticket is `gone` from
 * the queue.
 */
export type Turn = { readonly is: 'granted'; readonly token: number } | { readonly is: 'done' | 'gone' };

type TableChange = Change<LineCommand | ExpireCommand, LineResult | ExpireResult> | ChangedState;

interface Waiting extends Place {
  resolve(turn: Turn): void;
  reject(error: unknown): void;
}

/** Min and max interval in ms for polling locks that others hold. The change feed reports grants, but may be unavailable. */
const LOOK_AGAIN = { least: 50, most: 1_000 };
/** Returns the delay in ms before the next poll, with exponential backoff over `looks` earlier polls. */
export const untilNextLook = (looks: number): number => Math.min(LOOK_AGAIN.most, LOOK_AGAIN.least * 2 ** looks);
/** Time in ms after a lease's expected expiry during which polling stays frequent, because the log may record the expiry late. */
const SOON = 500;
/** Number of times that a ticket is renewed within its lifetime. */
const STAYS = 3;
/** Max tickets per `stay` command, so that the command fits even with the longest lock names. */
const AT_ONCE = 200;
/** Time in ms for which the change feed stays open after the last wait ends. A contended lock soon has waiters again. */
const FOLLOWED = 5_000;
/** Max number of early grants to buffer. Some are never collected, because the caller learned of them another way or the reply was lost. */
const MOST_EARLY = 10_000;

/** Manages the wait-queue tickets of one client's callers: renews them, and detects when they are granted the lock. */
export class Places {
  readonly #waiting = new Map<number, Waiting>();
  /** Grants that the change feed reported before the reply that issued their ticket arrived. */
  readonly #early = new Map<number, Turn>();
  #changes: ReturnType<LogClient['changes']> | undefined;
  #isAttended = false;
  #unfollow: NodeJS.Timeout | undefined;
  /** The log time at which the first awaited lease expires, as of the last poll. */
  #leaseEnds = Number.POSITIVE_INFINITY;
  /** Offset in ms of log time from `performance.now()`, as of the last change received. */
  #ahead = Number.NaN;

  /** `deadline` is the timeout in ms for one attempt. */
  constructor(
    private readonly client: LineClient,
    private readonly holder: string,
    private readonly deadline: number,
  ) {}

  turnOf(place: Place): Promise<Turn> {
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
    }, FOLLOWED).unref();
  }

  #untilLook(looks: number): number {
    const longest = untilNextLook(looks);
    const left = this.#leaseEnds - this.#ahead - performance.now();
    return left > -SOON ? Math.min(longest, Math.max(LOOK_AGAIN.least, left)) : longest;
  }

  /** Renews all tickets together if any is due, so that standing by for a hundred singletons costs no more writes than for one. */
  #stays(): readonly Promise<void>[] {
    const all = [...this.#waiting.values()];
    if (!all.some(({ since, lasts }) => since.ago >= lasts / STAYS)) return [];
    return Array.from({ length: Math.ceil(all.length / AT_ONCE) }, (_, i) => this.#stay(all.slice(i * AT_ONCE, (i + 1) * AT_ONCE)));
  }

  /** Renews the tickets. A failed renewal is retried after the next poll. */
  async #stay(asked: readonly Waiting[]): Promise<void> {
    const since = new Moment();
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

  #end(turn: Turn, which: (place: Place) => boolean): void {
    for (const place of this.#waiting.values()) if (which(place)) this.#turn(place.number, turn);
  }

  #turn(place: number, turn: Turn): void {
    const waiting = this.#waiting.get(place);
    this.#waiting.delete(place);
    if (waiting !== undefined) return waiting.resolve(turn);
    if (turn.is === 'granted') this.#early.set(place, turn);
    const [oldest] = this.#early.keys();
    if (oldest !== undefined && this.#early.size > MOST_EARLY) this.#early.delete(oldest);
  }
}
