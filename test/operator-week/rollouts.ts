import { restartChecked } from './availability-checks.js';
import type { GroupSpec } from './history.js';
import type { OperatorWeek } from './operator-week.js';

/** Time for which a rollout waits for a node to become ready. */
export const READY_TIMEOUT_MS = 10_000;

/** Restarts nodes one by one, and stops at the first that does not become ready, as Kubernetes does. */
export const rollingRestart = (week: OperatorWeek, nodes: readonly string[]): void => {
  for (const node of nodes.filter((each) => week.cluster.servers.some(({ id }) => id === each))) {
    restartChecked(week, node);
    if (!week.runUntil(() => week.whyNotReady(node) === undefined, READY_TIMEOUT_MS)) return;
  }
};

/** Adds a group to the program or replaces it, and restarts the members and then the clients that are up, ready or not. */
export const deploy = (week: OperatorWeek, spec: GroupSpec): void => {
  const { cluster } = week;
  week.note(`deploy ${JSON.stringify(spec)}`);
  cluster.groups = [...cluster.groups.filter(({ name }) => name !== spec.name), spec];
  for (const { id, isUp } of cluster.servers) if (isUp) rollingRestart(week, [id]);
  for (const { id, isClient } of cluster.machines.values()) if (isClient && week.crash(id)) week.start(id);
};
