import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import * as current from '../../packages/durable-actors/src/store/actor-store.js';
import { recordWrites } from '../durable-actors/store/actor-records.js';
import { shrinkLimits } from '../durable-actors/store/shrink-limits.js';
import { byTier } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';

const released: typeof current = await import(ReleasedBuild.of('43ee0f5f').url('packages/durable-actors/dist/store/actor-store.js').href);

const contentsOf = (store: current.ActorStore) => ({
  chunks: [...store.snapshot()].map((chunk) => Buffer.from(chunk).toString('hex')),
  totals: store.tables.actors.totals,
  residentBytes: store.tables.actors.residentBytes,
});

test('packed records yield the same snapshots and totals as those of 0.11, for any id and state, also after a restore', async () => {
  shrinkLimits({ minActorBytesToPack: 300 });
  await fc.assert(
    fc.property(recordWrites, (writes) => {
      const [ours, theirs] = [current, released].map(({ ActorStore }) => {
        const [written, restored] = [new ActorStore(), new ActorStore()];
        written.switchTo(4, { index: 3, time: 5 });
        for (const record of writes) written.tables.actors.writeCommitted(record, 9);
        restored.restore(written.snapshot());
        return [written, restored].map(contentsOf);
      });
      expect(ours).toEqual(theirs);
    }),
    { numRuns: byTier(200, 10_000) },
  );
});
