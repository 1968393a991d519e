import { digestBytes } from '../../encoding/digest.js';
import { type Entry, EntryType, emptyEntry } from '../../replication/log/entry.js';
import type { Ballot } from '../ballot.js';
import type { ConsensusEvent } from '../trace-events.js';

/** The slot number that single-decree Paxos uses in trace events. It has no log, but shares these events with protocols that do. */
export const SLOT = 0;

/** Wraps a value as a log entry for trace events and their checkers, with its digest as `seq`. Use only if `context.tracing` is true. */
export const entryOf = (value: Uint8Array): Entry => ({
  ...emptyEntry(EntryType.Noop, 0),
  type: EntryType.Batch,
  seq: digestBytes(value) >>> 0,
  payload: value,
});

/**
 * Returns the trace events for completing phase 1 of `ballot` and proposing `value`. `adopted` is 1 if the value may come from an
 * acceptor's earlier vote, and 0 if it is new. `by` lists the acceptors that promised the ballot.
 */
export const proposalEvents = (ballot: Ballot, value: Uint8Array, adopted: 0 | 1, by?: readonly string[]): readonly ConsensusEvent[] => [
  { event: 'lead', ballot, from: SLOT, end: SLOT + 1, adopted, gaps: 0, ...(by && { by }) },
  { event: 'propose', ballot, first: SLOT, entries: [entryOf(value)], commit: SLOT },
];
