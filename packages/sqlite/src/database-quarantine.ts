import { close, existsSync, mkdirSync, openSync, readdirSync, renameSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { retryIfBlockedSync, surplusStates } from '@synod/core/internal';

/** Max number of wrong or damaged databases that are kept for inspection after being replaced. Each is a full-size copy. */
const MAX_KEPT_DATABASES = 3;
const KEPT_DIRECTORY_NAME = /^replaced-(\d+)$/;

/**
 * Keeps wrong or damaged database files for inspection. An empty marker file `N.sqlite-keep` flags such a database. Once no checkpoint
 * refers to the database, it is moved to `replaced-N/` instead of being deleted. The marker is removed last, so a crash only postpones the
 * move.
 */
export class DatabaseQuarantine {
  constructor(private readonly path: string) {}

  /** The N of each `replaced-N/` directory, which holds a database kept for inspection. Oldest first. */
  get numbers(): readonly number[] {
    const found = readdirSync(this.path).flatMap((name) => KEPT_DIRECTORY_NAME.exec(name)?.[1] ?? []);
    return found.map(Number).sort((a, b) => a - b);
  }

  mark(number: number): void {
    if (existsSync(join(this.path, `${number}.sqlite`))) writeFileSync(this.#markOf(number), '');
  }

  unmark(number: number): void {
    retryIfBlockedSync(() => rmSync(this.#markOf(number), { force: true }));
  }

  /**
   * Moves a database that has a `-keep` marker file into its `replaced-N/` directory, and returns that directory. Returns undefined if
   * there is no marker.
   */
  moveIfMarked(number: number): string | undefined {
    if (!existsSync(this.#markOf(number))) return undefined;
    const target = this.#directoryOf(number);
    mkdirSync(target, { recursive: true });
    for (const name of [`${number}.sqlite`, `${number}.sqlite-wal`])
      if (existsSync(join(this.path, name))) retryIfBlockedSync(() => renameSync(join(this.path, name), join(target, name)));
    this.unmark(number);
    const paths = [...this.numbers.filter((other) => other !== number), number].map((each) => this.#directoryOf(each));
    const kept = paths.map((path) => ({ path, savedAt: statSync(path).mtimeMs }));
    for (const { path: old } of surplusStates(kept, MAX_KEPT_DATABASES)) {
      for (const name of readdirSync(old)) removeFile(join(old, name));
      retryIfBlockedSync(() => rmdirSync(old));
    }
    return target;
  }

  #markOf(number: number): string {
    return join(this.path, `${number}.sqlite-keep`);
  }

  #directoryOf(number: number): string {
    return join(this.path, `replaced-${number}`);
  }
}

/**
 * Deletes a file without blocking. Freeing a large file's space is slow and happens when its last descriptor is closed, so that descriptor
 * is closed on another thread.
 */
export const removeFile = (path: string): void => {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
  } catch {
    // Ignore a failure to open the file for deletion, because SQLite may just have removed it.
  }
  try {
    retryIfBlockedSync(() => rmSync(path, { force: true }));
  } finally {
    if (file !== undefined) close(file, () => {});
  }
};
