import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { ConfigurationError } from '@synod/core';
import { pemOfFile } from '@synod/core/text';
import type { TcpTls } from './tls.js';

const TLS_FIELDS = ['key', 'cert', 'ca'] as const;

/** Normalizes PEM data that an editor saved with a byte order mark or as UTF-16. Missing fields stay missing. */
const normalizePem = (tlsOptions: TcpTls): TcpTls => {
  const part = (found: string | Buffer): string | Buffer =>
    Buffer.isBuffer(found) || typeof found === 'string' ? Buffer.from(pemOfFile(Buffer.from(found))) : found;
  return { key: part(tlsOptions?.key), cert: part(tlsOptions?.cert), ca: part(tlsOptions?.ca) };
};

const checked = (tlsOptions: TcpTls): TcpTls => {
  for (const part of TLS_FIELDS) {
    const found: unknown = tlsOptions?.[part];
    // Require `key`, `cert` and `ca`. Without `ca`, Node would trust all public certificate authorities.
    if ((typeof found !== 'string' && !Buffer.isBuffer(found)) || found.length === 0)
      throw new Error(`tls.${part} is missing; pass the PEM text as a string or a Buffer`);
  }
  const { key, cert, ca } = tlsOptions;
  try {
    new X509Certificate(ca);
  } catch {
    throw new Error('tls.ca is not a PEM certificate');
  }
  try {
    createSecureContext({ key, cert, ca });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // The key does not match the certificate, typically because only one of them was renewed.
    if (code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH')
      throw new Error(
        'tls.key and tls.cert do not match: use the certificate that was issued for this key, or the key of this certificate',
      );
    throw new Error(`tls.key and tls.cert are not a PEM key and its certificate: ${message}`);
  }
  return { key, cert, ca };
};

const isSame = (one: TcpTls | undefined, other: TcpTls): boolean =>
  TLS_FIELDS.every((part) => Buffer.from(one?.[part] ?? '').equals(Buffer.from(other[part])));

/** Provides the current TLS certificates, and reloads them when they change. */
export class CertificateReloader {
  readonly acceptsWildcard: boolean;
  readonly #read: () => TcpTls;
  #last: TcpTls;
  /** The error message of the last reload, if it failed. */
  #reloadError: string | undefined;

  /**
   * Throws `ConfigurationError` if the initial certificates are invalid. If later ones are invalid, `onReloadFailed` is called with the reason and
   * the previous ones stay in use.
   */
  constructor(
    tlsOptions: TcpTls | (() => TcpTls),
    private readonly onReloadFailed: (why: string) => void,
  ) {
    this.#read = typeof tlsOptions === 'function' ? tlsOptions : () => tlsOptions;
    try {
      const initial = this.#read();
      this.#last = checked(normalizePem(initial));
      this.acceptsWildcard = initial.wildcard === true;
    } catch (error) {
      throw new ConfigurationError('BAD_TLS', `tcpTransport: ${(error as Error).message}`, { cause: error });
    }
  }

  /** The reason why the newest certificates were rejected, if they were. */
  get refusal(): string | undefined {
    return this.#reloadError;
  }

  /** Returns the current certificates; call it for each connection. The result is the same object as long as nothing has changed. */
  current(): TcpTls {
    try {
      const found = normalizePem(this.#read());
      if (!isSame(found, this.#last)) this.#last = checked(found);
      this.#reloadError = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#reloadError) this.onReloadFailed(message);
      this.#reloadError = message;
    }
    return this.#last;
  }
}
