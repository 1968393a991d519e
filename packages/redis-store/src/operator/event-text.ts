import type { NodeEvent } from '@synod/core';
import { oneLine } from '@synod/core/internal/text';
import { eventText as nodeEventText } from '@synod/operator/internal';
import { withCliCommands } from './rewrite-api-hints.js';
import type { StoreEvent } from './store-event.js';

const LOG_VERBS = { info: 'reports', warn: 'warns', error: 'reports an error' } as const;

/**
 * Formats an event of the store's node `self` as the rest of a sentence that starts with its name: `node a follows b`. `hasOperators` is
 * true if the node has an admin port.
 */
export const eventText = (event: NodeEvent, self?: string, hasOperators = false): string =>
  oneLine(textOfEvent(event as StoreEvent, self, hasOperators));

const textOfEvent = (event: StoreEvent, self: string | undefined, hasOperators: boolean): string => {
  switch (event.event) {
    case 'generation refused':
      return `may not vote: ${withCliCommands(String(event.reason), hasOperators)}`;
    case 'certificates refused':
      return event.reason.replace(`node ${self} `, '');
    case 'log':
      return `${LOG_VERBS[event.level]}: ${withCliCommands(event.reason, hasOperators)}${event.details ? ` ${JSON.stringify(event.details)}` : ''}`;
    case 'listening':
      return `serves: ${event.redis === undefined ? '' : `Redis on ${event.redis}, `}peers on ${event.peers}${event.clients === undefined ? '' : `, client nodes on ${event.clients}`}${event.operators === undefined ? '' : `, operators on ${event.operators}`}, data in ${event.data}`;
    case 'still recovering':
    case 'still starting':
      // If the node reported why its start is delayed, show that reason instead of listing all possible causes.
      if (event.reason !== undefined)
        return `has not started yet (${event.seconds} s): ${String(event.reason).replace(`node ${self} `, 'it ')}`;
      return `${event.event === 'still starting' ? 'is still starting' : `is still recovering its data from ${event.data}`}${event.servers === undefined ? '' : `, or finds no server at ${event.servers}`}${event.join === undefined ? '' : `, or is trying to join through ${event.join}`} (${event.seconds} s)`;
    case 'still stopping':
      return `is still writing its final snapshot to ${event.data} (${event.seconds} s)`;
    default:
      return nodeEventText(event, self);
  }
};
