import { createInterface } from 'node:readline/promises';
import { ConfigurationError, type Restored, restoreNode, StorageError } from '@synod/core';
import type { SalvageReport } from '@synod/core/consensus';
import { ConfigError, dataDirectoryOf, type KvConfig, type NodeConfig } from '../config.js';
import { storageIn } from '../node-components.js';
import { startFailure, textOf } from '../operator/start-failure.js';
import { optionsOf, storeGroup } from '../start-store-node.js';
import { completenessText, isBackup, openDataCopy } from './open-data-copy.js';

/**
 * Describes which acknowledged writes are certain to be in a state restored from the backups and directories in `from`, and which may be
 * missing.
 */
const guaranteeText = ({ isQuorum, onlyUntilBackup }: SalvageReport, from: readonly string[]): readonly string[] => {
  if (!isQuorum) return [PERHAPS_MISSING];
  if (!onlyUntilBackup) return ['Every write acknowledged before the first copy was made is restored; later writes may be missing.'];
  const before = 'Every write acknowledged before the backup started is restored.';
  return from.every(isBackup) ? [`${before} Later writes are not.`] : [before, MISSING_SINCE];
};

const MISSING_SINCE =
  'POSSIBLY MISSING: any or all writes acknowledged since then. The directories come from fewer than a majority of the nodes, and these ' +
  'may not have received those writes. If you can still find the directory of another node, restore from that too.';

const PERHAPS_MISSING =
  'POSSIBLY MISSING: acknowledged writes. The copies come from fewer than a majority of the nodes, not counting nodes that had lost their data.';

/** Asks the user to confirm possible data loss by typing the new cluster's name. */
const confirmByName = async (cluster: string): Promise<boolean> => {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // Ctrl-C counts as a refusal.
    const typed = await terminal.question(`To create cluster "${cluster}" without the missing data, type its name: `).catch(() => '');
    return typed.trim() === cluster;
  } finally {
    terminal.close();
  }
};

/**
 * Implements `--restore`: creates the data of this node, the first of a new cluster, from a backup or from copies of an old cluster's data,
 * and reports what they contained.
 */
export const restore = async (config: KvConfig, self: NodeConfig, from: readonly string[]): Promise<void> => {
  if (config.storage === 'memory') throw new ConfigError(`${config.file}: storage: found "memory", which keeps nothing to restore into`);
  const { protocol, reads, changedReplay } = config;
  if (protocol === 'epaxos')
    throw new ConfigError(
      `${config.file}: protocol: found "epaxos", which cannot be restored from copies of data. --restore requires "multi-paxos" or "fast-paxos"`,
    );
  const target = dataDirectoryOf(config, self);
  const store = storeGroup({ protocol, reads, changedReplay });
  const logProgress = (progress: object): void => {
    if ('reading' in progress) console.log(`reading ${progress.reading}`);
    else if ('writing' in progress) console.log(`writing ${progress.writing} into ${target}`);
  };
  const source = from.every(isBackup) ? 'the backup' : 'the copies';
  const confirm = async ({ groups }: Restored): Promise<boolean> => {
    const found = groups.get(store.name);
    if (found === undefined || !process.stdin.isTTY) return true;
    const mayMiss = !found.isQuorum || found.missing > 0 || (found.onlyUntilBackup && !from.every(isBackup));
    if (!mayMiss) return true;
    for (const line of [...completenessText(found, source), ...guaranteeText(found, from)]) console.log(`  ${line}`);
    return confirmByName(config.cluster);
  };
  const options = { ...optionsOf(config, self.id), name: config.cluster, tell: logProgress, confirm };
  const restored = await restoreNode(options, from.map(openDataCopy), storageIn(config.storage, target), store).catch((error) => {
    throw restoreFailure(error, config, self);
  });
  const extract = restored.groups.get(store.name);
  const restoredFrom = from.every(isBackup) ? 'the backup' : `the copies of ${restored.nodes.join(', ')}`;
  console.log(`\nnode ${self.id} of the new cluster "${config.cluster}" has the data of cluster "${restored.cluster}":`);
  if (extract !== undefined)
    for (const line of [...completenessText(extract, restoredFrom), ...guaranteeText(extract, from)]) console.log(`  ${line}`);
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
