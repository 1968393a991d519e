import { randomBytes } from 'node:crypto';
import fs, { createReadStream, type Stats } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { areOfSameCluster, type BackupExtent, backupExtentOf, retryIfBlocked } from '@synod/core/internal';
import { fileTimeText } from '../text/format.js';
import { CliError, ConnectionLostError, EXIT, failure, usageError } from '../view/cli-error.js';

const BACKUP_EXTENSION = '.backup';

/** Syncs a file by its descriptor, because Yarn Plug'n'Play does not implement `handle.sync()`. */
const sync = (handle: FileHandle): Promise<void> => promisify(fs.fsync)(handle.fd);

const statOf = (path: string): Promise<Stats | undefined> => stat(path).catch(() => undefined);

/** Throws a usage error unless `path` is a folder, or a place for a file. */
export const checkTarget = async (path: string, requiresDirectory: boolean): Promise<void> => {
  const stats = await statOf(path);
  if (stats?.isDirectory()) return;
  if (requiresDirectory) throw usageError(`${path} is not a folder; --keep applies only to a folder of backups`);
  const folder = path.endsWith('/') ? path : dirname(path);
  if (!(await statOf(folder))?.isDirectory()) throw usageError(`no backup was made: there is no folder ${folder}`, 'NO_BACKUP_MADE');
  if (stats?.isFile() === false)
    throw usageError(`${path} is not a regular file. To write to a pipe or a device, pass "-", and redirect the output`);
};

/** Returns the path of the backup file: `path` itself or, if that is a directory, a file in it named after the cluster and the time. */
export const fileFor = async (path: string, cluster: string): Promise<string> =>
  (await statOf(path))?.isDirectory() ? join(path, `${cluster}-${fileTimeText(Date.now())}${BACKUP_EXTENSION}`) : path;

/** Writes a backup to standard output, and resolves with its size. */
export const writeToOutput = async (
  output: NodeJS.WritableStream,
  bytes: AsyncIterable<Uint8Array>,
  onProgress: (bytes: number) => void,
): Promise<number> => {
  let size = 0;
  const counted = async function* () {
    for await (const chunk of bytes) {
      onProgress((size += chunk.length));
      yield chunk;
    }
  };
  try {
    await pipeline(counted, output, { end: false });
    // The reader may close the pipe before the last chunks have been written.
    await promisify((done: (error?: Error | null) => void) => void output.write('', done))();
    return size;
  } catch (error) {
    const failed = noBackupError(error as NodeJS.ErrnoException, 'the output');
    // Another attempt would append a second backup.
    throw size === 0 ? failed : failure(`${failed.message}. Discard the output`, 'NO_BACKUP_MADE');
  }
};

/**
 * Writes a backup atomically. The data goes to a temporary file next to `file`, with a unique name because backups may run concurrently.
 * That file is renamed once it is complete, synced and verified, so a failure leaves the previous backup intact. It replaces only a backup
 * that it supersedes. Only its owner can read it, since it holds all data.
 */
export const writeChecked = async (
  file: string,
  bytes: AsyncIterable<Uint8Array>,
  onProgress: (bytes: number) => void,
): Promise<number> => {
  const tempFile = `${file}.${randomBytes(4).toString('hex')}.part`;
  try {
    await deleteAbandonedTempFiles(file);
    const handle = await open(tempFile, 'w', 0o600);
    let size = 0;
    try {
      for await (const chunk of bytes) {
        await handle.writeFile(chunk);
        onProgress((size += chunk.length));
      }
      await sync(handle);
    } finally {
      await handle.close();
    }
    const extent = await extentOf(tempFile);
    const reason = await reasonToKeep(file, async () => extent);
    if (reason !== undefined) throw new Error(`${file} was not replaced, because ${reason}. Move it away, or choose another name`);
    await retryIfBlocked(() => rename(tempFile, file));
    await syncParentDirectory(file);
    return size;
  } catch (error) {
    await rm(tempFile, { force: true }).catch(() => {});
    throw noBackupError(error as NodeJS.ErrnoException, file);
  }
};

const noBackupError = (error: NodeJS.ErrnoException, file: string): CliError =>
  error instanceof CliError
    ? error
    : new (isTruncated(error) ? ConnectionLostError : CliError)(
        EXIT.failure,
        `no backup was made: ${describeError(error, file)}`,
        'NO_BACKUP_MADE',
      );

/** Error codes returned by Windows and by file systems that cannot sync a directory. They are ignored, since nothing more can be done. */
const SYNC_UNSUPPORTED_CODES = ['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM', 'EACCES'];

/**
 * Syncs the parent directory to make the file's name durable. Otherwise a power cut could lose the new backup while the deletion of older
 * ones persists.
 */
