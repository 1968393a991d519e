import { SynodError } from '@synod/core';

/**
 * The error for a statement or transaction that failed and had no effect. `code` is SQLite's error code, such as
 * `SQLITE_CONSTRAINT_UNIQUE`.
 */
export class TransactionError extends SynodError {
  override readonly name = 'TransactionError';
}
