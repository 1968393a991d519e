import { type Environment, secretIn as secretOf } from '@synod/operator';
import { ConfigError } from './config-error.js';

export type { Environment };

/**
 * Reads a secret from the environment variable `name`, or from the file named by the variable with the suffix `_FILE`. Throws
 * `ConfigError`.
 */
export const readSecret = (env: Environment, name: string): string | undefined =>
  secretOf(env, name, (message) => {
    throw new ConfigError(message);
  });
