import { type Entry, EntryType } from '@synod/core/consensus';
import { type TracedEvent, traceLine } from '@synod/core/tracing';
import type { AddResult, Line, TraceChunk } from './trace-chunk.js';

/** Capacity of a chunk, in characters. */
const CAPACITY_CHARS = 32_768;
/** Bytes of memory counted for each stored trace event in addition to its JSON text. */
const LINE_OVERHEAD_BYTES = 64;
/** Max size in bytes of a payload that is recorded. */
const MAX_PAYLOAD_BYTES = 1024;

/** A chunk that stores events as JSON strings. Used for the rare ones: elections, membership changes and node events. */
export class JsonEventChunk implements TraceChunk {
  readonly #lines: Line[] = [];
  #size = 0;

  /** Creates an empty chunk. `onLine` is called with the JSON of each trace event that is added to it. */
  constructor(
    private readonly keepsPayloads: boolean,
    private readonly onLine: (json: string) => void = () => {},
  ) {}

  get size(): number {
    return this.#size;
  }

  get end(): number {
    return this.#lines.length;
  }

  add(number: number, event: TracedEvent): AddResult {
    if (this.#size > CAPACITY_CHARS) return 'no room';
    const json = traceLine(withPayloads(event, this.keepsPayloads) as TracedEvent);
    this.#lines.push({ number, json });
    this.#size += json.length + LINE_OVERHEAD_BYTES;
    this.onLine(json);
    return 'added';
  }

  *read(end: number): Generator<Line> {
    for (let i = 0; i < end; i++) yield this.#lines[i] as Line;
  }
}

/**
 * Returns `value` with the payloads to record encoded as base64, since the serializer `traceLine` omits raw bytes. Callers' payloads are
 * encoded only if `includePayloads` is true; Synod's own, such as membership entries, regardless of it.
 */
const withPayloads = (value: unknown, includePayloads: boolean): unknown => {
  if (value instanceof Uint8Array)
    return includePayloads && value.length <= MAX_PAYLOAD_BYTES ? { bytes: value.length, base64: value.toBase64() } : value;
  if (Array.isArray(value)) return value.map((each) => withPayloads(each, includePayloads));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const isProtocolEntry = 'firstBallot' in value && (value as Entry).type !== EntryType.Batch;
  return Object.fromEntries(Object.entries(value).map(([field, each]) => [field, withPayloads(each, includePayloads || isProtocolEntry)]));
};
