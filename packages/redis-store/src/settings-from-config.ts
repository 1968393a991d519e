import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import { ConfigError, type KvConfig, type NodeConfig } from './config.js';
import { readPem } from './pem-file.js';
import { type AnnouncedAddress, DEFAULT_SETTINGS, type ServerSettings } from './server/settings.js';

/** Converts the configuration of the Redis port to server settings, reading the certificate files. Throws `ConfigError`. */
export const serverSettingsOf = ({ file, redis = {} }: Pick<KvConfig, 'file' | 'redis'>): ServerSettings => {
  const { requirepass, users, tls, timeout, maxclients } = redis;
  const read = (key: 'cert' | 'key' | 'ca', name: string): Buffer => {
    try {
      return readPem(name);
    } catch (error) {
      throw new ConfigError(`${file}: redis.tls.${key}: ${(error as Error).message}`);
    }
  };
  return {
    users: { ...users, ...(requirepass !== undefined && { default: requirepass }) },
    timeout: timeout ?? DEFAULT_SETTINGS.timeout,
    maxclients: maxclients ?? DEFAULT_SETTINGS.maxclients,
    ...(tls && {
      tls: validateTls(file, {
        cert: read('cert', tls.cert),
        key: read('key', tls.key),
        ...(tls.ca && clientAuthOptions(read('ca', tls.ca))),
      }),
    }),
  };
};

/** Returns the Redis addresses of this node and of the others, as replies to SENTINEL commands give them to clients. */
export const addressesOf = (
  { nodes }: Pick<KvConfig, 'nodes'>,
  self: NodeConfig,
): Pick<ServerSettings, 'announce' | 'address' | 'others'> => ({
  announce: announcedBy(self),
  address: addressOf(self),
  others: nodes.flatMap((node) => {
    const address = addressOf(node);
    return address === undefined || node.id === self.id ? [] : { id: node.id, host: address.host, port: address.port ?? node.redis!.port };
  }),
});

const WILDCARD = /^(0\.0\.0\.0|::|\*)$/;

/**
 * Returns the address that a node advertises to Redis clients. A node that listens on a host name advertises that name, because its TLS
 * certificate is issued for it.
 */
const announcedBy = ({ announce, redis }: NodeConfig): AnnouncedAddress | undefined =>
  announce ?? (redis !== undefined && isIP(redis.host) === 0 && !WILDCARD.test(redis.host) ? { host: redis.host } : undefined);

/** Returns a node's Redis address. If it listens on a wildcard address and announces none, the host of its peer address is used. */
const addressOf = ({ announce, redis, address = '' }: NodeConfig): AnnouncedAddress | undefined => {
  if (redis === undefined) return undefined;
  const peerHost = /^tcp:\/\/\[?(.+?)\]?:\d+$/.exec(address)?.[1];
  return announce ?? { host: WILDCARD.test(redis.host) ? (peerHost ?? redis.host) : redis.host };
};

/** Returns the TLS options that require clients to present a certificate signed by this CA. */
const clientAuthOptions = (ca: Buffer): object => ({ ca, requestCert: true, rejectUnauthorized: true });

const validateTls = <T extends { readonly cert: Buffer; readonly key: Buffer }>(file: string, tls: T): T => {
  try {
    createSecureContext(tls);
    return tls;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH')
      throw new ConfigError(
        `${file}: redis.tls: the key and the certificate do not match; perhaps only one of them was renewed. Use the certificate that was issued for the key`,
      );
    throw new ConfigError(
      `${file}: redis.tls: found files that are not a certificate and its key (${(error as Error).message}); expected two matching PEM files`,
    );
  }
};
