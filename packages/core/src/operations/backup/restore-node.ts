import type { ContainerModule } from 'inversify';
import { from, lastValueFrom } from 'rxjs';
import { NODE_OPTION_NAMES, type NodeOptions } from '../../api/node-options.js';
import { lastDirectoryRecord } from '../../cluster/directory/directory-record.js';
import { withStoredTopology } from '../../cluster/directory/initial-topology.js';
import { DIRECTORY, NODES } from '../../cluster/messages/directory.js';
import { ConfigurationError, StorageError } from '../../errors.js';
import { refuseOldRuntime } from '../../node-process.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';
import type { SalvageReport } from '../../storage/salvage-interfaces.js';
import type { Storage } from '../../storage/storage.js';
import { refuseUnknownOptions } from '../../text/typo-detector.js';
import { ContainerScope } from '../../wiring/container-scope.js';
import { STORAGE } from '../../wiring/injection-tokens.js';
import { loadParts } from '../../wiring/load-parts.js';
import type { Part } from '../../wiring/node-module.js';
import { parentAmong } from '../../wiring/parent-container.js';
import { resolve } from '../../wiring/resolve-dependencies.js';
import { runAsync } from '../../wiring/setup-steps.js';
import type { Topology } from '../../wiring/topology.js';
import { streamOf } from './backup-source.js';
import type { RecoveredGroup } from './group-recovery.js';
import { MemberHistory, refuseFounders } from './member-history.js';
import { recoverFromCopies, type SourceCluster } from './recover-from-copies.js';
import { refuseRunningCluster } from './refuse-running-cluster.js';
import { RestoreTarget } from './restore-target.js';

const DIRECTORY_ROLE = `${NODES}/${DIRECTORY}`;

const OPTION_NAMES = [...NODE_OPTION_NAMES, 'otherNodes', 'transport', 'onProgress', 'confirm', 'confirmOwnFiles', 'confirmFounders'];

/** Options of `restoreNode`. */
export interface RestoreOptions extends NodeOptions {
  /** The name of the new cluster. It must differ from the name of the cluster whose data is being restored. */
  readonly name: string;
  /**
   * The storages of further nodes to restore, by node name. They are needed if `self` does not vote and keep a replica in every group. Each
   * group goes to `self` if possible, and otherwise to the first of these nodes that is one of its initial members.
   */
  readonly otherNodes?: Readonly<Record<string, ContainerModule>>;
  /**
   * The node's transport. With it, the restore first asks the other nodes, and rejects with `StorageError` (`OTHER_CLUSTER`) if one of them
   * already runs a cluster of the new name. Otherwise that is found only at the node's first start.
   */
  readonly transport?: ContainerModule | undefined;
  /** Progress callback, called before each copy is read and before each group is written. */
  readonly onProgress?: (progress: { readonly reading: string } | { readonly writing: string }) => void;
  /**
   * Called with the recovered state's summary before anything is written, so that an operator can decide whether it is sufficient. If it
   * returns false, `restoreNode` rejects with `ConfigurationError` (`NOT_CONFIRMED`). `mayLackWrites` is true if data
   * directories are among the copies, and do not prove that every acknowledged write is restored. By default, that is refused.
   */
  readonly confirm?: (summary: RestoreResult, mayLackWrites: boolean) => boolean | Promise<boolean>;
  /**
   * Names groups whose state machines keep files at their own paths. It confirms that the restore may overwrite these files, and that they
   * are in place or the state is empty. Otherwise the restore rejects with `NOT_CONFIRMED` if `bytes()` is above 0, and one from data
   * directories with `STATE_LOST` if it is 0, whatever `confirm` returns.
   */
  readonly confirmOwnFiles?: readonly string[];
  /** True restores on the founders, if `cluster` lists them although the voters have changed. By default, that rejects with `NOT_CONFIRMED`. */
  readonly confirmFounders?: boolean;
  /** @internal True if the members that were added join the restored cluster by themselves. */
  readonly membersRejoin?: boolean;
  /** @internal Called with the reason if `transport` cannot start. */
  readonly onPeersNotAsked?: (reason: string) => void;
  /** @internal Called if the error that follows concerns a target instead of a copy, since both have the same codes. */
  readonly onTargetRefused?: () => void;
  /** @internal Called before the groups are assigned to nodes, so that `runNode` can check its variables. It may throw. */
  readonly checkMembers?: (members: {
    /** The argument of `initialMembers`, for each group that has one. */
    readonly initialMembers: ReadonlyMap<string, readonly string[]>;
    /** The last known addresses of the old cluster's members. Empty unless the copies record a membership change. */
    readonly addresses: ReadonlyMap<string, string>;
    /** The nodes to list, if `cluster` still has the founders although the voters have changed. */
    readonly corrected?: readonly string[] | undefined;
  }) => void;
}

