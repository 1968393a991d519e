import type { NodeOptions } from '@synod/core';
import { DeployedCluster } from './deployed-cluster.js';
import { restoreForeignBackup } from './foreign-backup.js';

export { BACKUP_KEY } from './foreign-backup.js';

export const GROUPS = ['orders', 'stock', 'users'] as const;
export type GroupName = (typeof GROUPS)[number];

/** A cluster for directed tests, with several groups and automatic joining. All nodes have the same settings, as under the Helm chart. */
export class OperatedCluster extends DeployedCluster {
  constructor(initial: readonly string[], init: NodeOptions['init'], seed = 1) {
    super({ nodes: initial, groups: GROUPS.map((name) => ({ name })), autoJoin: true }, seed);
    this.init = init;
  }

  put(at: string, key: string, group: GroupName = 'orders'): unknown {
    return this.outcome(this.put$(at, key, group));
  }

  /** Gives a stopped node a new volume with a restored backup. */
  restore(self: string): Promise<void> {
    return restoreForeignBackup(this, self);
  }
}
