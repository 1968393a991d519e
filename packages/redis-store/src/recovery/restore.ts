import { ConfigurationError, StorageError } from '@synod/core';
import { restoreData } from '@synod/run';
import type { Environment } from '@synod/run/settings';
import { ConfigError, dataDirectoryOf, type KvConfig, type NodeConfig } from '../config.js';
import { storageIn } from '../node-components.js';
import { startFailure, textOf } from '../operator/start-failure.js';
import { optionsOf, storeGroup } from '../start-store-node.js';
import { openDataCopy } from './open-data-copy.js';

/**
 * Implements `--restore` and SYNOD_RESTORE: creates the data of this node, the first of a new cluster, from a backup or from copies of an old cluster's data,
 * and reports what they contained. `env` is given for SYNOD_RESTORE.
 */
export const restore = async (config: KvConfig, self: NodeConfig, from: readonly string[], env?: Environment): Promise<void> => {
  if (config.storage === 'memory') throw new ConfigError(`${config.file}: storage: found "memory", which keeps nothing to restore into`);
  const { protocol, startedAs, reads, changedReplay } = config;
  if (protocol === 'epaxos')
    throw new ConfigError(
      `${config.file}: protocol: found "epaxos", which cannot be restored from copies of data. --restore requires "multi-paxos" or "fast-paxos"`,
    );
  const target = dataDirectoryOf(config, self);
  await restoreData({
    options: { ...optionsOf(config, self.id), name: config.cluster },
    from,
    open: openDataCopy,
    storage: storageIn(config.storage, target),
    target,
    parts: [storeGroup({ protocol, startedAs, reads, changedReplay })],
    env,
  }).catch((error) => {
    throw restoreFailure(error, config, self);
  });
  const others = config.nodes.filter((node) => node !== self).map(({ id }) => id);
  console.log(
    `\nNow start node ${self.id}${others.length > 0 ? `, and with the same file ${others.join(' and ')}, whose data must be empty: they catch up from it` : ''}.`,
  );
  console.log('Keep the backup or the copies until INFO synod shows the same synod_applied at every node.');
};

const restoreFailure = (error: unknown, config: KvConfig, self: NodeConfig): Error => {
  if (error instanceof ConfigurationError && error.code === 'NOT_CONFIRMED')
    return new Error('nothing was written: the name was not typed');
  if (error instanceof ConfigurationError && error.code === 'SAME_CLUSTER')
    return new ConfigError(`${config.file}: cluster: ${textOf(error)}`);
  if (error instanceof StorageError)
    return new Error(`node ${self.id} was not restored into ${dataDirectoryOf(config, self)}: ${textOf(error)}`);
  return startFailure(error, config, self);
};
