import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { backupChunks, retryIfBlockedSync } from '@synod/core/internal';
import { syncDirectory } from '../database-file-handles.js';
import { WAL_FLAG_OFFSETS } from '../database-store.js';
import { connect, sqliteVersion } from '../load-driver.js';
import { sqliteError } from '../result-codes.js';
import { quoteIdentifier } from '../sql-text.js';
import { withTransactionErrors } from '../statements/convert-driver-errors.js';
import { IMPORT_MARKER_TABLE } from '../statements/import-target.js';
import { TransactionError } from '../transaction-error.js';

/** The magic bytes at the start of every SQLite database file. (https://www.sqlite.org/fileformat2.html#database_header) */
const FILE_MAGIC = Buffer.from('SQLite format 3\0');

/** Options of `exportFile`. */
export interface ExportOptions {
  /** The name of the database. Needed only if the backup holds several. */
  readonly database?: string | undefined;
  /** Names the backup in messages. */
  readonly label?: string;
  /** Called with the number of bytes written so far. */
  readonly onProgress?: (bytes: number) => void;
  /** Called with the size of the complete file, before it is checked for damage. */
  readonly onCheck?: (bytes: number) => void;
}

/** The database that `exportFile` wrote, and its size. */
export interface Exported {
  readonly database: string;
  readonly bytes: number;
}

/**
 * Writes a database in a backup, or in the stream of `node.backup()`, to a new, ordinary SQLite file, with bounded memory. The file gets
 * its name only when it is complete and checked. Rejects with `TransactionError`, with the errors of `backupCopy`, or with a system error.
 */
export const exportFile = (backup: AsyncIterable<Uint8Array>, path: string, options: ExportOptions = {}): Promise<Exported> =>
  withTransactionErrors(async () => {
    // Load the driver now, so that a missing one is reported before the transfer.
    sqliteVersion();
    refuseExisting(path);
    const partialPath = `${path}.${randomBytes(4).toString('hex')}.part`;
    const file = openSync(partialPath, 'wx', 0o600);
    try {
      const exported = await writePages(backup, file, options);
      options.onCheck?.(exported.bytes);
      stripReplicaTables(partialPath);
      fsyncSync(file);
      refuseExisting(path);
      retryIfBlockedSync(() => renameSync(partialPath, path));
      await syncDirectory(dirname(path)).catch(ignoreUnsupportedSync);
      return exported;
    } finally {
      closeSync(file);
      rmSync(partialPath, { force: true });
    }
  });

/** Ignores the errors of Windows and of file systems that cannot sync a directory, since nothing more can be done there. */
const ignoreUnsupportedSync = (error: NodeJS.ErrnoException): void => {
  if (!['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM', 'EACCES'].includes(String(error.code))) throw error;
};

const fileError = (name: 'CANTOPEN' | 'CORRUPT', message: string): Error => new TransactionError(`SQLITE_${name}`, message);

/**
 * Throws if the file, its WAL or its journal exists. The file may be in use, and SQLite would apply an old journal or WAL to the new file.
 */
const refuseExisting = (path: string): void => {
  const found = ['', '-wal', '-journal'].map((suffix) => path + suffix).find(existsSync);
  if (found !== undefined) throw fileError('CANTOPEN', `${found} exists already; delete it, or choose another name`);
};

const writePages = async (backup: AsyncIterable<Uint8Array>, file: number, options: ExportOptions): Promise<Exported> => {
  const { label = 'the backup', onProgress } = options;
  const databases: string[] = [];
  let { database } = options;
  let bytes = 0;
  for await (const { group, index, piece } of backupChunks(label, backup)) {
    // In a backup, chunk 0 of each consensus group is its snapshot header. A SQLite database's pages follow, starting with the magic bytes.
    const isFirstPage = index === 1 && FILE_MAGIC.equals(piece.subarray(0, FILE_MAGIC.length));
    if (isFirstPage) {
      databases.push(group);
      database ??= group;
    }
    if (group !== database || !databases.includes(group)) continue;
    writeFileSync(file, isFirstPage ? Buffer.from(piece).fill(1, WAL_FLAG_OFFSETS.first, WAL_FLAG_OFFSETS.end) : piece);
    bytes += piece.length;
    onProgress?.(bytes);
  }
  if (databases.length === 0) throw sqliteError('MISUSE', `${label} holds no SQLite database; use a backup that includes its group`);
  if (database === undefined || !databases.includes(database) || (options.database === undefined && databases.length > 1))
    throw sqliteError('MISUSE', `name one of the databases in ${label}: ${databases.join(', ')}`);
  return { database, bytes };
};

/** Checks the exported file for corruption, and removes the internal tables that only a replica needs. */
const stripReplicaTables = (path: string): void => {
  const db = connect(path);
  try {
    // The exported file is deleted if this cleanup fails, so it needs no rollback journal on disk.
    db.pragma('journal_mode = MEMORY');
    // Earlier releases accepted checks that read the current time, which SQLite itself cannot evaluate.
    db.pragma('ignore_check_constraints = ON');
    const verdict = db.pragma('quick_check(1)', { simple: true });
    if (verdict !== 'ok') throw fileError('CORRUPT', `the database is damaged: ${verdict}. Export from another node or backup`);
    const tables = db.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all() as string[];
    if (tables.includes(IMPORT_MARKER_TABLE))
      throw sqliteError('MISUSE', `the database has the table ${IMPORT_MARKER_TABLE}, so its import has not finished; complete that first`);
    for (const table of tables) if (table.startsWith('_synod')) db.exec(`DROP TABLE ${quoteIdentifier(table)}`);
  } finally {
    db.close();
  }
};
