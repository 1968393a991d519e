/** The purpose of a derived key. A key for one purpose reveals neither the secret nor another key. Each text is part of the wire format. */
export type KeyPurpose = 'tcp' | 'zmq-member' | 'zmq-client' | 'operator-tls' | 'operator-read-token' | 'fingerprint';

const KEY_BYTES = 32;
const FINGERPRINT_BYTES = 8;

/** The core also runs in browsers, so it cannot import `node:` modules. */
declare const process: {
  getBuiltinModule(name: 'node:crypto'): {
    hkdfSync(digest: 'sha256', secret: string, salt: string, info: string, length: number): ArrayBuffer;
  };
};

/** A connection that a secret has admitted, such as a socket. */
interface Connection {
  destroy(): unknown;
  once(event: 'close', listener: () => void): unknown;
}

/** The secret that a cluster's members, clients and operators share. It is private, so that logging this object cannot reveal it. */
export class ClusterSecret {
  readonly #values: readonly string[];
  /** The open connections, with the index of the value that admitted each. */
  readonly #connections = new Map<Connection, number>();
  #revoked: readonly boolean[] = [];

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

  /** The names under which members compare their values, in the order of `keys`. */
  get fingerprints(): readonly string[] {
    return this.keys('fingerprint').map((key) => key.subarray(0, FINGERPRINT_BYTES).toHex());
  }

  /** False if the value with this index in `keys` is revoked. */
  accepts(index: number): boolean {
    return index >= 0 && this.#revoked[index] !== true;
  }

  /** Like `accepts`, and also destroys the connection if that value is revoked later. */
  admit(index: number, connection: Connection): boolean {
    if (!this.accepts(index)) return false;
    this.#connections.set(connection, index);
    connection.once('close', () => this.#connections.delete(connection));
    return true;
  }

  /** Refuses the values that have these fingerprints, and accepts the others. */
  setRevoked(fingerprints: readonly string[]): void {
    this.#revoked = this.fingerprints.map((each) => fingerprints.includes(each));
    for (const [connection, index] of this.#connections) if (!this.accepts(index)) connection.destroy();
  }
}
