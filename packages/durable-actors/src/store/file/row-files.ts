import { ConfigurationError, type Logger, StorageError, SynodError } from '@synod/core';
import { DamagedFileError, type FileDirectory, type KeyValueFile } from './key-value-file.js';
import { type EncodedChange, type FileReference, messageOf, RowFile } from './row-file.js';

/** The size of a file, as a multiple of its data. Pages are partly empty, and a large row takes whole ones. */
const FILE_SIZE_FACTOR = 2;

const RESTART_ADVICE =
  'Start it again: it keeps the file until it has fetched the state from another node. If none has an intact copy, restore a backup';

type Room = 'enough' | 'tight' | 'too little';

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;

/** Creates, opens and deletes the files of one replica, and turns their failures into errors for an operator. */
export class RowFiles {
  readonly #open = new Set<RowFile>();
  /** The files that this run has created, or that its checkpoint accounts for. Any other may be the last copy of a lost log's state. */
  readonly #known = new Set<string>();
  readonly #undeletable = new Set<string>();
  #lastRoom: Room = 'enough';

  /** `onFailure` is called when the node must stop if it uses that file. */
  constructor(
    private readonly directory: FileDirectory,
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly onFailure: (file: RowFile, error: StorageError) => void,
  ) {}

  /** Throws `StorageError` (`STORAGE_FAILED`), or `ConfigurationError` (`BAD_GROUP_NAME`). */
  create(): RowFile {
    let file: RowFile | undefined;
    try {
      file = this.#track(this.directory.create());
      this.#known.add(file.name);
      file.initialize();
      return file;
    } catch (cause) {
      file?.close();
      throw cause instanceof ConfigurationError ? cause : this.#writeError(cause);
    }
  }

  /** Throws the errors of `unusableError`. */
  open(reference: FileReference): RowFile {
    let file: RowFile | undefined;
    this.#known.add(reference.name);
    try {
      file = this.#track(this.directory.open(reference.name));
      if (file.resume(reference)) return file;
      throw new DamagedFileError("it does not belong to this node's checkpoint");
    } catch (cause) {
      file?.close();
      throw cause instanceof SynodError ? cause : this.unusableError(reference.name, cause);
    }
  }

  /** Returns `STATE_LOST` for damage, on which a starting node fetches the state from a peer, and otherwise `STORAGE_FAILED`. */
  unusableError(name: string, cause: unknown): StorageError {
    if (cause instanceof DamagedFileError || cause instanceof SynodError)
      return new StorageError('STATE_LOST', `${this.#describe(name)} cannot be used: ${cause.message}`, { cause });
    const problem = `${this.#describe(name)} cannot be read (${messageOf(cause)})`;
    return new StorageError('STORAGE_FAILED', `${problem}. Fix the cause, and start this node again: nothing is lost`, { cause });
  }

  /** Throws `StorageError`. */
  writeSync(file: RowFile, changes: Iterable<EncodedChange>): void {
    try {
      file.writeSync(changes);
    } catch (cause) {
      if (!(cause instanceof StorageError)) throw this.#writeError(cause);
      // Omit the advice to restart, because a starting node continues without the file.
      throw cause.cause instanceof DamagedFileError ? this.unusableError(file.name, cause.cause) : cause;
    }
  }

  writeProblem(cause: unknown): string {
    return `the durable actors cannot be written to ${this.directory.path} (${messageOf(cause)}). Check the disk and its free space`;
  }

  /** Compares the free space with the file that a state of `bytes` needs. */
  roomForCopy(bytes: number): Room {
    const free = this.directory.freeBytes();
    return free >= FILE_SIZE_FACTOR * bytes ? 'enough' : free >= bytes ? 'tight' : 'too little';
  }

