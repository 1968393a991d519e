import { secretIn as secretOf } from '@synod/core/internal/text';
import { ConfigError } from './settings/config-error.js';
import type { Environment } from './settings/variables.js';

/**
 * Reads a secret from the environment variable `name`, or from the file named by the variable with the suffix `_FILE`. Throws
 * `ConfigError`.
 */
export const readSecret = (env: Environment, name: string): string | undefined =>
  secretOf(env, name, (message) => {
    throw new ConfigError(message);
  });

/**
 * Reads the second value that is accepted while the secret `name` is rotated. Throws `ConfigError` if it is set without the secret itself,
 * since the port would be unprotected.
 */
export const alternateSecretOf = (env: Environment, name: string, secret: string | undefined): string | undefined => {
  const alternate = readSecret(env, `${name}_ALTERNATE`) || undefined;
  if (alternate === undefined || secret !== undefined) return alternate;
  throw new ConfigError(`${name}_ALTERNATE: found without ${name}; set that variable too, or instead`);
};
