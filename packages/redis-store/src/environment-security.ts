import { resolve } from 'node:path';
import { ConfigError, type KvConfig, type NodeConfig } from './config.js';
import type { PeerTls } from './peer-tls-config.js';
import { type Environment, readSecret } from './secrets.js';

const PASSWORD = 'SYNOD_REDIS_PASSWORD';
const TLS = { key: 'SYNOD_TLS_KEY', cert: 'SYNOD_TLS_CERT', ca: 'SYNOD_TLS_CA' } as const;

/**
 * Environment overrides that unset the password and TLS variables. A `TrialStore` (a temporary local cluster) must not inherit them from
 * another store, since its clients have no password.
 */
export const NO_SECURITY_ENV: Environment = Object.fromEntries(
  [PASSWORD, `${PASSWORD}_FILE`, ...Object.values(TLS)].map((name) => [name, undefined]),
);

/**
 * Returns the password that the environment sets for a node's Redis port. Throws `ConfigError` if the variable is set but empty, so that a
 * mistake does not leave the port unprotected.
 */
const redisPasswordIn = (env: Environment, { redis }: Pick<NodeConfig, 'redis'>): string | undefined => {
  const password = readSecret(env, PASSWORD);
  const isSet = env[PASSWORD] !== undefined || env[`${PASSWORD}_FILE`] !== undefined;
  if (password || redis === undefined || !isSet) return password || undefined;
  throw new ConfigError(
    `${PASSWORD}: found an empty string; expected a password of at least one character. Unset the variable to allow clients without a password`,
  );
};

/** Returns the certificate paths for TLS between nodes. Throws `ConfigError` if only some of them are set. */
const peerTlsIn = (env: Environment, directory: string): PeerTls | undefined => {
  const paths = Object.entries(TLS).map(([field, name]) => [field, name, env[name]?.trim() || undefined] as const);
  if (paths.every(([, , path]) => path === undefined)) return undefined;
  const missing = paths.find(([, , path]) => path === undefined);
  if (missing !== undefined) throw new ConfigError(`${missing[1]}: found nothing; expected the path of a PEM file`);
  return Object.fromEntries(paths.map(([field, , path]) => [field, resolve(directory, path!)])) as PeerTls;
};

/**
 * Adds the environment's security settings (Redis password and TLS between nodes) to a configuration from any source. Throws `ConfigError`
 * if they cannot be applied, because a node must never silently serve without them.
 */
export const withSecuritySettings = (config: KvConfig, self: NodeConfig, env: Environment, directory = process.cwd()): KvConfig => {
  const { file, redis, transport } = config;
  const password = redisPasswordIn(env, self);
  const configuredPassword = redis?.requirepass ?? redis?.users?.default;
  if (password !== undefined && configuredPassword !== undefined && configuredPassword !== password)
    throw new ConfigError(`${PASSWORD}: conflicts with another password in ${file} (redis). Set only one of them`);
  const tls = config.tls ?? peerTlsIn(env, directory);
  if (tls !== undefined && transport !== 'tcp')
    throw new ConfigError(`${TLS.key}: found with the transport "${transport}", but only "tcp" uses these certificates`);
  return {
    ...config,
    ...(tls && { tls }),
    ...(password !== undefined && configuredPassword === undefined && { redis: { ...redis, requirepass: password } }),
  };
};
