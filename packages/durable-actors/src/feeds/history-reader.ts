import { RefusedError } from '@synod/core';
import { EMPTY, ignoreElements, Observable, of, repeat, type Subscriber, tap } from 'rxjs';
import { checkOptionNames, checkRange } from '../api/check-options.js';
import { checkName } from '../api/registered-class.js';
import type { HistoryItem, HistoryStreamOptions } from '../calls/client-types.js';
import type { ActorId } from '../encoding/actor-id.js';
import { freezeShared } from '../state/read-only-objects.js';
import type { StoredEntry } from '../store/commands.js';
import { decodeEntry } from '../store/history-entry.js';
import type { HistoryBounds, HistoryPage, Query } from '../store/queries.js';
import type { ActorUpdate, HistoryAppend } from '../wire/packets.js';
import type { ActorFeeds } from './actor-feeds.js';
import type { Batch } from './batch-iterator.js';
import { checkTimeout } from './cut-off-detector.js';

type Item = HistoryItem<unknown>;

const CURSOR = /^([0-9a-f]+)-(\d{1,15})$/;
/** The approximate memory that an item needs besides its entry. */
const ITEM_OVERHEAD_BYTES = 100;

const resetError = (problem: string): RefusedError =>
  new RefusedError('HISTORY_RESET', `${problem}. Discard the entries of the history, and start without a cursor`);

const parseCursor = (option: string, cursor: unknown): readonly [epoch: string, number: number] | undefined => {
  if (cursor === undefined || cursor === null) return undefined;
  const [, epoch, number] = (typeof cursor === 'string' && CURSOR.exec(cursor)) || [];
  if (epoch !== undefined) return [epoch, Number(number)];
  throw resetError(`${option} is not the cursor of an entry`);
};

const batchOf = (epoch: string, from: number, entries: readonly StoredEntry[], isAtEnd: boolean): Batch<Item> => ({
  items: entries.map((stored, offset) => ({ cursor: `${epoch}-${from + offset}`, entry: decodeEntry(stored) })),
  bytes: entries.reduce((sum, { length }) => sum + ITEM_OVERHEAD_BYTES + length, 0),
  isAtEnd,
});

/** The items of each pushed append, which all subscribers of the node share. */
const sharedBatches = new WeakMap<HistoryAppend, Batch<Item>>();

const sharedBatchOf = (append: HistoryAppend): Batch<Item> => {
  return sharedBatches.getOrInsertComputed(append, () => freezeShared(batchOf(append.epoch, append.from, append.entries, true)));
};

/**
 * One consumer's position in a history. It reads until it reaches the end, and from then on takes its entries from the actor's feed. With
 * `limit` or `before`, it ends instead.
 */
export class HistoryReader {
  /** Undefined until the history has been seen to exist. */
  #epoch: string | undefined;
  /** The number of the next entry. Undefined until the first read has found the start. */
  #next: number | undefined;
  /** The first read starts at this number or later, and at most `#last` entries before the end. */
  readonly #start: number = 0;
  readonly #last: number | null = null;
  /** The number before which a page ends. */
  #end: number;
  readonly #limit: number;
  readonly #timeoutMs: number | undefined;
  /** The number of commands that the last read or update reflects. */
  #appliedCommands = 0;

  /** Throws `ConfigurationError` (`BAD_OPTION`, `BAD_RANGE`), or `RefusedError` (`HISTORY_RESET`) for a malformed cursor. */
  constructor(
    private readonly feeds: ActorFeeds,
    private readonly actor: ActorId,
    private readonly name: string,
    options: HistoryStreamOptions = {},
  ) {
    checkName('the name of a history', name);
    checkOptionNames('a stream of a history', options, ['after', 'before', 'last', 'limit', 'timeout']);
    const [after, before] = [parseCursor('after', options.after), parseCursor('before', options.before)];
    if (after && before && after[0] !== before[0]) throw resetError('after and before are cursors of different histories');
    const last = checkRange('last', options.last, 0);
    this.#limit = checkRange('limit', options.limit, 1) ?? Number.POSITIVE_INFINITY;
    this.#timeoutMs = checkTimeout(options.timeout);
    this.#epoch = (after ?? before)?.[0];
    this.#next = after && after[1] + 1;
    this.#end = before?.[1] ?? Number.POSITIVE_INFINITY;
    if (before === undefined) this.#last = last ?? null;
    else this.#start = Math.max(0, this.#end - (last ?? this.#limit));
  }

