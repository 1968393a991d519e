import type { Topology } from '@synod/core';
import type { ListClient, Subject, World } from '@synod/core/simulation';
import { listOn } from './lists.js';

/** The mean time in ms between spurious connection losses. */
const FALSE_ALARM_INTERVAL_MS = 700;

/** As with TCP, the other nodes notice at once when a process ends. Some connections also break without a reason. */
const tellLostConnections = (world: World): (() => void) => {
  const random = world.random.split('connections');
  const hosts = [...world.hosts.values()];
  const endings = hosts.map((host) =>
    host.ended$.subscribe(() => void world.scheduler.schedule(() => world.network.reportDisconnected(host.id), 1)),
  );
  let ended = false;
  const alarm = (): void => {
    if (ended) return;
    world.network.reportDisconnected(random.pick(hosts).id);
    world.scheduler.schedule(alarm, random.between(1, 2 * FALSE_ALARM_INTERVAL_MS));
  };
  world.scheduler.schedule(alarm, FALSE_ALARM_INTERVAL_MS);
  return () => {
    ended = true;
    for (const ending of endings) ending.unsubscribe();
  };
};

/** The list, on a transport that reports lost connections. */
export const connectedListOn = (placed: Topology): Subject<ListClient> => ({ ...listOn(placed), operate: tellLostConnections });