/** A summary of the restored data. */
export interface RestoreResult extends SourceCluster {
  /** The recovery report of each group, by name. */
  readonly groups: ReadonlyMap<string, SalvageReport>;
}

/**
 * Disaster recovery: creates the data of the first node of a new cluster from copies of an old cluster's data. Pass copies of as many nodes
 * as you have, made at any time; they are only read. The other nodes start empty, and catch up from this one.
 *
 * Every group needs its data on one of its initial members. If no node is a member of all groups, add more nodes with `otherNodes`.
 *
 * Never start nodes on the copies themselves: two of them may both lack commands that the third has. With copies of a majority, every
 * command that was acknowledged before the first copy was made is restored; some later commands may be too.
 *
 * `parts` are the groups, and the parts that bind their services. Rejects with `ConfigurationError` or `StorageError`. A storage that is in
 * use or has data is refused before any state machine changes. After a failure or an interruption, call it again on the same storage.
 *
 *     await restoreNode({ self: 'a', name: 'shop-2', cluster }, copies, fileStorage({ directory: './data/a' }), counters);
 */
export const restoreNode = async (
  options: RestoreOptions,
  copies: readonly DataCopy[],
  storagePart: ContainerModule,
  ...parts: readonly Part[]
): Promise<RestoreResult> => {
  refuseOldRuntime();
  const { onPeersNotAsked, onTargetRefused, checkMembers, membersRejoin, namesByAddress, ...publicOptions } = options;
  refuseUnknownOptions('restoreNode', publicOptions, OPTION_NAMES);
  try {
    return await attemptRestore(options, copies, storagePart, parts);
  } catch (error) {
    if (!(error instanceof ConfigurationError) || error.code !== 'CHANGED_ACCEPTORS') throw error;
    // The first copy may predate all membership changes, and so lack the initial topology. Searching the others in advance would read them
    // twice in every cluster that has never changed.
    const stored = await topologyInLaterCopy(copies).catch(() => undefined);
    if (stored === undefined) throw error;
    return attemptRestore(options, copies, storagePart, parts, stored);
  }
};

/** A node's stored peer directory, which has the cluster's initial topology once the membership has changed. */
type StoredDirectory = Pick<PersistedData, 'roles'>;

/** Returns the first stored directory with the initial topology, unless the first copy of a node has it. */
const topologyInLaterCopy = async (copies: readonly DataCopy[]): Promise<StoredDirectory | undefined> => {
  for (const [index, copy] of copies.filter((each) => streamOf(each) === undefined).entries()) {
    const directory = (await lastValueFrom(from(copy.read()))).roles.get(DIRECTORY_ROLE);
    if (directory === undefined || lastDirectoryRecord(directory)?.founders === undefined) continue;
    return index === 0 ? undefined : { roles: new Map([[DIRECTORY_ROLE, directory]]) };
  }
  return undefined;
};

/** Takes the initial topology from `stored`, or else from the first copy, or else from `options.cluster`. */
const attemptRestore = async (
  options: RestoreOptions,
  copies: readonly DataCopy[],
  storagePart: ContainerModule,
  parts: readonly Part[],
  stored?: StoredDirectory,
): Promise<RestoreResult> => {
  const scope = new ContainerScope(parentAmong(parts));
  const targets: RestoreTarget[] = [];
  try {
    const summary = await restore(scope, targets, options, copies, storagePart, parts, stored);
    await Promise.all(targets.map((target) => target.close()));
    await scope.close();
    return summary;
  } catch (error) {
    await Promise.allSettled(targets.map((target) => target.close()));
    await scope.abort();
    throw error;
  } finally {
    for (const { staging } of targets.toReversed()) staging.remove();
  }
};

