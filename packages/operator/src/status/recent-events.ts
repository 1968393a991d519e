import type { Node, NodeEvent } from '@synod/core';
import { type EventView, eventPolicyOf } from '@synod/core/internal/text';
import type { Subscription } from 'rxjs';

/** Max number of events retained. The oldest are evicted first. */
const MAX_EVENTS = 40;
/** Equal events of different groups within this many ms are assumed to have one cause, and are merged. */
const MERGE_WINDOW_MS = 2_000;
const COMPARED_FIELDS: readonly (keyof EventView)[] = ['event', 'leader', 'node', 'from'];

export interface PastEvent extends NodeEvent {
  /** When the event occurred, in ms since the epoch. */
  readonly time: number;
  /** Number of groups affected, if the event occurred in several at once. `group` is the first of them. */
  readonly groups?: number;
}

/** Bounded buffer of a node's recent events, for operators who connect later. */
export class RecentEvents {
  #events: PastEvent[] = [];

  watch(node: Pick<Node, 'events$'>): Subscription {
    return node.events$.subscribe((event) => this.#record(event));
  }

  get all(): readonly PastEvent[] {
    return this.#events;
  }

  #record(event: NodeEvent): void {
    if (eventPolicyOf(event).isRepeating) return;
    const time = Date.now();
    const index = this.#events.findLastIndex((other) => time - other.time < MERGE_WINDOW_MS && isSameInOtherGroup(other, event));
    const first = this.#events[index];
    if (first !== undefined) this.#events[index] = { ...first, groups: (first.groups ?? 1) + 1 };
    else this.#events = [...this.#events.slice(1 - MAX_EVENTS), { ...event, time }];
  }
}

/** True if two events are equal except that they belong to different groups. */
const isSameInOtherGroup = (a: NodeEvent, b: NodeEvent): boolean =>
  b.group !== undefined && a.group !== b.group && COMPARED_FIELDS.every((field) => a[field] === b[field]);
