import type { ContainerModule } from 'inversify';
import { type FileStorageOptions, logStorage } from './log/index.js';
import { NodeDisk } from './node-disk.js';
import { refusePermissionModel } from './refuse-permission-model.js';

/**
 * A part that provides a node's storage as files in a directory, which is created if needed. Each node needs its own directory. The logger
 * and scheduler default to the deployment's.
 *
 *     startNode({ self: 'a', cluster }, zmqTransport({ … }), fileStorage({ directory: './data/a' }), counters);
 */
export const fileStorage = (config: { readonly directory: string } & FileStorageOptions): ContainerModule => {
  refusePermissionModel();
  const { directory, ...options } = config ?? {};
  const disk = new NodeDisk(directory);
  return logStorage({ disk, label: disk.directory, ...options });
};
