import { constants, createHash } from 'node:crypto';
import { type ConnectionOptions, createSecureContext, type TlsOptions } from 'node:tls';
import type { ClusterSecret } from '@synod/core/internal/text';
import { isPlaintextPeerError, isTlsAlert } from './tls-errors.js';

/** OpenSSL accepts an external pre-shared key only with the cipher suites of SHA-256. */
const PROTOCOL = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256' } as const;

/** The options with which a TLS client presents one key. */
export type PreSharedKey = Required<Pick<ConnectionOptions, 'secureContext' | 'rejectUnauthorized' | 'pskCallback'>>;

/** A key's identity in the handshake, by which a server with two secrets selects it. */
const fingerprintOf = (key: Uint8Array): string => createHash('sha256').update(key).digest('hex').slice(0, 16);

/** The keys of TLS 1.3 without certificates, derived from the cluster's secret and its alternate. */
export class PreSharedKeys {
  readonly serverOptions: TlsOptions;
  readonly #keys: readonly PreSharedKey[];

  /** `admitsPlaintext` is true while an open cluster adopts the secret. */
  constructor(
    readonly secret: ClusterSecret,
    readonly admitsPlaintext: boolean,
  ) {
    const keys = secret.keys('tcp').map((psk) => ({ identity: fingerprintOf(psk), psk }));
    const pskCallback: TlsOptions['pskCallback'] = (socket, given) => {
      const index = keys.findIndex(({ identity }) => identity === given);
      return secret.admit(index, socket) ? keys[index]!.psk : null;
    };
    // A session ticket would admit its holder after the key is revoked.
    this.serverOptions = { ...PROTOCOL, pskCallback, secureOptions: constants.SSL_OP_NO_TICKET };
    // Trust no authority, so that a server cannot present a certificate in place of the key.
    const secureContext = createSecureContext({ ...PROTOCOL, ca: [] });
    // A node does not trust a server that has only a revoked key.
    const presented = (index: number) => keys[secret.accepts(index) ? index : 1 - index] ?? keys[index]!;
    this.#keys = keys.map((_, index) => ({ secureContext, rejectUnauthorized: true, pskCallback: () => presented(index) }));
  }

  /** The key that a connection tries first. */
  get primary(): PreSharedKey {
    return this.#keys[0]!;
  }

  /** Returns what to try at once after a handshake with the credential `failed`, or undefined if the failure is final. */
  fallback(failed: unknown, error: Error | undefined): PreSharedKey | 'plaintext' | undefined {
    if (error === undefined) return undefined;
    if (isPlaintextPeerError(error)) return this.admitsPlaintext ? 'plaintext' : undefined;
    return isTlsAlert(error) ? this.#keys[this.#keys.indexOf(failed as PreSharedKey) + 1] : undefined;
  }
}
