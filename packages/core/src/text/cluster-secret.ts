/** The purpose of a derived key. A key for one purpose reveals neither the secret nor another key. Each text is part of the wire format. */
export type KeyPurpose = 'tcp' | 'zmq-member' | 'zmq-client' | 'operator-tls' | 'operator-read-token';

const KEY_BYTES = 32;

/** The core also runs in browsers, so it cannot import `node:` modules. */
declare const process: {
  getBuiltinModule(name: 'node:crypto'): {
    hkdfSync(digest: 'sha256', secret: string, salt: string, info: string, length: number): ArrayBuffer;
  };
};

/** The secret that a cluster's members, clients and operators share. It is private, so that logging this object cannot reveal it. */
export class ClusterSecret {
  readonly #values: readonly string[];

  /** `alternate` is the second secret that is accepted during a rotation. */
  constructor(secret: string, alternate?: string) {
    this.#values = alternate === undefined || alternate === secret ? [secret] : [secret, alternate];
  }

  /** Derives 32-byte keys with HKDF-SHA-256: the key to present, followed by that of the alternate secret, if there is one. */
  keys(purpose: KeyPurpose): readonly [Uint8Array, ...Uint8Array[]] {
    const { hkdfSync } = process.getBuiltinModule('node:crypto');
    const keys = this.#values.map((value) => new Uint8Array(hkdfSync('sha256', value, 'synod', purpose, KEY_BYTES)));
    return keys as [Uint8Array, ...Uint8Array[]];
  }
}
