import { ConfigurationError, LOGGER } from '@synod/core';
import { type DataCopy, STORAGE } from '@synod/core/storage';
import { ContainerModule } from 'inversify';
import { from, map } from 'rxjs';
import { Cipher } from './cipher.js';
import { decryptedRoles } from './decrypt-recovered-data.js';
import { EncryptedStorage } from './encrypted-storage.js';
import { type KeySource, keysOf } from './keys.js';

/**
 * Adds encryption at rest to a storage part, so that the storage sees only ciphertext. Throws `ConfigurationError` (`BAD_KEYS`,
 * `BAD_PART`).
 *
 *     startNode({ self: 'a', cluster }, tcpTransport({ … }), encrypted(fileStorage({ directory: './data/a' }), keys), counters);
 */
export const encrypted = (storage: ContainerModule, keys: KeySource): ContainerModule => {
  // Validate the keys here, so that a mistake shows before the node starts.
  keysOf(keys);
  if (typeof storage?.load !== 'function')
    throw new ConfigurationError(
      'BAD_PART',
      'encrypted was called without a storage. Pass one, such as fileStorage({ … }), followed by the keys',
    );
  return new ContainerModule((options) => {
    options.onActivation(STORAGE, (context, plain) => new EncryptedStorage(plain, keys, context.get(LOGGER, { optional: true })));
    return storage.load(options);
  });
};

/** Decrypts a copy of data that `encrypted` wrote, for `readData` and `restoreNode`. Throws `ConfigurationError` (`BAD_KEYS`). */
export const decryptedCopy = (copy: DataCopy, keys: KeySource): DataCopy => {
  const cipher = new Cipher(keys);
  return {
    label: copy.label,
    read: () => from(copy.read()).pipe(map((data) => ({ ...data, roles: decryptedRoles(cipher, data, data.roles) }))),
  };
};
