import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { detach } from '../../../../packages/core/src/replication/values/detach.js';
import { TrackedValue } from '../../../../packages/core/src/replication/values/tracked-value.js';
import { FIRST_SEED } from '../../../support/tier.js';

const initial = () => ({
  map: new Map<unknown, number>([0, 1, 2].map((key) => [key, key])),
  record: { k0: 0, k1: 1, k2: 2 } as Record<string, number>,
  list: [0, 1, 2],
  bytes: new Uint8Array(5),
  count: 0,
});
type Value = ReturnType<typeof initial>;

const WRITES: readonly ((value: Value, key: number, n: number) => unknown)[] = [
  (v, key, n) => v.map.set(key, n),
  (v, key) => v.map.delete(key),
  (v, key, n) => v.map.set({ key }, n),
  (v) => v.map.clear(),
  (v, key) => Array.from({ length: key }, () => v.map.delete(v.map.keys().next().value)),
  (v) => [...v.map.keys(), ...v.map.keys(), ...v.map.keys()],
  (v, key, n) => (v.record[`k${key}`] = n),
  (v, key) => delete v.record[`k${key}`],
  (v, key, n) => v.list.splice(key, 1, n, n),
  (v, key, n) => (v.bytes[key] = n),
  (v, _, n) => (v.count += n),
];

const command = fc.record({
  writes: fc.array(fc.tuple(fc.nat(WRITES.length - 1), fc.nat(4), fc.nat(99)), { maxLength: 4 }),
  throws: fc.boolean(),
});
type Command = typeof command extends fc.Arbitrary<infer Type> ? Type : never;

const apply = (value: unknown, { writes }: Command): void => {
  for (const [write, key, n] of writes) WRITES[write]?.(value as Value, key, n);
};

/** Lists the contents in their order of iteration. */
const textOf = ({ map, record, list, bytes, count }: Value): string =>
  JSON.stringify([[...map], map.size, record, list, [...bytes], count]);

const executeSlot = (commands: readonly Command[], end: 'commit' | 'rollback') => {
  const tracked = new TrackedValue(new Adopter().adopt(initial()), {});
  tracked.begin(1);
  for (const each of commands) {
    tracked.savepoint();
    tracked.run((value) => apply(value, each));
    if (each.throws) tracked.rollbackToSavepoint();
  }
  tracked[end]();
  return { text: textOf(detach(tracked.root) as Value), digest: tracked.takeWriteDigest() };
};

test('a command that is rolled back leaves no trace in the value, its order or its digest, and the slot can still be rolled back', async () => {
  const property = fc.property(fc.array(command, { maxLength: 12, size: 'max' }), (commands) => {
    const successful = commands.filter(({ throws }) => !throws);
    const model = initial();
    for (const each of successful) apply(model, each);
    expect(executeSlot(commands, 'commit')).toEqual({ text: textOf(model), digest: executeSlot(successful, 'commit').digest });
    expect(executeSlot(commands, 'rollback').text).toBe(textOf(initial()));
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: 1500 });
});
