import type { ContainerModule } from 'inversify';
import { from, lastValueFrom } from 'rxjs';
import type { RecoveredRole } from '../../actor/actor.js';
import { type BootstrapSet, formatClusterId, isSameCluster } from '../../cluster/identity/founding-nodes.js';
import { refuseHalfRestored } from '../../cluster/identity/restore-mark.js';
import { storedBootstrapSet } from '../../cluster/identity/stored-identity.js';
import { NODES } from '../../cluster/messages/directory.js';
import { groupsOf } from '../../deployment/load-deployment.js';
import { refuseEncrypted } from '../../deployment/refuse-encrypted-data.js';
import type { BackupCipher } from '../../encoding/backup-encryption.js';
import { ConfigurationError, StorageError } from '../../errors.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';
import type { Purpose } from '../../storage/salvage-interfaces.js';
import { ACTORS } from '../../wiring/actor-definition.js';
import type { ContainerScope } from '../../wiring/container-scope.js';
import { INITIAL_MEMBERS } from '../../wiring/initial-members.js';
import { LIMITS, NODE_IDENTITY, type NodeIdentity, STORAGE } from '../../wiring/injection-tokens.js';
import { loadParts } from '../../wiring/load-parts.js';
import type { WiredGroup } from '../../wiring/resolved-group.js';
import { retiredGroupsIn } from '../../wiring/retired-groups.js';
import { runAsync } from '../../wiring/setup-steps.js';
import { streamOf } from './backup-source.js';
import { GroupRecovery, hasOwnPath, type RecoveredGroup, type RecoveryContext } from './group-recovery.js';
import { storageWithDirectory } from './staging-directory.js';

/** The data of one node or backup, with its name in messages. */
interface LabelledCopy {
  readonly label: string;
  readonly data: PersistedData;
}

/** The cluster and nodes whose data was read. */
export interface SourceCluster {
  readonly cluster: string;
  /** The cluster id, as in `NodeStatus.identity`; absent if the data predates cluster ids. */
  readonly identity?: string;
  /** The name of the node that each data copy came from, in the order of the copies. */
  readonly nodes: readonly string[];
}

/** The groups recovered from data copies, and their origin. */
export interface RecoveredGroups extends SourceCluster {
  /** The recovered groups by name, in the order in which they were given. */
  readonly groups: ReadonlyMap<string, RecoveredGroup>;
}

export interface Recovery {
  readonly purpose: Purpose;
  /** See `RestoreOptions`. */
  readonly confirmOwnFiles?: readonly string[] | undefined;
  /** Returns the identity to resolve the groups for. It is called with the first copy's data, preferring a node's data to a backup. */
  identityOf(first: PersistedData, label: string): NodeIdentity;
  /** Called once the parts are loaded. Returns the directories for the state machines' files, which are temporary by default. */
  stateDirectories?(): Promise<RecoveryContext['stateDirectoryOf']>;
  /** Called before any state is loaded, if a state machine keeps files at its own path. */
  beforeOwnFilesChange?(): Promise<void>;
  /** Returns the cipher for an encrypted backup. It is called after `stateDirectories`. */
  readonly cipherOf?: () => BackupCipher | undefined;
  /** Called with each copy that has been read. */
  onCopy?(data: PersistedData): void;
  onReading?(label: string): void;
}

/**
 * Recovers groups from data copies: reads the copies one at a time and merges the data of each group. Throws `StorageError` or
 * `ConfigurationError`.
 */
