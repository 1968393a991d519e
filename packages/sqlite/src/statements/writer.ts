import { isCallError, type LogClient, OverloadedError, RefusedError } from '@synod/core';
import type { Subscription } from 'rxjs';
import { Draft, type FinishedTransaction, writeConflictError } from './draft.js';
import { type Entry, type EntryResult, packTransactions } from './entry.js';
import {
  commitError,
  deadlineError,
  type EndedJob,
  endedError,
  type Job,
  type Session,
  settle,
  timeoutError,
  type WaitingJob,
} from './job.js';
import type { LocalReplica } from './local-replica.js';
import { generateSeed } from './transaction-environment.js';
import { asTransactionError } from './values.js';
import { entryId, LEASE_MS } from './write-turn.js';

/** Batch limits. No further transaction joins a batch once it reaches this age in ms, transaction count or size in bytes. */
const MAX_BATCH = { ms: 20, transactions: 512, bytes: 64 * 1024 };
const MAX_WAITING_TRANSACTIONS = 65_536;
/** Interval in ms at which the holder of the turn renews its lease, and a waiting node repeats its request. */
const RENEW_MS = LEASE_MS / 4;
/** Interval in ms between deadline checks. */
const TICK_MS = 50;
/** Max time in ms that finished transactions linger while the running one awaits other work. */
const FLUSH_MS = 2;
/**
 * A minimal delay in ms that defers work to the next event loop iteration, by which time callers that were just answered have queued their
 * next transactions.
 */
const NEXT_ROUND_MS = 0.001;
/** Deadline in ms of an entry without transactions. Also the max wait for the local replica to apply an acknowledged entry. */
const CONTROL_DEADLINE_MS = 5000;

export interface WriterOptions {
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  readonly hasNamedWrites: boolean;
}

interface RunningJob {
  readonly startedAt: number;
  readonly waiting: WaitingJob;
  /** Rolls the transaction back and rejects its job immediately. */
  abort(error: unknown): void;
}

/**
 * Runs one node's transactions in order while the node holds the write turn, and submits them to the log in batches. Only one entry is in
 * flight at a time.
 */
export class Writer {
  #waiting: WaitingJob[] = [];
  #runningJob: RunningJob | undefined;
  #ended: EndedJob[] = [];
  #draft: Draft | undefined;
  #batch = { startedAt: 0, bytes: 0 };
  #seq = 0;
  #isInFlight = false;
  /** Entry count and time of the last reply. The local replica must have applied that many entries before the next entry is built. */
  #answered = { entries: 0, at: 0 };
  #sentAt = Number.NEGATIVE_INFINITY;
  #hasFailed = false;
  /** The error with which the last entry was refused, while the log format is being upgraded. */
  #formatError: unknown;
  #isStepping = false;
  #timer: { readonly at: number; readonly subscription: Subscription } | undefined;

  constructor(
    private readonly log: Pick<LogClient<Entry, unknown>, 'submit$' | 'upgrade'>,
    readonly replica: LocalReplica,
    private readonly options: WriterOptions,
  ) {
    replica.onChange = () => this.#wake(NEXT_ROUND_MS);
  }

  enqueue(job: Job): void {
    if (this.#waiting.length >= MAX_WAITING_TRANSACTIONS) return job.reject(new OverloadedError('too many transactions wait on this node'));
    const now = this.#now;
    this.#waiting.push({ job, expiresAt: now + job.deadlineMs, leaseMs: job.leaseMs });
    this.#wake(NEXT_ROUND_MS, now);
  }

  get #now(): number {
    return this.replica.services.scheduler.now();
  }

  #wake(delayMs: number, now = this.#now): void {
    const at = now + delayMs;
    if (this.#timer !== undefined && this.#timer.at <= at) return;
    this.#timer?.subscription.unsubscribe();
    const subscription = this.replica.services.scheduler.schedule(() => {
      this.#timer = undefined;
      this.#step(true);
    }, delayMs);
    this.#timer = { at, subscription };
  }

