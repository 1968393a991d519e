import { describe, it } from 'node:test';
import { storageSuite } from 'synod/core/testing';
import { oneFileStorages } from './place.js';

storageSuite({ describe, it: (name, body, timeout) => it(name, { timeout }, body) }, oneFileStorages);
