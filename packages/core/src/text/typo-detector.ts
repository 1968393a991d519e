import { nearest } from './option-names.js';
import { oneLine } from './sanitize-line.js';

/** Max number of unknown names that a `TypoDetector` remembers. It ignores further ones. */
const MAX_SEEN_NAMES = 1000;

/** A short word with another first letter is a different word rather than a typo, as `mode` is for `node`. */
const maxEdits = (word: string, option: string): number =>
  option.length < 8 && word[0]?.toLowerCase() !== option[0] ? 0 : option.length >> 2;

/** Warns once about each unknown option that resembles one that is not set. A program may pass a larger object, so other names are fine. */
export class TypoDetector {
  readonly #seen = new Set<string>();
  #hasReportedArgument = false;

  constructor(private readonly logger: { warn(message: string): void }) {}

  /** Checks the options of a call, and warns once if a further argument takes their place. */
  checkCall(options: unknown, known: readonly string[]): void {
    if (options === undefined || options === null) return;
    if (typeof options === 'object' && !(Symbol.iterator in options || options instanceof Date))
      return this.check('a call', options, known);
    if (this.#hasReportedArgument) return;
    this.#hasReportedArgument = true;
    this.logger.warn(
      'a call ignores an extra argument. Commands and reads take one argument, followed by options such as { deadline }, so pass several values as one object. An index from concatMap or map is harmless',
    );
  }

  check(subject: string, options: object, known: readonly string[]): void {
    for (const name in options) {
      if (known.includes(name) || this.#seen.has(name) || this.#seen.size === MAX_SEEN_NAMES) continue;
      this.#seen.add(name);
      const intended = nearest(name, known, (option) => maxEdits(name, option));
      if (intended !== undefined && (options as Record<string, unknown>)[intended] === undefined)
        this.logger.warn(`${subject} ignores the unknown option "${oneLine(name)}". Did you mean "${intended}"?`);
    }
  }
}
