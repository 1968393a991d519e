/** The states of a replica. Only a `serving` replica executes the log. */
export type HealthState = 'serving' | 'checking' | 'repairing' | 'quarantined' | 'failed';

/**
 * The reason why a replica is not serving:
 * - `threw`: its state machine threw, and other replicas may not have;
 * - `crashed`: its node died or hung in a batch;
 * - `outvoted`: its digests contradict those of a majority;
 * - `tied`: the replicas differ, and the operator has chosen another one's state;
 * - `damaged`: its state machine reports that its data is unusable;
 * - `replay differs`: a slot gives another digest than before a restart;
 * - `executed alone`: it executed a command that the log cancels.
 */
export type HealthCause = 'threw' | 'crashed' | 'outvoted' | 'tied' | 'damaged' | 'replay differs' | 'executed alone';

/** A detector's observation about a replica. */
export interface Finding {
  readonly cause: HealthCause;
  /** The first slot in question. */
  readonly slot: number;
  /** A human-readable description. */
  readonly reason: string;
}

/** The health of a replica, as its node's status shows it. A serving replica has only a `state`. */
export interface ReplicaHealthStatus extends Partial<Finding> {
  readonly state: HealthState;
}

/**
 * A batch of commands at which a node has stopped executing the log: the node repeatedly crashed or hung while executing it, or the state
 * machine throws on it after a crash.
 */
export interface QuarantinedBatch {
  readonly slot: number;
  /** The commands of the batch at which execution has stopped, as a truncated string for display. */
  readonly commands: string;
  /**
   * If the batch has several commands: up to 1,000 of them, each as a truncated string. A command's index is the number that `skip` takes.
   */
  readonly batch?: readonly string[];
  /** The error that the state machine throws, if that is the reason for the quarantine. */
  readonly threw?: string;
  /** Time in ms until the node automatically tries again to execute the batch at which it has stopped. Absent if it will not retry. */
  readonly retryInMs?: number;
  /** The other nodes that are known to have executed the batch. */
  readonly executedBy: readonly string[];
}

/** The last comparison of a split group, as its status shows it. */
export interface SplitStatus {
  /** The states were compared after all slots below this one. */
  readonly at: number;
  /** The nodes that have reported, grouped by state. */
  readonly states: readonly (readonly string[])[];
  /** The nodes that have no vote, because their state is a copy. */
  readonly copies: readonly string[];
  /** The replicas that have not reported. */
  readonly missing: readonly string[];
  /** A sentence, without its full stop, about the first difference. */
  readonly difference: string;
}

/** A recent difference between the writes of replicas, which no caller has seen. */
export interface DisputeStatus {
  /**
   * - `open`: it is undecided, or this replica has not copied the outcome yet;
   * - `blocked`: all new commands are refused, because the `missing` replicas are needed to decide;
   * - `refusing`: `command` is refused, because it has repeatedly differed on all replicas;
   * - `resolved`: this replica has the state that the group has kept.
   */
  readonly state: 'open' | 'blocked' | 'refusing' | 'resolved';
  /** The first slot that may differ. */
  readonly slot: number;
  /** The name of the command that differs, if it is known. */
  readonly command?: string;
  readonly missing: readonly string[];
  /** This replica, and the others that have reported. `agrees` is false for those that are known to have made other writes than this one. */
  readonly replicas: readonly {
    readonly node: string;
    readonly agrees: boolean;
    readonly nodeVersion: string;
    readonly timeZone: string;
  }[];
}

/** The status of the write lock (write turn) of a state machine that lets one node write at a time: its holder and the waiting nodes. */
export interface WriteTurnStatus {
  readonly holder: string;
  /** Time in ms for which the holder has held the write lock without writing. */
  readonly heldMs: number;
  /** The nodes that are waiting for the write lock, in queue order. */
  readonly waiting: readonly string[];
}

/** A digest of the state after all slots below `at`. */
export interface Digest {
  readonly at: number;
  readonly digest: string;
}
