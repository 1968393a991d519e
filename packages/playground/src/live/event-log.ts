import type { PastEvent } from '@synod/operator/internal/browser';
import type { LiveView } from './live-view-builder.js';

/** Max number of events retained per node. The oldest are evicted first. */
const MAX_EVENTS_PER_NODE = 200;

export interface LoggedEvent extends PastEvent {
  /**
   * The time on the recording's timeline of the first view that includes the event, and so its effects. It is negative if the event precedes
   * the recording. The event's own time lies between two views, and on another clock.
   */
  readonly shownAt: number;
}

/** A node raises `groups` when it merges a later event into this one. */
const identityOf = ({ groups: _, ...event }: PastEvent): string => JSON.stringify(event);

/** Collects the nodes' events. A status has only the last few, and none from before the node's restart. */
export class EventLog {
  readonly #events = new Map<string, Map<string, LoggedEvent>>();
  /** The events in each node's last status. */
  readonly #reported = new Map<string, readonly PastEvent[]>();

  /** Each node's events, oldest first. */
  get all(): ReadonlyMap<string, readonly LoggedEvent[]> {
    return new Map([...this.#events].map(([node, events]) => [node, [...events.values()]]));
  }

  /** Adds the events of a view that is recorded at time `at`. `begun` is the wall-clock time at time 0, in ms since the epoch. */
  add(reported: LiveView['events'], at: number, begun: number): void {
    for (const [node, events] of reported) {
      if (events === this.#reported.get(node)) continue;
      const isFirstStatus = !this.#reported.has(node);
      this.#reported.set(node, events);
      const logged = this.#events.get(node) ?? new Map<string, LoggedEvent>();
      this.#events.set(node, logged);
      for (const event of events) {
        const identity = identityOf(event);
        const shownAt = logged.get(identity)?.shownAt ?? (isFirstStatus && event.time < begun ? event.time - begun : at);
        logged.set(identity, { ...event, shownAt });
      }
      for (const identity of [...logged.keys()].slice(0, -MAX_EVENTS_PER_NODE)) logged.delete(identity);
    }
  }
}
