import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { backupPieces } from '@synod/core';
import { TransactionError } from '../calls.js';
import { connect, sqliteVersion } from '../driver.js';
import { sqliteError } from '../result-codes.js';
import { quoteIdentifier } from '../sql-text.js';
import { IMPORT_MARKER_TABLE } from '../statements/import-target.js';
import { withTransactionErrors } from '../statements/transaction-errors.js';

/** The start of every database file, and the header bytes that select a WAL. (https://www.sqlite.org/fileformat2.html#database_header) */
const FILE_MAGIC = Buffer.from('SQLite format 3\0');
const WAL_FLAG_OFFSETS = { first: 18, end: 20 };

/** Options of `exportFile`. */
export interface ExportOptions {
  /** The name of the database. Needed only if the backup holds several. */
  readonly database?: string | undefined;
  /** Names the backup in messages. */
  readonly label?: string;
  /** Called with the number of bytes written so far. */
  readonly onProgress?: (bytes: number) => void;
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
    const part = `${path}.${randomBytes(4).toString('hex')}.part`;
    const file = openSync(part, 'wx', 0o600);
    try {
      const exported = await writePages(backup, file, options);
      makeOrdinary(part);
      fsyncSync(file);
      refuseExisting(path);
      renameSync(part, path);
      return exported;
    } finally {
      closeSync(file);
      rmSync(part, { force: true });
    }
  });

const fileError = (name: 'CANTOPEN' | 'CORRUPT', message: string): Error => new TransactionError(`SQLITE_${name}`, message);

/** An existing file may be in use, and SQLite would apply the journal or WAL of an earlier file to the new one. */
const refuseExisting = (path: string): void => {
  const found = ['', '-wal', '-journal'].map((suffix) => path + suffix).find(existsSync);
  if (found !== undefined) throw fileError('CANTOPEN', `${found} exists already; delete it, or choose another name`);
};

const writePages = async (backup: AsyncIterable<Uint8Array>, file: number, options: ExportOptions): Promise<Exported> => {
  const { label = 'the backup', onProgress } = options;
  const databases: string[] = [];
  let { database } = options;
  let bytes = 0;
  for await (const { group, index, piece } of backupPieces(label, backup)) {
    // The first piece of a group is the header of its snapshot. The pages follow.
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

/** Checks the file, and removes the tables that only a replica needs. */
const makeOrdinary = (path: string): void => {
  const db = connect(path);
  try {
    // The file is deleted after a failure, so it needs no journal on disk.
    db.pragma('journal_mode = MEMORY');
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
