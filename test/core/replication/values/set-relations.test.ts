import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { SET_RELATIONS } from '../../../../packages/core/src/replication/values/set-relations.js';
import { TrackedValue } from '../../../../packages/core/src/replication/values/tracked-value.js';
import { FIRST_SEED } from '../../../support/tier.js';

const members = fc.array(fc.constantFrom<unknown>(0, -0, 1, 2, 3, 'a', Number.NaN, undefined), { maxLength: 6 });

const ARGUMENTS: readonly ((items: unknown[]) => unknown)[] = [
  (items) => new Set(items),
  (items) => new Map(items.map((item) => [item, 1])),
  (items) => ({ size: items.length + 0.5, has: (item: unknown) => items.includes(item), keys: () => items.values() }),
  (items) => ({ size: -1, has: () => true, keys: () => items.values() }),
  (items) => items,
  () => undefined,
];

test.each(Object.keys(SET_RELATIONS))('%s of a set with uncommitted changes gives the native result, order and error', async (name) => {
  const property = fc.property(members, members, members, fc.constantFrom(...ARGUMENTS), (stored, toggled, items, argumentOf) => {
    const command = (value: unknown): unknown => {
      const set = value as Set<unknown>;
      for (const member of toggled) if (!set.delete(member)) set.add(member);
      try {
        const result: unknown = Reflect.apply(Reflect.get(set, name), set, [argumentOf(items)]);
        return result instanceof Set ? [...result] : result;
      } catch (error) {
        return String(error);
      }
    };
    const value = new TrackedValue(new Adopter().adopt(new Set(stored)), {});
    value.begin(1);
    const result = value.run(command);
    value.commit();
    expect(result).toEqual(command(new Set(stored)));
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: 200 });
});
