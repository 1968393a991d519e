import { randomInt } from 'node:crypto';
import type { Connection, Statement } from './driver-types.js';
import { connect } from './load-driver.js';
import { sqliteError } from './result-codes.js';
import { blankCommentsAndQuoted, withInsertions } from './sql-text.js';

/** The time and randomness available to SQL while a call runs. */
export interface SqlEnvironment {
  /** Unix time in ms. */
  readonly time: number;
  /** Returns a random number in [0, 1). */
  random(): number;
  /** True in a read, whose results may depend on the machine. */
  readonly isLocal?: boolean;
}

const RANDOM_RANGE = 2 ** 48 - 1;

/** Applications draw tokens with `randomblob`, so `Math.random` does not suffice. */
export const secureRandom = (): number => randomInt(RANDOM_RANGE) / RANDOM_RANGE;

/** Returns the local clock and RNG, for work that is not replicated: reads and trial migrations. */
export const localEnvironment = (): SqlEnvironment => ({ time: Date.now(), random: secureRandom });

/** Positions of the time-value arguments of each time function. An omitted time value means the current time. */
const TIME_FUNCTIONS = { date: [0], time: [0], datetime: [0], julianday: [0], unixepoch: [0], strftime: [1], timediff: [0, 1] } as const;
const CURRENT_TIME_VALUES = ['now', 'subsec', 'subsecond'];
/** Modifiers that depend on the machine's time zone. */
const TIME_ZONE_MODIFIERS = ['localtime', 'utc'];
const NONDETERMINISTIC_FUNCTIONS = ['sqlite_version', 'sqlite_source_id', 'total_changes'];
/** SQLite's default limit on the length of a blob. */
const MAX_BLOB_BYTES = 1_000_000_000;

/** Name prefix of the strict variant of each SQL time function, which throws instead of reading the current time. */
const STRICT_FUNCTION_PREFIX = '_synod_';
const TIME_FUNCTION_NAMES = Object.keys(TIME_FUNCTIONS).join('|');
const CALL = new RegExp(`\\b(${TIME_FUNCTION_NAMES})\\s*\\(`, 'gi');
const QUOTED_CALL = new RegExp(`["\`[](${TIME_FUNCTION_NAMES})["\`\\]]\\s*\\(`, 'gi');

/** Rewrites an expression so that it throws if it reads the current time. */
export const forbidCurrentTime = (expression: string): string => {
  const sql = expression.replace(QUOTED_CALL, ' $1(');
  const calls = [...blankCommentsAndQuoted(sql).matchAll(CALL)];
  return withInsertions(
    sql,
    calls.map(({ index }) => [index, STRICT_FUNCTION_PREFIX]),
  );
};

const refuseNow = (): never => {
  throw new Error(
    "an index or a generated column depends on the present time, and would not fit its row later. Ask for the time in queries, and store a time in place of the word 'now'",
  );
};

let currentTimeReads = 0;

/** Returns how often time functions have read the current time, across all databases. */
export const currentTimeReadCount = (): number => currentTimeReads;

/** Returns 32 random bits. */
const randomBits = ({ random }: SqlEnvironment): number => Math.floor(random() * 2 ** 32);

/** Returns a keyword argument of a SQL time function, such as 'now', in lower case. Like SQLite, it reads text or a blob up to a NUL. */
const wordOf = (value: unknown): string =>
  typeof value === 'string' || Buffer.isBuffer(value) ? String(value).replace(/\0.*/s, '').toLowerCase() : '';

const isoOf = (time: number): string => new Date(time).toISOString().slice(0, -1);

/**
 * Makes SQL functions deterministic, so that all nodes write the same data. Time and random functions take their values from `environment`, also
 * in defaults, triggers and views. Functions that depend on the machine throw.
 */
export const makeFunctionsDeterministic = (db: Connection, environment: () => SqlEnvironment): void => {
  const plain = connect(':memory:');
  const currentTime = (): number => {
    currentTimeReads++;
    return environment().time;
  };
  for (const [name, timeArgIndexes] of Object.entries(TIME_FUNCTIONS)) {
    const byCount = new Map<number, Statement>();
    const callBuiltIn = (args: readonly unknown[]): unknown => {
      const statement = byCount.getOrInsertComputed(args.length, () =>
        plain
          .prepare(`SELECT ${name}(${args.map(() => '?').join()})`)
          .pluck()
          .safeIntegers(),
      );
      return statement.get(...args);
    };
    const evaluate = (now: () => number, rawArgs: readonly unknown[]): unknown => {
      const args = [...rawArgs];
      const hasModifiers = timeArgIndexes.length === 1;
      for (const index of timeArgIndexes) {
        const keyword = hasModifiers && args.length <= index ? 'now' : wordOf(args[index]);
        if (!CURRENT_TIME_VALUES.includes(keyword)) continue;
        args[index] = isoOf(now());
        if (hasModifiers && keyword !== 'now') args.push('subsec');
      }
      const zone = args.slice(timeArgIndexes[0] + 1).find((each) => TIME_ZONE_MODIFIERS.includes(wordOf(each).trim()));
      if (zone !== undefined && environment().isLocal !== true)
        throw new Error(`${name}(…, '${zone}') depends on the time zone of each machine; store UTC, and convert it where you show it`);
      return callBuiltIn(args);
    };
    db.function(name, { varargs: true, deterministic: true }, (...given: unknown[]) => evaluate(currentTime, given));
    db.function(STRICT_FUNCTION_PREFIX + name, { varargs: true }, (...given: unknown[]) => evaluate(refuseNow, given));
  }
  db.function('current_timestamp', {}, () => isoOf(environment().time).slice(0, 19).replace('T', ' '));
  db.function('current_date', {}, () => isoOf(environment().time).slice(0, 10));
  db.function('current_time', {}, () => isoOf(environment().time).slice(11, 19));
  db.function('random', {}, () => {
    const [high, low] = [randomBits(environment()), randomBits(environment())];
    return BigInt.asIntN(64, (BigInt(high) << 32n) | BigInt(low));
  });
  db.function('randomblob', {}, (size: unknown) => {
    const now = environment();
    const length = Math.floor(Math.max(1, Number(size))) || 0;
    if (length > MAX_BLOB_BYTES) throw sqliteError('TOOBIG', 'string or blob too big');
    const blob = Buffer.alloc(length);
    for (let i = 0; i < length; i++) blob[i] = randomBits(now) & 255;
    return blob;
  });
  for (const name of NONDETERMINISTIC_FUNCTIONS)
    db.function(name, {}, () => {
      if (environment().isLocal === true) return plain.prepare(`SELECT ${name}()`).pluck().get();
      throw new Error(`${name}() is not the same at every node; use what run() returns`);
    });
};
