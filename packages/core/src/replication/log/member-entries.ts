import { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { type Entry, EntryType, memberEntry } from './entry.js';
import { decodeMembership, encodeMembership, type Membership } from './membership.js';

/**
 * Creates the entry that installs `membership`. It takes effect only if it is the successor of the membership recorded earlier in the log.
 */
export const membersEntry = (time: number, firstBallot: string, membership: Membership): Entry =>
  memberEntry(EntryType.Members, time, firstBallot, encodeMembership(membership));

/** Creates the entry that completes the reconfiguration to an era. See `Membership.settled`. */
export const settledEntry = (time: number, firstBallot: string, { era, floor }: Membership['settled']): Entry => {
  const writer = new ByteWriter(16);
  writer.f64(era);
  writer.f64(floor);
  return memberEntry(EntryType.Settled, time, firstBallot, writer.bytes);
};

/** Decodes the payload of a `settledEntry`. Throws `MalformedError`. */
export const settledIn = ({ payload }: Entry): Membership['settled'] => {
  const reader = new ByteReader(payload);
  return { era: reader.index(), floor: reader.index() };
};

const INITIAL_MEMBERSHIP = { version: 0, era: 0, settled: 0 };

/**
 * Returns the membership after `entry`, or undefined if the entry changes nothing. The result depends only on the log before the entry, so
 * all replicas agree. `known` is undefined if the membership has never changed. A change is valid only if it directly follows the newest
 * configuration and no earlier configuration is still needed, so only one reconfiguration runs at a time. (`consensus/RULES.md` §4.5, C2)
 */
export const membershipAfter = (entry: Entry, known: Membership | undefined): Membership | undefined => {
  const { version, era, settled } = known === undefined ? INITIAL_MEMBERSHIP : { ...known.newest, settled: known.settled.era };
  if (entry.type === EntryType.Members) {
    const next = decodeMembership(entry.payload);
    return next.newest.version === version + 1 && settled === era ? next : undefined;
  }
  if (entry.type !== EntryType.Settled || known === undefined) return undefined;
  const next = settledIn(entry);
  return next.era === era && settled < era ? { ...known, settled: next } : undefined;
};
