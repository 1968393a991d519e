import { TransactionError } from './call-types.js';

/** Names of SQLite's primary result codes, indexed by number. (https://www.sqlite.org/rescode.html) */
const PRIMARY = [
  ...[
    'OK',
    'ERROR',
    'INTERNAL',
    'PERM',
    'ABORT',
    'BUSY',
    'LOCKED',
    'NOMEM',
    'READONLY',
    'INTERRUPT',
    'IOERR',
    'CORRUPT',
    'NOTFOUND',
    'FULL',
  ],
  ...[
    'CANTOPEN',
    'PROTOCOL',
    'EMPTY',
    'SCHEMA',
    'TOOBIG',
    'CONSTRAINT',
    'MISMATCH',
    'MISUSE',
    'NOLFS',
    'AUTH',
    'FORMAT',
    'RANGE',
    'NOTADB',
  ],
];
/** Suffixes of the `SQLITE_CONSTRAINT_*` error codes that callers see, indexed by the second byte of the numeric code. */
const CONSTRAINTS = [
  ...[
    '',
    'CHECK',
    'COMMITHOOK',
    'FOREIGNKEY',
    'FUNCTION',
    'NOTNULL',
    'PRIMARYKEY',
    'TRIGGER',
    'UNIQUE',
    'VTAB',
    'ROWID',
    'PINNED',
    'DATATYPE',
  ],
];

/** Other extended result codes that this package needs to distinguish. */
const EXTENDED: Readonly<Record<number, string>> = { 267: 'SQLITE_CORRUPT_VTAB', 779: 'SQLITE_CORRUPT_INDEX', 518: 'SQLITE_LOCKED_VTAB' };

/** Returns the name of a numeric result code, such as `SQLITE_CONSTRAINT_UNIQUE`. */
export const codeOf = (result: number): string => {
  const primary = PRIMARY[result & 255] ?? 'ERROR';
  const more = primary === 'CONSTRAINT' ? CONSTRAINTS[result >> 8] : '';
  return EXTENDED[result] ?? `SQLITE_${primary}${more ? `_${more}` : ''}`;
};

/** Creates a `TransactionError` for a problem that this package detects itself, with the code that SQLite uses for such a problem. */
export const sqliteError = (
  name: 'ERROR' | 'BUSY' | 'INTERRUPT' | 'TOOBIG' | 'MISUSE' | 'ABORT' | 'CONSTRAINT_FOREIGNKEY',
  message: string,
): TransactionError => new TransactionError(`SQLITE_${name}`, message);

/**
 * SQLite error codes for failures specific to this machine, such as a full disk. Two similar codes are left out, because a statement causes
 * them on every node: by deleting an entry that a full-text index never had, or by writing to an R*Tree while reading it.
 */
const LOCAL_FAILURE_CODES = /^SQLITE_(FULL|IOERR|CORRUPT(?!_VTAB)|NOTADB|BUSY|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** True if a SQLite error indicates a failure of this machine rather than a problem with the statement. */
export const isLocalFailure = (error: unknown): boolean =>
  LOCAL_FAILURE_CODES.test(String((error as { readonly code?: unknown } | null | undefined)?.code));
