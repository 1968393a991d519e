import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import { type KeyRecord, sizeOfKeyRecord } from '../../../packages/durable-actors/src/store/idempotency-table.js';

const step = fc.record({ key: fc.nat(9), keptMs: fc.nat(60), outcome: fc.string(), waitMs: fc.nat(5), restores: fc.nat(9) });

test('records expire exactly on time, whatever their retentions are and whenever a snapshot is restored', () => {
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
  fc.assert(property, { numRuns: 30 });
});
