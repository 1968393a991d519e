import { randomBytes } from 'node:crypto';
import type { StoragePlace, StorageUnderTest } from '@synod/core/testing';
import { EncryptedStorage } from '../../packages/encryption/dist/encrypted-storage.js';

/** The current key changes each time that a storage is opened. */
const keys = { old: randomBytes(32), present: randomBytes(32) };
let opened = 0;
const rotatingKeys = () => ({ current: opened % 2 === 0 ? 'old' : 'present', keys });

const wrapped = (place: StoragePlace, isDurable: boolean): StoragePlace => {
  const create = (): EncryptedStorage => new EncryptedStorage(place.storage(), rotatingKeys);
  // A storage that is not durable keeps its data in the object, so that object is reused.
  const only = isDurable ? undefined : create();
  return {
    storage() {
      opened++;
      return only ?? create();
    },
    ...(place.crashes && { crashes: async () => ((await place.crashes?.()) ?? []).map((copy) => wrapped(copy, isDurable)) }),
    ...(place.size && { size: async () => (await place.size?.()) ?? 0 }),
    ...(place.fail && { fail: () => place.fail?.() }),
    ...(place.repair && { repair: () => place.repair?.call(place) }),
    close: () => place.close(),
  };
};

/** Wraps each storage in an `EncryptedStorage`. */
export const encryptedStorages = (storages: StorageUnderTest): StorageUnderTest => ({
  ...storages,
  name: `${storages.name}, encrypted`,
  create: async () => wrapped(await storages.create(), storages.capabilities.durable),
});
