import { MAX_VALUE_BYTES } from '../../limits.js';
import { Failure, OK, type Reply, replyWeight, Status } from '../../reply.js';
import { chargedCommand } from '../command-cost.js';
import { argumentText, toInteger } from '../values.js';
import { Budget } from './budget.js';
import { type Library, libraryWith, replyOf } from './library.js';
import { operationsWith, type Returned, writable } from './operations.js';
import { type Callable, NULL, Table, type Value } from './table.js';
import { Translator } from './translator.js';
import { Unsure, unsure } from './unsure.js';

/** Chars of scripts whose translations are kept. */
const MOST = 8 << 20;

/** As deep as tables may lie within each other in a reply. */
const MAX_DEPTH = 50;

export type Translated = (keys: Table, args: Table) => Returned;

/**
 * Runs scripts as JavaScript, which V8 compiles to machine code: several times as fast as Lua. It does what Lua does, or says that it cannot tell; that
 * depends on the script and the state alone, so it is the same at every replica.
 */
export class QuickScripts {
  readonly #budget = new Budget();
  readonly #operations: Readonly<Record<string, unknown>>;
  readonly #library: Library;
  /** By source, the one used last at the end; undefined for those that are Lua's. */
  readonly #translated = new Map<string, Translated | undefined>();
  #size = 0;
  readonly #spend = (steps: number): void => this.#budget.spend(steps);

  /** `perform`: a command of the store, which has cost as many steps as it says. */
  constructor(private readonly perform: (name: string | undefined, args: readonly string[]) => Reply) {
    const call: Callable = (...words) => {
      const reply = this.#command(words);
      // Lua adds where in the script it was.
      return reply instanceof Failure ? unsure() : valueFrom(reply);
    };
    this.#library = libraryWith(this.#budget, call, (...words) => valueFrom(this.#command(words)));
    this.#operations = operationsWith(this.#budget, this.#library.string as Readonly<Record<string, Value>>);
  }

  /** Steps that the last script has taken. */
  get spent(): number {
    return this.#budget.spent;
  }

  get(source: string): Translated | undefined {
    if (this.#translated.has(source)) {
      const known = this.#translated.get(source);
      this.#translated.delete(source);
      this.#translated.set(source, known);
      return known;
    }
    const body = Translator.translate(source, this.#library, Object.keys(this.#operations));
    const translated =
      body === undefined ? undefined : (new Function('lua', 'library', body)(this.#operations, this.#library) as Translated);
    this.#translated.set(source, translated);
    this.#size += source.length;
    for (const [oldest] of this.#translated) {
      if (this.#size <= MOST) break;
      this.#translated.delete(oldest);
      this.#size -= oldest.length;
    }
    return translated;
  }

  /** Throws `Unsure`. There are so many steps left. */
  run(script: Translated, keys: readonly string[], args: readonly string[], steps: number): Reply {
    this.#budget.begin(steps);
    try {
      const returned = script(new Table(keys.slice()), new Table(args.slice()));
      return this.#replyFrom(Array.isArray(returned) ? returned[0] : (returned as Value), 0);
    } catch (error) {
      // What is no function was called.
      throw error instanceof TypeError ? new Unsure() : error;
    }
  }

  /** Makes texts of the words in their place: nobody else has the array. */
  #command(words: Value[]): Reply {
    let bytes = 0;
    for (let i = 0; i < words.length; i++) {
      const word = words[i];
      const text = typeof word === 'string' ? word : typeof word === 'number' ? argumentText(writable(word)) : unsure();
      if (text.length > MAX_VALUE_BYTES) unsure();
      bytes += text.length;
      words[i] = text;
    }
    const reply = chargedCommand(bytes, this.#spend, () => this.perform(words.shift() as string | undefined, words as string[]));
    this.#budget.take(replyWeight(reply));
    return reply;
  }

  /** What a value is to a client: numbers lose their fraction, and an array ends before its first nil. */
  #replyFrom(value: Value, depth: number): Reply {
    // A table may be in many places.
    this.#budget.spend(10);
    if (typeof value === 'string') return value;
    if (typeof value === 'number') return toInteger(value);
    if (typeof value === 'boolean') return value ? 1 : null;
    if (!(value instanceof Table)) return value === undefined || value === NULL ? null : unsure();
    if (depth === MAX_DEPTH) unsure();
    const [error, status] = [value.get('err'), value.get('ok')];
    if (typeof error === 'string') return new Failure(error);
    if (typeof status === 'string') return status === OK.status ? OK : new Status(status);
    const replies: Reply[] = [];
    for (let next = value.get(1); next !== undefined; next = value.get(replies.length + 1)) replies.push(this.#replyFrom(next, depth + 1));
    return replies;
  }
}

const valueFrom = (reply: Reply): Value => {
  if (typeof reply === 'string' || typeof reply === 'number') return reply;
  if (reply === null) return false;
  if (typeof reply === 'bigint') return Number(reply);
  if (reply instanceof Status) return replyOf('ok', reply.status);
  return reply instanceof Failure ? replyOf('err', reply.error) : new Table(reply.map(valueFrom));
};
