import type { Notice } from '../actor/effect.js';

/** A batch that a node does not execute, because the node repeatedly crashed or hung in it, or because it throws after a crash. */
export interface QuarantinedBatch {
  readonly slot: number;
  /** The batch's commands as a truncated string. */
  readonly commands: string;
  /**
   * If the batch has several commands: up to 1,000 of them, each as a truncated string. A command's index is the number that `skip` takes.
   */
  readonly batch?: readonly string[];
  /** The error that the state machine throws, if that is the reason for the quarantine. */
  readonly threw?: string;
  /** Time in ms until the node retries the batch automatically. Absent if it will not retry. */
  readonly retryInMs?: number;
  /** The other nodes that are known to have executed the batch. */
  readonly executedBy: readonly string[];
}

/**
 * Local message to roles that quarantine batches: record in the log that the batch in `slot` has no effect. The role responds with the
 * event `SkipOutcome`.
 */
export interface SkipBatch {
  readonly kind: 'skipBatch';
  readonly slot: number;
  readonly force: boolean;
  /** The indexes of the commands to cancel. Default: the commands that throw, or all if none does. */
  readonly commands?: readonly number[] | undefined;
}

export interface SkipOutcome extends Notice {
  readonly event: 'skip ended';
  readonly slot: number;
  readonly outcome: 'skipped' | 'executed' | 'not quarantined' | 'unreachable' | 'bad commands';
  /** The reason why the skip was refused. */
  readonly reason?: string;
}
