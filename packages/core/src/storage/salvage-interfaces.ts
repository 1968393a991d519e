import type { RecoveredRole } from '../actor/actor.js';

/** Names a data copy in a report. */
export interface CopyName {
  /** The copy's `label`, such as its directory. */
  readonly label: string;
  /** The node whose data it holds. */
  readonly node: string;
}

/** The recovered data of one group on one node: everything that it persisted, by role. */
export interface RecoveredGroupData {
  readonly node: string;
  /** The random id (generation) of the node's data directory, or undefined if unknown. */
  readonly generation?: string;
  readonly roles: ReadonlyMap<string, RecoveredRole>;
  /**
   * True if this is a backup instead of one node's data. A backup contains everything that any node acknowledged before it was requested.
   */
  readonly isBackup?: boolean;
  /** True if the state machine keeps its state in files that accompany this data. They may be ahead of the checkpoint. */
  readonly hasFiles?: boolean;
  /**
   * True if `hasFiles` is, or if the state machine keeps files at its own path.
   *
   * @internal
   */
  readonly mayHaveFiles?: boolean;
  /**
   * The copy that holds this data. All of its groups share the object.
   *
   * @internal
   */
  readonly source?: CopyName;
  /**
   * True if the state must come from this copy.
   *
   * @internal
   */
  readonly isBase?: boolean;
  /**
   * Called after the state machine has loaded this data's checkpoint, and before the replay. It may throw.
   *
   * @internal
   */
  readonly checkState?: (() => void) | undefined;
}

/**
 * Why a group is being reconstructed from stored data: `read` to inspect what one node knew, or `restore` to resume from the data of
 * several nodes. For `restore`, the quorums must be the ones under which the nodes voted, or their votes prove nothing.
 */
export type Purpose = 'read' | 'restore';

/**
 * Reconstructs a group from its nodes' data, for disaster recovery. It is fed one node at a time, and retains only the data that it needs.
 *
 * An entry that may have been chosen is included. If it was never chosen, that is harmless: its outcome was reported to its caller as
 * unknown.
 */
export interface Salvage {
  /**
   * Adds one node's data. Throws `ConfigurationError` if the data belongs to another group, and `MalformedError` or `StorageError` if it is
   * unreadable.
   */
  add(recoveredGroupData: RecoveredGroupData): void;
  /**
   * Returns a function that takes the checkpoint of a role in a backup chunk by chunk, so that it need not fit in memory. The `add` for that
   * backup then omits the checkpoint. Returns undefined for a role that it cannot stream.
   */
  backupChunkSink?(node: string, role: string): ((chunk: Uint8Array) => void) | undefined;
  /** Returns the argument of `add` whose checkpoint `finish` will load, if any. The state machine needs the files of that node. */
  base?(): RecoveredGroupData | undefined;
  /**
   * Returns the copies that lack a part of their node's history which another copy has on record.
   *
   * @internal
   */
  outdatedCopies?(): readonly CopyName[];
  /**
   * Returns the group's state as reconstructed from all the nodes' data. Called once, after the last `add`. `outdated` are the copies that
   * are known to be outdated.
   */
  finish(outdated?: ReadonlySet<CopyName>): Salvaged;
}

/** A salvage report: how much of a group's log was reconstructed, and what is known about the rest. */
export interface SalvageReport {
  /** The first slot that was not recovered. The reconstructed state reflects all slots below it. */
  readonly next: number;
  /** The timestamp of the last recovered log slot, in ms since 1970, or 0 if there is none. */
  readonly time: number;
  /** Number of recovered log slots whose entries may have been chosen (committed), although the available data does not prove it. */
  readonly unproven: number;
  /**
   * Number of the `unproven` slots that were recovered from a minority's votes in a fast round of Fast Paxos. Each vote may have lost to
   * an acknowledged command, which the state then lacks, and which `missing` does not count. Absent if there are none.
   */
  readonly unconfirmedFastVotes?: number;
  /** Number of log slots beyond the recovered ones that are known to be chosen, but whose entries are in none of the given data. */
  readonly missing: number;
  /** Number of log slots that have acceptors' votes in the given data, but were not recovered because they follow a gap in the log. */
  readonly leftOut: number;
  /**
   * True if no committed command is lost, up to the time when the earliest of the given data copies was made. That requires a backup or,
   * when restoring a node, the data of enough acceptors.
   */
  readonly isQuorum: boolean;
  /**
   * True if the result is known to be complete (`isQuorum`) only because a backup was given. Commands acknowledged after the backup started
   * may be missing, since the other data copies come from too few nodes.
   */
  readonly onlyUntilBackup?: boolean;
  /**
   * The copies without which the data directories are no quorum, and whose nodes ran on after they were made, as other copies prove.
   * Commands acknowledged since then may be missing, although `isQuorum` is true. Absent if there are none.
   */
  readonly outdatedCopies?: readonly CopyName[];
  /**
   * The copies whose state machine files were left out, although they may be newer than the restored state. Their position is unknown, as
   * with a custom state machine, or they may contradict a confirmed write. Absent if there are none.
   */
  readonly possiblyNewerFiles?: readonly CopyName[];
}

/** A group's state, reconstructed from its nodes' stored data, together with the report on how complete it is. */
export interface Salvaged extends SalvageReport {
  /** Queries the state, as the client's `query` would. Rethrows errors of the state machine. */
  query(query: unknown): unknown;
  /**
   * The position up to which the state is known to hold the writes that a majority has confirmed.
   *
   * @internal
   */
  readonly confirmedEnd?: number;
  /**
   * The group's latest members according to all copies, if they have ever changed. An unknown address is empty.
   *
   * @internal
   */
  readonly members?: readonly { readonly node: string; readonly roles: readonly string[]; readonly at: string }[];
  /**
   * The copies whose checkpoint was not used, but whose files may be ahead of the recovered log: that of a node that does not vote, and the
   * one that a backup has displaced. `isCovered` is true if a quorum of directories makes that improbable.
   *
   * @internal
   */
  readonly skippedCheckpoints?: readonly { readonly data: RecoveredGroupData; readonly isCovered: boolean }[];
  /**
   * Returns the checkpoints, by role, with which the first node of a new cluster starts. The other nodes start empty. With `keepsFiles`, that
   * node takes over the files of an on-disk state, so a checkpoint only refers to them.
   */
  beginnings(keepsFiles?: boolean): ReadonlyMap<string, Iterable<Uint8Array>>;
}
