import { ConfigurationError } from '@synod/core';
import { markPermanent } from '../encoding/permanent-error.js';

/** The longest delay of a platform timer. */
export const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Returns the error for a wrong argument of an actor's method or of the client. A retry cannot cure it. */
export const badOption = (problem: string, code = 'BAD_OPTION'): ConfigurationError => markPermanent(new ConfigurationError(code, problem));

/** Throws unless `options` is an object without other keys than `known`. */
export function checkOptionNames(subject: string, options: unknown, known: readonly string[]): asserts options is object {
  if (typeof options !== 'object' || options === null) throw badOption(`the options of ${subject} are ${String(options)}. Pass an object`);
  for (const name in options)
    if (!known.includes(name)) throw badOption(`${subject} has no option ${name}. The options are ${known.join(', ')}`);
}

const integerCheck =
  (code: string) =>
  (name: string, value: unknown, min: number, max = Number.MAX_SAFE_INTEGER): number | undefined => {
    if (value === undefined || (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max)) return value;
    const found = typeof value === 'object' && value !== null ? 'an object' : String(value);
    throw badOption(`${name} is ${found}. Use an integer from ${min} to ${max}`, code);
  };

/** Returns an optional integer, or throws if it is out of range. */
export const checkInteger = integerCheck('BAD_OPTION');

/** Like `checkInteger`, for a bound of a page. It often comes from a request, so its error has a code of its own. */
export const checkRange = integerCheck('BAD_RANGE');
