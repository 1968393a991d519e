import { hasRulesOf } from '../behaviour-version.js';
import { MAX_REPLY_BYTES, MAX_SCRIPT_REPLY_ELEMENTS } from '../limits.js';
import { type Failure, REPLY_TOO_LARGE, ScriptLimitFailure } from '../reply.js';

/** The `replyWeight` of a reply that is neither a string nor an array. */
const SCALAR_BYTES = 8;

/** Total bytes of status and error texts that no replica can encode. Below version 4 of the rules, they have no other limit. */
const MAX_LEGACY_STATUS_BYTES = 2 ** 31;

const EXCEEDS_LIMITS = new ScriptLimitFailure(
  `ERR the script's reply is too large: it may have ${MAX_REPLY_BYTES >> 20} MiB and ${MAX_SCRIPT_REPLY_ELEMENTS} elements; nothing happened`,
);

/** Thrown for a script whose reply is too large, so that it is rolled back. */
export class ReplyLimitExceeded extends Error {
  readonly reply: Failure = hasRulesOf(4) ? EXCEEDS_LIMITS : REPLY_TOO_LARGE;
}

/**
 * Measures a script's reply while it is converted, because a small Lua value that repeats a table expands to a huge one. Below version 4
 * of the rules, the conversion must run to its end, which decides the script's error and steps. There only `finish` throws.
 */
export class ReplyMeter {
  #bytes = 0;
  #elements = 0;
  #statusBytes = 0;

  /** Counts a string. Returns it, or an empty string if the reply is already too large. */
  text(text: string): string {
    this.#add(text.length);
    return this.#isExceeded ? '' : text;
  }

  /** Like `text`, for a status or an error. */
  status(text: string): string {
    this.#statusBytes += text.length;
    this.#add(hasRulesOf(4) ? text.length : SCALAR_BYTES);
    return this.#isExceeded ? '' : text;
  }

  scalar<T>(value: T): T {
    this.#add(SCALAR_BYTES);
    return value;
  }

  /** Counts an array, a map or a set, without its items. */
  container(): void {
    this.#add(0);
  }

  /** Throws `ReplyLimitExceeded` if the reply is too large. */
  finish(): void {
    if (this.#isExceeded) throw new ReplyLimitExceeded();
  }

  get #isExceeded(): boolean {
    if (this.#bytes > MAX_REPLY_BYTES) return true;
    return hasRulesOf(4) ? this.#elements > MAX_SCRIPT_REPLY_ELEMENTS : this.#statusBytes > MAX_LEGACY_STATUS_BYTES;
  }

  #add(bytes: number): void {
    this.#bytes += bytes;
    this.#elements++;
    if (hasRulesOf(4)) this.finish();
  }
}
