import { type StorageUnderTest, storageSuite, type TestRunner } from '@synod/core/testing';
import { describe, it } from 'vitest';
import { isDeep } from '../support/tier.js';
import { encryptedStorages } from './encrypted.js';
import { fileStorages } from './file.js';
import { levelStorages } from './level.js';
import { memoryStorages } from './memory.js';
import { simulatedFileStorages } from './simulated-disk.js';

/** Crashing at every moment is slow on a real disk. `npm run test:long` does it on a simulated disk, and `npm run test:deep` on all. */
const withoutCrashes: TestRunner = { describe, it: (name, ...test) => it.skipIf(name.includes('crash'))(name, ...test) };

const storages: readonly (readonly [storage: StorageUnderTest, isReal: boolean])[] = [
  [memoryStorages, false],
  [simulatedFileStorages, false],
  [fileStorages, true],
  [levelStorages, true],
  [encryptedStorages(memoryStorages), false],
  ...(isDeep ? ([[encryptedStorages(simulatedFileStorages), false]] as const) : []),
];

for (const [storage, isReal] of storages) {
  storageSuite(isReal && !isDeep ? withoutCrashes : { describe, it }, storage);
}
