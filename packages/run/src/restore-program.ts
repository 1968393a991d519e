import { createReadStream } from 'node:fs';
import { backupCopy, type Part, StorageError } from '@synod/core';
import { type DataCopy, STORAGE } from '@synod/core/storage';
import { TRANSPORT } from '@synod/core/transport';
import { fileCopy } from '@synod/storage-file';
import { Container, ContainerModule, type ServiceIdentifier } from 'inversify';
import { defaultStorage, defaultTransport, environmentPart } from './default-parts.js';
import type { Deployment } from './node-settings.js';
import { restoreData, restoreIfRequested } from './restore.js';
import { canHoldRestore, type PeersProblem, peersProblemOf, type RestoredMembers } from './restore-peers.js';
import { isBackup, isLevelDirectory } from './restore-sources.js';
import { ConfigError } from './settings/config-error.js';
import { type Environment, nonEmpty } from './settings/variables.js';
import { TlsVariables } from './tls-variables.js';

/** Implements SYNOD_RESTORE for a program with these parts. Returns false if the variable is not set. */
export const restoreProgramIfRequested = (deployment: Deployment, env: Environment, parts: readonly Part[]): Promise<boolean> => {
  const { settings, topology, placement } = deployment;
  // A node that was added never passes the check of SYNOD_PEERS, but gets a value with which it can restore its own disk.
  const initialNodes = placement.isJoining ? [settings.self] : topology.nodes.filter((node) => canHoldRestore(deployment, node));
  const restore = (...from: string[]) => restoreProgram(deployment, env, parts, from);
  return restoreIfRequested(nonEmpty(env.SYNOD_RESTORE), { ...settings, initialNodes }, restore, env);
};

/** Restores into the storage that the program would start with. */
const restoreProgram = async (deployment: Deployment, env: Environment, parts: readonly Part[], from: readonly string[]): Promise<void> => {
  const { self, cluster: name, directory } = deployment.settings;
  const storage = await partThatBinds(STORAGE, parts);
  const bareTransport = (await partThatBinds(TRANSPORT, parts)) ?? defaultTransport(deployment, env, new TlsVariables(env, self));
  const transport = new ContainerModule(async (options) => {
    for (const part of [environmentPart(env), bareTransport]) await part.load(options);
  });
  const { seeds } = deployment.contacts;
  const hasOnlyBackups = from.every(isBackup);
  let mayConcernCopy = true;
  let problem: PeersProblem | undefined;
  const checkMembers = (members: RestoredMembers): void => {
    mayConcernCopy = false;
    problem = peersProblemOf(deployment, members);
    if (problem === undefined) return;
    // Jobs restore backups with a shorter SYNOD_PEERS, and let the other initial members join.
    if (!(problem.isRestorable && hasOnlyBackups)) throw new ConfigError(...problem.lines, 'Nothing was written');
    console.warn(`warning: ${problem.lines.join('\n')}`);
  };
  await restoreData({
    options: {
      self,
      name,
      cluster: deployment.topology,
      seeds,
      transport,
      checkMembers,
      onTargetRefused: () => void (mayConcernCopy = false),
    },
    from,
    open: openCopy,
    storage: storage ?? defaultStorage(directory),
    target: storage === undefined ? directory : 'the storage',
    parts: [environmentPart(env), ...parts.filter((part) => part !== storage)],
    env,
  }).catch((error) => {
    throw error instanceof StorageError && mayConcernCopy && !hasOnlyBackups ? unreadableCopyError(error) : error;
  });
  if (problem !== undefined) console.log('\nCorrect SYNOD_PEERS as the warning above shows: a group waits for all of its initial members.');
  console.log('\nNow start all nodes without SYNOD_RESTORE. The data of the other nodes must be empty: they catch up from this one.');
  console.log(`Restart the clients with SYNOD_CLUSTER=${name}.`);
  console.log(`Keep the ${hasOnlyBackups ? 'backup' : 'copies'} until "synod status" shows that no node is behind.`);
};

const FROM_CODE = 'SYNOD_RESTORE reads only unencrypted directories of the file storage. Call restoreNode (docs/backup.md) with';

const openCopy = (path: string): DataCopy => {
  if (isBackup(path)) return backupCopy(path, () => createReadStream(path));
  if (isLevelDirectory(path)) throw new ConfigError(`SYNOD_RESTORE: ${path} was written by LevelDB. ${FROM_CODE} levelCopy({ directory })`);
  return fileCopy({ directory: path });
};

const unreadableCopyError = ({ code, message }: StorageError): ConfigError =>
  new ConfigError(
    code === 'ENCRYPTED'
      ? `SYNOD_RESTORE: ENCRYPTED: a directory is encrypted. ${FROM_CODE} decryptedCopy(fileCopy({ directory }), keys)`
      : `SYNOD_RESTORE: ${code}: ${message}`,
  );

const partThatBinds = async (token: ServiceIdentifier, parts: readonly Part[]): Promise<Part | undefined> =>
  parts[(await Promise.all(parts.map((part) => binds(part, token)))).indexOf(true)];

const binds = async (part: Part, token: ServiceIdentifier): Promise<boolean> => {
  const container = new Container();
  try {
    await container.loadAsync(part);
  } catch {
    // The part needs other parts, or is invalid. The restore loads it again, and reports that.
  }
  return container.isBound(token);
};
