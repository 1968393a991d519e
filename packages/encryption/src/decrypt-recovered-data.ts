import type { Recovered } from '@synod/core/storage';
import type { Cipher } from './cipher.js';

/** The node that owns the encrypted data. */
export interface Owner {
  readonly cluster: string;
  readonly node: string;
}

/** Returns the associated data that binds an encrypted record to its node and role. */
export const recordAssociatedData = ({ cluster, node }: Owner, role: string): string =>
  `a record of ${role} of node ${node} of cluster ${cluster}`;

/** Returns the associated data that binds an encrypted checkpoint chunk to its node, role and index. */
export const chunkAssociatedData = ({ cluster, node }: Owner, role: string, index: number): string =>
  `piece ${index} of the checkpoint of ${role} of node ${node} of cluster ${cluster}`;

/**
 * Returns a decrypting view of the recovered roles. Decrypts everything once up front, so that a node never starts on partly unreadable
 * data. Throws `StorageError`.
 */
export const decryptedRoles = (cipher: Cipher, owner: Owner, roles: Recovered['roles']): Recovered['roles'] => {
  const decrypted = [...roles].map(([role, { checkpoint, records }]) => {
    const plain = {
      ...(checkpoint && {
        checkpoint: decryptLazily(checkpoint, (chunk, i) => cipher.decrypt(chunk, chunkAssociatedData(owner, role, i))),
      }),
      records: decryptLazily(records, (record) => cipher.decrypt(record, recordAssociatedData(owner, role))),
    };
    for (const _ of plain.checkpoint ?? []);
    for (const _ of plain.records);
    return [role, plain] as const;
  });
  return new Map(decrypted);
};

/** Decrypts on each iteration without caching the plaintext, because a node's data may be large. */
const decryptLazily = (bytes: Iterable<Uint8Array>, decrypt: (bytes: Uint8Array, index: number) => Uint8Array): Iterable<Uint8Array> => ({
  *[Symbol.iterator]() {
    let index = 0;
    for (const ciphertext of bytes) yield decrypt(ciphertext, index++);
  },
});
