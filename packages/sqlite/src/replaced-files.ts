import { close, existsSync, mkdirSync, openSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Max number of replaced databases that are kept. Each is as large as the database. */
const MAX_KEPT_DATABASES = 2;
const KEPT_DIRECTORY_NAME = /^replaced-(\d+)$/;

/**
 * Keeps wrong or damaged database files for inspection. An empty file `N.sqlite-keep` marks a database, which stays in place for as long as
 * a checkpoint refers to it. It is then moved to `replaced-N/` instead of being deleted. The mark goes last, so a crash only postpones the
 * move.
 */
export class ReplacedFiles {
  constructor(private readonly path: string) {}

  /** The numbers of the kept databases, oldest first. */
  get numbers(): readonly number[] {
    const found = readdirSync(this.path).flatMap((name) => KEPT_DIRECTORY_NAME.exec(name)?.[1] ?? []);
    return found.map(Number).sort((a, b) => a - b);
  }

  mark(number: number): void {
    if (existsSync(join(this.path, `${number}.sqlite`))) writeFileSync(this.#markOf(number), '');
  }

  unmark(number: number): void {
    rmSync(this.#markOf(number), { force: true });
  }

  /** Moves a marked database aside and returns its new directory. Returns undefined if the database is not marked. */
  moveIfMarked(number: number): string | undefined {
    if (!existsSync(this.#markOf(number))) return undefined;
    const target = this.#directoryOf(number);
    mkdirSync(target, { recursive: true });
    for (const name of [`${number}.sqlite`, `${number}.sqlite-wal`])
      if (existsSync(join(this.path, name))) renameSync(join(this.path, name), join(target, name));
    this.unmark(number);
    const others = this.numbers.filter((other) => other !== number);
    for (const old of others.slice(0, 1 - MAX_KEPT_DATABASES).map((other) => this.#directoryOf(other))) {
      for (const name of readdirSync(old)) removeFile(join(old, name));
      rmdirSync(old);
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
    // SQLite may just have removed the file.
  }
  try {
    rmSync(path, { force: true });
  } finally {
    if (file !== undefined) close(file, () => {});
  }
};
