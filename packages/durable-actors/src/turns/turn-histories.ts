import { randomHex } from '@synod/core';
import type { HistoryOptions, TurnHistoriesAccess } from '../api/durable-actor.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { encodedSize, maxJsonBytes } from '../encoding/format.js';
import { withTypesOf } from '../encoding/values.js';
import type { ActorView } from '../state/actor-view.js';
import type { HistoryChange, HistoryRange, StoredEntry } from '../store/commands.js';
import { decodeEntry, encodeEntry, timeOfEntry } from '../store/history-entry.js';
import type { EffectCollector } from './effect-collector.js';

type Draft = { -readonly [Field in keyof HistoryRange]: HistoryRange[Field] } & { readonly entries: StoredEntry[] };

const ID_BYTES = 8;
/** The bytes by which an entry in a commit may exceed its `encodedSize`. */
const ENTRY_OVERHEAD_BYTES = 3;
/** The fraction of `maxAge` for which entries may outlive it, so that one turn removes many of them. */
const EXPIRY_SLACK_FRACTION = 0.01;

/** The histories of an actor as one turn sees them, with its own changes. */
export class TurnHistories implements TurnHistoriesAccess {
  readonly #drafts = new Map<string, Draft>();
  readonly #declared = new Map<string, HistoryOptions>();

  constructor(
    private readonly context: RuntimeContext,
    private readonly view: ActorView,
    private readonly effects: EffectCollector,
    private readonly now: number,
  ) {}

  /** Undefined if the turn has changed no history. */
  get changes(): HistoryChange[] | undefined {
    return this.#drafts.size === 0 ? undefined : [...this.#drafts.values()];
  }

  declare(name: string, options: HistoryOptions): void {
    this.#declared.set(name, options);
  }

  rangeOf(name: string): HistoryRange {
    return this.#drafts.get(name) ?? this.view.rangeOf(name) ?? { name, id: '', first: 0, next: 0 };
  }

  append(name: string, entry: unknown, { maxEntries, maxAge }: HistoryOptions): number {
    const stored = withTypesOf(this.context.replica, () => encodeEntry(this.now, entry, this.context.maxValueBytes));
    this.effects.reserveEntry(encodedSize(stored) + ENTRY_OVERHEAD_BYTES);
    const draft = this.#draftOf(name);
    draft.entries.push(stored);
    draft.next++;
    if (maxEntries !== undefined) draft.first = Math.max(draft.first, draft.next - maxEntries);
    // The timer may be a dead letter, or an operator may have discarded it before version 3 of the store.
    const lacksTimer = maxAge !== undefined && draft.entries.length === 1 && !this.effects.isExpiryScheduled(name);
    if (lacksTimer || maxAge !== draft.maxAgeMs) this.#scheduleExpiry(draft, maxAge);
    return draft.next - 1;
  }

  /** Returns the entries numbered from `from` to before `end`. A task no longer finds those that a later turn has removed. */
  read(name: string, from: number, end: number): unknown[] {
    const entries: unknown[] = [];
    for (let number = from; number < end; number++) {
      const stored = this.#entryAt(name, number);
      if (stored !== undefined) entries.push(decodeEntry(stored));
    }
    return entries;
  }

  trim(name: string, before: number): void {
    const { first, next } = this.rangeOf(name);
    if (Math.min(before, next) > first) this.#draftOf(name).first = Math.min(before, next);
  }

  /** Removes the entries that are older than `maxAge`, and sets the timer for the next ones. */
  expire(name: string): void {
    const range = this.view.rangeOf(name);
    if (range === undefined) return;
    const draft = this.#draftOf(name);
    // The class may have changed the option. It lacks a history that only a method declares.
    const maxAge = this.#declared.has(name) ? this.#declared.get(name)?.maxAge : range.maxAgeMs;
    let end = maxAge === undefined ? draft.first : draft.next;
    while (draft.first < end) {
      const middle = Math.floor((draft.first + end) / 2);
      if (this.#timeAt(name, middle) + (maxAge as number) <= this.now) draft.first = middle + 1;
      else end = middle;
    }
    this.#scheduleExpiry(draft, draft.first < draft.next ? maxAge : undefined);
  }

  #scheduleExpiry(draft: Draft, maxAge: number | undefined): void {
    if (maxAge !== undefined) {
      const earliest = this.now + Math.ceil(EXPIRY_SLACK_FRACTION * maxAge);
      this.effects.expireHistoryAt(draft.name, Math.max(earliest, this.#timeAt(draft.name, draft.first) + maxAge));
    }
    draft.maxAgeMs = maxAge;
  }

  #timeAt(name: string, number: number): number {
    const stored = this.#entryAt(name, number);
    return stored === undefined ? this.now : timeOfEntry(stored);
  }

  #entryAt(name: string, number: number): StoredEntry | undefined {
    const draft = this.#drafts.get(name);
    if (draft !== undefined && number >= draft.next - draft.entries.length) return draft.entries.at(number - draft.next);
    return this.view.entryAt(this.rangeOf(name), number);
  }

  #draftOf(name: string): Draft {
    let draft = this.#drafts.get(name);
    this.effects.reserve(draft === undefined ? maxJsonBytes(name.length) : 0);
    if (draft !== undefined) return draft;
    this.effects.requireVersion2();
    const range = this.view.rangeOf(name) ?? { name, id: randomHex(this.context.random, ID_BYTES), first: 0, next: 0 };
    this.#drafts.set(name, (draft = { ...range, entries: [] }));
    return draft;
  }
}
