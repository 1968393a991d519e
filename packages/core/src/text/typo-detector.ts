import { ConfigurationError } from '../errors.js';
import { nearest } from './option-names.js';
import { oneLine } from './sanitize-line.js';

/** The key of the method with which a client that is built on a group's client checks its own options: `(options, known) => void`. */
export const CHECK_OPTIONS = Symbol.for('@synod/core/check-options');

/** A short word with another first letter is a different word rather than a typo, as `mode` is for `node`. */
const maxEdits = (word: string, option: string): number =>
  option.length < 8 && word[0]?.toLowerCase() !== option[0] ? 0 : option.length >> 2;

const typoAdvice = (name: string, options: object, known: readonly string[]): string | undefined => {
  const intended = nearest(name, known, (option) => maxEdits(name, option));
  return intended !== undefined && Reflect.get(options, intended) === undefined ? `Did you mean "${intended}"?` : undefined;
};

/** Throws `ConfigurationError` (`BAD_OPTION`) if a name in `options` that `known` lacks has a value. `suffix` ends the message. */
export const refuseUnknownOptions = (subject: string, options: object, known: readonly string[], suffix = ''): void => {
  for (const name in options)
    if (!known.includes(name) && Reflect.get(options, name) !== undefined)
      throw new ConfigurationError(
        'BAD_OPTION',
        `${subject} has no option "${oneLine(name)}". ${typoAdvice(name, options, known) ?? `The options are ${known.join(', ')}.`}${suffix}`,
      );
};

/** Throws `ConfigurationError` (`BAD_OPTION`) if `options`, which may have members of the user's own, has one by its name in 0.13. */
export const refuseRenamedOption = (subject: string, options: object, oldName: string, name: string): void => {
  if (Reflect.get(options, oldName) !== undefined)
    throw new ConfigurationError('BAD_OPTION', `${subject} has no option "${oldName}". Rename it to "${name}".`);
};

/** Returns true if `given` can be the options of a call, rather than data that was meant as a further argument. */
export const isOptionsObject = (given: unknown): given is object =>
  typeof given === 'object' && given !== null && !(Symbol.iterator in given) && Object.prototype.toString.call(given) === '[object Object]';

const isInstance = (given: object): boolean => Object.getPrototypeOf(Object.getPrototypeOf(given) ?? Object.prototype) !== null;

/**
 * Throws `ConfigurationError` (`BAD_OPTION`) unless `options` is undefined, or an object in which only `known` names have a value. `subject`
 * names the call in the message.
 */
export const checkCallOptions = (options: unknown, known: readonly string[], subject = 'a call'): void => {
  if (options === undefined) return;
  if (!isOptionsObject(options) || (!known.some((name) => name in options) && isInstance(options))) {
    const found = options === null ? 'null' : typeof options === 'object' ? 'other data' : `a ${typeof options}`;
    throw new ConfigurationError(
      'BAD_OPTION',
      `${subject} got ${found} in place of its options, such as { ${known[0]} }. Pass several values as one object. With map or concatMap, which also pass an index, write (item) => call(item). Nothing was sent`,
    );
  }
  refuseUnknownOptions(subject, options, known, ' Nothing was sent');
};
