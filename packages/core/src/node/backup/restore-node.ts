import type { ContainerModule } from 'inversify';
import { from, lastValueFrom, type ObservableInput } from 'rxjs';
import { randomHex, systemRandom } from '../../actor/random.js';
import { ConfigurationError, StorageError } from '../../errors.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';
import type { Recovered, Storage } from '../../storage/storage.js';
import { ContainerScope } from '../../wiring/container-scope.js';
import { STORAGE } from '../../wiring/injection-tokens.js';
import { loadParts } from '../../wiring/load-parts.js';
import type { Part } from '../../wiring/node-module.js';
import { parentAmong } from '../../wiring/parent-container.js';
import type { Salvaged, SalvageReport } from '../../wiring/salvage-interfaces.js';
import { runAsync } from '../../wiring/setup-steps.js';
import type { NodeOptions } from '../create-node.js';
import { withStoredTopology } from '../directory/initial-topology.js';
import { resolve } from '../startup/resolve-dependencies.js';
import { recoverFromCopies, type SourceCluster } from './recover-from-copies.js';
import { DONE, IN_PROGRESS, isHalfRestored, RESTORE_ROLE } from './restore-mark.js';
import { StagingDirectory } from './staging-directory.js';

/** Options of `restoreNode`. */
export interface RestoreOptions extends NodeOptions {
  /** The name of the new cluster. It must differ from the name of the cluster whose data is being restored. */
  readonly name: string;
  /** Progress callback, called before each copy is read and before each group is written. */
  readonly onProgress?: (progress: { readonly reading: string } | { readonly writing: string }) => void;
  /** @deprecated Use `onProgress`. */
  readonly tell?: (progress: { readonly reading: string } | { readonly writing: string }) => void;
  /**
   * Called with the recovered state's summary before anything is written, so that an operator can decide whether it is sufficient. If it
   * returns false, `restoreNode` rejects with `ConfigurationError` (`NOT_CONFIRMED`).
   */
  readonly confirm?: (summary: Restored) => boolean | Promise<boolean>;
}

/** A summary of the restored data. */
export interface Restored extends SourceCluster {
  /** The recovery report of each group, by name. */
  readonly groups: ReadonlyMap<string, SalvageReport>;
}

/**
 * Disaster recovery: creates the data of the first node of a new cluster from copies of an old cluster's data. Pass copies of as many nodes
 * as you have, made at any time; they are only read. The other nodes start empty, and catch up from this one.
 *
 * Never start nodes on the copies themselves: two of them may both lack commands that the third has. With copies of a majority, every
 * command that was acknowledged before the first copy was made is restored; some later commands may be too.
 *
 * `parts` are the groups, and the parts that bind their services. Rejects with `ConfigurationError` or `StorageError`. After a failure or
 * an interruption, call it again on the same storage.
 *
 *     await restoreNode({ self: 'a', name: 'shop-2', cluster }, copies, fileStorage({ directory: './data/a' }), counters);
 */
export const restoreNode = async (
  options: RestoreOptions,
  copies: readonly DataCopy[],
  storagePart: ContainerModule,
  ...parts: readonly Part[]
): Promise<Restored> => {
  const scope = new ContainerScope(parentAmong(parts));
  const staging = new StagingDirectory();
  try {
    const summary = await restore(scope, staging, options, copies, storagePart, parts);
    await scope.close();
    return summary;
  } catch (error) {
    await scope.abort();
    throw error;
  } finally {
    staging.remove();
  }
};

