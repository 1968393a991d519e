import { state } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import type { Entry } from '../../../../packages/core/src/replication/log/entry.js';
import { CURRENT } from '../../../support/current-release.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';

test('a pending draft that has lost to another is dropped, so that the next draft applies', () => {
  const part = state({ initial: { total: 0 }, apply: (value, add: number) => (value.total += add), read: ({ total }) => total });
  const [own, rival, log] = [new ReplicaDriver(CURRENT, part), new ReplicaDriver(CURRENT, part), new LogBuilder(CURRENT)];
  for (const entry of [log.barrier(12), log.open()]) for (const driver of [own, rival]) driver.execute(entry);
  const random = new SeededRandom(1);
  const draftedBy = ({ replica }: ReplicaDriver, entry: Entry): Entry => ({
    ...entry,
    draft: replica.drafter.draft([entry], { index: replica.next, time: 0, random, entryBytes: 1000 })[0],
  });
  draftedBy(own, log.batch([1]));
  own.replica.execute(draftedBy(rival, log.batch([10])));
  own.replica.execute(draftedBy(own, log.batch([100])));
  expect(own.query(0)).toBe(110);
});
