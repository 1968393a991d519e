import { AsyncLocalStorage } from 'node:async_hooks';
import { ConfigurationError, errorFrom, type Logger, StoppedError, SynodError } from '@synod/core';
import { awaitWork, brandClass, captureContext } from '@synod/core/internal';
import { checkCallOptions, oneLine } from '@synod/core/internal/text';
import { anySignal, MAX_TIMER_DELAY_MS, pause, unlessAborted, whenAborted } from './abort-signals.js';
import { checkArguments, checkRetries, checkSignal } from './check-arguments.js';
import { CronSchedule } from './cron-schedule.js';
import { JobTimer } from './job-timer.js';
import { type JobContext, LeaseKeeper, LeaseLostError, type LockContext } from './lease-keeper.js';
import type { Grant, LockClient } from './lock-client.js';
import { nodeOf, type Outcome } from './lock-commands.js';

/** Options shared by locks, singletons and scheduled jobs. */
export interface LeaseOptions {
  /**
   * Lease duration in ms: if this process dies or stalls, others can acquire the lock after this time. While the work runs, the lease is
   * renewed three times per duration. Default: 10,000.
   */
  readonly lease?: number;
}

/** Options of `Coordinator.lock`. */
export interface LockOptions extends LeaseOptions {
  /** Max time in ms to wait for the lock. Default: unlimited. */
  readonly timeout?: number;
  /** Aborts the wait for the lock. */
  readonly signal?: AbortSignal;
}

/** Options of `Coordinator.every`. */
export interface ScheduleOptions extends LeaseOptions {
  /** The time zone of the schedule, such as `Europe/Berlin`. Default: UTC, which is the same on all instances. */
  readonly timezone?: string;
  /**
   * How often a run that throws is repeated, from 0 to 10. The first retry waits 1 s, and each further one twice as long. The instance
   * holds the job's lock meanwhile. Default: 0.
   */
  readonly retries?: number;
}

/** The lock did not become free within the caller's `timeout`, or the caller itself holds it. The work was not started. */
export class LockTakenError extends SynodError {
  static {
    brandClass(LockTakenError, 'LockTakenError');
  }

  override readonly name = 'LockTakenError';

  /** `by` is the instance that held the lock when it was requested. `timeoutMs` is undefined if the caller holds it. */
  constructor(name: string, timeoutMs: number | undefined, by?: string) {
    const first = by === undefined ? '' : `, initially by node ${by}`;
    super(
      'LOCK_TAKEN',
      timeoutMs === undefined
        ? `work that holds the lock ${JSON.stringify(name)} requested it again, and would wait for itself. Call the inner work directly`
        : `timed out after ${timeoutMs} ms waiting for the lock ${JSON.stringify(name)}, which was held elsewhere${first}. The work did not start`,
    );
  }
}

/** The instance that currently holds a lock or runs a singleton or job. */
export interface Holder {
  readonly node: string;
  /** Number of callers waiting for the lock. */
  readonly waiting: number;
}

/** Handle of a singleton or job that this instance is ready to run. With `await using`, it stops at the end of the block. */
export interface Standby extends AsyncDisposable {
  /** Withdraws this instance, leaving the work to the others. Resolves once any work running here has ended. */
  stop(): Promise<void>;
}

/** An Observable, as far as the compiler needs it to infer its values. */
interface ObservableOf<Value> {
  readonly subscribe: unknown;
  forEach(next: (value: Value) => void): Promise<void>;
}

type Work<Result> = (turn: LockContext) => Result | Promise<Result> | ObservableOf<Result>;

/** A lock whose work has started the running code. */
interface EnclosingLock {
  readonly name: string;
  isHeld: boolean;
}

/** Awaits what work has returned. An Observable is unsubscribed when the work's signal aborts. */
const outcomeOf = <Result>(returned: ReturnType<Work<Result>>, turn: LockContext): Promise<Result> =>
  awaitWork(returned as Result, (abort) => whenAborted(turn.signal, () => abort(turn.signal.reason)));

/** The data that a job or a singleton records in the lock table. */
interface Reports {
  /** The due time of a job's run, which is marked done unless the work was aborted. */
  readonly run?: number;
  /** Returns false if the work cannot have noticed an abort, so that it is complete if it resolves. */
  readonly hasReadSignal?: () => boolean;
  /** Returns the outcome for a renewal. */
  readonly progress?: () => Outcome | undefined;
  /** Returns the outcome of work that has ended without being aborted. */
  readonly end?: (hasFailed: boolean) => Outcome;
}

