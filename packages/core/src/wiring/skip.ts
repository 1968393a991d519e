import type { Notice } from '../actor/effect.js';

/** A batch that a node does not execute, because it repeatedly died or hung in it. */
export interface QuarantinedBatch {
  readonly slot: number;
  /** Its commands as text, shortened. */
  readonly commands: string;
  /** The other nodes that are known to have executed it. */
  readonly executedBy: readonly string[];
}

/** Local, to roles that quarantine batches: record in the log that this one has no effect. The role answers with the event `SkipOutcome`. */
export interface SkipBatch {
  readonly kind: 'skipBatch';
  readonly slot: number;
  readonly force: boolean;
}

export interface SkipOutcome extends Notice {
  readonly event: 'skip ended';
  readonly slot: number;
  readonly outcome: 'skipped' | 'executed' | 'not quarantined' | 'unreachable';
  /** Why it was refused. */
  readonly reason?: string;
}
