import { ConfigurationError, StorageError } from '@synod/core';
import { restoreData, restoreIfRequested } from '@synod/run/internal';
import { contactsIn, nonEmpty } from '@synod/run/internal/settings';
import { ConfigError, dataDirectoryOf, type KvConfig, type NodeConfig, restorableNodesOf } from '../config.js';
import { ENVIRONMENT } from '../environment-config.js';
import { storageIn, transportOf } from '../node-components.js';
import { startFailure, textOf } from '../operator/start-failure.js';
import { optionsOf, storeGroup } from '../start-store-node.js';
import { openDataCopy } from './open-data-copy.js';

/** Implements SYNOD_RESTORE, and `--restore` if `paths` is given. Returns false if neither requests a restore. */
export const restoreStoreIfRequested = async (config: KvConfig, self: NodeConfig, paths?: readonly string[]): Promise<boolean> => {
  const variable = nonEmpty(process.env.SYNOD_RESTORE);
  if (paths !== undefined && variable !== undefined) throw new ConfigError('--restore: SYNOD_RESTORE is also set; use only one of them');
  const holders = config.join === undefined ? restorableNodesOf(config) : [];
  const node = { self: self.id, cluster: config.cluster, directory: dataDirectoryOf(config, self), initialNodes: holders };
  return restoreIfRequested(paths ?? variable, node, (...from) => restore(config, self, from)).catch((error) => {
    if (!(error instanceof ConfigError)) throw error;
    const text = paths === undefined ? error.message : error.message.replaceAll(/\bSYNOD_RESTORE\b/g, '--restore');
    const inFile = (line: string): string => line.replaceAll('SYNOD_PEERS', '"nodes"').replaceAll('SYNOD_DATA', '"data"');
    throw new ConfigError(...(config.file === ENVIRONMENT ? text : inFile(text)).split('\n'));
  });
};

/** Creates the data of this node, the first of a new cluster, from a backup or from copies of an old cluster's data. */
const restore = async (config: KvConfig, self: NodeConfig, from: readonly string[]): Promise<void> => {
  if (config.storage === 'memory') throw new ConfigError(`${config.file}: storage: found "memory", which keeps nothing to restore into`);
  const { protocol, startedAs, reads, changedReplay } = config;
  if (protocol === 'epaxos')
    throw new ConfigError(
      `${config.file}: protocol: found "epaxos", which cannot be restored from copies of data. --restore requires "multi-paxos" or "fast-paxos"`,
    );
  const target = dataDirectoryOf(config, self);
  const { seeds } = contactsIn(process.env, config.transport === 'nats');
  await restoreData({
    options: { ...optionsOf(config, self.id), name: config.cluster, seeds, transport: transportOf(config, self) },
    from,
    open: openDataCopy,
    storage: storageIn(config.storage, target),
    target,
    parts: [storeGroup({ protocol, startedAs, reads, changedReplay })],
    env: process.env,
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
  if (error instanceof ConfigError) return error;
  if (error instanceof ConfigurationError && error.code === 'SAME_CLUSTER')
    return new ConfigError(`${config.file}: cluster: ${textOf(error)}`);
  if (error instanceof StorageError)
    return new Error(`node ${self.id} was not restored into ${dataDirectoryOf(config, self)}: ${textOf(error)}`);
  return startFailure(error, config, self);
};
