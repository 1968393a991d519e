import { refuseRenamedOption } from '../text/typo-detector.js';
import { checkpointCases } from './storage/checkpoints.js';
import { crashCases } from './storage/crashes.js';
import { recordCases } from './storage/records.js';
import { refusalCases } from './storage/rejected-operations.js';
import { StorageCases } from './storage/storage-fixture.js';
import type { StorageUnderTest } from './storage-under-test.js';
import type { TestRunner } from './test-runner-interface.js';

/**
 * Conformance suite for a `Storage`. Registers a `describe` block with one test for each rule that the storage must follow. The author of a
 * storage writes one file:
 *
 *     import { storageSuite } from '@synod/core/testing';
 *     import { describe, it } from 'vitest';
 *
 *     storageSuite({ describe, it }, { name: 'mine', capabilities: { durable: true }, create: async () => new MyPlace() });
 *
 * Each time the storage is opened, the recovered data is compared with all earlier writes and with the subset that was acknowledged.
 */
export const storageSuite = (runner: TestRunner, subject: StorageUnderTest): void => {
  refuseRenamedOption('storageSuite', subject, 'patience', 'timeout');
  runner.describe(`the storage ${subject.name}`, () => {
    const storageCases = new StorageCases(runner, subject);
    recordCases(storageCases);
    checkpointCases(storageCases);
    refusalCases(storageCases);
    crashCases(storageCases);
  });
};