const syncParentDirectory = async (file: string): Promise<void> => {
  try {
    const handle = await open(dirname(file), 'r');
    await sync(handle).finally(() => handle.close());
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (!SYNC_UNSUPPORTED_CODES.includes(String(code)))
      throw new Error(`${file} is complete, but its folder could not be synced (${message}). Older backups were kept`);
  }
};

/** True if the error means that a backup download was cut short: the connection was reset, or verification found the backup incomplete. */
const isTruncated = ({ code }: NodeJS.ErrnoException): boolean => code === 'ECONNRESET' || code === 'BACKUP_TRUNCATED';

const describeError = (error: NodeJS.ErrnoException, file: string): string => {
  const { code, message } = error;
  if (code === 'ENOSPC') return `the disk of ${file} is full`;
  if (isTruncated(error)) return 'the node closed the connection; try again, or use another node';
  return message;
};

/**
 * Deletes the cluster's oldest backups in the directory so that `keep` remain, and resolves with the deleted names. `newest` is always
 * kept, even if other names sort after it, because they may have been made with a wrong clock. So is a backup that `newest` does not
 * supersede, which is passed to `onKept` with the reason.
 */
export const deleteOld = async (
  newest: string,
  cluster: string,
  keep: number,
  onKept: (name: string, reason: string) => void = () => {},
): Promise<readonly string[]> => {
  const folder = dirname(newest);
  const others = (await readdir(folder))
    .filter(
      (name) => name !== basename(newest) && TIMESTAMP_SUFFIX_PATTERN.test(name) && name.replace(TIMESTAMP_SUFFIX_PATTERN, '') === cluster,
    )
    .sort();
  const old = others.slice(0, Math.max(0, others.length + 1 - keep));
  let newestExtent: Promise<BackupExtent> | undefined;
  const deleted: string[] = [];
  for (const name of old) {
    const reason = await reasonToKeep(join(folder, name), () => (newestExtent ??= extentOf(newest)));
    if (reason !== undefined) onKept(name, reason);
    else {
      await retryIfBlocked(() => rm(join(folder, name), { force: true }));
      deleted.push(name);
    }
  }
  return deleted;
};

/** Throws unless the file is a complete backup. */
const extentOf = async (file: string): Promise<BackupExtent> => {
  const extent = await backupExtentOf(file, createReadStream(file));
  if (extent.damage !== undefined) throw extent.damage;
  return extent;
};

/** Errors that show that a file is missing, empty or an unfinished backup. A concurrent backup may have deleted it. */
const NOTHING_TO_RESTORE_CODES = ['ENOENT', 'BACKUP_TRUNCATED'];

/** Returns why `file` may hold data that the newest backup lacks, or undefined if that one supersedes it. */
const reasonToKeep = async (file: string, newestExtent: () => Promise<BackupExtent>): Promise<string | undefined> => {
  const old = await extentOf(file).catch((error: NodeJS.ErrnoException) => String(error.code));
  if (old === 'NO_BACKUP') return 'it is not a backup';
  if (typeof old === 'string') return NOTHING_TO_RESTORE_CODES.includes(old) ? undefined : `it cannot be read (${old})`;
  const newest = await newestExtent();
  if (old.cluster !== newest.cluster) return `it is a backup of cluster ${old.cluster}`;
  if (!areOfSameCluster(old, newest)) return 'it may be from another cluster of the same name';
  const [group] = [...old.nextSlots].find(([name, next]) => (newest.nextSlots.get(name) ?? -1) < next) ?? [];
  return group === undefined ? undefined : `it has data of group ${group} that the new backup lacks`;
};

/**
 * Deletes temporary files that a killed process left for this file or for another backup of the same cluster, as far as permissions allow.
 */
const deleteAbandonedTempFiles = async (file: string): Promise<void> => {
  const nameOf = (path: string): string => basename(path).replace(TEMP_SUFFIX_PATTERN, '').replace(TIMESTAMP_SUFFIX_PATTERN, '');
  for (const name of await readdir(dirname(file)).catch((): string[] => [])) {
    if (!TEMP_SUFFIX_PATTERN.test(name) || nameOf(name) !== nameOf(file)) continue;
    const tempFile = join(dirname(file), name);
    const stats = await statOf(tempFile);
    if (stats !== undefined && Date.now() - stats.mtimeMs > ABANDONED_AFTER_MS) await rm(tempFile, { force: true }).catch(() => {});
  }
};

/**
 * Time in ms without a write after which a temporary backup file counts as abandoned and may be deleted. It is long because a large backup
 * is not written to while it is being verified.
 */
const ABANDONED_AFTER_MS = 86_400_000;
const TEMP_SUFFIX_PATTERN = /\.[0-9a-f]{8}\.part$/;
const TIMESTAMP_SUFFIX_PATTERN = /-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ\.backup$/;