const restore = async (
  scope: ContainerScope,
  staging: StagingDirectory,
  { self, name, cluster, tell = () => {}, onProgress = tell, confirm = () => true }: RestoreOptions,
  copies: readonly DataCopy[],
  storagePart: ContainerModule,
  groups: readonly Part[],
): Promise<Restored> => {
  const identity = { self, cluster: name, topology: cluster };
  const identityOf = (first: PersistedData, label: string) => {
    if (first.cluster === name) throw sameNameError(name, label);
    return withStoredTopology(identity, first);
  };
  let target: Promise<Storage> | undefined;
  const resolveTarget = (): Promise<Storage> => (target ??= storageOf(new ContainerScope(scope), storagePart));
  const recovered = await recoverFromCopies(scope, copies, groups, {
    purpose: 'restore',
    identityOf,
    storage: async () => staging.stagingStorage((await resolveTarget()).stateDirectory),
    onReading: (reading) => onProgress({ reading }),
  });
  const { groups: _, machines, ...origin } = recovered;
  const staged = new Map(
    [...machines].flatMap(([group, { onDisk }]) => (staging.has(group) && onDisk?.isRelocatable?.() ? [[group, onDisk] as const] : [])),
  );
  const checkpoints = checkpointsOf(recovered.groups, staged, (role) => cluster.plays(self, role), self);
  const summary: Restored = {
    ...origin,
    groups: new Map([...recovered.groups].map(([group, salvaged]) => [group, extractOf(salvaged)])),
  };
  if (!(await confirm(summary))) throw new ConfigurationError('NOT_CONFIRMED', 'the restore was not confirmed. Nothing was written');
  const moveFiles = async (isRetry: boolean): Promise<void> => {
    for (const [group, state] of staged) {
      await awaitLast(state.sync?.() ?? []);
      state.close();
      staging.moveIntoPlace(group, isRetry);
    }
  };
  await write(await resolveTarget(), { node: self, cluster: name }, checkpoints, moveFiles, (writing) => onProgress({ writing }));
  return summary;
};

const storageOf = async (scope: ContainerScope, storagePart: ContainerModule): Promise<Storage> => {
  await runAsync(loadParts(scope, 'the storage', [storagePart]));
  return runAsync(resolve(scope.container, STORAGE));
};

type Checkpoints = ReadonlyMap<string, Iterable<Uint8Array>>;

const checkpointsOf = (
  groups: ReadonlyMap<string, Salvaged>,
  staged: ReadonlyMap<string, unknown>,
  hasRole: (role: string) => boolean,
  self: string,
): Checkpoints => {
  const checkpoints = new Map<string, Iterable<Uint8Array>>();
  for (const [group, salvaged] of groups)
    for (const [role, state] of salvaged.beginnings(staged.has(group))) {
      if (!hasRole(role))
        throw new ConfigurationError(
          'MISSING_ROLE',
          `node ${self} does not have the role ${role}, for which group ${group} has data. Restore a node that has this role`,
        );
      checkpoints.set(`${group}/${role}`, state);
    }
  return checkpoints;
};

const write = async (
  storage: Storage,
  { node, cluster }: { readonly node: string; readonly cluster: string },
  checkpoints: Checkpoints,
  moveFiles: (isRetry: boolean) => Promise<void>,
  onWriting: (role: string) => void,
): Promise<void> => {
  try {
    const recovered = await awaitLast(storage.open({ node, cluster, newGeneration: randomHex(systemRandom(), 16) }));
    if (recovered === undefined) throw new StorageError('STORAGE_FAILED', 'the storage opened without returning its recovered data');
    refuseOtherData(recovered, node, checkpoints);
    // Write the marker first, so that no node starts on this data until the restore is marked as complete.
    await awaitLast(storage.append([{ role: RESTORE_ROLE, bytes: IN_PROGRESS }]));
    await moveFiles(isHalfRestored(recovered));
    for (const [role, state] of checkpoints) {
      onWriting(role);
      await awaitLast(storage.checkpoint(role, 0, state));
    }
    await awaitLast(storage.checkpoint(RESTORE_ROLE, recovered.position + 1, [DONE]));
  } finally {
    await awaitLast(storage.close());
  }
};

const awaitLast = <T>(work: ObservableInput<T>): Promise<T | undefined> => lastValueFrom(from(work), { defaultValue: undefined });

const refuseOtherData = (recovered: Recovered, node: string, checkpoints: Checkpoints): void => {
  const { position, roles } = recovered;
  const isNew = position === 0 && roles.size === 0;
  const isOurs = isHalfRestored(recovered) && [...roles.keys()].every((role) => role === RESTORE_ROLE || checkpoints.has(role));
  if (!isNew && !isOurs)
    throw new StorageError('NOT_EMPTY', `the storage already contains data of node ${node}. Restore into an empty storage`);
};

const sameNameError = (name: string, label: string): ConfigurationError =>
  new ConfigurationError(
    'SAME_CLUSTER',
    `${label} holds data of cluster "${name}", which is also the name of the new cluster. To keep nodes with old data from connecting to it, give the new one another name`,
  );

const extractOf = ({ next, time, unproven, missing, leftOut, isQuorum, onlyUntilBackup = false }: SalvageReport): SalvageReport => ({
  next,
  time,
  unproven,
  missing,
  leftOut,
  isQuorum,
  onlyUntilBackup,
});
