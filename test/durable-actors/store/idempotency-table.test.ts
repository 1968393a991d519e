import { IdempotencyTable, sizeOfKeyRecord } from '@synod/core/internal';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyRecord } from '../../../packages/durable-actors/src/encoding/idempotency-key.js';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';

const step = fc.record({ key: fc.nat(9), keptMs: fc.nat(60), outcome: fc.string(), waitMs: fc.nat(5), restores: fc.nat(9) });

test('records expire exactly on time, whatever their retentions are and whenever a snapshot is restored', async () => {
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const [store, model] = [new ActorStore(), new Map<string, KeyRecord>()];
    let time = 1000;
    store.switchTo(4, { index: 0, time });
    for (const { key, keptMs, outcome, waitMs, restores } of steps) {
      const record = { id: `k${key}`, argsDigest: 'args', expiresAt: time + keptMs, outcome };
      store.tables.idempotency.set(record);
      model.set(record.id, record);
      if (restores === 0) store.restore([...store.snapshot()]);
      store.advance((time += waitMs));
      for (const { id, expiresAt } of model.values()) if (expiresAt <= time) model.delete(id);
      const [{ idempotency }, records] = [store.tables, [...model.values()]];
      expect([idempotency.all(), idempotency.bytes, idempotency.nextExpiry]).toEqual([
        records,
        records.reduce((sum, each) => sum + sizeOfKeyRecord(each), 0),
        Math.min(...records.map(({ expiresAt }) => expiresAt)),
      ]);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

test.each([3, 30, 90, 100])('the expiry of %d%% of a large table keeps the other records in their order', (percent) => {
  const table = new IdempotencyTable<KeyRecord>();
  const records = Array.from({ length: 1000 }, (_, i) => ({
    id: `k${i}`,
    argsDigest: 'a',
    expiresAt: 1 + ((i * 37) % 100),
    outcome: `r${i}`,
  }));
  for (const record of records) table.set({ ...record, expiresAt: 50 });
  for (const record of records) table.set(record);
  for (const time of [percent, percent + 1]) {
    table.expire(time);
    const kept = records.filter(({ expiresAt }) => expiresAt > time);
    const bytes = kept.reduce((sum, each) => sum + sizeOfKeyRecord(each), 0);
    expect([table.all(), table.bytes, table.nextExpiry]).toEqual([kept, bytes, Math.min(...kept.map(({ expiresAt }) => expiresAt))]);
  }
});
