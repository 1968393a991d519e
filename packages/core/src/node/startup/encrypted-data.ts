import { StorageError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';

/** First byte of everything that `@synod/encryption` writes. It is followed by the length of the key's name, and the name. */
const ENCRYPTION_MARKER = 0xe1;

const keyNamedBy = (piece: Uint8Array | undefined): string | undefined => {
  if (piece?.[0] !== ENCRYPTION_MARKER) return undefined;
  const name = String.fromCharCode(...piece.subarray(2, 2 + (piece[1] ?? 0)));
  return /^[\x21-\x7e]+$/.test(name) ? name : undefined;
};

/**
 * Throws `StorageError` (`ENCRYPTED`) if the data of all roles is encrypted and was not decrypted. Without this check, the first role would
 * mistake it for the data of a later version.
 */
export const refuseEncrypted = (node: string, { roles }: Pick<Recovered, 'roles'>): void => {
  let key: string | undefined;
  for (const { checkpoint, records } of roles.values())
    for (const pieces of [checkpoint ?? [], records])
      for (const piece of pieces) {
        key = keyNamedBy(piece);
        if (key === undefined) return;
        break;
      }
  if (key === undefined) return;
  throw new StorageError(
    'ENCRYPTED',
    `the data of node ${node} is encrypted by key ${key}, but this program does not decrypt it. Use encrypted(storage, keys) instead of the storage alone, or decryptedCopy(copy, keys) to read a copy (@synod/encryption). Nothing was changed`,
  );
};
