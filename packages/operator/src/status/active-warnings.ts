import type { Node, NodeEvent } from '@synod/core';
import { type EventView, eventKindOf, eventPolicyOf } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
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

/** A warning with the field types of the built-in events. */
export type WarningView = Omit<EventView, 'at'> & Pick<Warning, 'reason' | 'at'>;

/**
 * Tracks a node's active warnings (events that have a `reason`), for operators who connect later. The same warning from many groups counts
 * as one.
 */
export class ActiveWarnings {
  readonly #active = new Map<string, WarningView>();

  watch(node: Pick<Node, 'events$'>): Subscription {
    return node.events$.subscribe((event) => this.#record(event as EventView));
  }

  get all(): readonly Warning[] {
    return [...this.#active.values()];
  }

  #record(event: EventView): void {
    const reason = reasonOf(event);
    for (const [key, warning] of this.#active)
      if (isClearedBy(warning, event) || isClearedByStatus(warning, event)) this.#active.delete(key);
    if (typeof reason !== 'string' || [event, asTransportEvent(event)].some((each) => eventPolicyOf(each).isWarning === false)) return;
    const key = keyOf(event);
    this.#active.delete(key);
    this.#active.set(key, { ...event, reason, at: Date.now() });
    if (this.#active.size > MAX_WARNINGS) this.#active.delete(this.#active.keys().next().value as string);
  }
}

const isClearedBy = (warning: WarningView, event: EventView): boolean => {
  const { clearedBy, clearedInGroupBy = [] } = eventPolicyOf(warning);
  const { node, group, leader } = event;
  const kind = eventKindOf(event);
  if (clearedBy?.includes(kind)) return node === undefined || warning.node === node;
  return clearedInGroupBy.includes(kind) && warning.group === group && (leader === undefined || leader !== warning.leader);
};

/** A custom event with a transport's `status` is skipped and cleared by the rules of that status. */
const asTransportEvent = ({ status }: Pick<EventView, 'status'>) => ({ event: 'transport' satisfies EventView['event'], status });

const isClearedByStatus = (warning: WarningView, event: EventView): boolean =>
  warning.event === event.event &&
  warning.node === event.node &&
  eventPolicyOf(asTransportEvent(warning)).clearedBy?.includes(eventKindOf(asTransportEvent(event))) === true;

/** Returns the text to store as a warning's reason. For dropped messages it is the event's full description, which names the destination. */
const reasonOf = (event: EventView): unknown => (event.status === 'dropped' ? eventText(event) : event.reason);

const keyOf = ({ event, status, node }: EventView): string => JSON.stringify([event, status, node]);
