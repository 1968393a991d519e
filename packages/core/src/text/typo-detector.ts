import { nearest } from './option-names.js';
import { oneLine } from './sanitize-line.js';

/** Max number of unknown names that a `TypoDetector` remembers. It ignores further ones. */
const MAX_SEEN_NAMES = 1000;

/** Warns once about each unknown option that resembles one that is not set. A program may pass a larger object, so other names are fine. */
export class TypoDetector {
  readonly #seen = new Set<string>();

  constructor(private readonly logger: { warn(message: string): void }) {}

  check(subject: string, options: object, known: readonly string[]): void {
    for (const name in options) {
      if (known.includes(name) || this.#seen.has(name) || this.#seen.size === MAX_SEEN_NAMES) continue;
      this.#seen.add(name);
      const intended = nearest(name, known, ({ length }) => length >> 2);
      if (intended !== undefined && (options as Record<string, unknown>)[intended] === undefined)
        this.logger.warn(`${subject} ignores the unknown option "${oneLine(name)}". Did you mean "${intended}"?`);
    }
  }
}
