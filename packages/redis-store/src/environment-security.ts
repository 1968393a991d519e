import { isDeepStrictEqual } from 'node:util';
import { TRANSPORT_VARIABLES } from '@synod/core/internal/text';
import { alternateSecretOf, readSecret } from '@synod/run/internal';
import { describeValue, type Environment, pathsIn, peerTlsIn, TLS_VARIABLES, transportsIn } from '@synod/run/internal/settings';
import { ConfigError, type KvConfig, type NodeConfig } from './config.js';
import { type RedisSettings, redisSettings } from './redis-settings-schema.js';

const PASSWORD = 'SYNOD_REDIS_PASSWORD';
const REDIS_TLS = { key: 'SYNOD_REDIS_TLS_KEY', cert: 'SYNOD_REDIS_TLS_CERT', ca: 'SYNOD_REDIS_TLS_CA' } as const;
const MAXCLIENTS = 'SYNOD_REDIS_MAXCLIENTS';

/** The variables that `withSecuritySettings` reads. */
export const SECURITY_VARIABLES = [
  ...[PASSWORD, `${PASSWORD}_ALTERNATE`].flatMap((name) => [name, `${name}_FILE`]),
  ...TLS_VARIABLES,
  ...Object.values(REDIS_TLS),
  MAXCLIENTS,
];

/**
 * Environment overrides that unset the password, TLS and transport variables. A `ThrowawayStore` (a temporary local cluster) must not inherit them from
 * another store, since its clients have no password.
 */
export const NO_SECURITY_ENV: Environment = Object.fromEntries(
  [...SECURITY_VARIABLES, ...TRANSPORT_VARIABLES].map((name) => [name, undefined]),
);

/** Throws `ConfigError` if the variable is set but empty, so that a mistake does not leave the port unprotected. */
const redisPasswordIn = (env: Environment, { redis }: Pick<NodeConfig, 'redis'>): string | undefined => {
  const password = readSecret(env, PASSWORD);
  const isSet = env[PASSWORD] !== undefined || env[`${PASSWORD}_FILE`] !== undefined;
  if (password || redis === undefined || !isSet) return password || undefined;
  throw new ConfigError(
    `${PASSWORD}: found an empty string; expected a password of at least one character. Unset the variable to allow clients without a password`,
  );
};

const maxClientsIn = (env: Environment): number | undefined => {
  const text = env[MAXCLIENTS]?.trim();
  if (!text) return undefined;
  const { data, error } = redisSettings.shape.maxclients.safeParse(/^\d+$/.test(text) ? Number(text) : text);
  if (error !== undefined) throw new ConfigError(`${MAXCLIENTS}: found ${describeValue(text)}; expected ${error.issues[0]!.message}`);
  return data;
};

/**
 * Adds the environment's security settings (of the Redis port, and TLS between nodes) to a configuration from any source. Throws `ConfigError`
 * if they cannot be applied, because a node must never silently serve without them.
 */
export const withSecuritySettings = (config: KvConfig, self: NodeConfig, env: Environment, directory = process.cwd()): KvConfig => {
  const { file, redis, transport } = config;
  const password = redisPasswordIn(env, self);
  const configuredPassword = redis?.requirepass ?? redis?.users?.default;
  if (password !== undefined && configuredPassword !== undefined && configuredPassword !== password)
    throw new ConfigError(`${PASSWORD}: conflicts with another password in ${file} (redis). Set only one of them`);
  const alternatePassword = self.redis && alternateSecretOf(env, PASSWORD, password ?? configuredPassword);
  const tls = peerTlsIn(env, directory, config.tls);
  const names = transportsIn(env, transport, tls !== undefined);
  if (transport !== 'tcp' && (!names.includes(transport) || names.some((name) => name !== transport && name !== 'nats')))
    throw new ConfigError(
      `SYNOD_TRANSPORT: found ${names.join(' and ')}, but ${file} has only the addresses of "${transport}". Give the nodes TCP addresses, and remove "transport"`,
    );
  const redisTls = pathsIn<NonNullable<RedisSettings['tls']>>(env, REDIS_TLS, directory, 'ca');
  if (redisTls !== undefined && !isDeepStrictEqual(redisTls, redis?.tls ?? redisTls))
    throw new ConfigError(`${REDIS_TLS.cert}: conflicts with redis.tls in ${file}. Set only one of them`);
  const maxclients = maxClientsIn(env);
  if (maxclients !== undefined && maxclients !== (redis?.maxclients ?? maxclients))
    throw new ConfigError(`${MAXCLIENTS}: conflicts with redis.maxclients in ${file}. Set only one of them`);
  const added: RedisSettings = {
    ...(password !== undefined && configuredPassword === undefined && { requirepass: password }),
    ...(redisTls && { tls: redisTls }),
    ...(maxclients !== undefined && { maxclients }),
  };
  return {
    ...config,
    ...(tls && { tls }),
    ...(alternatePassword && { alternatePassword }),
    ...(Object.keys(added).length > 0 && { redis: { ...redis, ...added } }),
  };
};
