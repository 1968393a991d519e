import type { TracedEvent } from '@synod/core/tracing';
import { JsonEventChunk } from './json-event-chunk.js';
import { SlotEventChunk } from './slot-event-chunk.js';
import type { Line, TraceChunk } from './trace-chunk.js';

/** The key under which the trace buffer stores the high-volume events about log slots, such as proposals and votes. */
const SLOTS = 'slots';

/**
 * Rate limit for the events of one kind that are stored as text: `TEXT_EVENTS_PER_MS` per ms, in bursts of up to `MAX_BURST_EVENTS`. Serializing an event costs
 * microseconds, and protocols without slots have only text events, so some of theirs are dropped under load.
 */
const TEXT_EVENTS_PER_MS = 0.002;
const MAX_BURST_EVENTS = 200;

class EventKindBuffer {
  chunks: readonly TraceChunk[] = [];
  size = 0;
  #tokens = MAX_BURST_EVENTS;
  #refilledAt = 0;

  /** Applies the rate limit (a token bucket) to one trace event of this buffer's kind. Returns false if the event must be dropped. */
  takeToken(now: number): boolean {
    this.#tokens = Math.min(MAX_BURST_EVENTS, this.#tokens + (now - this.#refilledAt) * TEXT_EVENTS_PER_MS);
    this.#refilledAt = now;
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }
}

/**
 * In-memory buffer of a node's most recent trace events, bounded in bytes. Events are stored by kind, and when the buffer is full, the
 * largest kind loses its oldest events. So an hour of elections is retained even though votes arrive by the thousand.
 */
export class TraceBuffer {
  /** Called with the JSON of each trace event that is stored as text, as rare events are, and not packed into numbers. */
  onLine: ((json: string) => void) | undefined;
  readonly #kinds = new Map<string, EventKindBuffer>();
  #slots = new SlotEventChunk();
  #size = 0;
  #count = 0;

  constructor(
    private readonly maxBytes: number,
    readonly keepsPayloads: boolean,
  ) {
    this.#appendChunk(this.#kindOf(SLOTS), this.#slots);
  }

  /** The bytes of memory that all buffered trace events occupy. */
  get size(): number {
    return this.#size;
  }

  add(event: TracedEvent): void {
    const number = this.#count++;
    if (!this.keepsPayloads && this.#tryAddToSlots(number, event)) return;
    const kind = this.#kindOf(event.event);
    if (!this.keepsPayloads && !kind.takeToken(event.at)) return;
    if (kind.chunks.at(-1)?.add(number, event) === 'added') return;
    const chunk = new JsonEventChunk(this.keepsPayloads, (json) => this.onLine?.(json));
    chunk.add(number, event);
    this.#appendChunk(kind, chunk);
  }

  /** Stores an event about a log slot, such as a vote, in packed form. Returns false for any other event, which must be stored as text. */
  #tryAddToSlots(number: number, event: TracedEvent): boolean {
    const added = this.#slots.add(number, event);
    if (added !== 'no room') return added === 'added';
    this.#appendChunk(this.#kindOf(SLOTS), (this.#slots = new SlotEventChunk()));
    return this.#slots.add(number, event) === 'added';
  }

  /** Yields all events as JSON, in arrival order. Events that are added during the iteration are not included. */
  *lines(): Generator<string> {
    const sources = [...this.#kinds.values()].map(({ chunks }) => readChunks(chunks.map((piece) => ({ piece, end: piece.end }))));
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

  #kindOf(name: string): EventKindBuffer {
    return this.#kinds.getOrInsertComputed(name, () => new EventKindBuffer());
  }

  #appendChunk(kind: EventKindBuffer, chunk: TraceChunk): void {
    kind.chunks = [...kind.chunks, chunk];
    this.#size = 0;
    for (const each of this.#kinds.values()) {
      each.size = each.chunks.reduce((sum, { size }) => sum + size, 0);
      this.#size += each.size;
    }
    while (this.#size > this.maxBytes) this.#evictOldest();
  }

  #evictOldest(): void {
    const largest = [...this.#kinds.values()].reduce((max, kind) => (kind.size > max.size ? kind : max));
    const [oldest, ...others] = largest.chunks as [TraceChunk, ...TraceChunk[]];
    largest.chunks = others;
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

function* readChunks(chunks: readonly { readonly piece: TraceChunk; readonly end: number }[]): Source {
  for (const { piece, end } of chunks) yield* piece.read(end);
}
