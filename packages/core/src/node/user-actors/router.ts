import type { Actor } from '../../actor/actor.js';
import { react } from '../../actor/react.js';
import { ASKER, type ForwardToActor, REPLY_PREFIX, ROUTER, type RouterMessage, rejectionOf } from './messages.js';

/**
 * Creates the router actor, which forwards each delivery to the user actor that it names, and each reply to the pending `ask`. `names` are
 * this node's user actors.
 */
export const router = (names: ReadonlySet<string>): Actor =>
  react<RouterMessage | ForwardToActor>(({ address }, effects) => ({
    forward: ({ node, delivery }) => effects.send(address(ROUTER, node), delivery),
    delivery(delivery) {
      const { toRole, fromNode } = delivery;
      if (toRole.startsWith(REPLY_PREFIX)) return effects.send(address(ASKER), delivery);
      const rejection = names.has(toRole) ? undefined : rejectionOf(delivery, 'no such actor');
      // An `ask` to an unknown actor is rejected. Any other message is passed on, and becomes a dead letter if its actor does not exist.
      if (rejection === undefined) effects.send(address(toRole), delivery);
      else effects.send(address(ROUTER, fromNode), rejection);
    },
    rejection: (rejection) => effects.send(address(ASKER), rejection),
  })) as Actor;
