import type { CliError, ClosedOperatorStatus, HistoryResponse } from '@synod/operator/internal/browser';

/** The node that serves the feed, and the admin addresses of the other members. It is sent again when they change. */
export interface NodesMessage {
  readonly self: string;
  readonly others: Readonly<Record<string, string>>;
}

/** A feed message with a node's status. Times are in ms since the epoch, on the clock of the node that serves the feed. */
export interface StatusMessage {
  readonly node: string;
  readonly asked: number;
  readonly answered: number;
  readonly status: ClosedOperatorStatus;
}

export interface HistoryMessage {
  readonly node: string;
  readonly hour: HistoryResponse;
}

/** The reason why a node does not respond. */
export interface NodeProblem {
  readonly code: string;
  readonly message: string;
  readonly portState?: CliError['portState'];
}

export type NodeMessage = StatusMessage | { readonly node: string; readonly answered: number; readonly problem: NodeProblem };
