import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { copyOf, fingerprint } from '../../../packages/core/src/specification/state-helpers.js';
import { WorkingCopy } from '../../../packages/core/src/specification/working-copy.js';

type Container = Record<string, unknown>;

const SHARED = Object.freeze({ votes: [1, 2] });
const begin = () => ({ a: 1, b: { 0: [SHARED, { a: 'x' }], 2: [], a: undefined }, c: { a: { b: true }, b: SHARED }, d: SHARED });

/** Lists the objects and arrays that a step may change. */
const containersIn = (data: unknown): Container[] =>
  typeof data !== 'object' || data === null || Object.isFrozen(data)
    ? []
    : [data as Container, ...Object.values(data).flatMap(containersIn)];

const VALUES = [() => 1, () => 'x', () => undefined, () => SHARED, () => [], () => ({ b: true })];

const edit = fc.record({
  kind: fc.constantFrom('set', 'delete', 'freeze', 'replace by a copy'),
  container: fc.nat(20),
  name: fc.constantFrom('0', '1', '2', 'a', 'b', 'c'),
  value: fc.constantFrom(...VALUES),
});
type Edit = typeof edit extends fc.Arbitrary<infer One> ? One : never;

const apply = (state: object, edits: readonly Edit[]): void => {
  for (const { kind, container, name, value } of edits) {
    const containers = containersIn(state);
    const target = containers[container % containers.length];
    if (target === undefined) return;
    if (kind === 'freeze') Object.freeze(target);
    else if (Array.isArray(target)) target.splice(container % 2, kind === 'set' ? 0 : 1, ...(kind === 'delete' ? [] : [value()]));
    else if (kind === 'delete') delete target[name];
    else target[name] = kind === 'set' ? value() : copyOf(target[name]);
  }
};

test('after any changes, a working copy has the fingerprint of a full copy, and returns to the original without changing kept states', async () => {
  await fc.assert(
    fc.property(fc.array(fc.record({ edits: fc.array(edit, { maxLength: 4 }), isKept: fc.boolean() })), (steps) => {
      const original = begin();
      const copy = new WorkingCopy(original);
      const kept = new Map<object, number>([[original, fingerprint(original)]]);
      for (const { edits, isKept } of steps) {
        const expected = begin();
        apply(expected, edits);
        apply(copy.state, edits);
        expect(copy.fingerprint()).toBe(fingerprint(expected));
        if (isKept) {
          kept.set(copy.state, fingerprint(expected));
          copy.renew();
        } else copy.undo();
        expect(JSON.stringify(copy.state)).toBe(JSON.stringify(original));
        expect(containersIn(copy.state)).toHaveLength(containersIn(original).length);
      }
      expect([...kept.keys()].map(fingerprint)).toEqual([...kept.values()]);
    }),
    { numRuns: 300 },
  );
});

test('a working copy keeps the holes of a sparse array, and undoes filling or making one', () => {
  const copy = new WorkingCopy({ log: Object.assign<unknown[], object>([], { 1: undefined, 2: 'x' }) });
  for (const step of [() => (copy.state.log[0] = undefined), () => delete copy.state.log[1], () => (copy.state.log = [])]) {
    expect(Object.keys(copy.state.log)).toEqual(['1', '2']);
    step();
    expect(copy.fingerprint()).toBe(fingerprint(copy.state));
    copy.undo();
  }
  expect(Object.keys(copy.state.log)).toEqual(['1', '2']);
});

test('the working copy of a frozen state is that state itself', () => {
  const copy = new WorkingCopy(SHARED);
  fingerprint('other data');
  expect(copy.fingerprint()).toBe(fingerprint(SHARED));
  copy.undo();
  expect(copy.state).toBe(SHARED);
});
