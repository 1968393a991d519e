import type { Recovered, RecoveredRole } from '@synod/core/storage';
import type { Cipher } from './cipher.js';
import { splitRecords } from './key-rotation.js';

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
  const decrypted = [...roles].map(([role, stored]) => {
    const plain = convertRole(owner, role, splitRecords(stored), (bytes, location) => cipher.decrypt(bytes, location));
    for (const _ of plain.checkpoint ?? []);
    for (const _ of plain.records);
    return [role, plain] as const;
  });
  return new Map(decrypted);
};

/** Applies `convert` to the chunks and records of a role. It does so on each iteration, because a node's data may be large. */
export const convertRole = (
  owner: Owner,
  role: string,
  { checkpoint, records }: RecoveredRole,
  convert: (bytes: Uint8Array, location: string) => Uint8Array,
): RecoveredRole => ({
  ...(checkpoint && { checkpoint: mapLazily(checkpoint, (chunk, i) => convert(chunk, chunkAssociatedData(owner, role, i))) }),
  records: mapLazily(records, (record) => convert(record, recordAssociatedData(owner, role))),
});

const mapLazily = (items: Iterable<Uint8Array>, convert: (bytes: Uint8Array, index: number) => Uint8Array): Iterable<Uint8Array> => ({
  [Symbol.iterator]: () => Iterator.from(items).map(convert),
});
