import { TransactionError } from './calls.js';

/** Names of SQLite's results, by their numbers. (https://www.sqlite.org/rescode.html) */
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
/** Those callers see: what a constraint is, by the second byte. */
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

/** Others that are told apart here. */
const EXTENDED: Readonly<Record<number, string>> = { 267: 'SQLITE_CORRUPT_VTAB', 779: 'SQLITE_CORRUPT_INDEX', 518: 'SQLITE_LOCKED_VTAB' };

/** Such as `SQLITE_CONSTRAINT_UNIQUE`. */
export const codeOf = (result: number): string => {
  const primary = PRIMARY[result & 255] ?? 'ERROR';
  const more = primary === 'CONSTRAINT' ? CONSTRAINTS[result >> 8] : '';
  return EXTENDED[result] ?? `SQLITE_${primary}${more ? `_${more}` : ''}`;
};

/** An error of this package, with the code that SQLite has for the same situation. */
export const sqliteError = (
  name: 'ERROR' | 'BUSY' | 'INTERRUPT' | 'TOOBIG' | 'MISUSE' | 'ABORT' | 'CONSTRAINT_FOREIGNKEY',
  message: string,
): TransactionError => new TransactionError(`SQLITE_${name}`, message);

/** Not those that statements cause at every node alike: by deleting from a full-text index what it never had, or by writing to an R*Tree that they read. */
const TROUBLE = /^SQLITE_(FULL|IOERR|CORRUPT(?!_VTAB)|NOTADB|BUSY|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** Whether an error of SQLite tells of this machine, and not of what was asked. */
export const isTrouble = (error: unknown): boolean => TROUBLE.test(String((error as { readonly code?: unknown } | null | undefined)?.code));
