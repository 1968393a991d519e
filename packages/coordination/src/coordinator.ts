import { ConfigurationError, errorFrom, type Logger, StoppedError, SynodError } from '@synod/core';
import { knowCopies } from '@synod/core/consensus';
import { oneLine } from '@synod/core/text';
import { checkGiven, checkSignal } from './given.js';
import { JobTimer } from './job-timer.js';
import type { Grant, LockClient } from './lock-client.js';
import { nodeOf } from './lock-commands.js';
import { Schedule } from './schedule.js';
import { firstOf, pause, whenAborted } from './signals.js';
import { type JobTurn, LeaseLostError, Tenure, type Turn } from './tenure.js';

/** What every turn takes, whether a lock or a time begins it. */
export interface TurnOptions {
  /**
   * ms after which others may have the lock if this process dies or stands still; by default 10,000. While the work lasts, it is renewed three times
   * in that time.
   */
  readonly lease?: number;
}

/** What `lock` of a `Coordinator` takes. */
export interface LockOptions extends TurnOptions {
  /** ms to wait for the lock; unless said, as long as it takes. */
  readonly patience?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal;
}

/** What `schedule` of a `Coordinator` takes. */
export interface ScheduleOptions extends TurnOptions {
  /** In which the schedule is read, such as `Europe/Berlin`. By default UTC, which is the same at all instances. */
  readonly timezone?: string;
}

/** The lock was not free within the caller's patience. The work did not begin. */
export class LockTakenError extends SynodError {
  static {
    knowCopies(LockTakenError, 'LockTakenError');
  }

  override readonly name = 'LockTakenError';

  /** `by`: the instance that had it when it was asked for. */
  constructor(name: string, patience: number, by?: string) {
    const first = by === undefined ? '' : `, node ${by} at first`;
    super('LOCK_TAKEN', `others held the lock ${JSON.stringify(name)} for all of ${patience} ms${first}; the work did not begin`);
  }
}

/** The instance that does some work now. */
export interface Holder {
  readonly node: string;
  /** How many wait for their turn. */
  readonly waiting: number;
}

/** Work that this instance stands ready for. */
export interface Standby {
  /** Leaves it to the other instances. Resolves once what goes on here has ended. */
  stop(): Promise<void>;
}

type Work<Result> = (turn: Turn) => Result | Promise<Result>;

/** What the locks are called of the work that each call begins. */
const LOCKS = { lock: 'lock', singleton: 'singleton', every: 'job' } as const;

const LEASE = 10_000;
/** ms between a failure of a singleton and the next instance's turn: it grows up to the second. */
const PAUSE = { least: 1_000, most: 30_000 };
/** ms: a longer timer would end at once. */
const LONGEST_TIMER = 2 ** 31 - 1;

/** Of several instances of a program, one does it. */
export class Coordinator {
  readonly #ending = new AbortController();
  readonly #underWay = new Set<Promise<unknown>>();
  /** What stands ready here, by its call and name: nothing else has this object. */
  readonly #standbys = new Map<string, object>();

  constructor(
    private readonly locks: LockClient,
    private readonly logger: Logger,
  ) {}

