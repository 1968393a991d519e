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
