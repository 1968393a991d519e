import { type Entry, EntryType } from '@synod/core/consensus';
import { type Cell, type Reading, slotsIn } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { STAGES } from '../history/stages.js';
import { isLeftOut } from './trace.js';

/**
 * Returns how to display the traces of real nodes for the named protocol, or an empty reading if it is unknown. `events` are all events of
 * the group.
 */
export const readingOf = (protocol: string, events: readonly TracedEvent[]): Reading => {
  const stage = STAGES.find(({ name }) => name === protocol);
  if (stage === undefined) return { phrasebook: {}, cellsIn: () => [] };
  const { phrasebook, cellsIn } = stage;
  const { messages = [], events: routine = [] } = phrasebook.routine ?? {};
  const sessions = sessionsIn(events);
  return {
    ...stage,
    phrasebook: { ...phrasebook, routine: { messages, events: [...routine, 'request'] } },
    cellsIn: (event) => leftOutIn(event, sessions) ?? cellsIn(event),
  };
};

/** Returns the cells of an event whose batch payloads were not recorded. They are labeled with their origin and sequence number instead. */
const leftOutIn = (event: TracedEvent, sessions: ReadonlyMap<number, string>): readonly Cell[] | undefined => {
  const { entry, entries = entry === undefined ? [] : [entry] } = event as { readonly entry?: Entry; readonly entries?: readonly Entry[] };
  const isKnown = entries.length === 0 || entries.some(({ type, payload }) => type !== EntryType.Batch || !isLeftOut(payload));
  return isKnown ? undefined : slotsIn(event, ({ session, seq }) => `${sessions.get(session) ?? session} #${seq}`);
};

/** Maps each session to the node whose callers use it. */
const sessionsIn = (events: readonly TracedEvent[]): ReadonlyMap<number, string> =>
  new Map(
    events.flatMap(({ event, node, ...more }) =>
      event === 'request' ? [[(more as { readonly session?: number }).session ?? 0, node]] : [],
    ),
  );
