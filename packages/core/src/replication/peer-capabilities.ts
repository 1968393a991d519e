/**
 * The capabilities of peers, each with the first log format that implies it. A node that lacks a capability cannot read that format. So
 * the capability can be relied on for every member of a log in that format, and for a node that reports support for it. Only below that
 * format does a role fall back on observing how a peer responds.
 *
 * Add a row for each new capability, instead of inferring a peer's release from its messages.
 */
const FIRST_FORMAT = {
  /** Replies to a client can carry the log time. */
  logTimeInReplies: 2,
  /** Progress reports name the learner's data directory. */
  generationInProgress: 5,
  /** Progress reports carry the digests of slots. */
  digestReports: 6,
  /** An acceptor reads the records of its clock's offset from log time. */
  clockOffsetRecords: 7,
  /** A learner sends its live state for a comparison (`comparisonStateRequest`). */
  stateComparison: 7,
  /** A value can be upgraded to tracked writes under a protocol without log formats. */
  trackedValues: 8,
  /** A replica takes the initial state of a value from the log, and restores a snapshot without `initial`. */
  recordedInitialState: 10,
  /** A learner hashes its state at a mark in the log, for a comparison. */
  stateHashes: 10,
  /** A leader accepts `followerPermitsLag` and `followerMustKeepUp`. */
  lagPermits: 10,
  /** A replica executes the declaration at the end of a barrier, and a leader adds the fields that a learner announces. */
  valueDeclarations: 11,
} as const;

export type PeerCapability = keyof typeof FIRST_FORMAT;

/** Returns true if every node that reads `format` has the capability. */
export const impliesCapability = (format: number, capability: PeerCapability): boolean => format >= FIRST_FORMAT[capability];

/** Returns the format with which a node announces a capability. */
export const formatAnnouncing = (capability: PeerCapability): number => FIRST_FORMAT[capability];
