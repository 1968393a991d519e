import type { RecoveredRole } from '../../../actor/actor.js';
import { type Entry, EntryType, formatOf, OLDEST_LIVE_FORMAT } from '../../../replication/log/entry.js';
import type { Membership } from '../../../replication/log/membership.js';
import { decodeSnapshotHeader } from '../../../replication/log/snapshot-header.js';
import { recoverAcceptor } from '../acceptor/acceptor-log.js';

/** The format and the memberships of a group's log, read from a node's stored data without executing it. */
export interface StoredLog {
  /** The newest format that a snapshot or an entry proves, or 0 if there is no such evidence. */
  readonly format: number;
  readonly memberships: readonly Membership[];
}

const NO_EVIDENCE: StoredLog = { format: 0, memberships: [] };

/** Reads the data of a group's learner and acceptor. It stops at the first evidence of a live format. (`RULES.md` §16) */
export const readStoredLog = (learner: RecoveredRole | undefined, acceptor: RecoveredRole | undefined): StoredLog => {
  const snapshot = evidenceIn(learner, readSnapshot);
  if (snapshot.format >= OLDEST_LIVE_FORMAT) return snapshot;
  const votes = evidenceIn(acceptor, readVotes);
  return { format: Math.max(snapshot.format, votes.format), memberships: [...snapshot.memberships, ...votes.memberships] };
};

const evidenceIn = (role: RecoveredRole | undefined, read: (role: RecoveredRole) => StoredLog): StoredLog => {
  // An iterator can be read only once, and the role needs it.
  if (role === undefined || [role.checkpoint ?? [], role.records].some((data) => 'next' in data)) return NO_EVIDENCE;
  try {
    return read(role);
  } catch {
    // The role reports unreadable data when it starts, unless it is a program's own implementation with other records.
    return NO_EVIDENCE;
  }
};

const readSnapshot = ({ checkpoint = [] }: RecoveredRole): StoredLog => {
  const [header] = checkpoint;
  if (header === undefined) return NO_EVIDENCE;
  const { format, next, membership } = decodeSnapshotHeader(header);
  return next === 0 ? NO_EVIDENCE : { format, memberships: membership === undefined ? [] : [membership] };
};

const readVotes = (acceptor: RecoveredRole): StoredLog => {
  const { log, membership } = recoverAcceptor(acceptor);
  let format = 0;
  for (const { entry } of log.votes) format = Math.max(format, formatProvenBy(entry));
  for (const entry of log.learned.entries.values()) format = Math.max(format, formatProvenBy(entry));
  return { format, memberships: membership === undefined ? [] : [membership] };
};

/** Format 1 has no barriers, but only its clients' entries lack a ballot. Any other entry may belong to every later format. */
const formatProvenBy = (entry: Entry): number => {
  if (entry.type === EntryType.Barrier) return formatOf(entry) ?? 0;
  return entry.firstBallot === undefined && (entry.type === EntryType.Open || entry.type === EntryType.Batch) ? 1 : 0;
};
