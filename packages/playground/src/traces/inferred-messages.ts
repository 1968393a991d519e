import type { Ballot, ProposeEvent, Step, VoteEvent } from '@synod/core/consensus';
import type { Flight } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

/**
 * Infers the messages that must have been sent, from steps that only a message can cause: a vote implies an `accept`, and a choice implies
 * the votes. Returns them in order of departure.
 */
export const flightsIn = (events: readonly TracedEvent[]): readonly Flight[] => {
  const flights: Flight[] = [];
  const campaigns = new Map<string, TracedEvent>();
  const proposals = new Map<string, TracedEvent>();
  const replies = new Map<string, TracedEvent[]>();
  const addFlight = (sent: TracedEvent, to: TracedEvent, message: object): void => {
    const sendEvent = { at: sent.at, node: sent.node, event: 'send', to: { node: to.node }, message } as TracedEvent;
    if (sent.node !== to.node) flights.push({ from: sent.node, to: to.node, leaves: sent.at, arrives: to.at, messages: [sendEvent] });
  };
  const addReply = (key: string, event: TracedEvent): void => void replies.set(key, [...(replies.get(key) ?? []), event]);
  for (const event of events) {
    const { ballot, first } = event as TracedEvent & { readonly ballot?: Step; readonly first?: number };
    if (ballot === undefined) continue;
    const at = nameOf(ballot);
    const key = `${at} ${first}`;
    if (event.event === 'stand') campaigns.set(at, event);
    else if (event.event === 'propose') proposals.set(key, event);
    else if (event.event === 'promise') {
      const request = campaigns.get(at) as (TracedEvent & { readonly from: number }) | undefined;
      if (request !== undefined) addFlight(request, event, { kind: 'prepare', ballot, from: request.from });
      addReply(at, event);
    } else if (event.event === 'vote') {
      const request = proposals.get(key) as (TracedEvent & ProposeEvent) | undefined;
      if (request !== undefined)
        addFlight(request, event, { kind: 'accept', ballot, first, entries: request.entries, commit: request.commit });
      addReply(key, event);
    } else if (event.event === 'lead') {
      const { by = [] } = event as { readonly by?: readonly string[] };
      for (const each of replies.get(at) ?? []) if (by.includes(each.node)) addFlight(each, event, { kind: 'promised', ballot });
    } else if (event.event === 'choose') {
      for (const each of replies.get(key) ?? [])
        addFlight(each, event, { kind: 'accepted', ballot, first, count: (each as TracedEvent & VoteEvent).entries.length });
      replies.delete(key);
      proposals.delete(key);
    }
  }
  return flights.sort((a, b) => a.leaves - b.leaves);
};

const nameOf = ({ round, node }: Ballot): string => `${round}.${node}`;
