import type { Node, NodeEvent } from '@synod/core';
import { type ConnectionDiagnosis, legacyText } from '@synod/core/text';
import type { Subscription } from 'rxjs';
import { eventText } from '../text/event-text.js';

/** Max number of warnings retained. The oldest are evicted first. */
const MAX_WARNINGS = 50;

/** A warning that a node has raised and not cleared. */
export interface Warning extends NodeEvent {
  readonly reason: string;
  /** The machine-readable form of `reason`. Set only for transport warnings that have such a code. */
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
  started: ['waiting'],
};

/**
 * Tracks a node's active warnings (events that have a `reason`), for operators who connect later. The same warning from many groups counts
 * as one.
 */
export class ActiveWarnings {
  readonly #active = new Map<string, Warning>();

  watch(node: Pick<Node, 'events$'>): Subscription {
    return node.events$.subscribe((event) => this.#record(event));
  }

  get all(): readonly Warning[] {
    return [...this.#active.values()];
  }

  #record(event: NodeEvent): void {
    const { status } = event;
    const reason = reasonOf(event);
    for (const [key, warning] of this.#active) if (isClearedBy(warning, event)) this.#active.delete(key);
    // A `listening` status means that the message broker is reachable again, so clear the warnings that it was unreachable or slow.
    if (status === 'listening') for (const before of ['unreachable', 'slow']) this.#active.delete(keyOf({ ...event, status: before }));
    // Store only events that give a reason. Skip a disconnected peer or a group's outage, because `GET /status` already reports both in
    // other fields.
    if (typeof reason !== 'string' || status === 'disconnected' || event.event === 'unavailable' || event.event === 'read-only') return;
    const key = keyOf(event);
    this.#active.delete(key);
    const diagnosis = dropDiagnosisOf(event);
    this.#active.set(key, { ...event, reason, ...(diagnosis && { diagnosis }), at: Date.now() });
    if (this.#active.size > MAX_WARNINGS) this.#active.delete(this.#active.keys().next().value as string);
  }
}

/** True if the event clears the warning. A recovery event that names no node clears the warning for any node. */
const isClearedBy = (warning: Warning, { event, node, group, leader }: NodeEvent): boolean => {
  if (WARNINGS_CLEARED_BY[event]?.includes(warning.event)) return node === undefined || warning.node === node;
  // When this node stops leading a group, clear its warnings about the group's replicated clock (log time). The next leader raises its own.
  if (event === 'stepped down' && warning.event.startsWith('log time')) return warning.group === group;
  // A node warns when it relays requests through a peer because the leader does not respond. Clear that warning once there is a new leader,
  // since on a node without callers no other event would clear it.
  const leads = event === 'leading' || (event === 'following' && leader !== warning.leader);
  return leads && warning.event === 'served through another' && warning.group === group;
};

/**
 * Returns the text to store as a warning's reason. For dropped messages it is the event's full description, which names the destination.
 * The reason for `NOT_CONNECTED` is kept as it is, because command lines up to 0.8 recognize it by its text.
 */
const reasonOf = (event: NodeEvent): unknown =>
  event.status === 'dropped' && dropDiagnosisOf(event)?.code !== 'NOT_CONNECTED' ? eventText(event) : event.reason;

const dropDiagnosisOf = (event: NodeEvent): ConnectionDiagnosis | undefined =>
  event.status === 'dropped' ? legacyText.drop(event as Partial<Warning>) : undefined;

const keyOf = ({ event, status, node }: NodeEvent): string => JSON.stringify([event, status, node]);
