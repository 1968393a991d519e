import type { EventView } from '@synod/core/internal/text';
import type { TracedEvent } from '@synod/core/tracing';
import type { NodeTextEvent } from '@synod/operator/internal/browser';
import { clockOffsetsOf } from './clock-skew-correction.js';
import type { Trace } from './parse-traces.js';

/** The traces of all nodes, merged in chronological order. */
export interface MergedTraces {
  readonly traces: readonly Trace[];
  /** The traces before the merge, each with the time and reason of its own save. */
  readonly given: readonly Trace[];
  /** For each of `traces`, the ms that were added to its times. */
  readonly offsets: readonly number[];
  readonly events: readonly TracedEvent[];
  /** The wall-clock time, in ms since the epoch, from which the merged events' times (`at`) are counted. */
  readonly begun: number;
}

/** True if the trace event is a human-readable node event. */
export const isTextEvent = (
  event: TracedEvent,
): event is TracedEvent & NodeTextEvent & { readonly of: EventView['event'] } & Pick<EventView, 'status'> => event.event === 'says';

/** Merges traces onto one timeline. Events that a node saved more than once are deduplicated. */
export const mergeTraces = (given: readonly Trace[]): MergedTraces => {
  const traces = mergeByIncarnation(given);
  const offsets = clockOffsetsOf(traces);
  const events = traces.flatMap(({ events }, i) => events.map((event) => ({ ...event, at: event.at + (offsets[i] as number) })));
  events.sort((a, b) => a.at - b.at);
  const begun = events[0]?.at ?? traces[0]?.clock.time ?? 0;
  // Round to whole µs, as transcript lines do, so that seeking to a line's time shows its event.
  return { traces, given, offsets, events: events.map((event) => ({ ...event, at: Number((event.at - begun).toFixed(3)) })), begun };
};

/** Merges overlapping traces into one for each run of a node's process. */
const mergeByIncarnation = (traces: readonly Trace[]): readonly Trace[] => {
  const byIncarnation = new Map<string, Trace>();
  for (const trace of [...traces].sort((a, b) => a.clock.time - b.clock.time)) {
    const incarnation = `${trace.node} ${trace.life}`;
    const previous = byIncarnation.get(incarnation);
    const last = previous?.events.at(-1)?.at ?? Number.NEGATIVE_INFINITY;
    // The node's wall clock may have been adjusted between two traces of one process. Compute the adjustment from the difference between
    // wall clock and event clock that each trace's header records.
    const clockShift = previous === undefined ? 0 : trace.clock.time - trace.clock.at - (previous.clock.time - previous.clock.at);
    const newer = trace.events
      .filter(({ at }) => at - clockShift > last + TIME_TOLERANCE_MS)
      .map((event) => ({ ...event, at: event.at - clockShift }));
    byIncarnation.set(incarnation, {
      ...trace,
      events: [...(previous?.events ?? []), ...newer],
    });
  }
  return [...byIncarnation.values()];
};

/** Tolerance in ms for equal event times, which are written with µs precision. */
const TIME_TOLERANCE_MS = 0.002;
