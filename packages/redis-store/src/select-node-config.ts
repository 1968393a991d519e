import { UsageError } from './cli-helpers.js';
import { ConfigError, type KvConfig, readConfig } from './config.js';
import { defaultConfig } from './default-config.js';
import { DEPLOYMENT_VARIABLES, environmentConfig, isInEnvironment } from './environment-config.js';
import { SECURITY_VARIABLES } from './environment-security.js';
import { type JoinOptions, joiningConfig } from './joining-config.js';
import type { Environment } from './secrets.js';

/** The command-line options of `redis-store node` that select its deployment. */
export type NodeFlags = Omit<JoinOptions, 'join'> & { readonly join?: string | undefined };

const VARIABLES = [...DEPLOYMENT_VARIABLES, ...SECURITY_VARIABLES, 'SYNOD_MAXMEMORY', 'SYNOD_TOKEN', 'SYNOD_TOKEN_FILE'];

/**
 * Selects the deployment of a node: from `--join`, `--config` or the environment, in this order. The built-in demo is used only if
 * nothing at all is configured. Rejects with `UsageError` or `ConfigError` if the configuration is partial.
 */
export const nodeDeployment = async (flags: NodeFlags, env: Environment, warn: (line: string) => void): Promise<KvConfig> => {
  const { node, join, config, ...joinFlags } = flags;
  refuseMisspelledVariables(env);
  if (join !== undefined && config === undefined) return joiningConfig({ ...flags, join });
  const unused = Object.entries(joinFlags)
    .flatMap(([name, value]) => (value === undefined ? [] : `--${name}`))
    .join(', ');
  if (config === undefined && !isInEnvironment(env)) {
    const set = DEPLOYMENT_VARIABLES.filter((name) => env[name]?.trim());
    if (set.length > 0 || env.SYNOD_PEERS !== undefined)
      throw new ConfigError(
        `SYNOD_PEERS is ${env.SYNOD_PEERS === undefined ? 'not set' : 'empty'}${set.length > 0 ? `, although the environment has ${set.join(', ')}` : ''}: set it to ID=HOST:PORT for each node, separated by commas, or use --config FILE`,
      );
    if (unused !== '') throw new UsageError(`--join is missing for ${unused}: add --join ADDRESS, or describe the node in --config FILE`);
    return defaultConfig();
  }
  if (unused !== '') warn(`ignoring ${unused}: ${config ?? 'the environment'} describes this node`);
  if (config === undefined) return environmentConfig(env, node);
  return join === undefined ? readConfig(config) : joiningConfig({ node, join, config });
};

/**
 * Throws `ConfigError` if an environment variable is one typo away from a known one that is not set. A typo in SYNOD_REDIS_PASSWORD would
 * leave the port open, and one in SYNOD_DATA would start the node without its data. Other unknown names are allowed: Kubernetes, for
 * example, sets SYNOD_PORT for a service named synod.
 */
const refuseMisspelledVariables = (env: Environment): void => {
  for (const name of Object.keys(env)) {
    if (!name.startsWith('SYNOD') || VARIABLES.includes(name)) continue;
    const intended = VARIABLES.find((known) => env[known] === undefined && differByOneEdit(name.toUpperCase(), known));
    if (intended !== undefined) throw new ConfigError(`${name} is not a known variable, and ${intended} is not set: rename or unset it`);
  }
};

/** True if the strings differ by at most one character that is added, dropped, replaced, or swapped with its neighbor. */
const differByOneEdit = (a: string, b: string): boolean => {
  let start = 0;
  while (start < a.length && a[start] === b[start]) start++;
  const [x, y] = [a.slice(start), b.slice(start)];
  return x.slice(1) === y || x === y.slice(1) || x.slice(1) === y.slice(1) || x === `${y[1]}${y[0]}${y.slice(2)}`;
};
