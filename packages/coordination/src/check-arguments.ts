import { ConfigurationError } from '@synod/core';
import { MAX_LEASE_MS } from './lock-commands.js';

const MAX_NAME_CHARS = 200;
const MAX_RETRIES = 10;

const throwBadOption = (call: string, problem: string): never => {
  throw new ConfigurationError('BAD_OPTION', `${call}: ${problem}`);
};

const formatValue = (value: unknown): string => (typeof value === 'string' ? JSON.stringify(value) : String(value));

/**
 * Validates the arguments of untyped callers up front, so that a mistake does not surface only when the work is due. Throws
 * `ConfigurationError` (`BAD_OPTION`).
 */
export const checkArguments = (call: string, name: unknown, work: unknown, lease: unknown, timeout: unknown = 0): void => {
  if (typeof name !== 'string' || name === '' || name.length > MAX_NAME_CHARS)
    throwBadOption(call, `the name is ${formatValue(name)}; it must be a string of 1 to ${MAX_NAME_CHARS} characters`);
  if (typeof work !== 'function') throwBadOption(call, `the work of ${formatValue(name)} is ${typeof work}; it must be a function`);
  if (!Number.isInteger(lease) || (lease as number) < 1 || (lease as number) > MAX_LEASE_MS)
    throwBadOption(call, `the lease is ${formatValue(lease)} ms; it must be a whole number from 1 to ${MAX_LEASE_MS} (one day)`);
  checkTimeout(call, timeout);
};

/** Throws `ConfigurationError` (`BAD_OPTION`) unless `timeout` is a non-negative number. */
export const checkTimeout = (call: string, timeout: unknown): void => {
  if (typeof timeout !== 'number' || !(timeout >= 0)) throwBadOption(call, `timeout is ${formatValue(timeout)}; it must be a number of ms`);
};

/** Throws `ConfigurationError` (`BAD_OPTION`) unless `retries` is a whole number up to `MAX_RETRIES`. */
export const checkRetries = (retries: number): void => {
  if (!Number.isInteger(retries) || retries < 0 || retries > MAX_RETRIES)
    throwBadOption('every', `retries is ${formatValue(retries)}; it must be a whole number from 0 to ${MAX_RETRIES}`);
};

/** Throws `ConfigurationError` (`BAD_OPTION`) unless `signal` is undefined or an `AbortSignal`. */
export const checkSignal = (call: string, signal: unknown): void => {
  if (signal !== undefined && typeof (signal as AbortSignal | null)?.addEventListener !== 'function')
    throwBadOption(call, `signal is ${formatValue(signal)}; it must be an AbortSignal, such as AbortSignal.timeout(5_000)`);
};
