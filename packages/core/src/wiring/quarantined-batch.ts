import type { Notice } from '../actor/effect.js';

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

/**
 * Local message that asks to skip a quarantined batch, one at which execution has stopped: the role records in the log that the batch in
 * `slot` has no effect. It responds with the event `SkipOutcome`.
 */
export interface SkipBatch {
  readonly kind: 'skipBatch';
  readonly slot: number;
  readonly force: boolean;
  /**
   * The positions, within the batch to skip, of the commands to cancel. Default: the commands that throw, or the whole batch if none does.
   */
  readonly commands?: readonly number[] | undefined;
}

export interface SkipOutcome extends Notice {
  readonly event: 'skip ended';
  readonly slot: number;
  readonly outcome: 'skipped' | 'executed' | 'not quarantined' | 'unreachable' | 'bad commands';
  /** The reason why the skip was refused. */
  readonly reason?: string;
}
