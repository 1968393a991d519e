import type { TracedEvent } from '@synod/core/tracing';
import type { NodeTextEvent } from '../../../operator/src/recorder/format.js';
import { clocksOf } from './clocks.js';
import type { Trace } from './trace.js';

/** The traces of all nodes, merged in chronological order. */
export interface MergedTraces {
  readonly traces: readonly Trace[];
  readonly events: readonly TracedEvent[];
  /** The wall-clock time at time 0 of the events, in ms since the epoch. */
  readonly begun: number;
}

/** True if the trace event is a human-readable node event. */
export const isTextEvent = (event: TracedEvent): event is TracedEvent & NodeTextEvent => event.event === 'says';

/** Merges traces onto one timeline. Events that a node saved more than once are deduplicated. */
export const mergeTraces = (given: readonly Trace[]): MergedTraces => {
  const traces = withoutRepetition(given);
  const clocks = clocksOf(traces);
  const events = traces.flatMap(({ events }, i) => events.map((event) => ({ ...event, at: event.at + (clocks[i] as number) })));
  events.sort((a, b) => a.at - b.at);
  const begun = events[0]?.at ?? traces[0]?.clock.time ?? 0;
  // Round to whole µs, as transcript lines do, so that seeking to a line's time shows its event.
  return { traces, events: events.map((event) => ({ ...event, at: Number((event.at - begun).toFixed(3)) })), begun };
};

/** Merges overlapping traces into one per incarnation of a node. */
const withoutRepetition = (traces: readonly Trace[]): readonly Trace[] => {
  const lives = new Map<string, Trace>();
  for (const trace of [...traces].sort((a, b) => a.clock.time - b.clock.time)) {
    const life = `${trace.node} ${trace.life}`;
    const known = lives.get(life);
    const last = known?.events.at(-1)?.at ?? Number.NEGATIVE_INFINITY;
    // The wall clock may have been adjusted between the two traces. Their clock offsets show by how much.
    const moved = known === undefined ? 0 : trace.clock.time - trace.clock.at - (known.clock.time - known.clock.at);
    const newer = trace.events
      .filter(({ at }) => at - moved > last + TIME_TOLERANCE_MS)
      .map((event) => ({ ...event, at: event.at - moved }));
    lives.set(life, {
      ...trace,
      ...(known?.why !== undefined && trace.why === undefined && { why: known.why }),
      events: [...(known?.events ?? []), ...newer],
    });
  }
  return [...lives.values()];
};

/** Tolerance in ms for equal event times, which are written with µs precision. */
const TIME_TOLERANCE_MS = 0.002;
