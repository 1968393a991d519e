import { digestBytes } from '../../encoding/digest.js';
import { type Entry, EntryType, emptyEntry } from '../../replication/log/entry.js';
import type { Ballot } from '../ballot.js';
import type { ConsensusEvent } from '../trace-events.js';

/** The slot number under which the single decree appears in the trace events shared by protocols with ballots and slots. */
export const SLOT = 0;

/** Wraps a value as a log entry for trace events and their checkers, with its digest as `seq`. Use only if `context.tracing` is true. */
export const entryOf = (value: Uint8Array): Entry => ({
  ...emptyEntry(EntryType.Noop, 0),
  type: EntryType.Batch,
  seq: digestBytes(value) >>> 0,
  payload: value,
});

/**
 * Returns the trace events for a ballot's owner proposing `value`. `adopted` is 1 if an acceptor may already have voted for the value. `by`
 * lists the acceptors that promised the ballot.
 */
export const proposalEvents = (ballot: Ballot, value: Uint8Array, adopted: 0 | 1, by?: readonly string[]): readonly ConsensusEvent[] => [
  { event: 'lead', ballot, from: SLOT, end: SLOT + 1, adopted, gaps: 0, ...(by && { by }) },
  { event: 'propose', ballot, first: SLOT, entries: [entryOf(value)], commit: SLOT },
];