  /** Emits the entries from the position on, in batches that are not empty. The position follows the last batch that was emitted. */
  get batches$(): Observable<Batch<Item>> {
    return Number.isFinite(Math.min(this.#limit, this.#end)) ? this.#page$ : this.#stream$;
  }

  get #stream$(): Observable<Batch<Item>> {
    return new Observable((subscriber) => {
      /** The updates that have arrived during a read. Undefined while there is none. */
      let deferred: ActorUpdate[] | undefined;
      const guarded = (step: () => void): void => {
        try {
          if (!subscriber.closed) step();
        } catch (thrown) {
          subscriber.error(thrown);
        }
      };
      const error = (cause: unknown): void => subscriber.error(cause);
      const onUpdate = (update: ActorUpdate): void => {
        if (deferred !== undefined) deferred.push(update);
        else guarded(() => this.#acceptUpdate(update, subscriber) || read());
      };
      const onPage = (page: HistoryPage): void =>
        guarded(() => {
          if (!this.#acceptPage(page, subscriber)) return read();
          const updates = deferred ?? [];
          deferred = undefined;
          updates.forEach(onUpdate);
        });
      const read = (): void => {
        if (subscriber.closed) return;
        // The read will reflect all earlier updates.
        deferred = [];
        subscriber.add(this.feeds.read$(this.#query).subscribe({ next: onPage, error }));
      };

      const feed$ = this.feeds.watch$(this.actor, false, this.#timeoutMs);
      subscriber.add(feed$.subscribe({ next: onUpdate, error, complete: () => subscriber.complete() }));
      read();
    });
  }

  /** Reads up to the end that the first read finds. It needs no feed, and fails as any read does. */
  get #page$(): Observable<Batch<Item>> {
    const isDone = (): boolean => (this.#next ?? -1) >= this.#end;
    const read$ = new Observable<Batch<Item>>((subscriber) => {
      if (isDone()) return subscriber.complete();
      const accept = (page: HistoryPage): void => {
        this.#end = Math.min(this.#end, page.bounds?.next ?? 0, (this.#next ?? page.from) + this.#limit);
        this.#acceptPage({ ...page, entries: page.entries.slice(0, Math.max(0, this.#end - page.from)) }, subscriber);
      };
      const options = this.#timeoutMs === undefined ? {} : { deadline: this.#timeoutMs };
      return this.feeds.context.store.query$(this.#query, options).pipe(tap(accept), ignoreElements()).subscribe(subscriber);
    });
    return read$.pipe(repeat({ delay: () => (isDone() ? EMPTY : of(0)) }));
  }

  get #query(): Query<'history'> {
    const limit = Math.min(this.#limit, Number.MAX_SAFE_INTEGER);
    return ['history', this.actor, this.name, this.#next ?? this.#start, this.#next === undefined ? this.#last : null, limit];
  }

  /** Returns true if the page reaches the end of the history. */
  #acceptPage({ appliedCommands, bounds, from, entries }: HistoryPage, subscriber: Subscriber<Batch<Item>>): boolean {
    this.#next ??= from;
    const isAtEnd = this.#checkBounds(bounds, from + entries.length);
    this.#appliedCommands = appliedCommands;
    this.#next += entries.length;
    if (entries.length > 0) subscriber.next(batchOf(this.#epoch as string, from, entries, isAtEnd));
    return isAtEnd;
  }

  /** Returns false if entries are missing, so that a read must follow. */
  #acceptUpdate(update: ActorUpdate, subscriber: Subscriber<Batch<Item>>): boolean {
    if (update.appliedCommands <= this.#appliedCommands) return true;
    for (const append of update.appends) {
      const { name, epoch, from, entries, appliedCommands } = append;
      if (name !== this.name || appliedCommands <= this.#appliedCommands || subscriber.closed) continue;
      if ((this.#epoch ??= epoch) !== epoch || from !== this.#next) continue;
      this.#next += entries.length;
      subscriber.next(sharedBatchOf(append));
    }
    if (subscriber.closed) return true;
    this.#appliedCommands = update.appliedCommands;
    const bounds = update.histories.find(({ name }) => name === this.name);
    return this.#checkBounds(bounds, this.#next as number);
  }

  /** Throws if the history no longer has the next entry. Returns true if it has none from the number `end` on. */
  #checkBounds(bounds: HistoryBounds | undefined, end: number): boolean {
    const next = this.#next as number;
    const subject = `the history ${this.name} of ${JSON.stringify(this.actor)}`;
    if ((this.#epoch ??= bounds?.epoch) !== bounds?.epoch || next > (bounds?.next ?? 0))
      throw resetError(`${subject} was deleted or restored from a backup, or the cursor is not its own`);
    if (bounds !== undefined && next < bounds.first)
      throw new RefusedError(
        'HISTORY_TRIMMED',
        `${subject} no longer has ${bounds.first - next} of the next entries. Start without a cursor`,
      );
    return end >= (bounds?.next ?? 0);
  }
}
