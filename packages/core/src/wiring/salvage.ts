import type { RecoveredRole } from '../actor/actor.js';

/** The recovered data of one group on one node: everything that it persisted, by role. */
export interface RecoveredGroupData {
  readonly node: string;
  /** The generation of the node's data directory, or undefined if unknown. */
  readonly generation?: string;
  readonly roles: ReadonlyMap<string, RecoveredRole>;
  /** True for a backup: it contains everything that any node acknowledged before the data was requested. */
  readonly isBackup?: boolean;
}

/**
 * The reason for a salvage: `read` to inspect what one node knew, or `restore` to resume from the data of several nodes. For `restore`, the
 * quorums must be the ones under which the nodes voted, or their votes prove nothing.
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
  /** Returns the reconstructed group. Called once, after the last `add`. */
  finish(): Salvaged;
}

/** A salvage report: how much of a group's log was reconstructed, and what is known about the rest. */
export interface SalvageReport {
  /** The salvaged state is the state after slot `next - 1`. */
  readonly next: number;
  /** Log time of the last salvaged slot, in ms since 1970, or 0 if there is none. */
  readonly time: number;
  /** Number of salvaged slots that may have been chosen, but are not proven to be. */
  readonly unproven: number;
  /** Number of slots from `next` on that are known to be chosen, but whose entries are not in the data. */
  readonly missing: number;
  /** Number of slots that had votes, but were left out because they follow a gap. */
  readonly leftOut: number;
  /**
   * True if everything that was chosen before the first copy was made is included. That requires a backup or, for `restore`, the data of
   * enough acceptors.
   */
  readonly isQuorum: boolean;
  /**
   * True if `isQuorum` holds only because of the backup. Commands acknowledged after the backup started may be missing, since the other
   * copies come from too few nodes.
   */
  readonly onlyUntilBackup?: boolean;
}

/** A group reconstructed by a salvage. */
export interface Salvaged extends SalvageReport {
  /** Queries the state, as the client's `query` would. Rethrows errors of the state machine. */
  query(query: unknown): unknown;
  /** Returns the checkpoints, by role, with which the first node of a new cluster starts. The other nodes start empty. */
  beginnings(): ReadonlyMap<string, Iterable<Uint8Array>>;
}
