import { portAccessOf, secretIn } from '@synod/core/internal/text';
import { Credentials } from '../credentials.js';
import { usageError } from '../view/cli-error.js';

const TOKEN = 'SYNOD_TOKEN';

/**
 * Returns the admin token, if any: from `--token`, or from the environment in the same way as the nodes read it. Throws `CliError` if the
 * token is invalid, without revealing it.
 */
export const tokenFrom = (given: string | undefined, env: NodeJS.ProcessEnv): string | undefined => {
  const refuse = (message: string): never => {
    throw usageError(message);
  };
  const token = given ?? secretIn(env, TOKEN, refuse);
  if (token !== undefined && !/^[\x21-\x7e]+$/.test(token))
    refuse(`${given === undefined ? TOKEN : '--token'}: invalid token; use only visible ASCII characters`);
  return token;
};

/** Returns the credentials for the nodes' operator ports. Throws `CliError` if the secret or the opt-out is invalid. */
export const credentialsFrom = (token: string | undefined, env: NodeJS.ProcessEnv): Credentials => {
  try {
    return new Credentials({ ...portAccessOf('operator', {}, env), token });
  } catch (error) {
    throw usageError((error as Error).message);
  }
};
