import { describe, it } from 'node:test';
import { storageSuite } from 'synod/core/testing';
import { oneFileStorages } from './place.ts';

storageSuite({ describe, it: (name, body, timeout) => it(name, { timeout }, body) }, oneFileStorages);
