import { storageSuite } from '@synod/core/testing';
import { expect, test } from 'vitest';
import { brokenRules } from './broken-rules.js';
import { ReferencePlace, ReferenceStorage, sizeOf } from './reference-storage.js';
import { storageBugs } from './storage-bugs.js';

/** Returns the names of the conformance cases that a storage fails. */
const brokenBy = (
  Storage: new (place: ReferencePlace) => ReferenceStorage,
  expected: readonly string[],
  Place = ReferencePlace,
): Promise<string[]> =>
  brokenRules(
    (runner, timeout) =>
      storageSuite(runner, {
        timeout,
        name: 'under test',
        capabilities: { durable: true },
        failing: true,
        create: async () => new Place((place) => new Storage(place)),
      }),
    expected,
  );

test('the reference storage passes every conformance case', async () => {
  expect(await brokenBy(ReferenceStorage, [])).toEqual([]);
});

test.concurrent.each(storageBugs)('a storage that %s is detected', async (_, Storage, cases) => {
  expect(await brokenBy(Storage, cases)).toEqual(cases);
});

test('a storage that never reclaims space is detected', async () => {
  class NeverReclaiming extends ReferencePlace {
    override async size(): Promise<number> {
      return this.data.log.reduce((sum, { bytes }) => sum + bytes.length, 0);
    }
  }
  const cases = ['reclaims the space of records that checkpoints replaced'];
  expect(await brokenBy(ReferenceStorage, cases, NeverReclaiming)).toEqual(cases);
});

test('a storage that keeps older checkpoints forever is detected', async () => {
  class CountingOldCheckpoints extends ReferencePlace {
    older = 0;
    override async size(): Promise<number> {
      return this.older + (await super.size());
    }
  }
  class KeepingOldCheckpoints extends ReferenceStorage {
    protected override async replace(...[role, checkpoint]: Parameters<ReferenceStorage['replace']>): Promise<void> {
      const older = this.place.data.checkpoints.get(role);
      if (older && this.place instanceof CountingOldCheckpoints) this.place.older += sizeOf(older);
      await super.replace(role, checkpoint);
    }
  }
  const cases = ['reclaims the space of older checkpoints'];
  expect(await brokenBy(KeepingOldCheckpoints, cases, CountingOldCheckpoints)).toEqual(cases);
});

test('a place without crash images is detected', async () => {
  class WithoutImages extends ReferencePlace {
    override async crashes(): Promise<never[]> {
      return [];
    }
  }
  expect(await brokenBy(ReferenceStorage, [], WithoutImages)).toContain(
    'recovers all, a prefix or none of a batch that a crash interrupted',
  );
});
