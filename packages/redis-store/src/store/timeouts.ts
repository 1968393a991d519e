import type { StoreCommand } from './command.js';
import { readDouble } from './doubles.js';
import { Failure } from './reply.js';
import { hasLegacyRules } from './rules.js';

/** Parses the timeout of a blocking command, from possibly fractional seconds to ms. */
export const parseTimeout = (seconds: string): number | Failure => {
  const given = readDouble(seconds)?.value;
  if (given === undefined) return new Failure('ERR timeout is not a float or out of range');
  if (given < 0) return new Failure('ERR timeout is negative');
  return given * 1000 >= 2 ** 63 ? new Failure('ERR timeout is out of range') : Math.ceil(given * 1000);
};

/**
 * Validates the timeout of a blocking command. Such a command never waits in the log, but in a transaction or a script its timeout must
 * still be valid.
 */
export const checkTimeout = (seconds: string): Failure | undefined => {
  const timeout = parseTimeout(seconds);
  return timeout instanceof Failure && !hasLegacyRules() ? timeout : undefined;
};

/** Wraps a command whose last argument is a timeout, to validate it first. */
export const withTimeout =
  (run: StoreCommand['run']): StoreCommand['run'] =>
  (keys, args, databases) =>
    checkTimeout(args.at(-1)!) ?? run(keys, args, databases);
