import { SynodError } from '@synod/core';

/**
 * The error for a statement or transaction that failed and had no effect. `code` is SQLite's error code, such as
 * `SQLITE_CONSTRAINT_UNIQUE`. If the function of a named write threw, it is the code of that error, or `THREW` if it has none.
 */
export class TransactionError extends SynodError {
  override readonly name = 'TransactionError';
}
