import { type Entry, EntryType } from '@synod/core/consensus';
import { type Cell, type Reading, slotsIn } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { STAGES } from '../history/protocol-adapters.js';
import { isPlaceholder } from './parse-traces.js';

/**
 * Returns the description templates and slot decoder with which to display traces of the named protocol, or empty ones if it is unknown.
 * `events` are all events of the group.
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
    cellsIn: (event) => placeholderCellsIn(event, sessions) ?? cellsIn(event),
  };
};

/**
 * Labels the slots of a trace event whose commands were not recorded: each shows the node that submitted its batch and the batch's sequence
 * number. Returns undefined if the event needs no such labels.
 */
const placeholderCellsIn = (event: TracedEvent, sessions: ReadonlyMap<number, string>): readonly Cell[] | undefined => {
  const { entry, entries = entry === undefined ? [] : [entry] } = event as { readonly entry?: Entry; readonly entries?: readonly Entry[] };
  const isKnown = entries.length === 0 || entries.some(({ type, payload }) => type !== EntryType.Batch || !isPlaceholder(payload));
  return isKnown ? undefined : slotsIn(event, ({ session, seq }) => `${sessions.get(session) ?? session} #${seq}`);
};

/** Maps the id of each client session in the trace to the node that submits its requests. */
const sessionsIn = (events: readonly TracedEvent[]): ReadonlyMap<number, string> =>
  new Map(
    events.flatMap(({ event, node, ...more }) =>
      event === 'request' ? [[(more as { readonly session?: number }).session ?? 0, node]] : [],
    ),
  );