/** Adds the nodes that it writes to `targets`, with `self` first. */
const restore = async (
  scope: ContainerScope,
  targets: RestoreTarget[],
  options: RestoreOptions,
  copies: readonly DataCopy[],
  storagePart: ContainerModule,
  parts: readonly Part[],
  stored: StoredDirectory | undefined,
): Promise<RestoreResult> => {
  const { self, name, cluster, otherNodes = {}, onProgress = () => {}, confirm = confirmIfComplete, checkMembers } = options;
  checkOtherNodes(Object.keys(otherNodes), self, cluster);
  const identity = { self, cluster: name, topology: cluster };
  const refuseTarget = (error: unknown): never => {
    options.onTargetRefused?.();
    throw error;
  };
  let addresses = new Map<string, string>();
  const identityOf = (first: PersistedData, label: string) => {
    if (first.cluster === name) throw sameNameError(name, label);
    addresses = memberAddressesIn(stored ?? first);
    return withStoredTopology(identity, stored ?? first);
  };
  const checkTargets = async (mayAssign: boolean): Promise<void> => {
    for (const target of targets) await target.check(targets[0]?.isRetry === true, mayAssign).catch(refuseTarget);
  };
  const history = new MemberHistory(cluster);
  const { groups, ...origin } = await recoverFromCopies(scope, copies, parts, {
    purpose: 'restore',
    confirmOwnFiles: options.confirmOwnFiles,
    onCopy: (copy) => history.add(copy),
    identityOf,
    stateDirectories: async () => {
      for (const [node, part] of [[self, storagePart] as const, ...Object.entries(otherNodes)])
        targets.push(new RestoreTarget(node, name, await storageOf(new ContainerScope(scope), part)));
      await checkTargets(false);
      const obstacle = options.transport && (await refuseRunningCluster(options, options.transport).catch(refuseTarget));
      if (obstacle !== undefined) options.onPeersNotAsked?.(obstacle);
      return (members) => targetAmong(targets, nodesWithRole(cluster, members, 'learner'))?.staging.create();
    },
    cipherOf: () => targets[0]?.cipher,
    beforeOwnFilesChange: () => checkTargets(true),
    onReading: (reading) => onProgress({ reading }),
  });
  const corrected = history.correctedMembers([...groups.values()]);
  for (const { node, at } of corrected ?? []) if (at !== undefined) addresses.getOrInsert(node, at);
  checkMembers?.({
    initialMembers: new Map([...groups].flatMap(([group, { initialMembers }]) => (initialMembers ? [[group, initialMembers]] : []))),
    addresses,
    corrected: corrected?.map(({ node }) => node),
  });
  if (corrected !== undefined && !options.confirmFounders) refuseFounders(self, cluster, corrected, options.membersRejoin === true);
  for (const [group, recovered] of groups) refuseLostGroup(group, recovered);
  for (const [group, recovered] of groups) assignGroup(group, recovered, targets, cluster);
  const summary: RestoreResult = { ...origin, groups: new Map([...groups].map(([group, recovered]) => [group, reportOf(recovered)])) };
  const mayLackWrites = copies.some((copy) => streamOf(copy) === undefined) && [...summary.groups.values()].some(isIncomplete);
  if (!(await confirm(summary, mayLackWrites)))
    throw new ConfigurationError('NOT_CONFIRMED', 'the restore was not confirmed. Nothing was written');
  const restoredGroups = [...groups].flatMap(([group, { hasData }]) => (hasData ? [group] : []));
  await write(targets, restoredGroups, (writing) => onProgress({ writing }));
  return summary;
};

const isIncomplete = ({ isQuorum, missing, onlyUntilBackup, outdatedCopies }: SalvageReport): boolean =>
  !isQuorum || missing > 0 || onlyUntilBackup === true || outdatedCopies !== undefined;

const confirmIfComplete = (_: RestoreResult, mayLackWrites: boolean): true => {
  if (!mayLackWrites) return true;
  throw new ConfigurationError(
    'NOT_CONFIRMED',
    'the copies may lack acknowledged writes. Add the directories of other nodes. Only if none is left, accept the loss with the option "confirm", which gets the report. Nothing was written',
  );
};

const memberAddressesIn = ({ roles }: StoredDirectory): Map<string, string> => {
  const { places = [], groups = [] } = lastDirectoryRecord(roles.get(DIRECTORY_ROLE)) ?? {};
  const members = new Set(groups.flatMap(({ membership }) => membership.newest.members.map(({ node }) => node)));
  return new Map(places.filter(({ node }) => members.has(node)).map(({ node, at }) => [node, at]));
};

const checkOtherNodes = (nodes: readonly string[], self: string, cluster: Topology): void => {
  const allowed = cluster.nodes.filter((node) => node !== self);
  const wrong = nodes.find((node) => !allowed.includes(node));
  if (wrong === undefined) return;
  throw new ConfigurationError(
    'BAD_OPTION',
    `restoreNode: "otherNodes" has the key ${JSON.stringify(wrong)}. Its keys must be nodes of the cluster other than ${self}: ${allowed.join(', ')}`,
  );
};

