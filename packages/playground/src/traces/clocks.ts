import type { Ballot } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import type { Trace } from './trace.js';

/** Min time in ms between a cause and its effect, so that they sort in that order. */
const MIN_CAUSAL_GAP_MS = 0.001;

interface Step extends TracedEvent {
  readonly ballot?: Ballot;
  readonly first?: number;
  readonly entries?: readonly { readonly session: number; readonly seq: number }[];
  readonly session?: number;
  readonly seq?: number;
  readonly by?: readonly string[];
}

/**
 * Returns the keys of the causes that an event represents: steps to which other nodes react, and of which they can learn only through a
 * message.
 */
const causesIn = (step: Step, node: string): readonly string[] => {
  const { event, ballot, first, session, seq } = step;
  if (event === 'request' && session !== undefined && session > 0) return [`batch ${session} ${seq}`];
  if (ballot === undefined || ballot.node !== node)
    return event === 'promise' && ballot !== undefined ? [`promise ${textOf(ballot)} ${node}`] : [];
  if (event === 'stand') return [`ballot ${textOf(ballot)}`];
  return event === 'propose' ? [`proposal ${textOf(ballot)} ${first}`] : [];
};

const effectsIn = (step: Step, node: string): readonly string[] => {
  const { event, ballot, first, entries = [], by = [] } = step;
  if (ballot === undefined) return [];
  if (event === 'propose') return entries.map(({ session, seq }) => `batch ${session} ${seq}`);
  if (event === 'lead') return by.map((other) => `promise ${textOf(ballot)} ${other}`);
  if (ballot.node === node) return [];
  if (event === 'promise') return [`ballot ${textOf(ballot)}`];
  return event === 'vote' ? [`proposal ${textOf(ballot)} ${first}`] : [];
};

const textOf = ({ round, node }: Ballot): string => `${round}.${node}`;

/**
 * Corrects clock skew: returns the offset in ms to add to each trace so that no effect precedes its cause, such as a vote its proposal, or
 * a leader's election its promises. Clocks that are already consistent get no offset.
 */
export const clocksOf = (traces: readonly Trace[]): readonly number[] => {
  const caused = new Map<string, { readonly trace: number; readonly at: number }>();
  for (const [trace, { node, events }] of traces.entries())
    for (const event of events)
      for (const cause of causesIn(event, node))
        if (!caused.has(`${event.group} ${cause}`)) caused.set(`${event.group} ${cause}`, { trace, at: event.at });
  /** For each causally related pair of traces, the max amount by which the offset of the cause's trace may exceed that of the effect's. */
  const bounds = traces.map(() => new Map<number, number>());
  for (const [trace, { node, events }] of traces.entries())
    for (const event of events)
      for (const effect of effectsIn(event, node)) {
        const cause = caused.get(`${event.group} ${effect}`);
        if (cause === undefined || cause.trace === trace) continue;
        const of = bounds[cause.trace] as Map<number, number>;
        of.set(trace, Math.min(of.get(trace) ?? Number.POSITIVE_INFINITY, event.at - cause.at - MIN_CAUSAL_GAP_MS));
      }
  const clocks = traces.map(() => 0);
  // Bellman-Ford: each round fixes at least one more trace in a chain of dependencies.
  for (const _ of traces)
    for (const [earlier, of] of bounds.entries())
      for (const [later, most] of of) clocks[earlier] = Math.min(clocks[earlier] as number, (clocks[later] as number) + most);
  return clocks;
};
