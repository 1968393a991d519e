import { errorCodeOf } from '../result-codes.js';
import { asTransactionError } from './values.js';

/** Converts an error of SQLite into a `TransactionError`, and returns any other as it is. */
export const convertDriverError = (error: unknown): unknown =>
  errorCodeOf(error).startsWith('SQLITE_') ? asTransactionError(error) : error;

/** Runs work that uses the driver directly, and converts SQLite's errors. */
export const withTransactionErrors = async <T>(work: () => Promise<T>): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    throw convertDriverError(error);
  }
};
