import { ConfigurationError, errorFrom, StorageError } from '../errors.js';
import { type Builtins, nodeProcess } from '../node-process.js';
import { retryIfBlockedSync } from '../storage/retry-if-blocked.js';

const OWNER_WRITE_MODE = 0o200;

export const builtin = <Name extends keyof Builtins>(name: Name): Builtins[Name] => {
  const module = nodeProcess()?.getBuiltinModule?.(name);
  if (module !== undefined) return module;
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    'the state machine needs a directory, and this runtime has no process.getBuiltinModule to create one; use Node.js',
  );
};

export const createTemporaryDirectory = (): string => builtin('node:fs').mkdtempSync(`${builtin('node:os').tmpdir()}/synod-state-`);

export const removeDirectory = (path: string): void =>
  retryIfBlockedSync(() => builtin('node:fs').rmSync(path, { recursive: true, force: true }));

/**
 * Returns the name of another group's directory to which `path` leads because the file system ignores case, as those of macOS and Windows
 * usually do.
 */
export const otherSpellingOf = (path: string): string | undefined => {
  const fs = builtin('node:fs');
  if (!fs.existsSync(path)) return undefined;
  const name = path.replace(/^.*[/\\]/s, '');
  try {
    const names = fs.readdirSync(path.slice(0, -name.length) || '.');
    return names.includes(name) ? undefined : names.find((other) => other.toLowerCase() === name.toLowerCase());
  } catch {
    // The parent of a temporary directory need not be readable.
    return undefined;
  }
};

/** Throws `ConfigurationError` (`BAD_GROUP_NAME`) if `path` leads to another group's directory. */
export const checkOwnDirectory = (path: string): void => {
  const other = otherSpellingOf(path);
  if (other === undefined) return;
  throw new ConfigurationError(
    'BAD_GROUP_NAME',
    `${path} is the directory of group ${other.replace(/@.*/, '')}, because this file system ignores case. Give the groups names that differ in more than case, or use a case-sensitive file system. If that group is retired, move its directory away`,
  );
};

/**
 * Creates a subdirectory in a storage's state directory, and syncs its parents so that it survives a power failure. Throws the error of
 * `checkOwnDirectory`.
 */
export const createDurableDirectory = (stateDirectory: string, name: string): string => {
  const fs = builtin('node:fs');
  const path = `${stateDirectory}/${name}`;
  fs.mkdirSync(path, { recursive: true, mode: 0o700 });
  checkOwnDirectory(path);
  for (const parent of [stateDirectory, `${stateDirectory}/..`]) syncDirectory(parent);
  return path;
};

/** Returns the names of a group's directories in a state directory, one for each version of its state machine. */
export const groupDirectories = (stateDirectory: string, group: string): readonly string[] => {
  const fs = builtin('node:fs');
  const names = fs.existsSync(stateDirectory) ? fs.readdirSync(stateDirectory) : [];
  return names.filter((name) => name === group || name.startsWith(`${group}@`));
};

/** Replaces a group's directories in the state directory `target` with durable copies of those in `source`. Throws `StorageError`. */
export const copyGroupDirectories = (source: string, target: string, group: string): void => {
  try {
    for (const name of groupDirectories(target, group)) removeDirectory(`${target}/${name}`);
    for (const name of groupDirectories(source, group)) copyDurably(`${source}/${name}`, `${target}/${name}`);
  } catch (cause) {
    throw new StorageError(
      'STORAGE_FAILED',
      `the files of group ${group} cannot be copied from ${source} to ${target}: ${errorFrom(cause).message}. Check the permissions and the free space`,
      { cause },
    );
  }
};

/** Copies a file or directory. It follows symbolic links, so that writing to the copy never changes the source. */
const copyDurably = (source: string, target: string): void => {
  const fs = builtin('node:fs');
  const stats = fs.statSync(source);
  if (stats.isDirectory()) {
    fs.mkdirSync(target, { recursive: true, mode: 0o700 });
    for (const name of fs.readdirSync(source)) copyDurably(`${source}/${name}`, `${target}/${name}`);
    syncDirectory(target);
  } else if (stats.isFile()) {
    fs.copyFileSync(source, target, fs.constants.COPYFILE_FICLONE);
    // The source may have been made read-only to protect it.
    fs.chmodSync(target, stats.mode | OWNER_WRITE_MODE);
    syncPath(target, 'r+');
  }
};

export const syncDirectory = (path: string): void => {
  // Windows cannot sync a directory.
  if (builtin('node:os').platform() !== 'win32') syncPath(path, 'r');
};

export const syncPath = (path: string, flags: 'r' | 'r+'): void => {
  const fs = builtin('node:fs');
  const descriptor = fs.openSync(path, flags);
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
};
