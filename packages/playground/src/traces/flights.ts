import type { Ballot, ProposeEvent, Step, VoteEvent } from '@synod/core/consensus';
import type { Flight } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

/**
 * Infers the messages that must have been sent, from steps that only a message can cause: a vote implies an `accept`, and a choice implies
 * the votes. Returns them in order of departure.
 */
export const flightsIn = (events: readonly TracedEvent[]): readonly Flight[] => {
  const flights: Flight[] = [];
  const stood = new Map<string, TracedEvent>();
  const proposed = new Map<string, TracedEvent>();
  const answers = new Map<string, TracedEvent[]>();
  const fly = (sent: TracedEvent, to: TracedEvent, message: object): void => {
    const told = { at: sent.at, node: sent.node, event: 'send', to: { node: to.node }, message } as TracedEvent;
    if (sent.node !== to.node) flights.push({ from: sent.node, to: to.node, leaves: sent.at, arrives: to.at, messages: [told] });
  };
  const answer = (about: string, event: TracedEvent): void => void answers.set(about, [...(answers.get(about) ?? []), event]);
  for (const event of events) {
    const { ballot, first } = event as TracedEvent & { readonly ballot?: Step; readonly first?: number };
    if (ballot === undefined) continue;
    const at = nameOf(ballot);
    const about = `${at} ${first}`;
    if (event.event === 'stand') stood.set(at, event);
    else if (event.event === 'propose') proposed.set(about, event);
    else if (event.event === 'promise') {
      const asked = stood.get(at) as (TracedEvent & { readonly from: number }) | undefined;
      if (asked !== undefined) fly(asked, event, { kind: 'prepare', ballot, from: asked.from });
      answer(at, event);
    } else if (event.event === 'vote') {
      const asked = proposed.get(about) as (TracedEvent & ProposeEvent) | undefined;
      if (asked !== undefined) fly(asked, event, { kind: 'accept', ballot, first, entries: asked.entries, commit: asked.commit });
      answer(about, event);
    } else if (event.event === 'lead') {
      const { by = [] } = event as { readonly by?: readonly string[] };
      for (const each of answers.get(at) ?? []) if (by.includes(each.node)) fly(each, event, { kind: 'promised', ballot });
    } else if (event.event === 'choose') {
      for (const each of answers.get(about) ?? [])
        fly(each, event, { kind: 'accepted', ballot, first, count: (each as TracedEvent & VoteEvent).entries.length });
      answers.delete(about);
      proposed.delete(about);
    }
  }
  return flights.sort((a, b) => a.leaves - b.leaves);
};

const nameOf = ({ round, node }: Ballot): string => `${round}.${node}`;