export const recoverFromCopies = async (
  scope: ContainerScope,
  copies: readonly DataCopy[],
  groups: readonly ContainerModule[],
  recovery: Recovery,
): Promise<RecoveredGroups> => {
  let recoveries: ReadonlyMap<string, GroupRecovery> | undefined;
  let first: LabelledCopy | undefined;
  const nodes: string[] = [];
  let firstIdentified: { readonly founding: BootstrapSet; readonly label: string } | undefined;
  const waiting: LabelledCopy[] = [];
  /** The groups that a backup names but leaves out, each with the label of that backup. */
  const omitted = new Map<string, string>();
  const checkCluster = ({ label, data }: LabelledCopy): void => {
    first ??= { label, data: { ...data, roles: new Map() } };
    if (data.cluster !== first.data.cluster)
      throw new StorageError(
        'FOREIGN_STORAGE',
        `${first.label} holds data of cluster "${first.data.cluster}", and ${label} of cluster "${data.cluster}". Use copies from a single cluster`,
      );
  };
  const openRecoveries = async ({ label, data }: LabelledCopy): Promise<ReadonlyMap<string, GroupRecovery>> =>
    (recoveries ??= await recoveriesOf(scope, recovery.identityOf(data, label), groups, recovery));
  // Read the backups last. They stream into the state machines, and creating those needs the cluster's initial topology, which only a
  // node's data may record.
  const ordered = [...copies.entries()].sort(([, a], [, b]) => Number(streamOf(a) !== undefined) - Number(streamOf(b) !== undefined));
  for (const [nth, [index, copy]] of ordered.entries()) {
    const { label } = copy;
    recovery.onReading?.(label);
    const streamed = streamOf(copy)?.(async (origin) => {
      checkCluster({ label, data: origin });
      const opened = await openRecoveries({ label, data: origin });
      // Discard the chunks of a group that was not given, which `addTo` then reports.
      return (group, role) => (opened.has(group) ? opened.get(group)?.backupChunkSink(origin.node, role) : () => {});
    }, recovery.cipherOf);
    const data = await (streamed ?? lastValueFrom(from(copy.read())));
    refuseEncrypted(data.node, data);
    refuseHalfRestored(data.node, data);
    checkCluster({ label, data });
    const founding = storedBootstrapSet(data);
    if (firstIdentified !== undefined && founding !== undefined && !isSameCluster(firstIdentified.founding, founding))
      throw differentClustersError(data.cluster, firstIdentified.label, label);
    if (founding !== undefined) firstIdentified ??= { founding, label };
    recovery.onCopy?.(data);
    nodes[index] = data.node;
    waiting.push({ label, data });
    for (const group of data.omittedGroups ?? []) omitted.set(group, label);
    // For the same reason, hold back a backup that the caller has wrapped in another copy.
    if (recoveries === undefined && data.isBackup && nth < copies.length - 1) continue;
    const opened = await openRecoveries({ label, data });
    for (const each of waiting.splice(0)) addTo(opened, each, retiredGroupsIn(scope.container));
  }
  if (recoveries === undefined || first === undefined) throw new ConfigurationError('MISSING_PART', 'no backup or data copy was given');
  const { cluster } = first.data;
  const identity = firstIdentified && formatClusterId(firstIdentified.founding);
  const recovered = new Map<string, RecoveredGroup>();
  // A copy that the records of one group prove to be outdated is outdated in all groups.
  const outdated = new Set([...recoveries.values()].flatMap((each) => each.outdatedCopies));
  for (const [group, each] of recoveries) recovered.set(group, await each.finish(outdated));
  if (recovery.purpose === 'restore') refuseOmittedGroups(omitted, recovered, retiredGroupsIn(scope.container));
  return { cluster, ...(identity !== undefined && { identity }), nodes, groups: recovered };
};

const differentClustersError = (cluster: string, one: string, another: string): StorageError =>
  new StorageError(
    'FOREIGN_STORAGE',
    `${one} and ${another} hold data of different clusters, though both are named "${cluster}". Use copies from a single cluster`,
  );

/** Throws `StorageError` (`NO_DATA`) if no copy has a group that was live at the time of a backup, unless it has been retired since. */
const refuseOmittedGroups = (
  omitted: ReadonlyMap<string, string>,
  recovered: ReadonlyMap<string, RecoveredGroup>,
  retired: readonly string[],
): void => {
  for (const [group, label] of omitted)
    if (!(recovered.get(group)?.hasData ?? retired.includes(group)))
      throw new StorageError(
        'NO_DATA',
        `no copy has the state of group ${group}, which ${label} names but leaves out. Add a backup that includes it, or the directory of a node that had a replica of it. To do without its data, restore with a program that lacks it, and add it to SYNOD_RETIRED_GROUPS. Nothing was written`,
      );
};

const addTo = (recoveries: ReadonlyMap<string, GroupRecovery>, { label, data }: LabelledCopy, retired: readonly string[]): void => {
  const roles = byGroup(data);
  for (const group of roles.keys())
    if (!recoveries.has(group) && !retired.includes(group))
      throw new ConfigurationError(
        'UNKNOWN_GROUP',
        `${label} holds group ${JSON.stringify(group)} too, which was not given; the given groups are ${[...recoveries.keys()].join(', ')}. Use a program that has it. If you no longer need its data, add it to SYNOD_RETIRED_GROUPS`,
      );
  const source = { label, node: data.node };
  for (const [group, each] of recoveries) each.add(source, data, roles.get(group));
};

