import type { ClusterView } from '../view/cluster-view.js';

/** The severity levels of a finding, most severe first. */
export const SEVERITIES = ['nothing commits', 'may soon', 'work fails', 'slow', 'note'] as const;
export type Severity = (typeof SEVERITIES)[number];

/** The step that a finding advises. After `START_NODES` and `RETURN_DATA`, the advice is a restore if the data is permanently lost. */
export type AdvisedStep =
  | 'START_NODES'
  | 'RETURN_DATA'
  | 'SET_INITIAL_MEMBERS'
  | 'MATCH_TRANSPORTS'
  | 'CHECK_DISKS'
  | 'WAIT'
  | 'AWAIT_ROLLBACK'
  | 'RESTORE_STARTED_AS'
  | 'RESTART_OR_RAISE_BUDGET'
  | 'FREE_MEMORY';

/** A problem that `synod why` has diagnosed. */
export interface Finding {
  /** A stable, machine-readable identifier. */
  readonly code: string;
  readonly weight: Severity;
  /** The problem and its cause, in full sentences. */
  readonly text: string;
  /** The remedy, in full sentences. */
  readonly advice: string;
  /** The machine-readable form of `advice`, if `code` has several remedies. */
  readonly step?: AdvisedStep;
  /** A summary of a few words, printed after a node's name in the status table. */
  readonly short: string;
  readonly nodes: readonly string[];
  readonly groups?: readonly string[];
}

/** A diagnostic check: returns the problems of one kind that it finds in a view of the cluster. */
export type Check = (clusterView: ClusterView) => readonly Finding[];
