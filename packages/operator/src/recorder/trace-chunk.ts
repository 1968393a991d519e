import type { TracedEvent } from '@synod/core/tracing';

/** A serialized event and its sequence number. */
export interface Line {
  readonly number: number;
  readonly json: string;
}

/** The result of adding an event to a chunk. */
export type AddResult = 'added' | 'no room' | 'not its kind';

/** A chunk of the trace buffer: a sequence of events that is evicted as a unit. */
export interface TraceChunk {
  /** Memory in use, in bytes. */
  readonly size: number;
  /** The current write position. Pass it to `read` to exclude events that are added later. */
  readonly end: number;
  add(number: number, event: TracedEvent): AddResult;
  read(end: number): Generator<Line>;
}
