import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { latestBackup } from './latest-backup.js';
import { ConfigError } from './settings/config-error.js';
import { isDataDirectory } from './settings/data-directory.js';
import { describeValue } from './settings/describe-value.js';

/** True if the path is a backup file, not a node's data directory. */
export const isBackup = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** True if LevelDB wrote the directory. */
export const isLevelDirectory = (path: string): boolean => existsSync(join(path, 'CURRENT'));

const entriesOf = (directory: string): string[] => readdirSync(directory).map((name) => join(directory, name));

/**
 * Returns the backup files and data directories that a value of SYNOD_RESTORE names, for a restore into the directory `target`. Throws
 * `ConfigError`.
 */
export const restoreSourcesOf = async (value: string | readonly string[], target: string): Promise<string[]> => {
  // A single path may contain commas.
  const paths = typeof value !== 'string' ? value : existsSync(value) ? [value] : value.split(',').flatMap((path) => path.trim() || []);
  if (paths.length === 0) throw wrongSource(String(value), 'names no path');
  const sources: string[] = [];
  for (const path of paths) sources.push(await sourceAt(path, paths.length === 1));
  for (const source of sources) if (!isBackup(source)) refuseOverlap(source, target);
  return sources;
};

/** Returns the time of a source's last change. Reading a data directory may touch its lock file, which therefore does not count. */
export const modifiedMsOf = (source: string): number =>
  (isBackup(source) ? [source] : entriesOf(source).filter((file) => basename(file) !== 'LOCK')).reduce(
    (latest, file) => Math.max(latest, statSync(file).mtimeMs),
    0,
  );

const sourceAt = async (path: string, isOnlySource: boolean): Promise<string> => {
  if (!existsSync(path)) throw wrongSource(path, 'does not exist');
  if (isBackup(path)) return path;
  const entries = entriesOf(path);
  const [first, ...others] = entries.filter((file) => file.endsWith('.backup') && isBackup(file));
  const hasData = isDataDirectory(path);
  if (hasData && (first === undefined || !isOnlySource)) return path;
  if (first !== undefined) {
    const backup = await latestBackup([first, ...others]);
    const unused = isOnlySource ? [path, ...entries].filter(isDataDirectory) : [];
    // The data may be newer than the backup.
    if (unused.length > 0) throw wrongSource(path, 'has both backups and data directories', [backup, ...unused].join());
    return backup;
  }
  const inner = entries.filter(isDataDirectory);
  if (inner.length > 0) throw wrongSource(path, 'is the parent of data directories', inner.join());
  throw wrongSource(path, 'has no file named *.backup, and is not a data directory of the file storage (other storages need restoreNode)');
};

const wrongSource = (path: string, problem: string, example = '/backups/shop.backup,/old/c'): ConfigError =>
  new ConfigError(
    `SYNOD_RESTORE: found ${describeValue(path)}, which ${problem}; expected a backup file, a directory of them, or nodes' data directories, separated by commas, such as ${example}`,
  );

const refuseOverlap = (source: string, target: string): void => {
  if (!`${realPathOf(resolve(target))}${sep}`.startsWith(`${realpathSync(source)}${sep}`)) return;
  throw new ConfigError(
    `SYNOD_DATA: the restore would write ${target}, and so change the data in ${source}. Set SYNOD_DATA to a new, empty directory`,
  );
};

/** Resolves the symbolic links in a path whose end may not exist yet. */
const realPathOf = (path: string): string =>
  existsSync(path) || dirname(path) === path ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