  /**
   * Does the work while nobody else holds the lock of that name, and resolves with its result. Callers have their turns in the order in which they asked,
   * at whichever instance. Rejects with what the work throws, `LockTakenError`,
   * `LeaseLostError`, `ConfigurationError` (`BAD_OPTION`), or what `submit` of a group rejects with if the cluster does not answer.
   */
  async lock<Result>(name: string, work: Work<Result>, { lease = LEASE, patience, signal }: LockOptions = {}): Promise<Result> {
    checkGiven('lock', name, work, lease, patience);
    checkSignal('lock', signal);
    const wait = firstOf(this.#ending.signal, signal);
    return this.#counted(async () => {
      let by: string | undefined;
      const heldBy = (holder: string): void => {
        by ??= nodeOf(holder);
      };
      const options = { lease, ...(patience !== undefined && { patience }), signal: wait.signal, heldBy };
      const grant = await this.locks.acquire(`${LOCKS.lock}/${name}`, options).finally(wait.free);
      if (grant === undefined) throw new LockTakenError(name, patience ?? 0, by);
      return this.#turn(name, grant, lease, this.#ending.signal, work);
    });
  }

  /**
   * Does the work on one instance, and on another when that one stops, dies or fails. The work may last, or begin something and return: it
   * keeps its turn until `signal` aborts. Throws `ConfigurationError` (`BAD_OPTION`, `SAME_NAME`).
   */
  singleton(name: string, work: Work<unknown>, { lease = LEASE }: TurnOptions = {}): Standby {
    checkGiven('singleton', name, work, lease);
    return this.#standby('singleton', name, async (signal) => {
      for (let rest = PAUSE.least; ; rest = Math.min(rest * 2, PAUSE.most)) {
        const grant = (await this.locks.acquire(`${LOCKS.singleton}/${name}`, { lease, signal })) as Grant;
        const began = performance.now();
        const failed = await this.#turn(name, grant, lease, signal, async (turn) => {
          await work(turn);
          await aborted(turn.signal);
        }).then(
          () => undefined,
          (error) => errorFrom(error),
        );
        signal.throwIfAborted();
        this.logger.warn(`coordination: ${JSON.stringify(name)} ended here, and another instance may begin: ${wordsOf(failed)}`);
        if (performance.now() - began > PAUSE.most) rest = PAUSE.least;
        if (!(failed instanceof LeaseLostError)) await pause(rest, signal);
      }
    });
  }

  /**
   * Does the work whenever it is due, once for all instances. If the one that does it dies, stops or loses the others, another begins it again, so it
   * may happen in part, and again. If it throws, that is logged, and it is not tried again before it is next due. What comes due several times while it
   * lasts happens once afterwards. Throws `ConfigurationError` (`BAD_SCHEDULE`, `BAD_OPTION`, `SAME_NAME`).
   */
  every(
    schedule: string,
    name: string,
    work: (turn: JobTurn) => unknown,
    { lease = LEASE, timezone = 'UTC' }: ScheduleOptions = {},
  ): Standby {
    const times = new Schedule(schedule, timezone);
    checkGiven('every', name, work, lease);
    return this.#standby('every', name, async (signal) => {
      const timer = new JobTimer(times, (message) => this.logger.warn(`coordination: job ${JSON.stringify(name)} ${message}`));
      for (let run = await timer.next(signal); run !== undefined; run = await timer.next(signal)) {
        const { due, patience } = run;
        try {
          const superseded = (latest: number): void => timer.superseded(due, latest);
          const grant = await this.locks.acquireRun(`${LOCKS.every}/${name}`, due, { lease, patience, signal, superseded });
          if (grant !== undefined && 'left' in grant) {
            timer.early(due, grant.left);
            continue;
          }
          timer.accepted(due);
          if (grant !== undefined)
            await this.#turn(name, grant, lease, signal, ({ token, signal }) => work({ token, signal, due: new Date(due) }), due);
        } catch (error) {
          signal.throwIfAborted();
          const at = new Date(due).toISOString();
          this.logger.error(`coordination: job ${JSON.stringify(name)}, due at ${at}, failed here: ${wordsOf(errorFrom(error))}`);
        }
        timer.finished(due);
      }
    });
  }

  /**
   * Which instance does the work of that name now that `lock`, `singleton` or `every` was called for; undefined if none does. Rejects with
   * `ConfigurationError` (`BAD_OPTION`), or what `query` of a group rejects with if the cluster does not answer.
   */
  async holderOf(call: 'lock' | 'singleton' | 'every', name: string): Promise<Holder | undefined> {
    if (!Object.hasOwn(LOCKS, call))
      throw new ConfigurationError(
        'BAD_OPTION',
        `holderOf: the call is ${JSON.stringify(call)}; there are ${Object.keys(LOCKS).join(', ')}`,
      );
    const held = await this.locks.holderOf(`${LOCKS[call]}/${name}`);
    return held === null ? undefined : { node: nodeOf(held.holder), waiting: held.waiting ?? 0 };
  }

  /** One attempt to get a lock that stays taken for `lease` ms, whatever becomes of this process. */
  async claim(name: string, lease: number): Promise<boolean> {
    return (await this.locks.acquire(`claim/${name}`, { lease, patience: 0 })) !== undefined;
  }

  /** The node stops: tells all work to end, and resolves once its locks are given back, or after `patience` ms. */
  async leave(patience: number): Promise<void> {
    this.end();
    const late = new AbortController();
    const end = pause(Math.min(patience, LONGEST_TIMER), late.signal).catch(() => {});
    await Promise.race([Promise.allSettled(this.#underWay).then(() => this.locks.returned()), end]);
    late.abort();
  }

  /** Tells all work to end. */
  end(): void {
    this.#ending.abort(new StoppedError('NODE_STOPS', 'the node stops, so this instance gives back its locks'));
  }

  #standby(call: string, name: string, follow: (signal: AbortSignal) => Promise<void>): Standby {
    const id = `${call}/${name}`;
    // Of two that have one name, one would never get its turn.
    if (this.#standbys.has(id))
      throw new ConfigurationError(
        'SAME_NAME',
        `${call}: there is one named ${JSON.stringify(name)} on this instance already; give this one another name, or stop() the first`,
      );
    const own = {};
    this.#standbys.set(id, own);
    const stopped = new AbortController();
    const { signal, free } = firstOf(this.#ending.signal, stopped.signal);
    const end = (): void => {
      free();
      // Another may have the name by now.
      if (this.#standbys.get(id) === own) this.#standbys.delete(id);
    };
    const done = this.#counted(() => follow(signal))
      .catch((error) => {
        if (!signal.aborted) this.logger.error(`coordination: ends here: ${wordsOf(errorFrom(error))}`);
      })
      .finally(end);
    return {
      stop: async () => {
        stopped.abort(new StoppedError('STOPPED', 'this instance was told to leave it to the others'));
        end();
        await done;
      },
    };
  }

  /** Works while the lock is held, and gives it back. `run`: the run of a job, which is done unless the work was told to end. */
  async #turn<Result>(name: string, grant: Grant, lease: number, ending: AbortSignal, work: Work<Result>, run?: number): Promise<Result> {
    const tenure = new Tenure(this.locks, name, lease, grant);
    const free = whenAborted(ending, () => tenure.end(ending.reason));
    const [done] = await Promise.allSettled([(async () => work(tenure))()]);
    free();
    const isWhole = !tenure.isLost && !tenure.signal.aborted;
    await tenure.release(isWhole ? run : undefined);
    if (done.status === 'rejected') throw done.reason;
    if (tenure.isLost) throw new LeaseLostError(name);
    return done.value;
  }

  #counted<Result>(begin: () => Promise<Result>): Promise<Result> {
    const done = begin().finally(() => this.#underWay.delete(done));
    this.#underWay.add(done);
    return done;
  }
}

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    whenAborted(signal, resolve);
  });

const wordsOf = (error: Error | undefined): string => oneLine(error?.message ?? 'it was told to');
