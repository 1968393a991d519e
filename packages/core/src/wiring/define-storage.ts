import { ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import { DriverStorage } from '../storage/driver-storage.js';
import type { DataCopy } from '../storage/offline-reader-interface.js';
import type { Storage } from '../storage/storage.js';
import type { StorageDriver, StorageHost } from '../storage/storage-driver.js';
import { STORAGE } from './injection-tokens.js';

/** The part that `defineStorage` returns. Pass it to `startNode`, `runNode`, `encrypted` or `restoreNode`. */
export interface StoragePart extends ContainerModule {
  /** Creates an unopened `Storage` on a new driver, for `storageSuite` or a wrapper. */
  storage(): Storage;
  /**
   * Gives `restoreNode` and `readData` access to the data of a stopped node. `label` names it in messages. Reading it calls only the
   * driver's `lock`, `load` and `close`.
   */
  copy(label: string): DataCopy;
}

/**
 * Creates a storage from a driver. `createDriver` is called for each start of a node, and should leave connecting to `lock`. Synod checks
 * the owner, assigns positions, detects damaged data, converts errors to `StorageError`, and acknowledges nothing after an error.
 *
 *     const storage = defineStorage((host) => ({ lock, create, load, append, checkpoint, close }));
 */
export const defineStorage = (createDriver: (host: StorageHost) => StorageDriver): StoragePart => {
  if (typeof createDriver !== 'function')
    throw new ConfigurationError('BAD_PART', 'defineStorage was called without a function. Pass one that returns the driver');
  const storage = (): DriverStorage => new DriverStorage(createDriver);
  const part = new ContainerModule(({ bind }) => void bind(STORAGE).toDynamicValue(storage).inSingletonScope());
  return Object.assign(part, { storage, copy: (label: string): DataCopy => ({ label, read: () => storage().read(label) }) });
};
