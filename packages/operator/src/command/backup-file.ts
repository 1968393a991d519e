import { randomBytes } from 'node:crypto';
import fs, { createReadStream, type Stats } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { backupChunks, retryIfBlocked } from '@synod/core/internal';
import { fileTimeText } from '../text/format.js';
import { CliError, ConnectionLostError, EXIT, usageError } from '../view/cli-error.js';

const BACKUP_EXTENSION = '.backup';

/** Syncs a file by its descriptor, because Yarn Plug'n'Play does not implement `handle.sync()`. */
const sync = (handle: FileHandle): Promise<void> => promisify(fs.fsync)(handle.fd);

/** Returns the path of the backup file: `path` itself or, if that is a directory, a file in it named after the cluster and the time. */
export const fileFor = async (path: string, cluster: string, requiresDirectory: boolean): Promise<string> => {
  const stats = await stat(path).catch((): Stats | undefined => undefined);
  if (stats?.isDirectory()) return join(path, `${cluster}-${fileTimeText(Date.now())}${BACKUP_EXTENSION}`);
  if (requiresDirectory) throw usageError(`${path} is not a folder; --keep applies only to a folder of backups`);
  return path;
};

/**
 * Writes a backup atomically. The data goes to a temporary file next to `file`, with a unique name because backups may run concurrently.
 * That file is renamed once it is complete, synced and verified, so a failure leaves the previous backup intact. Only its owner can read
 * it, since it holds all data.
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
    for await (const _ of backupChunks(file, createReadStream(tempFile)));
    await retryIfBlocked(() => rename(tempFile, file));
    await syncParentDirectory(file);
    return size;
  } catch (error) {
    await rm(tempFile, { force: true });
    const thrown = error as NodeJS.ErrnoException;
    const reason = `no backup was made: ${describeError(thrown, file)}`;
    throw new (isTruncated(thrown) ? ConnectionLostError : CliError)(EXIT.failure, reason, 'NO_BACKUP_MADE');
  }
};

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
  if (code === 'ENOENT') return `there is no folder ${file.endsWith('/') ? file : dirname(file)}`;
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

type BackupExtent = ReturnType<typeof backupChunks> extends AsyncGenerator<unknown, infer Extent> ? Extent : never;

const extentOf = async (file: string): Promise<BackupExtent> => {
  const pieces = backupChunks(file, createReadStream(file));
  for (;;) {
    const { done, value } = await pieces.next();
    if (done) return value;
  }
};

/** Errors that show that a file is no complete backup. A concurrent backup into the same directory may have deleted it. */
const NOTHING_TO_RESTORE_CODES = ['ENOENT', 'NO_BACKUP', 'BACKUP_TRUNCATED'];

/** Returns why `file` may hold data that the newest backup lacks, or undefined if it holds none. */
const reasonToKeep = async (file: string, newestExtent: () => Promise<BackupExtent>): Promise<string | undefined> => {
  const old = await extentOf(file).catch((error: NodeJS.ErrnoException) => String(error.code));
  if (typeof old === 'string') return NOTHING_TO_RESTORE_CODES.includes(old) ? undefined : `it cannot be read (${old})`;
  const { clusterIds, nextSlots } = await newestExtent();
  if (clusterIds.length + old.clusterIds.length > 0 && !clusterIds.some((id) => old.clusterIds.includes(id)))
    return 'it may be from another cluster of the same name';
  const [group] = [...old.nextSlots].find(([name, next]) => (nextSlots.get(name) ?? -1) < next) ?? [];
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
    const stats = await stat(tempFile).catch((): Stats | undefined => undefined);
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
