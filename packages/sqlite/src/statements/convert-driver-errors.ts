import { asTransactionError } from './values.js';

/** Runs work that uses the driver directly, and converts SQLite's errors into `TransactionError`s. Other errors are rethrown as they are. */
export const withTransactionErrors = async <T>(work: () => Promise<T>): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    throw /^SQLITE_/.test(String((error as { readonly code?: unknown } | undefined)?.code)) ? asTransactionError(error) : error;
  }
};
