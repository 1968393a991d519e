import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { index, structure } from '../../encoding/field-codecs.js';
import { type Entry, EntryType, memberEntry } from './entry.js';
import { decodeMembership, encodeMembership, type Membership } from './membership.js';

const settledField = structure<Membership['settled']>({ era: index, floor: index });

/**
 * Creates the entry that installs `membership`. It takes effect only if it is the successor of the membership recorded earlier in the log.
 */
export const membersEntry = (time: number, firstBallot: string, membership: Membership): Entry =>
  memberEntry(EntryType.Members, time, firstBallot, encodeMembership(membership));

/**
 * Creates the entry that completes a membership change. `era` numbers the new set of acceptors; earlier sets are no longer needed, and
 * everything that they chose is below slot `floor`.
 */
export const settledEntry = (time: number, firstBallot: string, settled: Membership['settled']): Entry =>
  memberEntry(EntryType.Settled, time, firstBallot, encodeField(settledField, settled));

/** Decodes the entry that completes a membership change (`settledEntry`). Throws `MalformedError`. */
export const settledIn = ({ payload }: Entry): Membership['settled'] => decodeField(settledField, payload);

const INITIAL_MEMBERSHIP = { version: 0, era: 0, settled: 0 };

/**
 * Returns the membership after `entry`, or undefined if the entry changes nothing. The result depends only on the log before the entry, so
 * all replicas agree. `current` is undefined if the membership has never changed. A change is valid only if it directly follows the newest
 * configuration and no earlier configuration is still needed, so only one reconfiguration runs at a time. (`consensus/RULES.md` §4.5, C2)
 */
export const membershipAfter = (entry: Entry, current: Membership | undefined): Membership | undefined => {
  const { version, era, settled } = current === undefined ? INITIAL_MEMBERSHIP : { ...current.newest, settled: current.settled.era };
  if (entry.type === EntryType.Members) {
    const next = decodeMembership(entry.payload);
    return next.newest.version === version + 1 && settled === era ? next : undefined;
  }
  if (entry.type !== EntryType.Settled || current === undefined) return undefined;
  const next = settledIn(entry);
  return next.era === era && settled < era ? { ...current, settled: next } : undefined;
};
