import { RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { pause, unlessAborted } from './abort-signals.js';
import { CommandSubmitter, type RetryLimit, type SubmitResult } from './command-submitter.js';
import type { DualClockTimestamp } from './dual-clock-timestamp.js';
import type { Acquire, Held, LockCommand, LockResult, QueueCommand, QueueResult } from './lock-commands.js';
import { type LockGroupClient, nextPollDelayMs, type Ticket, TicketManager, type TicketOutcome } from './ticket-manager.js';

/** A granted lock. Every operation done under the lock should carry its fencing token. */
export interface Grant {
  readonly lock: string;
  readonly token: number;
  /** The time, on the `performance.now()` clock, before which no other holder can acquire the lock. */
  readonly until: number;
}

/** Options for acquiring a lock. */
export interface AcquireOptions {
  /** Time in ms for which the lock is held unless it is renewed. */
  readonly lease: number;
  /** Max time in ms to wait while others hold the lock. Default: unlimited. */
  readonly timeout?: number;
  /** @deprecated Use `timeout`. */
  readonly patience?: number;
  /** Aborts the wait for the lock. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the current holder whenever this caller finds the lock taken. */
  readonly heldBy?: (holder: string) => void;
  /** Called if a job's run is refused because the run at `latest`, which is in the future by this clock, is recorded as done. */
  readonly superseded?: (latest: number) => void;
}

/** The result for a job's run that is due only in `left` ms of log time, because log time lags the caller's clock. */
export type Early = Extract<LockResult, { is: 'early' }>;

/** Options of `LockClient`. */
export interface LockClientOptions {
  /** Timeout in ms for one attempt, after which its outcome counts as unknown and it is retried. Default: 1,000. */
  readonly deadline?: number;
  /** Time in ms to wait for the cluster's reply, even if the `timeout` for other holders has expired. Default: 5,000. */
  readonly answerWithin?: number;
  /** Called with the reason for each wait: the lock's holder, or why the cluster is unavailable. The same reason may be repeated. */
  readonly waiting?: (why: string) => void;
}

/**
 * The fraction of a lease that its holder relies on. Each of two clocks may drift by up to 5 %, and versions 1 and 2 of the state machine
 * measure leases in log time, which runs up to an eighth faster.
 */
export const SAFE_LEASE_FRACTION = 0.8;
/**
 * Bounds in ms for the lifetime of a waiter's ticket, which otherwise equals the lease. A waiter that dies blocks the queue for at most
 * this lifetime.
 */
const TICKET_TTL_MS = { least: 5_000, most: 10_000 };

/**
 * Client for distributed locks with leases and fencing tokens. It acts for one holder, whose name must be unique.
 *
 * A lease determines when others may acquire the lock; it does not guarantee mutual exclusion, because the holder may be paused between
 * checking its clock and writing. The protected resource must therefore reject any token below the highest that it has seen.
 *
 * If the group replicates `lockTable()`, waiters are served in FIFO order. With a `LockTable`, the first request after a release gets the
 * lock.
 */
export class LockClient {
  readonly #client: LockGroupClient;
  readonly #commandSubmitter: CommandSubmitter;
  readonly #ticketManager: TicketManager;
  readonly #deadline: number;
  readonly #answerWithin: number;
  readonly #waiting: (why: string) => void;
  /** Pending releases of grants and tickets that arrived, or will arrive, after their callers aborted. */
  readonly #returned = new Set<Promise<void>>();

  constructor(
    client:
      | ReplicatedClient<LockCommand, LockResult, string, Held | null>
      | ReplicatedClient<QueueCommand, QueueResult, string, Held | null>,
    readonly holder: string,
    { deadline = 1000, answerWithin = 5000, waiting = () => {} }: LockClientOptions = {},
  ) {
    this.#client = client as LockGroupClient;
    this.#commandSubmitter = new CommandSubmitter(this.#client, deadline, waiting);
    this.#ticketManager = new TicketManager(this.#client, holder, deadline);
    this.#deadline = deadline;
    this.#answerWithin = answerWithin;
    this.#waiting = waiting;
  }

  /**
   * Acquires a lock. Resolves with undefined if others hold it until `timeout` expires. Rejects as `submit` does, or with the reason of
   * `signal`. After an `UnknownOutcomeError` the lock may have been granted; it is free again when the lease expires.
   */
  acquire(lock: string, options: AcquireOptions): Promise<Grant | undefined> {
    const { holder } = this;
    return this.#acquire({ do: 'acquire', lock, holder, lease: options.lease }, options) as Promise<Grant | undefined>;
  }

  /** Like `acquire`, for the run of a job that is identified by its due time. Also resolves with undefined if that run is done. */
  acquireRun(lock: string, run: number, options: AcquireOptions): Promise<Grant | Early | undefined> {
    const { holder } = this;
    return this.#acquire({ do: 'acquire', lock, holder, lease: options.lease, run, now: Date.now() }, options);
  }

  /** Extends the lease to `lease` ms from now. Resolves with undefined if the lock is no longer held. */
  async renew({ lock, token }: Grant, lease: number): Promise<Grant | undefined> {
    const { result, since } = await this.#commandSubmitter.submit({ do: 'renew', lock, token, lease }, { end: performance.now() + lease });
    // Avoid `certainly` here: an adjustment of the wall clock would end the lease.
    return result.is === 'renewed' ? { lock, token, until: since.time + lease * SAFE_LEASE_FRACTION } : undefined;
  }

  /** Releases a lock, and marks `run` as done if it is given. Resolves with false if the lock was no longer held. */
  async release({ lock, token }: Grant, patience = 5000, run?: number): Promise<boolean> {
    const command: LockCommand = { do: 'release', lock, token, ...(run !== undefined && { run }) };
    return (await this.#commandSubmitter.submit(command, { end: performance.now() + patience })).result.is === 'released';
  }

  /** Resolves with the current grant of the lock, or with null if it is free. */
  holderOf(lock: string): Promise<Held | null> {
    return this.#client.query(lock);
  }

  /** Resolves once every grant and ticket that arrived after its caller aborted has been released, or its release has failed. */
  async returned(): Promise<void> {
    await Promise.all(this.#returned);
  }

  async #acquire(
    command: Acquire,
    { lease, patience = Number.POSITIVE_INFINITY, timeout = patience, signal, heldBy, superseded }: AcquireOptions,
  ): Promise<Grant | Early | undefined> {
    const { lock, run } = command;
    const end = performance.now() + timeout;
    const lasts = Math.min(Math.max(lease, TICKET_TTL_MS.least), TICKET_TTL_MS.most);
    const asked: QueueCommand = timeout > 0 ? { ...command, place: lasts } : command;
    for (let looks = 0; ; ) {
      signal?.throwIfAborted();
      const { result, since } = await this.#unlessAborted(asked, end, signal);
      if (result.is === 'waiting' || result.is === 'taken') heldBy?.(result.by);
      if (result.is === 'done' && result.latest !== undefined) superseded?.(result.latest);
      let grant: Grant | undefined;
      if (result.is === 'granted') grant = { lock, token: result.token, until: certainly(lease, since) };
      else if (result.is === 'waiting') {
        this.#waiting(`${result.by} holds it`);
        const turn = await this.#turnOf({ lock, number: result.place, lasts, since, run }, lease, end, signal);
        if (turn === 'late' || turn === 'done') return undefined;
        if (turn !== 'gone') grant = turn;
      } else if (result.is === 'early') return result;
      else if (result.is !== 'taken' || performance.now() >= end) return undefined;
      else {
        this.#waiting(`${result.by} holds it`);
        looks = await this.#untilFree(lock, end, looks, signal);
      }
      const lasting = grant && (await this.#lasting(grant, lease, end));
      if (lasting === undefined) continue;
      if (!signal?.aborted) return lasting;
      this.#return(this.release(lasting, lease));
    }
  }

  /** Submits an `acquire` command and resolves with the reply. If the caller aborts, the resulting grant or ticket is released later. */
  async #unlessAborted(command: QueueCommand & Acquire, end: number, signal: AbortSignal | undefined): Promise<SubmitResult> {
    const patience: RetryLimit = { end: Math.max(end, performance.now() + this.#answerWithin) };
    const answer = this.#commandSubmitter.submit(command, patience);
    try {
      return await unlessAborted(answer, signal);
    } catch (error) {
      if (signal?.aborted) {
        const { lock, lease } = command;
        // Stop retrying after one lease, when the lock would be free again anyway.
        Object.assign(patience, { end: Math.min(patience.end, performance.now() + lease), isGivenUp: true } satisfies RetryLimit);
        const giveBack = async ({ result }: SubmitResult): Promise<unknown> => {
          if (result.is === 'waiting') return this.#leave({ lock, number: result.place }, lease);
          return result.is === 'granted' && this.release({ lock, token: result.token, until: 0 }, lease);
        };
        this.#return(answer.then(giveBack));
      }
      throw error;
    }
  }

  /** Waits until a ticket's turn comes and resolves with the grant, or with `late` if `end` passes first. */
  async #turnOf(
    place: Ticket,
    lease: number,
    end: number,
    signal: AbortSignal | undefined,
  ): Promise<Grant | Exclude<TicketOutcome['is'], 'granted'> | 'late'> {
    const { lock, number, lasts } = place;
    const grant = (token: number): Grant => ({
      lock,
      token,
      until: Math.min(certainly(lasts, place.since), performance.now() + lease * SAFE_LEASE_FRACTION),
    });
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<'late'>((resolve) => {
      const left = end - performance.now();
      if (left <= MAX_TIMER_DELAY_MS) timer = setTimeout(() => resolve('late'), left);
    });
    try {
      const turn = await unlessAborted(Promise.race([this.#ticketManager.turnOf(place), late]), signal);
      if (turn !== 'late') return turn.is === 'granted' ? grant(turn.token) : turn.is;
    } catch (error) {
      if (signal?.aborted) this.#return(this.#leave(place, lease));
      throw error;
    } finally {
      clearTimeout(timer);
      this.#ticketManager.forget(number);
    }
    // The lock may have been granted just now.
    const { result } = await this.#commandSubmitter.submit(
      { do: 'leave', lock, place: number },
      { end: performance.now() + this.#answerWithin },
    );
    return result.is === 'holding' ? grant(result.token) : 'late';
  }

  /** Leaves the queue, and releases the lock if it was granted in the meantime. */
  async #leave({ lock, number }: Pick<Ticket, 'lock' | 'number'>, patience: number): Promise<void> {
    const { result } = await this.#commandSubmitter.submit({ do: 'leave', lock, place: number }, { end: performance.now() + patience });
    this.#ticketManager.forget(number);
    if (result.is === 'holding') await this.release({ lock, token: result.token, until: 0 }, patience);
  }

  /** Tracks a background release. Failures are ignored, because tickets and leases expire on their own. */
  #return(given: Promise<unknown>): void {
    const done = given.then(
      () => {},
      () => {},
    );
    this.#returned.add(done);
    void done.then(() => this.#returned.delete(done));
  }

  /**
   * Returns the grant, renewing it first if the reply took so long that little or none of the lease is left. Returns undefined if the lease
   * has expired, or if its state remains unknown and there is time to acquire the lock again.
   */
  async #lasting(grant: Grant, lease: number, end: number): Promise<Grant | undefined> {
    const left = grant.until - performance.now();
    if (left >= lease * (SAFE_LEASE_FRACTION - 1 / 2)) return grant;
    const renewed = await this.renew(grant, lease).catch((error) => {
      if (performance.now() >= end) throw error instanceof RefusedError ? this.#notRenewed(grant, lease, error) : error;
      return undefined;
    });
    return renewed !== undefined && performance.now() < renewed.until ? renewed : undefined;
  }

  /** Builds the error for a lock that was granted but whose renewal was refused. The lock stays taken until the lease expires. */
  #notRenewed({ lock, token }: Grant, lease: number, cause: RefusedError): UnknownOutcomeError<QueueResult> {
    const reason = `${JSON.stringify(lock)} was granted, but could not be renewed. It is released when its lease expires`;
    return new UnknownOutcomeError(reason, (options) => this.#client.submit$({ do: 'renew', lock, token, lease }, options), { cause });
  }

  /**
   * Polls the local replica, at no cost to other nodes, until the lock appears free. That is only a hint: acquiring goes through the log.
   * Returns the updated poll count, which drives the backoff.
   */
  async #untilFree(lock: string, end: number, looks: number, signal: AbortSignal | undefined): Promise<number> {
    while (performance.now() < end) {
      const longest = nextPollDelayMs(looks);
      // Add jitter, so that the waiters for one lock do not all retry at the same moment.
      await pause(Math.min(longest * (0.5 + Math.random() / 2), Math.max(1, end - performance.now())), signal);
      looks++;
      const held = await this.#client.query(lock, { consistency: 'sequential', deadline: this.#deadline }).catch(() => null);
      // Once all nodes support wait queues, the lock never appears free while others wait, so stop polling.
      if (held === null || held.waiting !== undefined) break;
    }
    return looks;
  }
}

/** Returns the time, on the `performance.now()` clock, until which a lease of `ms` granted no earlier than `since` is certain to last. */
const certainly = (ms: number, since: DualClockTimestamp): number => performance.now() + ms * SAFE_LEASE_FRACTION - since.ago;

/** Max timer delay in ms. A timer with a longer delay would fire immediately. */
const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;
