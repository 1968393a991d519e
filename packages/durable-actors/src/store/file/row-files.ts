import { type Logger, StorageError, SynodError } from '@synod/core';
import { DamagedFileError, type FileDirectory, type KeyValueFile } from './key-value-file.js';
import { type EncodedChange, type FileReference, RowFile } from './row-file.js';

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Creates, opens and deletes the files of one replica, and turns their failures into errors for an operator. */
export class RowFiles {
  readonly #open = new Set<RowFile>();
  readonly #undeletable = new Set<string>();

  constructor(
    private readonly directory: FileDirectory,
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly onDamage: (file: RowFile, error: StorageError) => void,
  ) {}

  /** Throws `StorageError` (`STORAGE_FAILED`). */
  create(): RowFile {
    try {
      const file = this.#track(this.directory.create());
      file.initialize();
      return file;
    } catch (cause) {
      throw this.#writeError(cause);
    }
  }

  /** Throws `StorageError` (`STATE_LOST`), on which the node fetches the state from a peer. */
  open(reference: FileReference): RowFile {
    let file: RowFile | undefined;
    try {
      file = this.#track(this.directory.open(reference.name, (cause) => file?.isInUse && this.#reportDamage(file, cause)));
      if (file.resume(reference)) return file;
      throw new Error("it does not belong to this node's checkpoint");
    } catch (cause) {
      file?.close();
      if (cause instanceof SynodError) throw cause;
      if (cause instanceof DamagedFileError) this.#markDamaged(reference.name);
      throw new StorageError('STATE_LOST', `${this.#describe(reference.name)} cannot be used: ${messageOf(cause)}`, { cause });
    }
  }

  /** Throws `StorageError`. */
  writeSync(file: RowFile, changes: Iterable<EncodedChange>): void {
    try {
      file.writeSync(changes);
    } catch (cause) {
      throw cause instanceof StorageError ? cause : this.#writeError(cause);
    }
  }

  writeProblem(cause: unknown): string {
    return `the durable actors cannot be written to ${this.directory.path} (${messageOf(cause)}). Check the disk and its free space`;
  }

  /** A failure is logged once, and the next call tries again. Windows cannot delete a file that a snapshot still reads. */
  removeAllExcept(usedNames: readonly (string | undefined)[]): void {
    for (const name of this.directory.list())
      try {
        if (!usedNames.includes(name)) this.directory.remove(name);
      } catch (error) {
        if (!this.#undeletable.has(name)) this.logger.warn(`${this.#describe(name)} is unused, but cannot be deleted: ${messageOf(error)}`);
        this.#undeletable.add(name);
      }
  }

  close(): void {
    for (const file of this.#open) file.close();
    this.#open.clear();
  }

  #track(source: KeyValueFile): RowFile {
    for (const each of this.#open) if (each.isClosed) this.#open.delete(each);
    const file: RowFile = new RowFile(source, (cause) => this.#reportDamage(file, cause));
    this.#open.add(file);
    return file;
  }

  #reportDamage(file: RowFile, cause: unknown): StorageError {
    const problem = `${this.#describe(file.name)} is damaged (${messageOf(cause)}). When this node starts, it fetches the state from another node`;
    const error = new StorageError('STATE_LOST', problem, { cause });
    this.#markDamaged(file.name);
    this.onDamage(file, error);
    return error;
  }

  #markDamaged(name: string): void {
    try {
      this.directory.markDamaged(name);
    } catch {
      // The next run then finds the damage again.
    }
  }

  #writeError(cause: unknown): StorageError {
    return new StorageError('STORAGE_FAILED', this.writeProblem(cause), { cause });
  }

  #describe(name: string): string {
    return `the file ${name} of the durable actors in ${this.directory.path}`;
  }
}