const LOCK_PREFIXES = { lock: 'lock', singleton: 'singleton', every: 'job' } as const;

const DEFAULT_LEASE_MS = 10_000;
/** Backoff in ms after a singleton fails, before this instance tries to run it again. Doubles from `least` up to `most`. */
const RESTART_BACKOFF_MS = { least: 1_000, most: 30_000 };
const FIRST_RETRY_DELAY_MS = 1_000;
const HOLDER_QUERY_RETRY_MS = 1_000;

/** Distributed locks, singletons and scheduled jobs: lets one of several instances of a program do a piece of work. */
export class Coordinator {
  readonly #shutdown = new AbortController();
  readonly #enclosingLocks = new AsyncLocalStorage<readonly EnclosingLock[]>();
  readonly #inFlight = new Set<Promise<unknown>>();
  /**
   * The singletons and jobs registered on this instance, keyed by method and name, to reject duplicate names. Each value identifies one
   * registration, so that a stopped one cannot remove its successor.
   */
  readonly #standbys = new Map<string, AbortController>();

  constructor(
    private readonly locks: LockClient,
    private readonly logger: Logger,
  ) {}

  /**
   * Runs `work` while holding the lock `name`, and resolves with its result. Callers on all instances get the lock in the order in which
   * they requested it. Rejects with the error that `work` throws, `LockTakenError`, `LeaseLostError`, `ConfigurationError` (`BAD_OPTION`),
   * or the errors of a group's `submit` if the cluster is unavailable.
   */
  async lock<Result>(name: string, work: Work<Result>, options?: LockOptions): Promise<Result> {
    checkCallOptions(options, ['lease', 'timeout', 'signal'], 'lock');
    const { lease = DEFAULT_LEASE_MS, timeout, signal } = options ?? {};
    checkArguments('lock', name, work, lease, timeout);
    checkSignal('lock', signal);
    const enclosing = this.#enclosingLocks.getStore()?.filter(({ isHeld }) => isHeld) ?? [];
    if (enclosing.some((lock) => lock.name === name)) throw new LockTakenError(name, undefined);
    const wait = anySignal(this.#shutdown.signal, signal);
    return this.#trackRun(async () => {
      let by: string | undefined;
      const heldBy = (holder: string): void => {
        by ??= nodeOf(holder);
      };
      const request = { lease, ...(timeout !== undefined && { timeout }), signal: wait.signal, heldBy, releasesIfUnknown: true };
      const grant = await this.locks.acquire(`${LOCK_PREFIXES.lock}/${name}`, request).finally(wait.free);
      if (grant === undefined) throw new LockTakenError(name, timeout ?? 0, by);
      return this.#runWithLock(name, grant, lease, this.#shutdown.signal, async (turn) => {
        const held = { name, isHeld: true };
        try {
          return await this.#enclosingLocks.run([...enclosing, held], () => outcomeOf(work(turn), turn));
        } finally {
          held.isHeld = false;
        }
      });
    });
  }

  /**
   * Runs `work` on one instance, and fails over to another when that instance stops, dies or fails. `work` may keep running, or start
   * something and return: either way this instance holds the singleton's lock until `signal` aborts. Throws `ConfigurationError`
   * (`BAD_OPTION`, `SAME_NAME`).
   */
  singleton(name: string, work: Work<unknown>, options?: LeaseOptions): Standby {
    checkCallOptions(options, ['lease'], 'singleton');
    const { lease = DEFAULT_LEASE_MS } = options ?? {};
    checkArguments('singleton', name, work, lease);
    return this.#startStandby('singleton', name, async (signal) => {
      for (let backoffMs = RESTART_BACKOFF_MS.least; ; backoffMs = Math.min(backoffMs * 2, RESTART_BACKOFF_MS.most)) {
        const grant = (await this.locks.acquire(`${LOCK_PREFIXES.singleton}/${name}`, { lease, signal })) as Grant;
        const startedAt = performance.now();
        const hasLasted = (): boolean => performance.now() - startedAt > RESTART_BACKOFF_MS.most;
        let hasReturned = false;
        const hold = async (turn: LockContext): Promise<void> => {
          await outcomeOf(work(turn), turn);
          hasReturned = true;
          await new Promise<void>((resolve) => whenAborted(turn.signal, resolve));
        };
        const failure = await this.#runWithLock(name, grant, lease, signal, hold, {
          progress: () => (hasReturned || hasLasted() ? { hasFailed: false } : undefined),
          end: (hasFailed) => ({ hasFailed }),
        }).then(
          () => undefined,
          (error) => errorFrom(error),
        );
        signal.throwIfAborted();
        this.logger.warn(
          `coordination: ${JSON.stringify(name)} ended on this instance, and another instance may take over: ${messageOf(failure)}`,
        );
        if (hasLasted()) backoffMs = RESTART_BACKOFF_MS.least;
        if (!(failure instanceof LeaseLostError)) await pause(backoffMs, signal);
      }
    });
  }

  /**
   * Runs `work` on a cron schedule, once per due time across all instances. If the instance running it dies, stops or is cut off, another
   * starts it again, so a run may execute partially and then be repeated. If `work` throws and has no `retries` left, the error is
   * logged, and the status shows the job as failing. Due times that pass during a run are coalesced into one run afterwards. Throws `ConfigurationError`
   * (`BAD_SCHEDULE`, `BAD_OPTION`, `SAME_NAME`).
   */
  every(schedule: string, name: string, work: (turn: JobContext) => unknown, options?: ScheduleOptions): Standby {
    checkCallOptions(options, ['lease', 'timezone', 'retries'], 'every');
    const { lease = DEFAULT_LEASE_MS, timezone = 'UTC', retries = 0 } = options ?? {};
    const cronSchedule = new CronSchedule(schedule, timezone);
    checkArguments('every', name, work, lease);
    checkRetries(retries);
    const end = (hasFailed: boolean): Outcome => {
      const now = Date.now();
      return { hasFailed, nextInMs: (cronSchedule.next(now) ?? now) - now };
    };
    return this.#startStandby('every', name, async (signal) => {
      const timer = new JobTimer(cronSchedule, (message) => this.logger.warn(`coordination: job ${JSON.stringify(name)} ${message}`));
      await this.#joinBegunRun(name, timer, signal);
      for (let run = await timer.awaitNextRun(signal); run !== undefined; run = await timer.awaitNextRun(signal)) {
        const { due, waitMs } = run;
        try {
          const superseded = (latest: number): void => timer.onSuperseded(due, latest);
          const request = { lease, timeout: waitMs, signal, superseded };
          const grant = await this.locks.acquireRun(`${LOCK_PREFIXES.every}/${name}`, due, request);
          if (grant !== undefined && 'left' in grant) {
            timer.onRefusedAsEarly(due, grant.left);
            continue;
          }
          timer.onAccepted(due);
          let hasReadSignal = false;
          const attempt = (turn: LockContext): unknown => {
            const job: JobContext = {
              token: turn.token,
              due: new Date(due),
              get signal() {
                hasReadSignal = true;
                return turn.signal;
              },
            };
            return outcomeOf(work(job), turn);
          };
          const reports = { run: due, end, hasReadSignal: () => hasReadSignal };
          if (grant !== undefined) await this.#runWithLock(name, grant, lease, signal, this.#withRetries(name, retries, attempt), reports);
        } catch (error) {
          signal.throwIfAborted();
          const at = new Date(due).toISOString();
          this.logger.error(
            `coordination: job ${JSON.stringify(name)}, due at ${at}, failed on this instance: ${messageOf(errorFrom(error))}`,
          );
        }
        timer.onFinished(due);
      }
    });
  }

  /**
   * Resolves with the instance that currently runs the `lock`, `singleton` or `every` work called `name`, or with undefined if there is
   * none. Rejects with `ConfigurationError` (`BAD_OPTION`), or the errors of a group's `query` if the cluster is unavailable.
   */
  async holderOf(call: 'lock' | 'singleton' | 'every', name: string): Promise<Holder | undefined> {
    if (!Object.hasOwn(LOCK_PREFIXES, call))
      throw new ConfigurationError(
        'BAD_OPTION',
        `holderOf: the call is ${JSON.stringify(call)}; it must be one of ${Object.keys(LOCK_PREFIXES).join(', ')}`,
      );
    const held = await this.locks.holderOf(`${LOCK_PREFIXES[call]}/${name}`);
    return held === null ? undefined : { node: nodeOf(held.holder), waiting: held.waiting ?? 0 };
  }

  /** Tries once to acquire a lock that stays held for `lease` ms, even if this process dies. */
  async claim(name: string, lease: number): Promise<boolean> {
    return (await this.locks.acquire(`claim/${name}`, { lease, timeout: 0 })) !== undefined;
  }

  /** Shuts down with the node: aborts all work, and resolves once its locks are released, or after `timeout` ms. */
  async leave(timeout: number): Promise<void> {
    this.end();
    const cancelTimeout = new AbortController();
    const end = pause(Math.min(timeout, MAX_TIMER_DELAY_MS), cancelTimeout.signal).catch(() => {});
    await Promise.race([Promise.allSettled(this.#inFlight).then(() => this.locks.returned()), end]);
    cancelTimeout.abort();
  }

  /**
   * Aborts every running lock callback, singleton and job, and every wait for a lock, because the node is stopping. Does not wait for them
   * to end.
   */
  end(): void {
    this.#shutdown.abort(new StoppedError('NODE_STOPS', 'the node is stopping, so this instance releases its locks'));
  }

  #startStandby(call: string, name: string, loop: (signal: AbortSignal) => Promise<void>): Standby {
    const id = `${call}/${name}`;
    // Reject a duplicate name: two singletons or jobs with the same name would share a lock, and one of them would never run.
    if (this.#standbys.has(id))
      throw new ConfigurationError(
        'SAME_NAME',
        `${call}: the name ${JSON.stringify(name)} is already in use on this instance. Choose another name, or stop() the first one`,
      );
    const stopped = new AbortController();
    this.#standbys.set(id, stopped);
    const { signal, free } = anySignal(this.#shutdown.signal, stopped.signal);
    const end = (): void => {
      free();
      // Unregister the name, unless another singleton or job has registered it in the meantime.
      if (this.#standbys.get(id) === stopped) this.#standbys.delete(id);
    };
    const done = this.#trackRun(() => loop(signal))
      .catch((error) => {
        if (!signal.aborted) this.logger.error(`coordination: stopped on this instance: ${messageOf(errorFrom(error))}`);
      })
      .finally(end);
    const stop = async (): Promise<void> => {
      stopped.abort(new StoppedError('STOPPED', 'stop() was called on this instance'));
      end();
      await done;
    };
    return { stop, [Symbol.asyncDispose]: stop };
  }

  /**
   * If the job is running, makes this instance wait for that run like those that were up at its due time. Otherwise a rolling deploy would
   * leave no instance that knows of the run.
   */
  async #joinBegunRun(name: string, timer: JobTimer, signal: AbortSignal): Promise<void> {
    const registeredAt = Date.now();
    while (!timer.isDue)
      try {
        if ((await unlessAborted(this.holderOf('every', name), signal)) !== undefined) timer.rewindTo(registeredAt);
        return;
      } catch {
        await pause(HOLDER_QUERY_RETRY_MS, signal);
      }
  }

  #withRetries(name: string, retries: number, work: Work<unknown>): Work<unknown> {
    return async (turn) => {
      for (let failures = 0; ; failures++)
        try {
          return await work(turn);
        } catch (error) {
          if (failures === retries || turn.signal.aborted) throw error;
          const delayMs = FIRST_RETRY_DELAY_MS * 2 ** failures;
          this.logger.warn(
            `coordination: job ${JSON.stringify(name)} is retried in ${delayMs} ms, after attempt ${failures + 1} of ${retries + 1} failed: ${messageOf(errorFrom(error))}`,
          );
          await pause(delayMs, turn.signal);
        }
    };
  }

  /** Runs `work` while the lock is held, then releases the lock. */
  async #runWithLock<Result>(
    name: string,
    grant: Grant,
    lease: number,
    stopSignal: AbortSignal,
    work: (turn: LockContext) => Result | Promise<Result>,
    { run, hasReadSignal, progress, end }: Reports = {},
  ): Promise<Result> {
    const leaseKeeper = new LeaseKeeper(this.locks, name, lease, grant, progress);
    const free = whenAborted(stopSignal, () => leaseKeeper.abortWork(stopSignal.reason));
    // Each run has its own copy of the async context, so that its `enterWith` does not reach the next one.
    const [done] = await Promise.allSettled([captureContext()(async () => work(leaseKeeper))]);
    free();
    const isCompleted =
      !leaseKeeper.isLost && (!leaseKeeper.signal.aborted || (done.status === 'fulfilled' && hasReadSignal?.() === false));
    await (isCompleted ? leaseKeeper.release(run, end?.(done.status === 'rejected')) : leaseKeeper.release());
    if (done.status === 'rejected') throw done.reason;
    if (leaseKeeper.isLost) throw new LeaseLostError(name);
    return done.value;
  }

  #trackRun<Result>(begin: () => Promise<Result>): Promise<Result> {
    const done = begin().finally(() => this.#inFlight.delete(done));
    this.#inFlight.add(done);
    return done;
  }
}

const messageOf = (error: Error | undefined): string => oneLine(error?.message ?? 'the turn was aborted');