const storageOf = async (scope: ContainerScope, storagePart: ContainerModule): Promise<Storage> => {
  await runAsync(loadParts(scope, 'the storage', [storagePart]));
  return runAsync(resolve(scope.container, STORAGE));
};

/** Throws `StorageError` (`NO_DATA`) if the group would start from its initial state, although the old cluster may have had data in it. */
const refuseLostGroup = (group: string, { salvaged: { next, missing }, isCovered }: RecoveredGroup): void => {
  if (next > 0 || (isCovered && missing === 0)) return;
  throw new StorageError(
    'NO_DATA',
    `no copy has the state of group ${group}, so it would start empty. Add a backup that includes it, or the directory of a node that had a replica of it. To start it empty, leave the group out of this call. Nothing was written`,
  );
};

/** Returns the nodes that start with `role` in a group, given the argument of its `initialMembers`. */
const nodesWithRole = (cluster: Topology, members: readonly string[] | undefined, role: string): readonly string[] =>
  cluster.playing(role).filter((node) => members?.includes(node) ?? true);

const targetAmong = (targets: readonly RestoreTarget[], nodes: readonly string[]): RestoreTarget | undefined =>
  targets.find(({ node }) => nodes.includes(node));

/**
 * Gives each checkpoint of a group to a node that starts with its role. The group's first start waits for all of its acceptors and for no
 * other node, so data on a non-member would be ignored. Throws `ConfigurationError` (`MISSING_ROLE`).
 */
const assignGroup = (group: string, recovered: RecoveredGroup, targets: readonly RestoreTarget[], cluster: Topology): void => {
  const { salvaged, machine, initialMembers } = recovered;
  const targetOf = (role: string): RestoreTarget => {
    const nodes = nodesWithRole(cluster, initialMembers, role);
    const target = targetAmong(targets, nodes);
    if (target !== undefined) return target;
    throw missingRoleError(group, role, nodes, targets);
  };
  const replicaTarget = targetOf('learner');
  const onDisk = machine?.onDisk;
  if (replicaTarget.staging.has(group) && onDisk?.isRelocatable?.()) replicaTarget.files.set(group, onDisk);
  for (const [role, state] of salvaged.beginnings(replicaTarget.files.has(group)))
    targetOf(role).checkpoints.set(`${group}/${role}`, state);
};

const write = async (targets: readonly RestoreTarget[], groups: readonly string[], onWriting: (role: string) => void): Promise<void> => {
  const generations: [string, string][] = [];
  for (const target of targets) generations.push([target.node, await target.open(targets[0]?.isRetry === true)]);
  for (const target of targets) await target.markInProgress();
  for (const target of targets) await target.write(onWriting);
  // Complete the first node last, so that its mark shows whether the whole restore has completed.
  for (const target of targets.toReversed()) await target.markDone({ groups, generations });
};

const missingRoleError = (group: string, role: string, nodes: readonly string[], targets: readonly RestoreTarget[]): ConfigurationError => {
  const restored = targets.map(({ node }) => node).join(', ');
  const problem = `${targets.length === 1 ? `node ${restored} does not have` : `none of the nodes ${restored} has`} the role ${role} in group ${group}, so the group would start without its data`;
  const advice =
    nodes.length === 0
      ? 'No node of the cluster has it: correct "cluster", or the initial members of the group'
      : `Restore a node that has this role (${nodes.join(', ')}), either as "self" or in addition with the option "otherNodes" of restoreNode`;
  return new ConfigurationError('MISSING_ROLE', `${problem}. ${advice}. Nothing was written`);
};

const sameNameError = (name: string, label: string): ConfigurationError =>
  new ConfigurationError(
    'SAME_CLUSTER',
    `${label} holds data of cluster "${name}", which is also the name of the new cluster. To keep nodes with old data from connecting to it, give the new one another name`,
  );

const reportOf = ({ salvaged, possiblyNewerFiles }: RecoveredGroup): SalvageReport => {
  const { next, time, unproven, unconfirmedFastVotes, missing, leftOut, isQuorum, onlyUntilBackup = false, outdatedCopies } = salvaged;
  return {
    next,
    time,
    unproven,
    ...(unconfirmedFastVotes !== undefined && { unconfirmedFastVotes }),
    missing,
    leftOut,
    isQuorum,
    onlyUntilBackup,
    ...(outdatedCopies && { outdatedCopies }),
    ...(possiblyNewerFiles.length > 0 && { possiblyNewerFiles }),
  };
};
