import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import * as codecs from '../../packages/core/src/replication/values/value-codecs.js';
import * as values from '../../packages/durable-actors/src/encoding/values.js';
import * as stores from '../../packages/durable-actors/src/store/actor-store.js';
import { recordWrites } from '../durable-actors/store/actor-records.js';
import { shrinkLimits } from '../durable-actors/store/shrink-limits.js';
import { byTier } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';

const load = (path: string) => import(ReleasedBuild.last().url(`packages/${path}.js`).href);
const releasedCodecs: typeof codecs = await load('core/dist/replication/values/value-codecs');
const releasedValues: typeof values = await load('durable-actors/dist/encoding/values');
const releasedStores: typeof stores = await load('durable-actors/dist/store/actor-store');

const DATA = [{ count: 1 }, new Date(5), [-0], Object.assign(new Array(3), { 1: 1 }), Uint8Array.of(1), Buffer.of(1), new ArrayBuffer(1)];

test.each(DATA.map((data) => [data]))(
  'the last release decodes two references to %o as this one does, in a command and in an actor',
  (data) => {
    const batchOf = ({ VALUE_CODECS }: typeof codecs) => VALUE_CODECS.command.batch ?? expect.unreachable();
    const batch = batchOf(codecs).encodeAll([1, [data, data]]);
    const state = values.encodeValue('state', [data, data]);
    const decoded = [
      ...[codecs, releasedCodecs].map((each) => batchOf(each).decodeAll(batch)[1]),
      ...[values, releasedValues].map((each) => each.decodeValue(state)),
    ];
    for (const [first, second] of decoded as unknown[][]) expect([inspect(first), first === second]).toEqual([inspect(data), true]);
  },
);

const contentsOf = (store: stores.ActorStore) => ({
  chunks: [...store.snapshot()].map((chunk) => Buffer.from(chunk).toString('hex')),
  totals: store.tables.actors.totals,
  residentBytes: store.tables.actors.residentBytes,
});

test('packed records of actors yield the snapshots and totals of the unpacked ones of the last release, also after a restore', async () => {
  // The release keeps its own limit, which these records do not reach.
  shrinkLimits({ minActorBytesToPack: 300 });
  await fc.assert(
    fc.property(recordWrites, (writes) => {
      const [ours, theirs] = [stores, releasedStores].map(({ ActorStore }) => {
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
