import { storageSuite } from '@synod/core/testing';
import { describe, it } from 'vitest';
import { encryptedStorages } from './encrypted.js';
import { fileStorages } from './file.js';
import { levelStorages } from './level.js';
import { memoryStorages } from './memory.js';
import { simulatedFileStorages } from './simulated-disk.js';

const inMemory = [memoryStorages, simulatedFileStorages];

for (const storage of [...inMemory, ...inMemory.map(encryptedStorages), fileStorages, levelStorages])
  storageSuite({ describe, it }, storage);
