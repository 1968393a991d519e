import { between } from '@synod/core/internal/simulation';
import type { World } from '@synod/core/simulation';
import { leaderOf } from '../../../packages/core/dist/simulation/faults/partial-partitions.js';

/** The time between two partitions, in ms. */
const INTERVAL_MS = between(200, 1000);
/** The length of a partition in ms: long enough to elect another leader, and barely long enough for the old one to notice. */
const PARTITION_MS = between(100, 600);

/** The probability, per mille, that all other nodes restart at that moment, and so know of the leader only from their disks. */
const RESTARTS = 500;

/**
 * Repeatedly partitions the leader from the other nodes, but not from its local clients. Two nodes then often act as leader and receive
 * requests.
 */
export const deposeLeaders = (world: World): (() => void) => {
  const random = world.random.split('cuts');
  let mend = (): void => {};
  let ended = false;
  const next = (): void => {
    world.scheduler.schedule(() => {
      mend();
      if (ended) return;
      const leader = leaderOf(world);
      if (leader !== undefined) {
        const others = world.options.nodes.filter((id) => id !== leader);
        mend = world.network.partition([leader], others);
        if (random.chance(RESTARTS))
          for (const id of others.filter((id) => world.host(id).up)) {
            world.crash(id, 'kill');
            world.restart(id);
          }
      }
      world.scheduler.schedule(() => {
        mend();
        next();
      }, PARTITION_MS(random));
    }, INTERVAL_MS(random));
  };
  next();
  return () => {
    ended = true;
    mend();
  };
};
