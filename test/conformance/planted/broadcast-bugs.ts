import { filter } from 'rxjs';
import type { TransportBug } from './frame-bugs.js';

const TO_ALL = 'delivers a broadcast to every subscribed node, including its sender, and to no other';
const ONE_ORDER = 'delivers the broadcasts of all nodes to each of them in one order, most of the time';
const AGAIN = 'receives broadcasts again once its broker is back';

/** Planted bugs in broadcasts. */
export const broadcastBugs: readonly TransportBug[] = [
  [
    'does not deliver a broadcast to its sender',
    (sound) => {
      const own = new Set<string>();
      return {
        broadcast: (frame) => {
          own.add(String(frame));
          return sound.broadcast?.(frame) === true;
        },
        inbound$: sound.inbound$.pipe(filter((frame) => !own.has(String(frame)))),
      };
    },
    [TO_ALL, ONE_ORDER, AGAIN],
  ],
  [
    'delivers broadcasts to nodes that have not subscribed',
    (sound) => ({
      start: () => {
        sound.hearBroadcasts?.();
        return sound.start();
      },
    }),
    [TO_ALL],
  ],
  [
    'delivers its own broadcasts ahead of earlier ones from other nodes',
    (sound, self, { inbound }) => {
      let isSubscribed = false;
      return {
        hearBroadcasts: () => {
          isSubscribed = true;
          sound.hearBroadcasts?.();
        },
        broadcast: (frame) => {
          const taken = sound.broadcast?.(frame) === true;
          if (taken && isSubscribed) inbound.get(self)?.at(-1)?.next(frame.slice());
          return taken;
        },
      };
    },
    [ONE_ORDER],
  ],
];
