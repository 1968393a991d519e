import { type Step as BallotStep, formatBallot } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import type { Trace } from './parse-traces.js';

/** Min time in ms between a cause and its effect, so that they sort in that order. */
const MIN_CAUSAL_GAP_MS = 0.001;

interface Step extends TracedEvent {
  readonly ballot?: BallotStep;
  readonly first?: number;
  readonly entries?: readonly { readonly session: number; readonly seq: number }[];
  readonly session?: number;
  readonly seq?: number;
  readonly by?: readonly string[];
}

/**
 * Returns keys that identify a trace event as a cause of events at other nodes, as a proposal causes votes. An event for which `effectsIn`
 * returns the same key must have happened later.
 */
const causesIn = (step: Step, node: string): readonly string[] => {
  const { event, ballot, first, session, seq } = step;
  if (event === 'request' && session !== undefined && session > 0) return [`batch ${session} ${seq}`];
  if (ballot === undefined || ballot.node !== node)
    return event === 'promise' && ballot !== undefined ? [`promise ${formatBallot(ballot)} ${node}`] : [];
  if (event === 'stand') return [`ballot ${formatBallot(ballot)}`];
  return event === 'propose' ? [`proposal ${formatBallot(ballot)} ${first}`] : [];
};

const effectsIn = (step: Step, node: string): readonly string[] => {
  const { event, ballot, first, entries = [], by = [] } = step;
  if (ballot === undefined) return [];
  if (event === 'propose') return entries.map(({ session, seq }) => `batch ${session} ${seq}`);
  if (event === 'lead') return by.map((other) => `promise ${formatBallot(ballot)} ${other}`);
  if (ballot.node === node) return [];
  if (event === 'promise') return [`ballot ${formatBallot(ballot)}`];
  return event === 'vote' ? [`proposal ${formatBallot(ballot)} ${first}`] : [];
};

/**
 * Corrects clock skew: returns the offset in ms to add to each trace so that no effect precedes its cause. For example, a vote must follow
 * its proposal, and an election its promises. Clocks that are already consistent get no offset.
 */
export const clockOffsetsOf = (traces: readonly Trace[]): readonly number[] => {
  const causes = new Map<string, { readonly trace: number; readonly at: number }>();
  for (const [trace, { node, events }] of traces.entries())
    for (const event of events)
      for (const cause of causesIn(event, node))
        if (!causes.has(`${event.group} ${cause}`)) causes.set(`${event.group} ${cause}`, { trace, at: event.at });
  /**
   * Constraints on the clock offsets: `bounds[i].get(j)` is the max ms by which the offset of trace `i` may exceed that of trace `j`, so
   * that causes in `i` stay before their effects in `j`.
   */
  const bounds = traces.map(() => new Map<number, number>());
  for (const [trace, { node, events }] of traces.entries())
    for (const event of events)
      for (const effect of effectsIn(event, node)) {
        const cause = causes.get(`${event.group} ${effect}`);
        if (cause === undefined || cause.trace === trace) continue;
        const limits = bounds[cause.trace] as Map<number, number>;
        limits.set(trace, Math.min(limits.get(trace) ?? Number.POSITIVE_INFINITY, event.at - cause.at - MIN_CAUSAL_GAP_MS));
      }
  const offsets = traces.map(() => 0);
  // Solve the constraints on the clock offsets with Bellman-Ford. Each pass finalizes the offset of at least one more trace.
  for (const _ of traces)
    for (const [earlier, limits] of bounds.entries())
      for (const [later, maxDifference] of limits)
        offsets[earlier] = Math.min(offsets[earlier] as number, (offsets[later] as number) + maxDifference);
  return offsets;
};
