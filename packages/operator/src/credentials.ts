import { createHash, hkdfSync } from 'node:crypto';
import type { Socket } from 'node:net';
import type { ClusterSecret } from '@synod/core/internal/text';
import { READ_TOKEN_PREFIX } from './text/read-token.js';

/** The settings that give access to an operator port. Its server and its clients have the same ones. */
export interface CredentialSettings {
  readonly secret?: ClusterSecret | undefined;
  readonly token?: string | undefined;
  readonly alternateToken?: string | undefined;
  /** True if `SYNOD_INSECURE` covers the operator port. */
  readonly isInsecure?: boolean;
}

/** A TLS pre-shared key. Its identity is public, and lets a server that has two keys select one. */
export interface PreSharedKey {
  readonly psk: Uint8Array;
  readonly identity: string;
}

const READ_TOKEN_BYTES = 32;

const readTokenOf = (key: Uint8Array): string => `${READ_TOKEN_PREFIX}${Buffer.from(key).toString('hex')}`;

/**
 * The credentials of an operator port. In each list, a client presents the first and a server accepts all. The fields are private, so that
 * serializing an address cannot reveal them.
 */
export class Credentials {
  readonly isInsecure: boolean;
  readonly #secret: ClusterSecret | undefined;
  readonly #keys: readonly PreSharedKey[];
  readonly #tokens: readonly string[];
  readonly #readTokensOfSecret: readonly string[];
  readonly #readTokensOfToken: readonly string[];

  constructor({ secret, token, alternateToken, isInsecure = false }: CredentialSettings = {}) {
    this.isInsecure = isInsecure;
    this.#secret = secret;
    this.#keys = secret?.keys('operator-tls').map((psk) => ({ psk, identity: createHash('sha256').update(psk).digest('hex') })) ?? [];
    this.#tokens = [token, alternateToken].filter((each) => each !== undefined);
    this.#readTokensOfSecret = secret?.keys('operator-read-token').map(readTokenOf) ?? [];
    this.#readTokensOfToken = this.#tokens.map((each) =>
      readTokenOf(new Uint8Array(hkdfSync('sha256', each, 'synod', 'operator-read-token', READ_TOKEN_BYTES))),
    );
  }

  get keys(): readonly PreSharedKey[] {
    return this.#accepted(this.#keys);
  }

  get hasSecret(): boolean {
    return this.#secret !== undefined;
  }

  /** Returns the key with this identity, if it is accepted. Revoking it later closes `socket`. */
  admit(identity: string, socket: Socket): Uint8Array | undefined {
    const index = this.#keys.findIndex((key) => key.identity === identity);
    return this.#secret?.admit(index, socket) ? this.#keys[index]?.psk : undefined;
  }

  /** The tokens that allow everything. */
  get tokens(): readonly string[] {
    return this.#tokens;
  }

  /** The tokens that allow only reading the status. */
  get readTokens(): readonly string[] {
    return [...this.#accepted(this.#readTokensOfSecret), ...this.#readTokensOfToken];
  }

  /** The read-only token to send without TLS, to a node that has no secret. */
  get plainReadToken(): string | undefined {
    return this.#readTokensOfToken[0];
  }

  get isEmpty(): boolean {
    return this.#keys.length + this.#tokens.length === 0;
  }

  #accepted<Key>(ofSecret: readonly Key[]): readonly Key[] {
    return ofSecret.filter((_, index) => this.#secret?.accepts(index));
  }
}