  #step(checksDeadlines: boolean): void {
    if (this.#isStepping) return;
    this.#isStepping = true;
    try {
      if (checksDeadlines) this.#checkDeadlines();
      if (this.#isReady) this.#advance();
    } catch (error) {
      // The node has stopped or its database has failed, so no job can succeed.
      this.#rejectAll(error);
    } finally {
      this.#isStepping = false;
    }
    if (this.#runningJob !== undefined && this.#ended.length > 0 && !this.#isInFlight) this.#wake(FLUSH_MS);
    else if (this.#runningJob !== undefined || this.#waiting.length > 0 || this.#ended.length > 0) this.#wake(TICK_MS);
  }

  get #isReady(): boolean {
    if (this.#isInFlight || (this.#hasFailed && this.#now - this.#sentAt < TICK_MS)) return false;
    if (this.replica.database().turn.entries >= this.#answered.entries) return true;
    if (this.#now - this.#answered.at < CONTROL_DEADLINE_MS) return false;
    this.#draft?.lose();
    this.#answered = { entries: 0, at: 0 };
    return true;
  }

  #checkDeadlines(): void {
    const now = this.#now;
    const running = this.#runningJob;
    if (running !== undefined && now - running.startedAt > running.waiting.job.timeoutMs)
      running.abort(timeoutError(running.waiting.job.timeoutMs));
    const expired = this.#waiting.filter(({ expiresAt }) => expiresAt <= now);
    if (expired.length === 0) return;
    this.#waiting = this.#waiting.filter(({ expiresAt }) => expiresAt > now);
    const isClusterLive = !this.#hasFailed && now - this.#answered.at < LEASE_MS;
    for (const { job } of expired)
      job.reject(this.#formatError ?? deadlineError(job, isClusterLive ? this.replica.database().turn.holder : null));
  }

  #advance(): void {
    if (this.#draft !== undefined && this.#draft.base === undefined) this.#dropDraft();
    while (this.#runningJob === undefined && this.#canStart) this.#start(this.#waiting.shift() as WaitingJob);
    const running = this.#runningJob;
    const isRenewalDue = this.#now - this.#sentAt >= RENEW_MS;
    if (running !== undefined) {
      if (isRenewalDue || (this.#ended.length > 0 && this.#now - running.startedAt >= FLUSH_MS)) this.#sendBatch();
      return;
    }
    if (this.#ended.length > 0) return this.#sendBatch();
    this.#dropDraft();
    const { holder, queue } = this.replica.database().turn;
    const [next] = this.#waiting;
    if (next === undefined) {
      if (holder === this.replica.id) this.#send([], null, 'release', LEASE_MS);
    } else if (isRenewalDue || !queue.includes(this.replica.id)) this.#send([], null, 'keep', next.leaseMs);
  }

  get #canStart(): boolean {
    const [next] = this.#waiting;
    const { holder, leaseMs, entries } = this.replica.database().turn;
    // Run nothing before the first entry is applied, because until then the base does not count named writes.
    if (next === undefined || entries === 0) return false;
    const hasTurn =
      holder === this.replica.id ? next.leaseMs <= leaseMs : holder === null && next.job.isRepeatable && next.leaseMs <= LEASE_MS;
    const [first] = this.#ended;
    if (!hasTurn || first === undefined) return hasTurn;
    if (first.job.isolation !== null || next.job.isolation !== null) return false;
    const { startedAt, bytes } = this.#batch;
    return this.#ended.length < MAX_BATCH.transactions && bytes < MAX_BATCH.bytes && this.#now - startedAt < MAX_BATCH.ms;
  }

  #start(waiting: WaitingJob): void {
    const { job } = waiting;
    const { clock, random } = this.replica.services;
    const startedAt = this.#now;
    if (this.#ended.length === 0) {
      this.#draft = new Draft(this.replica.database, {
        ...this.options,
        areKeysOff: job.isolation === 'foreign keys off',
        skipsKeyCheck: job.skipsKeyCheck === true,
      });
      this.#batch = { startedAt, bytes: 0 };
    }
    const draft = this.#draft as Draft;
    let closedBy: (() => unknown) | undefined;
    const end = (given: EndedJob['outcome']): void => {
      if (closedBy !== undefined) return;
      closedBy = endedError;
      let outcome = given;
      let finished: FinishedTransaction | undefined;
      try {
        if ('value' in given) finished = draft.commit();
        else draft.rollback();
      } catch (error) {
        outcome = { error: asTransactionError(error) };
      }
      this.#runningJob = undefined;
      this.#ended.push({
        job,
        expiresAt: waiting.expiresAt,
        leaseMs: waiting.leaseMs,
        outcome,
        finished,
        durationMs: this.#now - startedAt,
      });
      this.#batch.bytes += finished?.bytes ?? 0;
      this.#step(false);
    };
    const abort = (error: unknown): void => {
      closedBy = () => error;
      this.#runningJob = undefined;
      job.reject(error);
      draft.rollback();
    };
    const session: Session = {
      execute: (request) => {
        if (closedBy !== undefined) throw closedBy();
        try {
          return draft.execute(request);
        } catch (error) {
          throw asTransactionError(error);
        }
      },
      commit: (value) => end({ value }),
      rollback: (error) => end({ error }),
    };
    this.#runningJob = { startedAt, waiting, abort };
    draft.begin(Math.floor(Math.max(clock.now(), this.replica.time)), generateSeed(random));
    job.start(session);
  }

  /**
   * Sends as many ended transactions as fit into one entry. If there are none, the entry only renews the lease for the running transaction.
   */
  #sendBatch(): void {
    const draft = this.#draft as Draft;
    const { base } = draft;
    if (base === undefined) {
      this.#dropDraft();
      return this.#wake(NEXT_ROUND_MS);
    }
    let bytes = 0;
    const maxBytes = Math.min(2 * MAX_BATCH.bytes, this.options.maxBytes);
    const excess = this.#ended.findIndex(({ finished }, i) => (bytes += finished?.bytes ?? 0) > maxBytes && i > 0);
    const batch = this.#ended.splice(0, excess < 0 ? this.#ended.length : excess);
    const continues = this.#runningJob !== undefined || this.#ended.length > 0;
    // Callers tend to submit again right away, and an interactive transaction would need an extra round trip to get the turn.
    const expectsMore =
      this.#waiting.length > 0 || this.replica.database().turn.queue.length > 0 || batch.some(({ job }) => !job.isRepeatable);
    if (!continues) draft.seal(entryId({ writer: this.replica.id, seq: this.#seq + 1 }));
    this.#send(batch, base, continues ? 'keep' : expectsMore ? 'requeue' : 'release', this.#runningJob?.waiting.leaseMs ?? LEASE_MS);
  }

  #send(batch: readonly EndedJob[], base: number | null, next: Entry['next'], leaseMs: number): void {
    const logged = batch.flatMap(({ finished }) => (finished === undefined ? [] : [finished.logged]));
    const first = batch[0]?.job.isolation ?? null;
    const isolation = logged.length > 0 || first === 'vacuum' ? first : null;
    const entry: Entry = { writer: this.replica.id, seq: ++this.#seq, base, next, leaseMs, isolation, ...packTransactions(logged) };
    const draft = this.#draft;
    draft?.sent(entryId(entry), logged.length);
    const deadline = batch.length === 0 ? CONTROL_DEADLINE_MS : Math.min(...batch.map(({ job }) => job.deadlineMs));
    this.#isInFlight = true;
    this.#sentAt = this.#now;
    this.log.submit$(entry, { deadline }).subscribe({
      next: (reply) => {
        const { isAccepted, entries } = (reply as { readonly value: EntryResult }).value;
        this.#isInFlight = this.#hasFailed = false;
        this.#formatError = undefined;
        this.#answered = { entries, at: this.#now };
        if (isAccepted) for (const ended of batch) settle(ended);
        else {
          draft?.lose();
          this.#retry(batch);
        }
        this.#wake(NEXT_ROUND_MS);
      },
      error: (error: unknown) => {
        this.#isInFlight = false;
        this.#hasFailed = true;
        draft?.lose();
        for (const ended of batch) ended.job.reject(commitError(ended, error));
        const mayPass =
          batch.length > 0 ||
          this.#upgradesAfter(error) ||
          (isCallError(error) && ['UNAVAILABLE', 'UNKNOWN_OUTCOME', 'OVERLOADED'].includes(error.code));
        if (!mayPass) this.#rejectAll(error);
        else if (this.#waiting.length > 0 || this.#runningJob !== undefined || this.#ended.length > 0) this.#wake(TICK_MS);
      },
    });
  }

  /**
   * Starts a log format upgrade if `error` calls for it, and returns true if so. A new cluster whose startup was disrupted may start with
   * an older format. Its database is empty, so there is no earlier release to roll back to, and the upgrade needs no operator decision.
   */
  #upgradesAfter(error: unknown): boolean {
    if (!(error instanceof RefusedError) || error.code !== 'OLD_NODES') return false;
    if (this.options.hasNamedWrites || this.replica.database().progress.next > 0) return false;
    this.#formatError = error;
    // Ignore errors: the next entry shows whether the upgrade succeeded.
    this.log.upgrade().catch(() => {});
    return true;
  }

  /** Discards the draft. Aborts the running transaction, and retries or rejects the ended ones that were not sent. */
  #dropDraft(): void {
    this.#runningJob?.abort(writeConflictError());
    this.#retry(this.#ended.splice(0));
    this.#draft?.suspend();
    this.#draft = undefined;
  }

  /**
   * Handles transactions that had no effect: requeues the repeatable ones and rejects the rest. One that outlasted its lease requests a
   * longer one.
   */
  #retry(lost: readonly EndedJob[]): void {
    const repeated = lost
      .filter(({ job }) => job.isRepeatable)
      .map(({ job, expiresAt, leaseMs, durationMs }) => ({ job, expiresAt, leaseMs: Math.max(leaseMs, Math.ceil(4 * durationMs)) }));
    this.#waiting = [...repeated, ...this.#waiting];
    for (const { job } of lost) if (!job.isRepeatable) job.reject(writeConflictError());
  }

  #rejectAll(error: unknown): void {
    for (const { job } of [...this.#ended.splice(0), ...this.#waiting.splice(0)]) job.reject(error);
    this.#draft?.lose();
    try {
      this.#runningJob?.abort(error);
    } catch {
      // The job is already rejected. The rollback failed because the database is closed or has failed.
    }
  }
}