const recoveriesOf = async (
  scope: ContainerScope,
  identity: NodeIdentity,
  parts: readonly ContainerModule[],
  { purpose, confirmOwnFiles = [], stateDirectories, beforeOwnFilesChange }: Recovery,
): Promise<ReadonlyMap<string, GroupRecovery>> => {
  const { container } = scope;
  container.bind(NODE_IDENTITY).toConstantValue(identity);
  // Recovery from copies sends no network frames, so their size needs no limit.
  container.bind(LIMITS).toConstantValue({ maxFrameBytes: Number.POSITIVE_INFINITY });
  await runAsync(loadParts(scope, 'the groups', parts));
  const stateDirectoryOf = (await stateDirectories?.()) ?? (() => undefined);
  // Shadow any storage in the parent container, so that the recovered state machines do not get the directory of the node that owns that
  // storage.
  if (!container.isCurrentBound(STORAGE))
    container
      .bind(STORAGE)
      .toDynamicValue((group) => {
        const initialMembers = group.get(INITIAL_MEMBERS, { optional: true });
        return storageWithDirectory(() => stateDirectoryOf(initialMembers));
      })
      .inTransientScope();
  const groups = await runAsync(groupsOf(scope, identity));
  if (purpose === 'read') refuseOwnFiles(groups);
  checkConfirmedGroups(confirmOwnFiles, groups);
  if (groups.some(hasOwnPath)) await beforeOwnFilesChange?.();
  refuseUnconfirmedOverwrite(groups.filter(({ group }) => !confirmOwnFiles.includes(group.name)));
  const context = { scope, identity, purpose, confirmOwnFiles, stateDirectoryOf };
  return new Map(groups.map((wired) => [wired.group.name, new GroupRecovery(context, wired)]));
};

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if an on-disk state machine chooses its own path and already has data there. Reading a
 * data copy would overwrite these files, which may belong to a live node.
 */
const refuseOwnFiles = (groups: readonly WiredGroup[]): void => {
  const refused = closeGroupsWithOwnFiles(groups);
  if (refused.length === 0) return;
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    `the state machine of group ${refused.join(', ')} has onDisk and chooses its own path, so reading a copy would overwrite the files of a node. For this call, take the location from the factory: stateMachine(({ directory }) => new MyMachine(directory)). Nothing was written`,
  );
};

/** Throws `ConfigurationError` (`NOT_CONFIRMED`). The report that `confirm` gets comes too late, because computing it changes the files. */
const refuseUnconfirmedOverwrite = (groups: readonly WiredGroup[]): void => {
  const refused = closeGroupsWithOwnFiles(groups);
  if (refused.length === 0) return;
  throw new ConfigurationError(
    'NOT_CONFIRMED',
    `the state machine of group ${refused.join(', ')} has files at its own path, which the restore overwrites, even if it then fails or is declined. Copy them aside, and confirm that with SYNOD_RESTORE_OWN_FILES=${refused.join()}, or in restoreNode with confirmOwnFiles: ['${refused.join("', '")}']. Nothing was written`,
  );
};

/** Closes the state machines that have data at a path of their own, and returns the names of their groups. */
const closeGroupsWithOwnFiles = (groups: readonly WiredGroup[]): string[] => {
  const found = groups.filter((wired) => hasOwnPath(wired) && (wired.machine?.onDisk?.bytes() ?? 0) > 0);
  for (const { machine } of found) machine?.onDisk?.close();
  return found.map(({ group }) => group.name);
};

/**
 * Splits a node's stored data by group, using the key format `group/role`. Data under other keys is dropped: it belongs to no group, and
 * includes the old nodes' addresses, which are of no use to new ones.
 */
const byGroup = ({ roles }: PersistedData): ReadonlyMap<string, ReadonlyMap<string, RecoveredRole>> => {
  const groups = new Map<string, Map<string, RecoveredRole>>();
  for (const [key, recovered] of roles) {
    const [group = '', role] = key.split('/');
    if (role === undefined || group === NODES || group === ACTORS) continue;
    groups.getOrInsertComputed(group, () => new Map()).set(role, recovered);
  }
  return groups;
};

const checkConfirmedGroups = (confirmed: readonly string[], groups: readonly WiredGroup[]): void => {
  const allowed = groups.filter(hasOwnPath).map(({ group }) => group.name);
  if (Array.isArray(confirmed) && confirmed.every((name) => allowed.includes(name))) return;
  throw new ConfigurationError(
    'BAD_OPTION',
    `"confirmOwnFiles" (SYNOD_RESTORE_OWN_FILES) is ${JSON.stringify(confirmed)}. It must be a list of groups whose state machines keep files at their own paths: ${allowed.join(', ') || 'the program has none'}`,
  );
};
