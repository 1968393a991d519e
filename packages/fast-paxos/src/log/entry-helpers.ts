import { type Entry, EntryType } from '@synod/core/consensus';
import { sameBytes, sameEntry } from '@synod/core/internal';
import type { Request } from '@synod/core/multi-paxos';

/**
 * Returns true if two log entries count as the same value in a vote. Client batches are identified by their session, sequence number and draft;
 * other entries must also have equal payloads.
 */
export const sameValue = (a: Entry, b: Entry): boolean =>
  sameEntry(a, b) && (a.type === EntryType.Batch || sameBytes(a.payload, b.payload));

/** Returns true if a proposer waits for the entry's outcome, so that it needs another slot if it loses its own. */
export const hasWaitingProposer = ({ type }: Entry): boolean => type === EntryType.Batch || type === EntryType.Open;

/**
 * Converts a log entry back into its proposer's request, so that it can be proposed again. If the entry has no deadline, the request is
 * valid only at the ballot at which it was first proposed.
 */
export const requestOf = ({ origin, session, seq, floor, learner, payload, until, firstBallot }: Entry): Request => ({
  kind: 'request',
  origin,
  session,
  seq,
  floor,
  hops: 0,
  learner,
  payload,
  until,
  ballot: until === undefined && seq > 0 ? firstBallot : undefined,
});

/**
 * Builds the log entry for a request. `firstBallot` is the name of the ballot at which it is proposed, if the log's format has that field.
 */
export const entryOf = (
  { origin, session, seq, floor, payload, until }: Request,
  learner: string,
  time: number,
  firstBallot: string | undefined,
  draft?: Uint8Array,
): Entry => ({
  type: seq === 0 ? EntryType.Open : EntryType.Batch,
  time,
  session,
  seq,
  floor,
  origin,
  learner,
  payload,
  firstBallot,
  until: firstBallot === undefined ? undefined : until,
  draft,
});

/** Returns a map key made of a batch's session and sequence number. */
export const keyOf = ({ session, seq }: Pick<Entry, 'session' | 'seq'>): string => `${session}:${seq}`;

/** Returns true if `entryOf` can have produced the entry. */
export const isRequestEntry = (entry: Entry): boolean => hasWaitingProposer(entry) && Number.isSafeInteger(entry.time);

/** A proposer's timestamps follow the leader's, to within the difference of their clocks' rates. */
const MAX_TIME_LEAD_MS = 60_000;

/**
 * Returns true if a timestamp is implausibly far after `logTime`. Log time never goes back, so a damaged one would expire every lease and
 * timer for good. Ignoring a correct proposal is harmless, because its proposer retries through the leader.
 */
export const hasFutureTime = (entries: readonly Entry[], logTime: number): boolean => {
  for (let i = 0; i < entries.length; i++) if ((entries[i] as Entry).time > logTime + MAX_TIME_LEAD_MS) return true;
  return false;
};
