import { MemoryStorage } from '../../storage/memory-storage.js';
import { retryIfBlockedSync } from '../../storage/retry-if-blocked.js';
import type { Storage } from '../../storage/storage.js';
import { builtin, createDurableDirectory, groupDirectories, removeDirectory } from '../../wiring/state-directories.js';

/** No group name contains `@` at its start. */
const NAME = '@restore';
const PRIVATE_MODE = 0o700;

/** Returns the storage that state machines see during a recovery. `stateDirectory` is called when one of them needs a directory. */
export const storageWithDirectory = (stateDirectory: () => string | undefined): Storage =>
  Object.defineProperty(new MemoryStorage(), 'stateDirectory', { get: stateDirectory });

/**
 * The directory in which on-disk state machines are rebuilt during a restore. It is inside the state directory of the new node, so that
 * their files can be moved into place, and so that nothing of that node changes before the restore is confirmed.
 */
export class StagingDirectory {
  /** The node's state directory, and the outermost directory that was created on the way, once a state machine has asked for a directory. */
  #created: { readonly parent: string; readonly outermost: string } | undefined;

  /** `parent` is the state directory of the new node's storage, if it has one. */
  constructor(private readonly parent: string | undefined) {}

  /** Creates the directory if necessary, and returns its path. Returns undefined if the storage has no state directory. */
  create(): string | undefined {
    const { parent } = this;
    if (parent === undefined) return undefined;
    const path = `${parent}/${NAME}`;
    if (this.#created !== undefined) return path;
    // A restore that was killed leaves its files behind.
    removeDirectory(path);
    this.#created = { parent, outermost: builtin('node:fs').mkdirSync(path, { recursive: true, mode: PRIVATE_MODE }) ?? path };
    return path;
  }

  /** Returns the directories of a group, one for each version of its state machine. */
  #directoriesOf(group: string): readonly string[] {
    return this.#created === undefined ? [] : groupDirectories(`${this.#created.parent}/${NAME}`, group);
  }

  has(group: string): boolean {
    return this.#directoriesOf(group).length > 0;
  }

  /** Renames the files that are in the way of a group's, durably. They are left from an earlier node, and may be its only copy. */
  setAsideExisting(group: string): void {
    const fs = builtin('node:fs');
    const parent = this.#created?.parent as string;
    for (const name of this.#directoriesOf(group)) {
      if (!fs.existsSync(`${parent}/${name}`)) continue;
      const aside = fs.mkdtempSync(`${parent}/@left-`);
      retryIfBlockedSync(() => fs.renameSync(`${parent}/${name}`, `${aside}/${name}`));
      createDurableDirectory(aside, name);
    }
  }

  /** Moves the files of a group into place, durably. After `setAsideExisting`, any that are there belong to an interrupted restore. */
  moveIntoPlace(group: string): void {
    const fs = builtin('node:fs');
    const parent = this.#created?.parent as string;
    for (const name of this.#directoriesOf(group)) {
      const path = `${parent}/${name}`;
      removeDirectory(path);
      retryIfBlockedSync(() => fs.renameSync(`${parent}/${NAME}/${name}`, path));
      createDurableDirectory(parent, name);
    }
  }

  /** Deletes what was not moved, and the directories that were created only for it. */
  remove(): void {
    if (this.#created === undefined) return;
    const { parent, outermost } = this.#created;
    try {
      removeDirectory(`${parent}/${NAME}`);
      for (let path = parent; path.length >= outermost.length; path = path.replace(/[/\\][^/\\]*$/, '')) builtin('node:fs').rmdirSync(path);
    } catch {
      // The directory is not empty, because the restore has written to it.
    }
  }
}
