/** Times in ms. `lease`: how long the lock is held if it is not renewed. */
export type LockCommand =
  /** `run`: only if that run of a job, named by the time at which it is due, is not done yet. `now`: the caller's wall clock, for such runs. */
  | {
      readonly do: 'acquire';
      readonly lock: string;
      readonly holder: string;
      readonly lease: number;
      readonly run?: number;
      readonly now?: number;
    }
  | { readonly do: 'renew'; readonly lock: string; readonly token: number; readonly lease: number }
  /** `run`: it is done, and so are all that were due before. */
  | { readonly do: 'release'; readonly lock: string; readonly token: number; readonly run?: number };

/** What a command on a lock returns. */
export type LockResult =
  | { readonly is: 'granted'; readonly token: number }
  /** Somebody has it, for about `left` ms more unless it is renewed. */
  | { readonly is: 'taken'; readonly by: string; readonly left: number }
  /** The run is due in `left` ms: the caller's clock is fast. */
  | { readonly is: 'early'; readonly left: number }
  /** `latest`: the newest completed run, if that is in the future by the caller's clock. */
  | { readonly is: 'done'; readonly latest?: number }
  | { readonly is: 'renewed' | 'released' }
  /** The lease is over, or the lock was released: who asks does not hold it any more. */
  | { readonly is: 'lost' };

/** A grant of a lock that is not over. */
export interface Held {
  readonly holder: string;
  /** The fencing token: above that of every earlier grant, of whichever lock. */
  readonly token: number;
  /** The log time at which the lease is expected to end. Only an estimate, except in `LockTable`. */
  readonly until: number;
  /** How many others wait in line. Absent where no line is kept, as in `LockTable`. */
  readonly waiting?: number;
  /** The place in line that its holder had, if any. */
  readonly place?: number;
}

const LONGEST_NAME = 256;
const LONGEST_LEASE = 86_400_000;

/** Throws `RangeError`. */
export const checkLock = (lock: unknown): void => {
  if (typeof lock === 'string' && lock !== '' && lock.length <= LONGEST_NAME) return;
  throw new RangeError(`the lock is ${JSON.stringify(lock)}; allowed is a text of 1 to ${LONGEST_NAME} characters`);
};

/** Throws `RangeError`. */
export const checkLease = (lease: number, what = 'the lease'): void => {
  if (Number.isInteger(lease) && lease >= 1 && lease <= LONGEST_LEASE) return;
  throw new RangeError(`${what} is ${lease} ms; allowed is a whole number from 1 to ${LONGEST_LEASE}, which is a day`);
};

export type Acquire = Extract<LockCommand, { do: 'acquire' }>;

/** Times in ms. */
export type LineCommand =
  | LockCommand
  /** `place`: if others have the lock, it waits in line, and has its place for so long unless it says `stay`. `LockTable` gives it no place. */
  | (Acquire & { readonly place: number })
  /** Keeps these places for as long again. */
  | { readonly do: 'stay'; readonly places: readonly (readonly [lock: string, places: readonly number[]])[] }
  /** Gives up a place, unless its turn has come. */
  | { readonly do: 'leave'; readonly lock: string; readonly place: number };

/** Whose turn it is now. */
export interface Next {
  readonly holder: string;
  readonly place: number;
  readonly token: number;
}

/** What a command on a lock with a line returns. */
export type LineResult =
  | LockResult
  | { readonly is: 'released'; readonly next?: Next }
  /** In line: `by` has the lock. */
  | { readonly is: 'waiting'; readonly place: number; readonly by: string }
  /** `granted`: the turn of these places has come. `gone`: they are in no line. All others stay. */
  | { readonly is: 'staying'; readonly granted: readonly (readonly [place: number, token: number])[]; readonly gone: readonly number[] }
  | { readonly is: 'left' }
  /** Whoever leaves has had his turn: he is to release the lock. */
  | { readonly is: 'holding'; readonly token: number };

/** Throws `RangeError`. */
export const checkCommand = (command: LineCommand): void => {
  if (command.do === 'stay') {
    for (const [lock] of command.places) checkLock(lock);
    return;
  }
  checkLock(command.lock);
  if (command.do === 'acquire' || command.do === 'renew') checkLease(command.lease);
  if ('place' in command && command.do === 'acquire') checkLease(command.place, 'the time of a place');
};

/** The holder's node, without the suffix that distinguishes its restarts. */
export const nodeOf = (holder: string): string => holder.replace(/\/[^/]*$/, '');
