import type { TracedEvent } from '@synod/core/tracing';
import { SlotChunk } from './slot-chunk.js';
import { TextChunk } from './text-chunk.js';
import type { Line, TraceChunk } from './trace-chunk.js';

/** The name of the kind that holds the high-volume slot events. */
const SLOTS = 'slots';

/**
 * Rate limit for the events of one kind that are stored as text: `TEXT_EVENTS_PER_MS` per ms, in bursts of up to `MAX_BURST_EVENTS`. Serializing an event costs
 * microseconds, and protocols without slots have only text events, so some of theirs are dropped under load.
 */
const TEXT_EVENTS_PER_MS = 0.002;
const MAX_BURST_EVENTS = 200;

class KindBuffer {
  pieces: readonly TraceChunk[] = [];
  size = 0;
  #left = MAX_BURST_EVENTS;
  #seen = 0;

  /** Takes a token from this kind's token bucket. Returns false if the event must be dropped. */
  hasTime(now: number): boolean {
    this.#left = Math.min(MAX_BURST_EVENTS, this.#left + (now - this.#seen) * TEXT_EVENTS_PER_MS);
    this.#seen = now;
    if (this.#left < 1) return false;
    this.#left--;
    return true;
  }
}

/**
 * In-memory buffer of a node's most recent trace events, bounded in bytes. Events are stored by kind, and when the buffer is full, the
 * largest kind loses its oldest events. So an hour of elections is retained even though votes arrive by the thousand.
 */
export class TraceBuffer {
  /** Called with the JSON of each event that is stored as text. */
  told: ((json: string) => void) | undefined;
  readonly #kinds = new Map<string, KindBuffer>();
  #slots = new SlotChunk();
  #size = 0;
  #count = 0;

  constructor(
    private readonly most: number,
    readonly keepsPayloads: boolean,
  ) {
    this.#begin(this.#kindOf(SLOTS), this.#slots);
  }

  /** Memory in use, in bytes. */
  get size(): number {
    return this.#size;
  }

  add(event: TracedEvent): void {
    const number = this.#count++;
    if (!this.keepsPayloads && this.#isInSlots(number, event)) return;
    const kind = this.#kindOf(event.event);
    if (!this.keepsPayloads && !kind.hasTime(event.at)) return;
    if (kind.pieces.at(-1)?.add(number, event) === 'added') return;
    const piece = new TextChunk(this.keepsPayloads, (json) => this.told?.(json));
    piece.add(number, event);
    this.#begin(kind, piece);
  }

  /** Stores a slot event in compact form. Returns false if the event is of another kind. */
  #isInSlots(number: number, event: TracedEvent): boolean {
    const added = this.#slots.add(number, event);
    if (added !== 'no room') return added === 'added';
    this.#begin(this.#kindOf(SLOTS), (this.#slots = new SlotChunk()));
    return this.#slots.add(number, event) === 'added';
  }

  /** Yields all events as JSON, in arrival order. Events that are added during the iteration are not included. */
  *lines(): Generator<string> {
    const sources = [...this.#kinds.values()].map(({ pieces }) => all(pieces.map((piece) => ({ piece, end: piece.end }))));
    const heads = sources.flatMap((source) => headOf(source));
    while (heads.length > 0) {
      let first = 0;
      for (let i = 1; i < heads.length; i++) if ((heads[i] as Head).number < (heads[first] as Head).number) first = i;
      const { json, source } = heads[first] as Head;
      yield json;
      const { done, value } = source.next();
      if (done) heads.splice(first, 1);
      else heads[first] = { ...value, source };
    }
  }

  #kindOf(name: string): KindBuffer {
    let kind = this.#kinds.get(name);
    if (kind === undefined) this.#kinds.set(name, (kind = new KindBuffer()));
    return kind;
  }

  #begin(kind: KindBuffer, piece: TraceChunk): void {
    kind.pieces = [...kind.pieces, piece];
    this.#size = 0;
    for (const each of this.#kinds.values()) {
      each.size = each.pieces.reduce((sum, { size }) => sum + size, 0);
      this.#size += each.size;
    }
    while (this.#size > this.most) this.#forget();
  }

  #forget(): void {
    const largest = [...this.#kinds.values()].reduce((most, kind) => (kind.size > most.size ? kind : most));
    const [oldest, ...others] = largest.pieces as [TraceChunk, ...TraceChunk[]];
    largest.pieces = others;
    largest.size -= oldest.size;
    this.#size -= oldest.size;
  }
}

type Source = Generator<Line>;

interface Head extends Line {
  readonly source: Source;
}

const headOf = (source: Source): readonly Head[] => {
  const { done, value } = source.next();
  return done ? [] : [{ ...value, source }];
};

function* all(pieces: readonly { readonly piece: TraceChunk; readonly end: number }[]): Source {
  for (const { piece, end } of pieces) yield* piece.read(end);
}
