import type { Member, Node, NodeStatus } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { definedFields } from '@synod/core/internal/text';
import { whyNotReady } from '../readiness.js';
import type { ActiveWarnings, Warning } from './active-warnings.js';
import type { PastEvent, RecentEvents } from './recent-events.js';
import type { RecentStats, StatsWindow } from './stats-window.js';

/** The response to `GET /status`. */
export interface OperatorStatus extends NodeStatus {
  /** The node's wall-clock time, in ms since the epoch. */
  readonly time: number;
  /** The cluster's members. Present only while the node is running, since it does not know them before. */
  readonly members?: { readonly list: readonly Member[]; readonly leaving: readonly string[] };
  /** The reason why `/readyz` fails; absent if the node is ready. */
  readonly notReady?: string;
  readonly lately: RecentStats;
  readonly warnings: readonly Warning[];
  /** The most recent events, oldest first. */
  readonly events?: readonly PastEvent[];
}

/** The response as the tools read it: a misspelled field of a group is a compile error. */
export type ClosedOperatorStatus = ClosedNodeStatus<OperatorStatus>;

/** What the admin server tracks about its node over time, for `GET /status`: recent statistics, active warnings and the latest events. */
export interface NodeHistory {
  readonly recent: StatsWindow;
  readonly warnings: ActiveWarnings;
  readonly newest: RecentEvents;
}

/** Builds the response to `GET /status`. `notReady` is the application's reason for not accepting callers, if it has one. */
export const statusOf = (node: Node, { recent, warnings, newest }: NodeHistory, notReady: string | undefined): OperatorStatus => {
  const status = node.status();
  // Until the node has read its data, it knows only the configured members, which may be out of date.
  const members = status.state === 'running' ? { list: node.members.list(), leaving: node.members.leaving() } : undefined;
  const reason = notReady ?? whyNotReady(status);
  return definedFields<OperatorStatus>({
    ...status,
    time: Date.now(),
    members,
    notReady: reason,
    lately: recent.stats,
    warnings: warnings.all,
    events: newest.all,
  });
};
