/** The outcome of a job or a singleton, as its lock's holder reports it. `nextInMs` is the time until a job is due again. */
export interface Outcome {
  readonly hasFailed: boolean;
  readonly nextInMs?: number;
}

/** Extends `renew` and `release`. The lock table ignores an outcome before log format 11, as release 0.13 does. */
export interface WithOutcome {
  readonly outcome?: Outcome;
}

/** A command on a lock. Times are in ms. `lease` is how long the lock is held unless it is renewed. */
export type LockCommand =
  /**
   * Acquires the lock. For a scheduled job, `run` is the run's due time and `now` is the caller's wall clock; the lock is then granted only
   * if that run is not done yet.
   */
  | {
      readonly do: 'acquire';
      readonly lock: string;
      readonly holder: string;
      readonly lease: number;
      readonly run?: number;
      readonly now?: number;
    }
  | { readonly do: 'renew'; readonly lock: string; readonly token: number; readonly lease: number }
  /** Releases the lock. For a scheduled job, `run` is the run's due time: that run and all earlier ones are marked as done. */
  | { readonly do: 'release'; readonly lock: string; readonly token: number; readonly run?: number };

/** The result of a `LockCommand`. */
export type LockResult =
  | { readonly is: 'granted'; readonly token: number }
  /** The lock is held by `by`, for about `left` more ms unless it is renewed. */
  | { readonly is: 'taken'; readonly by: string; readonly left: number }
  /** The job's run was requested too early, because the caller's clock is fast. It is due in `left` ms. */
  | { readonly is: 'early'; readonly left: number }
  /**
   * The requested run of a scheduled job is already done. `latest` is the due time of the job's newest completed run, if that time is in
   * the future by the caller's clock.
   */
  | { readonly is: 'done'; readonly latest?: number }
  | { readonly is: 'renewed' | 'released' }
  /** The caller no longer holds the lock: the lease has expired, or the lock was released. */
  | { readonly is: 'lost' };

/** The current grant of a lock. */
export interface Held {
  readonly holder: string;
  /** The fencing token: greater than that of every earlier grant of any lock. */
  readonly token: number;
  /**
   * When the lease is expected to expire, in log time (the timestamps of the log's entries). Only an estimate, except in versions 1 and 2,
   * which expire leases by that time.
   */
  readonly until: number;
  /** Number of waiters in the lock's queue. Absent if there are no wait queues, as in version 1 of the state machine. */
  readonly waiting?: number;
  /** The ticket with which the holder waited in the queue, if any. */
  readonly place?: number;
}

const MAX_LOCK_NAME_CHARS = 256;
export const MAX_LEASE_MS = 86_400_000;

/** Throws `RangeError` unless `lock` is a valid lock name. */
export const checkLock = (lock: unknown): void => {
  if (typeof lock === 'string' && lock !== '' && lock.length <= MAX_LOCK_NAME_CHARS) return;
  throw new RangeError(`the lock is ${JSON.stringify(lock)}; it must be a string of 1 to ${MAX_LOCK_NAME_CHARS} characters`);
};

/** Throws `RangeError` unless `lease` is a whole number of ms between 1 ms and one day. */
export const checkLease = (lease: number, what = 'the lease'): void => {
  if (Number.isInteger(lease) && lease >= 1 && lease <= MAX_LEASE_MS) return;
  throw new RangeError(`${what} is ${lease} ms; allowed is a whole number from 1 to ${MAX_LEASE_MS}, which is a day`);
};

export type Acquire = Extract<LockCommand, { do: 'acquire' }>;

/** A command on a lock with a wait queue. Times are in ms. */
export type QueueCommand =
  | LockCommand
  /**
   * If the lock is taken, joins its wait queue with a ticket that lasts `place` ms unless `stay` renews it. Version 1 issues no tickets.
   */
  | (Acquire & { readonly place: number })
  /** Keeps waiters in their locks' queues: renews each listed ticket (a place in a queue) for its original duration. */
  | { readonly do: 'stay'; readonly places: readonly (readonly [lock: string, places: readonly number[]])[] }
  /** Leaves the wait queue, unless the ticket has already been granted the lock. */
  | { readonly do: 'leave'; readonly lock: string; readonly place: number };

/** The waiter to which a freed lock was granted: its name, its ticket number in the wait queue (`place`), and its fencing token. */
export interface Next {
  readonly holder: string;
  readonly place: number;
  readonly token: number;
}

/** The result of a `QueueCommand`. */
export type QueueResult =
  | LockResult
  | { readonly is: 'released'; readonly next?: Next }
  /** The caller is queued with the ticket `place`; `by` holds the lock. */
  | { readonly is: 'waiting'; readonly place: number; readonly by: string }
  /**
   * The result of `stay`. The tickets in `granted` have got their lock, and the ones in `gone` are in no queue. All others were renewed.
   */
  | { readonly is: 'staying'; readonly granted: readonly (readonly [place: number, token: number])[]; readonly gone: readonly number[] }
  | { readonly is: 'left' }
  /** The result of `leave` if the ticket was already granted the lock. The caller must release it. */
  | { readonly is: 'holding'; readonly token: number };

/** Throws `RangeError` if a lock name or duration in the command is invalid. */
export const checkCommand = (command: QueueCommand): void => {
  if (command.do === 'stay') {
    for (const [lock] of command.places) checkLock(lock);
    return;
  }
  checkLock(command.lock);
  if (command.do === 'acquire' || command.do === 'renew') checkLease(command.lease);
  if ('place' in command && command.do === 'acquire') checkLease(command.place, 'the time of a place');
};

/** Returns the holder's node id, without the suffix that distinguishes its incarnations. */
export const nodeOf = (holder: string): string => holder.replace(/\/[^/]*$/, '');
