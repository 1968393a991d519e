import { checkInteger, checkOptionNames, checkRange } from './check-options.js';
import { type DurableActor, type HistoryOptions, turnIfAny, turnOf } from './durable-actor.js';
import { checkName } from './registered-class.js';

/** Selects entries of a history. Without options, it selects all of them. */
export interface HistoryReadOptions {
  /** The number of the first entry. */
  readonly from?: number;
  /** Starts at most this many entries before the end. */
  readonly last?: number;
  /** The max number of entries. */
  readonly limit?: number;
}

/** An append-only list that belongs to an actor. Its changes commit with the turn. Entries are numbered from 0, without gaps. */
export class History<Entry> {
  readonly #actor: DurableActor;
  readonly #options: HistoryOptions;

  /** @internal */
  constructor(
    actor: DurableActor,
    /** The name under which the history is stored. */
    readonly name: string,
    options: HistoryOptions,
  ) {
    [this.#actor, this.#options] = [actor, options];
  }

  /** The number of the oldest entry that has not been trimmed. */
  get first(): number {
    return turnOf(this.#actor).histories.rangeOf(this.name).first;
  }

  /** The number that the next entry will get. */
  get next(): number {
    return turnOf(this.#actor).histories.rangeOf(this.name).next;
  }

  /** Appends a copy of an entry, and returns its number. */
  append(entry: Entry): number {
    return turnOf(this.#actor).histories.append(this.name, entry, this.#options);
  }

  /** Returns entries, oldest first, including those that this turn has appended. */
  read(options: HistoryReadOptions = {}): Entry[] {
    checkOptionNames('read', options, ['from', 'last', 'limit']);
    const { histories } = turnOf(this.#actor);
    const { first, next } = histories.rangeOf(this.name);
    const from = Math.max(first, checkRange('from', options.from, 0) ?? 0, next - (checkRange('last', options.last, 0) ?? next));
    return histories.read(this.name, from, Math.min(next, from + (checkRange('limit', options.limit, 0) ?? next))) as Entry[];
  }

  /** Removes the entries whose numbers are below `before`. */
  trim(before: number): void {
    turnOf(this.#actor).histories.trim(this.name, checkInteger('the argument of trim', before ?? null, Number.MIN_SAFE_INTEGER) as number);
  }
}

/** Declares a history of an actor, as a field of the same name: `readonly events = history<Event>(this, 'events')`. */
export const history = <Entry>(actor: DurableActor, name: string, options: HistoryOptions = {}): History<Entry> => {
  checkName('the name of a history', name);
  checkOptionNames('history', options, ['maxEntries', 'maxAge']);
  checkInteger('maxEntries', options.maxEntries, 1);
  checkInteger('maxAge', options.maxAge, 1);
  turnIfAny(actor)?.histories.declare(name, options);
  return new History(actor, name, options);
};

/** The names of an actor's histories. */
export type HistoryName<Actor> = { [Name in keyof Actor]: Actor[Name] extends History<infer _> ? Name : never }[keyof Actor] & string;

/** The type of a history's entries. */
export type EntryOf<Field> = Field extends History<infer Entry> ? Entry : never;