  /** Returns true if a copy may begin. One that may not fit first waits for a round, in which the peers can show the file to be outdated. */
  admitsCopy(bytes: number, room: Room): boolean {
    const isReported = room === this.#lastRoom;
    this.#lastRoom = room;
    if (room === 'enough') return true;
    const need = `a copy of the durable actors needs up to ${mebibytes(FILE_SIZE_FACTOR * bytes)} in ${this.directory.path}`;
    const advice = 'Free up disk space. This node deletes its own file only if a majority of intact replicas is ahead of it';
    if (!isReported) this.logger.warn(`${need}, which has ${mebibytes(this.directory.freeBytes())} free. ${advice}`);
    return room === 'tight' && isReported;
  }

  /** Deletes the outdated files, including `current`, unless a copy would not fit even then. Returns true if it has done so. */
  discardForCopy(bytes: number, current: RowFile | undefined): boolean {
    const names = this.directory.list().filter((name) => this.#known.has(name) && !this.#undeletable.has(name));
    const size = names.reduce((sum, name) => sum + this.directory.sizeOf(name), 0);
    if (size === 0 || this.directory.freeBytes() + size < bytes) return false;
    this.logger.warn(
      `this node deletes its outdated durable actors in ${this.directory.path} (${mebibytes(size)}), because the disk has no room for a second file, and a majority of intact replicas is ahead`,
    );
    current?.discard();
    this.removeAllExcept([]);
    return true;
  }

  /** Allows the removal of all files that exist now. */
  adoptAll(): void {
    for (const name of this.directory.list()) this.#known.add(name);
  }

  /** A failure is logged once, and the next call tries again. Windows cannot delete a file that a snapshot still reads. */
  removeAllExcept(usedNames: readonly (string | undefined)[]): void {
    for (const name of this.directory.list())
      try {
        if (usedNames.includes(name)) continue;
        if (this.#known.has(name) || this.#isUnfinished(name)) this.directory.remove(name);
        else this.#setAside(name);
      } catch (error) {
        if (!this.#undeletable.has(name)) this.logger.warn(`${this.#describe(name)} is unused, but cannot be deleted: ${messageOf(error)}`);
        this.#undeletable.add(name);
      }
  }

  close(): void {
    for (const file of this.#open) file.close();
    this.#open.clear();
  }

  /** Returns true if no checkpoint has written to the file, as after an interrupted copy. */
  #isUnfinished(name: string): boolean {
    let file: RowFile | undefined;
    try {
      file = this.#track(this.directory.open(name));
      return file.version[1] === 0;
    } catch (error) {
      if (error instanceof DamagedFileError) return this.directory.sizeOf(name) === 0;
      throw error;
    } finally {
      file?.close();
    }
  }

  #setAside(name: string): void {
    this.logger.warn(
      `the log of this node has no record of ${this.#describe(name)}, which was renamed to ${this.directory.setAside(name)}. Delete it once you are sure that the cluster has all data`,
    );
  }

  #track(source: KeyValueFile): RowFile {
    for (const each of this.#open) if (each.isClosed) this.#open.delete(each);
    const subject = this.#describe(source.name);
    const stop = (error: StorageError): StorageError => {
      this.onFailure(file, error);
      return error;
    };
    const damageError = (cause: Error, advice: string): StorageError =>
      new StorageError('STATE_LOST', `${subject} is damaged (${cause.message}). ${advice}`, { cause });
    const file: RowFile = new RowFile(source, {
      freeBytes: () => this.directory.freeBytes(),
      warn: (problem) => {
        this.logger.warn(`${subject} ${problem}`);
        return `${subject} ${problem}`;
      },
      stop: (cause) =>
        stop(
          cause instanceof DamagedFileError
            ? damageError(cause, `This node needs that record. ${RESTART_ADVICE}`)
            : this.unusableError(source.name, cause),
        ),
      condemn: (cause) => {
        this.directory.condemn(source.name);
        return stop(damageError(cause, `This node cannot continue with it. ${RESTART_ADVICE}`));
      },
    });
    this.#open.add(file);
    return file;
  }

  #writeError(cause: unknown): StorageError {
    return new StorageError('STORAGE_FAILED', this.writeProblem(cause), { cause });
  }

  #describe(name: string): string {
    return `the file ${name} of the durable actors in ${this.directory.path}`;
  }
}
