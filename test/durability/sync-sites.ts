import { fileURLToPath } from 'node:url';
import type { GUARANTEES } from './file-system-model.js';
import type { WorkloadName } from './workloads/index.js';

/** An expression in the product that syncs, or asks for a sync. */
interface SyncSite {
  /** Such as `sqlite/database` for `packages/sqlite/src/database.ts`. */
  readonly module: string;
  readonly code: string;
  /** The number of earlier occurrences of `code` in the module. */
  readonly occurrence?: number;
  /** The expression without the sync. */
  readonly without: string;
  /** A workload that fails without the sync. */
  readonly workload: WorkloadName;
  readonly system: keyof typeof GUARANTEES;
}

export const sourcePath = (module: string): string =>
  fileURLToPath(new URL(`../../packages/${module.replace('/', '/src/')}.ts`, import.meta.url));

const site = (module: string, code: string, without: string, workload: WorkloadName, system: SyncSite['system'] = 'POSIX'): SyncSite => ({
  module,
  code,
  without,
  workload,
  system,
});

const RESOLVED = 'Promise.resolve()';
const FILES = 'the file storage';
const KILLED = 'the file storage after killed processes';
const SQLITE = 'an SQLite database';
const SNAPSHOT = 'an SQLite database that a snapshot replaces';
const RESTORE = 'a restored SQLite database';

const logSync = (module: string, code: string, workload: WorkloadName = FILES): SyncSite =>
  site(`storage-file/log/${module}`, code, code.replace(/\w+\.(syncDirectory|sync)\(\)/, '[0]').replace('writeDurably', 'write'), workload);

const levelSync = (module: string, code: string): SyncSite =>
  site(`storage-level/${module}`, code, code.replace(/DURABLE|\{ sync: true \}/, '{}'), 'the LevelDB storage', 'ext4');

const WORKER_PRAGMAS =
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is source text of the product
  "'PRAGMA busy_timeout = ${READER_WAIT_MS.wait}; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 0'";

