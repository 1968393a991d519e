import { StorageError } from '../errors.js';
import type { Recovered } from '../storage/storage.js';

/** First byte of everything that `@synod/encryption` writes. It is followed by the length of the key's name, and the name. */
const ENCRYPTION_MARKER = 0xe1;

const keyNamedBy = (chunk: Uint8Array | undefined): string | undefined => {
  if (chunk?.[0] !== ENCRYPTION_MARKER) return undefined;
  const name = String.fromCharCode(...chunk.subarray(2, 2 + (chunk[1] ?? 0)));
  return /^[\x21-\x7e]+$/.test(name) ? name : undefined;
};

/**
 * Throws `StorageError` (`ENCRYPTED`) if all of the node's stored data is still encrypted when read. Without this check, the first role to
 * parse the data would mistake it for the format of a later release.
 */
export const refuseEncrypted = (node: string, { roles }: Pick<Recovered, 'roles'>): void => {
  let key: string | undefined;
  for (const { checkpoint, records } of roles.values())
    for (const chunks of [checkpoint ?? [], records])
      for (const chunk of chunks) {
        key = keyNamedBy(chunk);
        if (key === undefined) return;
        break;
      }
  if (key === undefined) return;
  throw new StorageError(
    'ENCRYPTED',
    `the data of node ${node} is encrypted by key ${key}, but this program does not decrypt it. Use encrypted(storage, keys) instead of the storage alone, or decryptedCopy(copy, keys) to read a copy (@synod/encryption). Nothing was changed`,
  );
};
