import { filter } from 'rxjs';
import type { TransportBug } from './frame-bugs.js';

const TO_ALL = 'delivers a broadcast to every subscribed node, including its sender, and to no other';
const ONE_ORDER = 'delivers the broadcasts of all nodes to each of them in one order, most of the time';
const AGAIN = 'receives broadcasts again once its broker is back';

/** Of frames for all nodes at once. */
export const broadcastBugs: readonly TransportBug[] = [
  [
    'keeps its own broadcasts from itself',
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
    'brings broadcasts to who has not asked for them',
    (sound) => ({
      start: () => {
        sound.hearBroadcasts?.();
        return sound.start();
      },
    }),
    [TO_ALL],
  ],
  [
    'hands a node its own broadcasts at once, and so before those of others',
    (sound, self, { inbound }) => {
      let hears = false;
      return {
        hearBroadcasts: () => {
          hears = true;
          sound.hearBroadcasts?.();
        },
        broadcast: (frame) => {
          const taken = sound.broadcast?.(frame) === true;
          if (taken && hears) inbound.get(self)?.at(-1)?.next(frame.slice());
          return taken;
        },
      };
    },
    [ONE_ORDER],
  ],
];
