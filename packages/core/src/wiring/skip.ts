import type { Notice } from '../actor/effect.js';

/** A batch that a node does not execute, because it repeatedly died or hung in it, or because it throws after a crash. */
export interface QuarantinedBatch {
  readonly slot: number;
  /** Its commands as text, shortened. */
  readonly commands: string;
  /** If it has several commands: each as text, shortened, up to 1,000. The position is the number that `skip` takes. */
  readonly batch?: readonly string[];
  /** What the state machine throws, if that is the reason. */
  readonly threw?: string;
  /** ms until the node tries the batch again by itself. Absent if it will not. */
  readonly retryInMs?: number;
  /** The other nodes that are known to have executed it. */
  readonly executedBy: readonly string[];
}

/** Local, to roles that quarantine batches: record in the log that this one has no effect. The role answers with the event `SkipOutcome`. */
export interface SkipBatch {
  readonly kind: 'skipBatch';
  readonly slot: number;
  readonly force: boolean;
  /** The positions of the commands to cancel. By default those that throw, or else all. */
  readonly commands?: readonly number[] | undefined;
}

export interface SkipOutcome extends Notice {
  readonly event: 'skip ended';
  readonly slot: number;
  readonly outcome: 'skipped' | 'executed' | 'not quarantined' | 'unreachable' | 'bad commands';
  /** Why it was refused. */
  readonly reason?: string;
}