/** Every sync in the product. `sync-sites.test.ts` checks that the list is complete. */
export const SYNC_SITES: Readonly<Record<string, SyncSite>> = {
  'the sync of the directory of the actors': site(
    'durable-actors/store/file/lmdb-directory',
    'syncDirectory(this.path)',
    '0',
    'a node with durable actors on disk',
  ),
  'the fsync of NodeDisk': site('storage-file/node-disk', 'promisify(fs.fsync)(handle.fd)', RESOLVED, FILES),
  'the sync of a directory by its path': site('storage-file/node-disk', 'sync(handle, directory)', RESOLVED, FILES),
  'the sync of the parents of a data directory': site('storage-file/node-disk', 'syncDirectory(dirname(made))', RESOLVED, FILES),
  'the sync of a locked directory': site('storage-file/node-disk', 'sync(this.#handle, this.directory)', RESOLVED, FILES),
  'the sync of an unlocked directory': site('storage-file/node-disk', 'syncDirectory(this.directory)', RESOLVED, 'a disk without its lock'),
  'the sync of a renamed file on Windows': site('storage-file/node-disk', 'sync(handle, to)', RESOLVED, FILES, 'Windows'),
  O_DSYNC: site('storage-file/node-file', 'fs.constants.O_DSYNC', '0', FILES),
  'the fdatasync of NodeFile.sync': site(
    'storage-file/node-file',
    'fs.fdatasync(this.fd, (error) => {\n        if (error) this.#dirty = true;\n        done(error, undefined);\n      })',
    'done(null, undefined)',
    FILES,
  ),
  'the fdatasync of NodeFile.writeDurably': site(
    'storage-file/node-file',
    'fs.fdatasync(this.fd, (failure) => done(failure, undefined))',
    'done(null, undefined)',
    FILES,
    'macOS',
  ),

  'the durable write of a frame': logSync('log-writer', 'active.file.writeDurably(offset, bytes)'),
  'the durable write of the manifest': logSync('manifest', 'file.writeDurably((this.version % 2) * half, bytes)'),
  'the durable write of a replaced file': logSync('log-files', 'draft.writeDurably(0, bytes)'),
  'the directory sync after a file is replaced': logSync('log-files', 'disk.syncDirectory()'),
  'the durable zeros of a new segment': logSync('segment', 'draft.writeDurably(at, ZEROS.subarray(0, bytes - at))'),
  'the sync of a sparse segment': logSync('segment', 'draft.sync()'),
  'the directory sync after a segment is created': logSync('segment', 'disk.syncDirectory()'),
  'the directory sync after the first segment is deleted': logSync('segment-dropper', 'take(() => disk.syncDirectory())'),
  'the directory sync after segments in the middle are deleted': {
    ...logSync('segment-dropper', 'take(() => disk.syncDirectory())'),
    occurrence: 1,
  },
  'the sync of a checkpoint': logSync('checkpoint-store', 'file.sync()'),
  'the periodic sync of a large checkpoint': site(
    'storage-file/log/checkpoint-store',
    'yield* sync()',
    'undefined',
    'the file storage with a large checkpoint',
  ),
  'the final sync of a checkpoint': { ...site('storage-file/log/checkpoint-store', 'yield* sync()', 'undefined', FILES), occurrence: 1 },
  'the durable writes of a checkpoint from an iterator': logSync('checkpoint-store', 'file.writeDurably(position, bytes)'),
  'the directory sync after a checkpoint is renamed': logSync('checkpoint-store', 'disk.syncDirectory()'),
  'the directory sync before recovery': logSync('file-storage', 'disk.syncDirectory()', KILLED),
  'the directory sync after an interrupted first start': logSync('file-storage', 'wait(disk.syncDirectory())', KILLED),
  'the directory sync after recovery deletes a segment': logSync('recovery', 'disk.syncDirectory()', KILLED),
  'the durable zeros over a torn frame': logSync('recovery', 'file.writeDurably(offset, new Uint8Array(remnants))', KILLED),
  'the durable rewrite of the last frames': logSync(
    'recovery',
    'file.writeDurably(unsyncedOffset, bytes.subarray(unsyncedOffset, offset))',
    KILLED,
  ),

  'the sync option of LevelDB': levelSync('key-layout', '{ sync: true }'),
  'the directory sync after LevelDB opens': site(
    'storage-level/level-storage',
    'lastValueFrom(lockedDirectory.disk.syncDirectory())',
    'Promise.resolve()',
    'the LevelDB storage',
    'ext4',
  ),
  'the flush of a damaged log of LevelDB': site(
    'storage-level/original-logs',
    '{ mode: PRIVATE_MODE, flush: true }',
    '{}',
    'a damaged log of LevelDB',
    'ext4',
  ),
  'the sync of the identity in LevelDB': levelSync(
    'identity',
    'db.batch([put(IDENTITY, sealJson(IDENTITY, identityRecord)), ...others], DURABLE)',
  ),
  'the sync of records in LevelDB': levelSync(
    'level-storage',
    'db.batch([...batch, put(POSITION, sealJson(POSITION, position))], DURABLE)',
  ),
  'the sync of chunks in LevelDB': levelSync('level-storage', 'db.batch(batch, DURABLE)'),
  'the sync of a checkpoint in LevelDB': levelSync(
    'level-storage',
    'db.put(headKey(role), sealJson(headKey(role), { number, pieces, covers, records }), DURABLE)',
  ),

  'the synchronous mode of SQLite': site('sqlite/database', "'synchronous = NORMAL'", "'synchronous = OFF'", SQLITE),
  'the fdatasync of the WAL': site('sqlite/database-file-handles', 'fdatasyncAsync(this.wal)', RESOLVED, SQLITE),
  'the fsync of a directory of a database': site('sqlite/database-file-handles', 'fsyncAsync(file)', RESOLVED, SQLITE),
  'the sync of the directories of a database': site('sqlite/database-file-handles', 'syncDirectory(directory)', RESOLVED, SQLITE),
  'the sync of a database at a checkpoint': site('sqlite/directory-store', 'files.sync()', RESOLVED, SQLITE),
  'the sync of a received database at a checkpoint': site('sqlite/database-file-handles', 'this.incoming?.sync()', RESOLVED, SNAPSHOT),
  'the fsync of a received database': site('sqlite/incoming-file', 'promisify(fsync)(this.file)', RESOLVED, SNAPSHOT),
  'the periodic sync of a received database': site('sqlite/incoming-file', 'promisify(fdatasync)(this.file)', RESOLVED, SNAPSHOT),
  'the synchronous mode of the WAL thread': site(
    'sqlite/wal-checkpointer',
    WORKER_PRAGMAS,
    WORKER_PRAGMAS.replace('NORMAL', 'OFF'),
    'an SQLite database whose WAL is reset',
  ),
  'the fdatasync of the WAL thread': site('sqlite/wal-checkpointer', 'fdatasyncSync(file)', '0', 'an SQLite database with a slow reader'),
  'the sync of the WAL before its checksums': site(
    'sqlite/page-checksums',
    'files.fdatasyncSync(wal)',
    '0',
    'an SQLite database whose WAL is reset',
  ),
  'the sync of the page checksums': site(
    'sqlite/page-checksums',
    'files.fdatasyncSync(sums)',
    '0',
    'an SQLite database whose WAL is reset',
  ),
  'the sync of the state directory after a restore': site(
    'core/operations/backup/staging-directory',
    'createDurableDirectory(parent, name)',
    '0',
    RESTORE,
  ),
  'the fsync of an exported file': site('sqlite/admin/export-file', 'fsyncSync(file)', '0', 'an exported SQLite file'),
  'the sync of the folder of an exported file': site(
    'sqlite/admin/export-file',
    'syncDirectory(dirname(path))',
    RESOLVED,
    'an exported SQLite file',
  ),

  'the fsync of the parents of a state directory': site(
    'core/wiring/state-directories',
    'fs.fsyncSync(descriptor)',
    '0',
    'a node whose state machine has a directory',
  ),
  'the sync of a saved state': site('core/deployment/backup-archive', "syncPath(path, 'r+')", '0', 'a saved state'),
  'the sync of the directories of a saved state': site('core/deployment/backup-archive', 'syncDirectory(each)', '0', 'a saved state'),
  'the fsync of the backup command': site(
    'operator/command/backup-file',
    'promisify(fs.fsync)(handle.fd)',
    RESOLVED,
    'a folder of backups',
  ),
  'the sync of a backup': site('operator/command/backup-file', 'sync(handle)', RESOLVED, 'a folder of backups'),
  'the sync of the folder of a backup': {
    ...site('operator/command/backup-file', 'sync(handle)', RESOLVED, 'a folder of backups'),
    occurrence: 1,
  },
  'the flush of the transport marker': site('redis-store/default-transport', '{ flush: true }', '{}', 'the transport marker of the store'),
  'the sync of the folder of the transport marker': site(
    'redis-store/default-transport',
    'syncDirectory(data)',
    '0',
    'the transport marker of the store',
  ),
};

/** Returns the offset of a site in the source of its module, or -1 if the code is gone. */
export const offsetIn = (source: string, { code, occurrence = 0 }: SyncSite): number => {
  let offset = source.indexOf(code);
  for (let i = 0; i < occurrence && offset >= 0; i++) offset = source.indexOf(code, offset + 1);
  return offset;
};
