import { nearest } from './option-names.js';
import { oneLine } from './sanitize-line.js';

/** The key of the method with which a client that is built on a group's client checks its own options: `(options, known) => void`. */
export const CHECK_OPTIONS = Symbol.for('@synod/core/check-options');

/** Max number of unknown names that a `TypoDetector` remembers. It ignores further ones. */
const MAX_SEEN_NAMES = 1000;

/** A short word with another first letter is a different word rather than a typo, as `mode` is for `node`. */
const maxEdits = (word: string, option: string): number =>
  option.length < 8 && word[0]?.toLowerCase() !== option[0] ? 0 : option.length >> 2;

const typoAdvice = (name: string, options: object, known: readonly string[]): string | undefined => {
  const intended = nearest(name, known, (option) => maxEdits(name, option));
  return intended !== undefined && Reflect.get(options, intended) === undefined ? `Did you mean "${intended}"?` : undefined;
};

/** Advice on the options that programs expect of every call. */
const CALL_ADVICE = new Map([
  ['idempotencyKey', 'Only a durable actor has one, so a repeated call runs again. After UNKNOWN_OUTCOME, call retry() of the error'],
  ['signal', 'Set a deadline instead, or stop waiting with query$ and takeUntil'],
]);

/** Warns once about each unknown option of a call, and about each misspelled option of a configuration. */
export class TypoDetector {
  readonly #seen = new Set<string>();
  #hasReportedArgument = false;

  constructor(private readonly logger: { warn(message: string): void }) {}

  /** Checks the options of a call, and warns once if a further argument takes their place. */
  checkCall(options: unknown, known: readonly string[]): void {
    if (options === undefined || options === null) return;
    if (typeof options === 'object' && !(Symbol.iterator in options || options instanceof Date))
      return this.checkAll('a call', options, known);
    if (this.#hasReportedArgument) return;
    this.#hasReportedArgument = true;
    this.logger.warn(
      'a call ignores an extra argument. Commands and reads take one argument, followed by options such as { deadline }, so pass several values as one object. An index from concatMap or map is harmless',
    );
  }

  /** Warns about every unknown option that has a value. */
  checkAll(subject: string, options: object, known: readonly string[]): void {
    for (const name in options)
      if (!known.includes(name) && Reflect.get(options, name) !== undefined && this.#isNew(name))
        this.#warn(subject, name, CALL_ADVICE.get(name) ?? typoAdvice(name, options, known) ?? `The options are ${known.join(', ')}`);
  }

  /** Warns about each unknown option that resembles one that is not set. A program may pass a larger object, so other names are fine. */
  check(subject: string, options: object, known: readonly string[]): void {
    for (const name in options) if (!known.includes(name) && this.#isNew(name)) this.#warn(subject, name, typoAdvice(name, options, known));
  }

  #isNew(name: string): boolean {
    if (this.#seen.has(name) || this.#seen.size === MAX_SEEN_NAMES) return false;
    this.#seen.add(name);
    return true;
  }

  #warn(subject: string, name: string, advice: string | undefined): void {
    if (advice !== undefined) this.logger.warn(`${subject} ignores the unknown option "${oneLine(name)}". ${advice}`);
  }
}
