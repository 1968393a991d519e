import { compileFunction } from 'node:vm';
import { hasRulesOf } from '../../behaviour-version.js';
import { doubleText } from '../../doubles.js';
import { MAX_COPIED_BYTES, MAX_VALUE_BYTES } from '../../limits.js';
import { LruCache } from '../../lru-cache.js';
import { Failure, type Reply, replyWeight, Status, TypedReply } from '../../reply.js';
import { chargedCommand } from '../command-cost.js';
import { ReplyMeter } from '../reply-meter.js';
import { argumentText, statusOf, toInteger } from '../value-conversion.js';
import { Bailout, bailOut } from './bailout.js';
import { Budget } from './budget.js';
import { type Library, libraryWith, replyOf } from './library.js';
import { type CallResult, checkFormattable, operationsWith } from './operations.js';
import { type Callable, NULL, Table, type Value } from './table.js';
import { Translator } from './translator.js';

/** Max total chars of the scripts whose translations are cached. */
const MAX_CACHED_SOURCE_CHARS = 8 << 20;

/** Max nesting depth of the tables that a transpiled script returns. Beyond it the script falls back to the Lua interpreter. */
const MAX_DEPTH = 50;

/** The fields that select a RESP3 type which only the interpreter converts. */
const RARE_TYPES = ['big_number', 'verbatim_string', 'map', 'set'];

/** A script compiled to a JavaScript function of `KEYS` and `ARGV`. */
export type TranspiledScript = (keys: Table, args: Table) => CallResult;

/**
 * The fast path for scripts: transpiles Lua to JavaScript, which V8 compiles to machine code that is several times as fast as the
 * interpreter. A script either behaves exactly as in Lua, or bails out to the interpreter. That choice depends only on the script and the
 * state, so it is identical at every replica.
 */
export class TranspiledScripts {
  readonly #budget = new Budget();
  readonly #operations: Readonly<Record<string, unknown>>;
  readonly #library: Library;
  /** Translations by source; null for scripts that only the interpreter can run. */
  readonly #translated = new LruCache<TranspiledScript | null>(MAX_CACHED_SOURCE_CHARS, (_, source) => source.length);
  readonly #spend = (steps: number): void => this.#budget.spendSteps(steps);

  /** `perform` executes a Redis command that a script calls, and itself charges the command's cost to the script's work budget. */
  constructor(private readonly perform: (name: string | undefined, args: readonly string[]) => Reply) {
    const call: Callable = (...words) => {
      const reply = this.#command(words);
      // Fall back to the interpreter on an error, because Lua adds the position in the script.
      return reply instanceof Failure ? bailOut() : valueFrom(reply);
    };
    this.#library = libraryWith(this.#budget, call, (...words) => valueFrom(this.#command(words)));
    this.#operations = operationsWith(this.#budget, this.#library.string as Readonly<Record<string, Value>>);
  }

  get spent(): number {
    return this.#budget.spent;
  }

  get(source: string): TranspiledScript | undefined {
    const cached = this.#translated.use(source);
    if (cached !== undefined) return cached ?? undefined;
    const body = Translator.translate(source, this.#library, Object.keys(this.#operations));
    // Unlike `new Function`, this also works under `--disallow-code-generation-from-strings`.
    const translated =
      body === undefined ? undefined : (compileFunction(body, ['lua', 'library'])(this.#operations, this.#library) as TranspiledScript);
    this.#translated.insert(source, translated ?? null);
    return translated;
  }

  /** Runs a transpiled script with at most `steps` steps. Throws `Bailout` if the interpreter must run it instead, or `ReplyLimitExceeded`. */
  run(script: TranspiledScript, keys: readonly string[], args: readonly string[], steps: number): Reply {
    this.#budget.reset(steps);
    try {
      const returned = script(new Table(keys.slice()), new Table(args.slice()));
      const meter = new ReplyMeter();
      const reply = this.#replyFrom(Array.isArray(returned) ? returned[0] : (returned as Value), 0, meter);
      meter.finish();
      return reply;
    } catch (error) {
      // A `TypeError` means that the script called a value that is not a function.
      throw error instanceof TypeError ? new Bailout() : error;
    }
  }

  /** Executes a command for a script. Converts `words` to strings in place, since the array is not shared. */
  #command(words: Value[]): Reply {
    let bytes = 0;
    for (let i = 0; i < words.length; i++) {
      const word = words[i];
      const text = typeof word === 'string' ? word : typeof word === 'number' ? argumentText(checkFormattable(word)) : bailOut();
      if (text.length > MAX_VALUE_BYTES) bailOut();
      bytes += text.length;
      words[i] = text;
    }
    // Many arguments can refer to one string. The interpreter enforces the limit on their total.
    if (bytes > MAX_COPIED_BYTES && hasRulesOf(4)) bailOut();
    const reply = chargedCommand(bytes, this.#spend, () => this.perform(words.shift() as string | undefined, words as string[]));
    this.#budget.allocate(replyWeight(reply));
    return reply;
  }

  /** Converts a Lua value to a reply: numbers are truncated to integers, and an array ends before its first nil. */
  #replyFrom(value: Value, depth: number, meter: ReplyMeter): Reply {
    // Charge the script for every value that is converted, because a small result can refer to the same table many times and expand into a
    // huge reply.
    this.#budget.spendSteps(10);
    if (typeof value === 'string') return meter.text(value);
    if (typeof value === 'number') return meter.scalar(toInteger(value));
    if (typeof value === 'boolean') return meter.scalar(value ? 1 : null);
    if (!(value instanceof Table)) return value === undefined || value === NULL ? meter.scalar(null) : bailOut();
    if (depth === MAX_DEPTH) bailOut();
    const [error, status] = [value.get('err'), value.get('ok')];
    if (typeof error === 'string') return new Failure(meter.status(error));
    if (typeof status === 'string') return statusOf(meter.status(status));
    if (hasRulesOf(4)) {
      const double = value.get('double');
      if (typeof double === 'number') return new TypedReply(',', meter.text(doubleText(checkFormattable(double))));
      for (const name of RARE_TYPES) if (value.get(name) !== undefined) bailOut();
    }
    meter.container();
    const replies: Reply[] = [];
    for (let next = value.get(1); next !== undefined; next = value.get(replies.length + 1))
      replies.push(this.#replyFrom(next, depth + 1, meter));
    return replies;
  }
}

const valueFrom = (reply: Reply): Value => {
  if (typeof reply === 'string' || typeof reply === 'number') return reply;
  if (reply === null) return false;
  if (typeof reply === 'bigint') return Number(reply);
  if (reply instanceof Status) return replyOf('ok', reply.status);
  if (reply instanceof TypedReply) return valueFrom(reply.content);
  return reply instanceof Failure ? replyOf('err', reply.error) : new Table(reply.map(valueFrom));
};
