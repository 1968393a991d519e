import { randomHex, systemRandom } from '../../actor/random.js';
import { doneMark, IN_PROGRESS, isHalfRestored, RESTORE_ROLE, type RestoreManifest } from '../../cluster/identity/restore-mark.js';
import { StorageError } from '../../errors.js';
import type { StateOnDisk } from '../../replication/state-machine.js';
import { awaitLast } from '../../storage/await-last.js';
import type { Recovered, Storage } from '../../storage/storage.js';
import { StagingDirectory } from './staging-directory.js';

/** One node of the new cluster whose data a restore writes. */
export class RestoreTarget {
  readonly staging: StagingDirectory;
  /** The checkpoints to write, by `group/role`. */
  readonly checkpoints = new Map<string, Iterable<Uint8Array>>();
  /** The on-disk states whose files this node takes over, by group. */
  readonly files = new Map<string, StateOnDisk>();
  #wasOpened = false;
  #position = 0;
  #isRetry = false;

  constructor(
    readonly node: string,
    private readonly storage: Storage,
  ) {
    this.staging = new StagingDirectory(storage.stateDirectory);
  }

  /** True if `open` found the data of an interrupted restore. */
  get isRetry(): boolean {
    return this.#isRetry;
  }

  /**
   * Opens the storage, and returns its generation. Throws `StorageError` (`NOT_EMPTY`) unless it is empty or holds only data of an interrupted restore. With
   * `wasInterrupted`, that restore may have completed this node.
   */
  async open(cluster: string, wasInterrupted: boolean): Promise<string> {
    this.#wasOpened = true;
    const recovered = await awaitLast(this.storage.open({ node: this.node, cluster, newGeneration: randomHex(systemRandom(), 16) }));
    if (recovered === undefined) throw new StorageError('STORAGE_FAILED', 'the storage opened without returning its recovered data');
    const { position, roles } = recovered;
    this.#position = position;
    this.#isRetry = (isHalfRestored(recovered) || (wasInterrupted && roles.has(RESTORE_ROLE))) && this.#overwritesAll(recovered);
    if (!this.#isRetry && (position > 0 || roles.size > 0))
      throw new StorageError(
        'NOT_EMPTY',
        `the storage already contains data of node ${this.node}. Restore into an empty storage. All other nodes of the new cluster must be empty too`,
      );
    return recovered.generation;
  }

  /** Marks the data as incomplete, so that the node refuses to start until `markDone`. */
  async markInProgress(): Promise<void> {
    // A retry deletes the files that it finds, so those of an earlier node must be out of the way before the mark exists.
    if (!this.#isRetry) for (const group of this.files.keys()) this.staging.setAsideExisting(group);
    await awaitLast(this.storage.append([{ role: RESTORE_ROLE, bytes: IN_PROGRESS }]));
  }

  async write(onWriting: (role: string) => void): Promise<void> {
    for (const [group, state] of this.files) {
      await awaitLast(state.sync?.() ?? []);
      state.close();
      this.staging.moveIntoPlace(group);
    }
    for (const [role, state] of this.checkpoints) {
      onWriting(role);
      await awaitLast(this.storage.checkpoint(role, 0, state));
    }
  }

  async markDone(manifest: RestoreManifest): Promise<void> {
    await awaitLast(this.storage.checkpoint(RESTORE_ROLE, this.#position + 1, [doneMark(manifest)]));
  }

  async close(): Promise<void> {
    if (this.#wasOpened) await awaitLast(this.storage.close());
  }

  #overwritesAll({ roles }: Recovered): boolean {
    return [...roles.keys()].every((role) => role === RESTORE_ROLE || this.checkpoints.has(role));
  }
}
