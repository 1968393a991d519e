import { deadlineFrom, type TimeUnit, wideDeadlineFrom } from './expiry-time.js';
import { Failure, SYNTAX_ERROR } from './reply.js';

/** The condition on the key's current value under which SET takes effect. */
export type Condition =
  | 'always'
  | 'if there'
  | 'if not there'
  /**
   * SET's IFEQ (`equal: true`) or IFNE option, which compares the key's current value with `value`. IFNE also holds if the key does not
   * exist.
   */
  | { readonly equal: boolean; readonly value: string };

export interface SetOptions {
  readonly condition: Condition;
  /** The key's new expiry time in ms on the replicated clock; undefined for no expiry, or `keep` to leave it unchanged (KEEPTTL). */
  readonly expiry: number | undefined | 'keep';
  readonly answer: 'status' | 'previous value';
}

const PLAIN: SetOptions = { condition: 'always', expiry: undefined, answer: 'status' };

export const UNITS: Readonly<Record<string, TimeUnit>> = {
  EX: { scale: 1000, from: 'now' },
  PX: { scale: 1, from: 'now' },
  EXAT: { scale: 1000, from: 'epoch' },
  PXAT: { scale: 1, from: 'epoch' },
};

/**
 * Parses SET's options, starting at index `first`: `NX|XX|IFEQ value|IFNE value`, `GET`, and one of `EX s`, `PX ms`, `EXAT s`, `PXAT ms`,
 * `KEEPTTL`, in any order. The first release supported neither `IFEQ` and `IFNE` nor times in the far future.
 */
export const parseSetOptions = (
  words: readonly string[],
  first: number,
  now: number,
  edition: 'released' | 'current',
): SetOptions | Failure => {
  if (words.length === first) return PLAIN;
  let { condition, expiry, answer } = PLAIN;
  let time: { unit: TimeUnit; amount: string } | undefined;
  for (let i = first; i < words.length; i++) {
    const word = words[i]!.toUpperCase();
    const unit = UNITS[word];
    if (unit !== undefined && time === undefined && expiry !== 'keep' && i + 1 < words.length) time = { unit, amount: words[++i]! };
    else if (word === 'KEEPTTL' && time === undefined) expiry = 'keep';
    else if (word === 'GET') answer = 'previous value';
    else if (word === 'NX' && (condition === 'always' || condition === 'if not there')) condition = 'if not there';
    else if (word === 'XX' && (condition === 'always' || condition === 'if there')) condition = 'if there';
    else if (/^IF(EQ|NE)$/.test(word) && edition === 'current' && condition === 'always' && i + 1 < words.length)
      condition = { equal: word === 'IFEQ', value: words[++i]! };
    else return SYNTAX_ERROR;
  }
  if (time === undefined) return { condition, expiry, answer };
  const at = (edition === 'released' ? deadlineFrom : wideDeadlineFrom)(time.amount, time.unit, now);
  if (at instanceof Failure) return at;
  return at === undefined || Number(time.amount) <= 0
    ? new Failure("ERR invalid expire time in 'set' command")
    : { condition, expiry: at, answer };
};
