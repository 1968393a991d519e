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

const CORRUPT_VTAB = 267;

/** Such as `SQLITE_CONSTRAINT_UNIQUE`. */
export const codeOf = (result: number): string => {
  if (result === CORRUPT_VTAB) return 'SQLITE_CORRUPT_VTAB';
  const primary = PRIMARY[result & 255] ?? 'ERROR';
  const more = primary === 'CONSTRAINT' ? CONSTRAINTS[result >> 8] : '';
  return `SQLITE_${primary}${more ? `_${more}` : ''}`;
};

/** `CORRUPT_VTAB` is not among them: a full-text index says so at every node if it is told to delete what it never had. */
const TROUBLE = /^SQLITE_(FULL|IOERR|CORRUPT(?!_VTAB)|NOTADB|BUSY|LOCKED|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** Whether an error of SQLite tells of this machine, and not of what was asked. */
export const isTrouble = (error: unknown): boolean => TROUBLE.test(String((error as { readonly code?: unknown } | null | undefined)?.code));
