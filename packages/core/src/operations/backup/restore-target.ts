import { randomHex, systemRandom } from '../../actor/random.js';
import { doneMark, IN_PROGRESS, isHalfRestored, RESTORE_ROLE, type RestoreManifest } from '../../cluster/identity/restore-mark.js';
import { dataAtFirstStart } from '../../cluster/identity/stored-identity.js';
import type { BackupCipher } from '../../encoding/backup-encryption.js';
import { StorageError } from '../../errors.js';
import type { StateOnDisk } from '../../replication/state-machine.js';
import { awaitLast } from '../../storage/await-last.js';
import { CIPHER } from '../../storage/cipher-key.js';
import { IS_NEW } from '../../storage/is-new-key.js';
import type { Storage } from '../../storage/storage.js';
import { StagingDirectory } from './staging-directory.js';

/** The contents of a storage when the restore opened it. */
interface FoundData {
  readonly generation: string;
  readonly position: number;
  readonly roles: readonly string[];
}

/** One node of the new cluster whose data a restore writes. */
export class RestoreTarget {
  readonly staging: StagingDirectory;
  /** The checkpoints to write, by `group/role`. */
  readonly checkpoints = new Map<string, Iterable<Uint8Array>>();
  /** The on-disk states whose files this node takes over, by group. */
  readonly files = new Map<string, StateOnDisk>();
  #needsClose = false;
  #isNew: boolean | undefined;
  #found: FoundData | undefined;
  #isRetry = false;

  constructor(
    readonly node: string,
    private readonly cluster: string,
    private readonly storage: Storage,
  ) {
    this.staging = new StagingDirectory(storage.stateDirectory);
  }

  get cipher(): BackupCipher | undefined {
    return this.storage[CIPHER];
  }

  /** True if the storage holds the data of an interrupted restore. */
  get isRetry(): boolean {
    return this.#isRetry;
  }

  /**
   * Throws as `open` does, but leaves a new storage unassigned, so that a refused restore can be repeated under another name. A hand-written
   * storage can be checked only by opening it, which assigns it. That is done only with `mayAssign`.
   */
  async check(wasInterrupted: boolean, mayAssign: boolean): Promise<void> {
    this.#needsClose ||= IS_NEW in this.storage;
    this.#isNew ??= await awaitLast(this.storage[IS_NEW]?.() ?? []);
    if (!(this.#isNew ?? !mayAssign)) await this.#recover(wasInterrupted);
  }

  /**
   * Opens the storage, and returns its generation. Throws `StorageError` (`NOT_EMPTY`) unless it is empty or holds only data of an
   * interrupted restore, which this one overwrites. With `wasInterrupted`, that restore may have completed this node.
   */
  async open(wasInterrupted: boolean): Promise<string> {
    const { generation, roles } = await this.#recover(wasInterrupted);
    if (roles.some((role) => role !== RESTORE_ROLE && !this.checkpoints.has(role))) throw this.#notEmptyError();
    return generation;
  }

  async #recover(wasInterrupted: boolean): Promise<FoundData> {
    if (this.#found !== undefined) return this.#found;
    // A storage that fails to open has closed itself, or belongs to a running node.
    this.#needsClose = false;
    const { node, cluster } = this;
    const recovered = await awaitLast(this.storage.open({ node, cluster, newGeneration: randomHex(systemRandom(), 16) }));
    this.#needsClose = true;
    if (recovered === undefined) throw new StorageError('STORAGE_FAILED', 'the storage opened without returning its recovered data');
    const { generation, position, roles } = recovered;
    this.#isRetry = dataAtFirstStart(recovered) === 'restored' && (wasInterrupted || isHalfRestored(recovered));
    if (!this.#isRetry && (position > 0 || roles.size > 0)) throw this.#notEmptyError();
    return (this.#found = { generation, position, roles: [...roles.keys()] });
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
    await awaitLast(this.storage.checkpoint(RESTORE_ROLE, (this.#found as FoundData).position + 1, [doneMark(manifest)]));
  }

  async close(): Promise<void> {
    if (!this.#needsClose) return;
    this.#needsClose = false;
    await awaitLast(this.storage.close());
  }

  #notEmptyError(): StorageError {
    return new StorageError(
      'NOT_EMPTY',
      `the storage already contains data of node ${this.node}. Restore into an empty storage. All other nodes of the new cluster must be empty too`,
    );
  }
}
