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

/**
 * They sound like trouble, and statements cause them at every node alike: by deleting from a full-text index what it never had, and by
 * writing to an R*Tree that they read.
 */
const OF_STATEMENTS: Readonly<Record<number, string>> = {
  267: 'SQLITE_CORRUPT_VTAB',
  518: 'SQLITE_LOCKED_VTAB',
};

/** Such as `SQLITE_CONSTRAINT_UNIQUE`. */
export const codeOf = (result: number): string => {
  const primary = PRIMARY[result & 255] ?? 'ERROR';
  const more = primary === 'CONSTRAINT' ? CONSTRAINTS[result >> 8] : '';
  return OF_STATEMENTS[result] ?? `SQLITE_${primary}${more ? `_${more}` : ''}`;
};

const TROUBLE = /^SQLITE_(FULL|IOERR|CORRUPT|NOTADB|BUSY|NOMEM|READONLY|CANTOPEN|PERM|PROTOCOL|INTERNAL)/;

/** Whether an error of SQLite tells of this machine, and not of what was asked. */
export const isTrouble = (error: unknown): boolean => {
  const code = String((error as { readonly code?: unknown } | null | undefined)?.code);
  return TROUBLE.test(code) && !Object.values(OF_STATEMENTS).includes(code);
};
