import { X509Certificate } from 'node:crypto';
import { createSecureContext, type TlsOptions } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { CERTIFICATES, type Part } from '@synod/core';
import { certificatesOf } from '@synod/core/transport';
import { ConfigError, readPem } from '@synod/run/internal/settings';
import { ContainerModule } from 'inversify';
import type { RedisSettings } from './redis-settings-schema.js';

type Paths = NonNullable<RedisSettings['tls']>;

interface PemOptions extends TlsOptions {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca?: Buffer;
}

/** The TLS certificate of the Redis port. It is reloaded from its files, so that a renewal needs no restart. */
export class RedisCertificate {
  #options: PemOptions;
  #reloadError: string | undefined;

  /**
   * Throws `ConfigError`, naming the configuration `file`, if the PEM files are unusable. If later ones are, the previous ones stay in use,
   * and `onReloadFailed` is called once with the reason.
   */
  constructor(
    file: string,
    private readonly paths: Paths,
    private readonly onReloadFailed: (reason: string) => void,
  ) {
    try {
      this.#options = validated(readFiles(paths));
    } catch (error) {
      throw new ConfigError(`${file}: ${(error as Error).message}`);
    }
  }

  /** Rereads the files, and returns the options for new connections. The result is the same object as long as nothing has changed. */
  current(): PemOptions {
    try {
      const found = readFiles(this.paths);
      if (!isDeepStrictEqual(found, this.#options)) this.#options = validated(found);
      this.#reloadError = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#reloadError) this.onReloadFailed(message);
      this.#reloadError = message;
    }
    return this.#options;
  }

  /** Returns the part through which a node monitors this certificate as it does its own: in its status, metrics and warnings. */
  monitoringPart(): Part {
    const certificates = () =>
      certificatesOf(this.current(), 'redis.tls').map((each, i) =>
        i === 0 && this.#reloadError !== undefined ? { ...each, notReplaced: this.#reloadError } : each,
      );
    return new ContainerModule(({ bind }) => void bind(CERTIFICATES).toConstantValue(certificates));
  }
}

const readFiles = ({ cert, key, ca }: Paths): PemOptions => ({
  cert: readFile('cert', cert),
  key: readFile('key', key),
  // With a CA, clients must present a certificate that it has signed.
  ...(ca && { ca: readFile('ca', ca), requestCert: true, rejectUnauthorized: true }),
});

const readFile = (field: keyof Paths, path: string): Buffer => {
  try {
    return readPem(path);
  } catch (error) {
    throw new Error(`redis.tls.${field}: ${(error as Error).message}`);
  }
};

const validated = (options: PemOptions): PemOptions => {
  try {
    createSecureContext(options);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new Error(
      code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH'
        ? 'redis.tls: the key and the certificate do not match; perhaps only one of them was renewed. Use the certificate that was issued for the key'
        : `redis.tls: found files that are not a certificate and its key (${message}); expected two matching PEM files`,
    );
  }
  try {
    // Node.js accepts an invalid CA, and then refuses every client.
    if (options.ca !== undefined) new X509Certificate(options.ca);
  } catch {
    throw new Error('redis.tls.ca: found a file without a certificate; expected a PEM file');
  }
  return options;
};
