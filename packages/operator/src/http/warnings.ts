import type { Node, NodeEvent } from '@synod/core';
import type { ConnectionDiagnosis } from '@synod/core/text';
import type { Subscription } from 'rxjs';
import { eventText } from '../event-text.js';

/** Max number of warnings retained. The oldest are evicted first. */
const MAX_WARNINGS = 50;

/** A warning that a node has raised and not cleared. */
export interface Warning extends NodeEvent {
  readonly reason: string;
  /** The code of `reason`, for a warning of the transport that has one. */
  readonly diagnosis?: ConnectionDiagnosis;
  /** When the warning was last raised, in ms since the epoch. */
  readonly at: number;
}

/** Maps each recovery event to the warning events that it clears. */
const WARNINGS_CLEARED_BY: Readonly<Record<string, readonly string[]>> = {
  'clock right again': ['clock off'],
  'disks have room': ['disks full'],
  'leader answers': ['served through another'],
  'log time right again': ['log time ahead', 'log time behind'],
};

/**
 * Tracks a node's active warnings (events that have a `reason`), for operators who connect later. The same warning from many groups counts
 * as one.
 */
export class Warnings {
  readonly #known = new Map<string, Warning>();

  watch(node: Pick<Node, 'events$'>): Subscription {
    return node.events$.subscribe((event) => this.#hear(event));
  }

  get all(): readonly Warning[] {
    return [...this.#known.values()];
  }

  #hear(event: NodeEvent): void {
    const { status } = event;
    const reason = reasonOf(event);
    for (const [key, known] of this.#known) if (isEnded(known, event)) this.#known.delete(key);
    // The broker is reachable again.
    if (status === 'listening') for (const before of ['unreachable', 'slow']) this.#known.delete(keyOf({ ...event, status: before }));
    // The status already reports connection state, and unavailable groups through their obstacles.
    if (typeof reason !== 'string' || status === 'disconnected' || event.event === 'unavailable') return;
    const key = keyOf(event);
    this.#known.delete(key);
    this.#known.set(key, {
      ...event,
      reason,
      ...(event.reason === 'connection lost' && { diagnosis: { code: 'CONNECTION_LOST' } }),
      at: Date.now(),
    });
    if (this.#known.size > MAX_WARNINGS) this.#known.delete(this.#known.keys().next().value as string);
  }
}

/** True if the event clears the warning. A recovery event that names no node clears the warning for any node. */
const isEnded = (warning: Warning, { event, node, group, leader }: NodeEvent): boolean => {
  if (WARNINGS_CLEARED_BY[event]?.includes(warning.event)) return node === undefined || warning.node === node;
  // The next leader takes over warning about log time.
  if (event === 'stepped down' && warning.event.startsWith('log time')) return warning.group === group;
  // An unresponsive leader stops mattering once another node leads. A node without callers would not otherwise notice.
  const leads = event === 'leading' || (event === 'following' && leader !== warning.leader);
  return leads && warning.event === 'served through another' && warning.group === group;
};

/**
 * Returns the reason to record for an event. A drop is formatted in full, because it is meaningless without its destination. "not
 * connected" stays as it is, since the status reports connection state.
 */
const reasonOf = (event: NodeEvent): unknown =>
  event.status === 'dropped' && event.reason !== 'not connected' ? eventText(event) : event.reason;

const keyOf = ({ event, status, node }: NodeEvent): string => JSON.stringify([event, status, node]);
