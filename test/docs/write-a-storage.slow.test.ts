import { storageSuite } from '@synod/core/testing';
import { describe, it } from 'vitest';
import { oneFileStorages } from '../../examples/custom-storage/src/place.js';

storageSuite({ describe, it }, oneFileStorages);
