import { cpSync, readdirSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';

/** Lists all files below a directory, with the attributes that a write changes. */
const listing = (directory: string): string =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((name) => {
      const { ino, size, mtimeNs } = statSync(join(directory, name), { bigint: true });
      return `${name} ${ino} ${size} ${mtimeNs}`;
    })
    .join();

/**
 * Copies a directory consistently while another thread may change it, by repeating the copy until nothing changed during it. Skips
 * `LOCK`, because closing a descriptor of that file would release the lock of LevelDB.
 */
export const copyDirectory = (from: string, to: string): void => {
  for (;;) {
    try {
      const before = listing(from);
      cpSync(from, to, { recursive: true, filter: (path) => basename(path) !== 'LOCK' });
      if (listing(from) === before) return;
    } catch (error) {
      // A file was removed during the copy.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
    rmSync(to, { recursive: true, force: true });
  }
};
