import { type Ballot, compareBallots } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import { isTextEvent, type MergedTraces } from './merge-traces.js';

/**
 * Returns synthetic events that show when each node was running and when it was the leader, inferred from the nodes' traces. For a node
 * that left no trace, uses the events of its peers.
 */
export const statesIn = (
  { traces, begun }: MergedTraces,
  events: readonly TracedEvent[],
  nodes: readonly string[],
): readonly TracedEvent[] => {
  const spans = traces.map(({ node, events: [first], clock, state }) => ({
    node,
    from: (first?.at ?? clock.time) - begun,
    to: clock.time - begun,
    state,
  }));
  const hasTraceAt = (node: string, at: number): boolean => spans.some((span) => span.node === node && span.from <= at && at <= span.to);
  const states: TracedEvent[] = nodes.map((node) => ({ at: 0, node, event: 'crash' }));
  for (const { node, from, to, state } of spans) {
    states.push({ at: from, node, event: 'boot' });
    if (state === 'failed' || state === 'stopped') states.push({ at: to, node, event: 'crash' });
  }
  let newest: Ballot = { round: 0, node: '' };
  for (const event of events) {
    const { ballot } = event as { readonly ballot?: Ballot };
    if (event.event === 'vote' && ballot !== undefined && compareBallots(ballot, newest) > 0) {
      if (!hasTraceAt(newest.node, event.at)) states.push({ at: event.at, node: newest.node, event: 'steps down' });
      newest = ballot;
      if (!hasTraceAt(ballot.node, event.at)) states.push({ at: event.at, node: ballot.node, event: 'lead', ballot } as TracedEvent);
    }
    if (!isTextEvent(event) || event.of !== 'transport' || event.other === undefined) continue;
    const { at, other, status } = event;
    if (!nodes.includes(other) || hasTraceAt(other, at)) continue;
    if (status === 'connected' || status === 'disconnected')
      states.push({ at, node: other, event: status === 'connected' ? 'boot' : 'crash' });
  }
  return states.sort((a, b) => a.at - b.at);
};
