import { withoutLiterals } from './sql-text.js';
import { TransactionError } from './transaction-error.js';

/** Names of SQLite's primary result codes, indexed by number. (https://www.sqlite.org/rescode.html) */
const PRIMARY = `OK ERROR INTERNAL PERM ABORT BUSY LOCKED NOMEM READONLY INTERRUPT IOERR CORRUPT NOTFOUND FULL
  CANTOPEN PROTOCOL EMPTY SCHEMA TOOBIG CONSTRAINT MISMATCH MISUSE NOLFS AUTH FORMAT RANGE NOTADB`.split(/\s+/);
/** Suffixes of the `SQLITE_CONSTRAINT_*` error codes that callers see, indexed by the second byte of the numeric code. */
const CONSTRAINTS = ['', ...'CHECK COMMITHOOK FOREIGNKEY FUNCTION NOTNULL PRIMARYKEY TRIGGER UNIQUE VTAB ROWID PINNED DATATYPE'.split(' ')];

/** Other extended result codes that this package needs to distinguish. */
const EXTENDED: Readonly<Record<number, string>> = {
  267: 'SQLITE_CORRUPT_VTAB',
  779: 'SQLITE_CORRUPT_INDEX',
  518: 'SQLITE_LOCKED_VTAB',
  1034: 'SQLITE_IOERR_FSYNC',
};

/** Returns the name of a numeric result code, such as `SQLITE_CONSTRAINT_UNIQUE`. */
export const codeOf = (result: number): string => {
  const primary = PRIMARY[result & 255] ?? 'ERROR';
  const more = primary === 'CONSTRAINT' ? CONSTRAINTS[result >> 8] : '';
  return EXTENDED[result] ?? `SQLITE_${primary}${more ? `_${more}` : ''}`;
};

export const errorCodeOf = (error: unknown): string => String((error as { readonly code?: unknown } | null | undefined)?.code);

/** Creates a `TransactionError` for a problem that this package detects itself, with the code that SQLite uses for such a problem. */
export const sqliteError = (
  name: 'ERROR' | 'BUSY' | 'INTERRUPT' | 'TOOBIG' | 'MISUSE' | 'ABORT' | 'NOMEM' | 'FULL' | 'CONSTRAINT_FOREIGNKEY',
  message: string,
): TransactionError => new TransactionError(`SQLITE_${name}`, message);

/**
 * SQLite error codes for failures specific to this machine, such as a full disk. Two similar codes are left out, because a statement causes
 * them on every node: by deleting an entry that a full-text index never had, or by writing to an R*Tree while reading it.
 */
const LOCAL_FAILURE_CODES = /^SQLITE_(FULL|IOERR|CORRUPT(?!_VTAB)|NOTADB|BUSY|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** True if a SQLite error indicates a failure of this machine rather than a problem with the statement. */
export const isLocalFailure = (error: unknown): boolean => LOCAL_FAILURE_CODES.test(errorCodeOf(error));

/**
 * SQLite's codes for a lack of disk space, temporary space or memory. It reports an exceeded quota as an I/O error, and a missing temporary
 * directory as that or as `CANTOPEN`. A failed sync is left out, because repeating it would hide lost pages.
 */
const SHORTAGE_CODES = /^SQLITE_(FULL|NOMEM|CANTOPEN|IOERR(?!_FSYNC))/;

/** True if the same work may succeed once this machine has more space. */
export const isShortage = (error: unknown): error is Error => SHORTAGE_CODES.test(errorCodeOf(error));

/** True if the database file is corrupt. Other errors, such as a full disk, are no reason to abandon the file. */
export const isCorruption = (error: unknown): error is Error => /^SQLITE_(CORRUPT|NOTADB)/.test(errorCodeOf(error));

/** True for corruption that is specific to this node. A statement can also make a virtual table inconsistent, on every replica. */
export const isLocalCorruption = (error: unknown): boolean => isCorruption(error) && isLocalFailure(error);

/** Throws `TransactionError` (`SQLITE_MISUSE`) for a statement, which the message quotes without its literals. */
export const refuse = (reason: string, sql: string): never => {
  throw sqliteError('MISUSE', `${reason}: ${withoutLiterals(sql)}`);
};
