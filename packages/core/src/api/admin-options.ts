/** Options of `node.resyncLogTime`. */
export interface ResyncLogTimeOptions {
  /**
   * Names of the groups whose log timestamps to step forward to the wall clocks. This node must lead all of them. Defaults to all groups
   * that it leads.
   */
  readonly groups?: readonly string[];
  /** Max time in ms to wait for a majority of a group's nodes to answer the clock resynchronization. Defaults to 5,000. */
  readonly deadline?: number;
}

/** @internal Options of `node.switchFormat`. */
export interface SwitchFormatOptions {
  /** Names of the groups to switch. This node must lead all of them. Defaults to all groups that it leads. */
  readonly groups?: readonly string[];
  /** Max time in ms to wait for the switch. Defaults to 5,000. */
  readonly deadline?: number;
}

/** Options of `node.skip`, which cancels a logged batch of commands that crashes or hangs the node. */
export interface SkipOptions {
  readonly group: string;
  /** The log slot of the batch to skip. The group's status shows it as `quarantined` after the batch has hung or crashed the node. */
  readonly slot: number;
  /**
   * Zero-based positions in the batch of the commands to cancel; the others take effect. The node first tries the remaining commands on a
   * copy of the state, and hangs again if one of them is at fault. By default it cancels the commands that throw, or else the whole batch.
   */
  readonly commands?: readonly number[];
  /** True to skip the batch even if an unreachable replica may have executed it. */
  readonly force?: boolean;
  /** Max time in ms for the log to record the skip. Defaults to 10,000. */
  readonly deadline?: number;
}

/** Options of `node.repairOthers`. */
export interface RepairOptions {
  readonly group: string;
  /** Replaces even a state that its replica cannot save. That state is then lost for good. Default: false. */
  readonly discardUnsaved?: boolean;
}

/** Options of `node.transferLeadership`. */
export interface TransferLeadershipOptions {
  /** The node that should become leader. By default, each group picks a node that has executed as much of the log as any other. */
  readonly to?: string;
  /** Names of the groups to transfer. Defaults to all groups that this node leads. */
  readonly groups?: readonly string[];
  /** Max time in ms until the new leaders must have taken over. Defaults to 5,000. */
  readonly deadline?: number;
}
