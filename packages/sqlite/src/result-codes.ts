import { TransactionError } from './calls.js';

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
/** Names of the extended constraint codes, which callers see, indexed by the code's second byte. */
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

/** Creates an error of this package, using SQLite's code for the same situation. */
export const sqliteError = (
  name: 'ERROR' | 'BUSY' | 'INTERRUPT' | 'TOOBIG' | 'MISUSE' | 'ABORT' | 'CONSTRAINT_FOREIGNKEY',
  message: string,
): TransactionError => new TransactionError(`SQLITE_${name}`, message);

/**
 * Error codes of local failures. Excludes the codes that a statement causes identically on every node, by deleting an entry that a
 * full-text index never had, or by writing to an R*Tree that it is reading.
 */
const LOCAL_FAILURE_CODES = /^SQLITE_(FULL|IOERR|CORRUPT(?!_VTAB)|NOTADB|BUSY|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** True if a SQLite error indicates a failure of this machine rather than a problem with the statement. */
export const isLocalFailure = (error: unknown): boolean =>
  LOCAL_FAILURE_CODES.test(String((error as { readonly code?: unknown } | null | undefined)?.code));
