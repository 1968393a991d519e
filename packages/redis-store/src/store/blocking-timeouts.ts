import { hasLegacyRules } from './behaviour-version.js';
import type { StoreCommand } from './command-definition.js';
import { readDouble } from './doubles.js';
import { Failure } from './reply.js';

/** Parses the timeout of a blocking command, from possibly fractional seconds to ms. */
export const parseTimeout = (seconds: string): number | Failure => {
  const parsed = readDouble(seconds)?.value;
  if (parsed === undefined) return new Failure('ERR timeout is not a float or out of range');
  if (parsed < 0) return new Failure('ERR timeout is negative');
  return parsed * 1000 >= 2 ** 63 ? new Failure('ERR timeout is out of range') : Math.ceil(parsed * 1000);
};

/**
 * Validates the timeout of a blocking command, such as BLPOP. The state machine executes such a command without waiting, but must still
 * reject an invalid timeout in a transaction or a script.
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
