import type { TracedEvent } from '@synod/core/tracing';

/** A serialized event and its sequence number. */
export interface Line {
  readonly number: number;
  readonly json: string;
}

/** The result of adding a trace event to a buffer chunk: it was stored, the chunk is full, or the chunk cannot store such events. */
export type AddResult = 'added' | 'no room' | 'not its kind';

/** A chunk of the trace buffer: a sequence of events that is evicted as a unit. */
export interface TraceChunk {
  /** The bytes of memory that this chunk of trace events occupies. */
  readonly size: number;
  /** The position after the last event in this chunk. Pass it to `read` to exclude events that are added later. */
  readonly end: number;
  add(number: number, event: TracedEvent): AddResult;
  read(end: number): Generator<Line>;
}
