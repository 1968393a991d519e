import { afterEach, describe, expect, test, vi } from 'vitest';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { MAP, RECORD, SET } from '../../../../packages/core/src/replication/values/native-container-operations.js';
import { OwnedObject } from '../../../../packages/core/src/replication/values/owned-object.js';
import { TrackedValue } from '../../../../packages/core/src/replication/values/tracked-value.js';
import { methodsOf } from '../../../support/built-in-methods.js';

type Calls<Part> = Readonly<Record<string, (part: Part) => unknown>>;

const RULES = { isStrict: true, followsFormat12: true, replacesGlobals: false, hasDefaultResults: true };

const itemsOf = (size: number): object[] => Array.from({ length: size }, (_, id) => ({ id }));

afterEach(() => void vi.restoreAllMocks());

/** Counts the objects that the tracker inspects, and the entries that it lists, while one slot runs `count` equal commands. */
const workOf = <Part>(part: Part, command: (part: Part) => unknown, count = 3): number => {
  const value = new TrackedValue(new Adopter().adopt({ part }), {}, 0, RULES);
  value.begin(1);
  let listed = 0;
  const spies = [
    vi.spyOn(OwnedObject, 'has'),
    vi.spyOn(OwnedObject, 'tracker'),
    vi.spyOn(RECORD, 'get'),
    vi.spyOn(MAP, 'get'),
    vi.spyOn(SET, 'get'),
  ];
  for (const storage of [MAP, SET]) {
    const { entries } = storage;
    vi.spyOn(storage, 'entries').mockImplementation((raw) => Iterator.from(entries(raw)).filter(() => ++listed));
  }
  for (let i = 0; i < count; i++) {
    value.savepoint();
    value.run((root) => void command((root as { part: Part }).part));
  }
  value.commit();
  const work = spies.reduce((sum, spy) => sum + spy.mock.calls.length, listed);
  vi.restoreAllMocks();
  return work;
};

/** `proportional` names the methods that visit or remove every entry. Each other method of the prototype needs a call. */
const testCalls = <Part>(
  create: (size: number) => Part,
  calls: Calls<Part>,
  prototype?: object,
  proportional: readonly string[] = [],
): void => {
  test.each(Object.entries(calls))('%s does the same work at ten times the size', (_, call) => {
    expect(workOf(create(200), call)).toBe(workOf(create(20), call));
  });

  if (prototype !== undefined)
    test('every method is classified', () => {
      expect(methodsOf(prototype).filter((name) => !Object.hasOwn(calls, name))).toEqual(proportional.toSorted());
    });
};

describe('in an array', () => {
  const calls: Calls<object[]> = {
    at: (list) => list.at(-1),
    copyWithin: (list) => list.copyWithin(0, 1, 2),
    entries: (list) => list.entries().next(),
    every: (list) => list.every(() => false),
    fill: (list) => list.fill({}, 1, 3),
    find: (list) => list.find(() => true),
    findIndex: (list) => list.findIndex(() => true),
    findLast: (list) => list.findLast(() => true),
    findLastIndex: (list) => list.findLastIndex(() => true),
    includes: (list) => list.includes({}),
    indexOf: (list) => list.indexOf({}),
    keys: (list) => list.keys().next(),
    lastIndexOf: (list) => list.lastIndexOf({}),
    pop: (list) => list.pop(),
    push: (list) => list.push({}),
    shift: (list) => list.shift(),
    slice: (list) => list.slice(-2),
    some: (list) => list.some(() => true),
    splice: (list) => list.splice(5, 2, {}),
    unshift: (list) => list.unshift({}),
    values: (list) => list.values().next(),
    'push and shift': (list) => [list.push({}), list.shift()],
    'unshift and pop': (list) => [list.unshift({}), list.unshift({}), list.pop()],
    'stores at both ends, and a splice between them': (list) => [list.unshift({}), list.push({}), list.splice(5, 1, {}, {})],
    'a shorter length': (list) => (list.length -= 2),
    defineProperty: (list) => Object.defineProperty(list, 1, { value: {} }),
  };
  const scans = 'concat filter flat flatMap forEach join map reduce reduceRight reverse sort with';
  testCalls(itemsOf, calls, Array.prototype, `${scans} toLocaleString toReversed toSorted toSpliced toString`.split(' '));
});

const COLLECTION_CALLS: Calls<Map<unknown, unknown> | Set<unknown>> = {
  delete: (collection) => collection.delete(collection.keys().next().value),
  entries: (collection) => collection.entries().next(),
  has: (collection) => collection.has(1),
  keys: (collection) => collection.keys().next(),
  values: (collection) => collection.values().next(),
  size: (collection) => collection.size,
};

describe('in a Map', () => {
  const mapOf = (size: number) => new Map<unknown, unknown>(itemsOf(size).entries());
  const calls: Calls<Map<unknown, unknown>> = {
    ...COLLECTION_CALLS,
    get: (map) => map.get(1),
    getOrInsert: (map) => map.getOrInsert('new', {}),
    getOrInsertComputed: (map) => map.getOrInsertComputed('new', () => ({})),
    set: (map) => [map.set(1, {}), map.set({}, {})],
    'delete and set': (map) => [map.delete(1), map.set(1, {})],
  };
  testCalls(mapOf, calls, Map.prototype, ['clear', 'forEach']);

  test.each<[string, (map: Map<unknown, unknown>) => unknown]>([
    ['the oldest key', (map) => map.delete(map.keys().next().value)],
    [
      'keys up to the first that stays',
      (map) => {
        let isExpired = true;
        for (const key of map.keys())
          if (isExpired) isExpired = !map.delete(key);
          else break;
      },
    ],
  ])('the work of a slot whose commands each evict %s is linear in their number', (_, evict) => {
    expect(workOf(mapOf(300), evict, 200)).toBeLessThan(11 * workOf(mapOf(300), evict, 20));
  });
});

describe('in a Set', () => {
  const few = new Set<unknown>([1, 2]);
  const calls: Calls<Set<unknown>> = {
    ...COLLECTION_CALLS,
    add: (set) => set.add({}),
    intersection: (set) => [set.intersection(few), few.intersection(set)],
    isDisjointFrom: (set) => [set.isDisjointFrom(few), set.isDisjointFrom(set)],
    isSubsetOf: (set) => [set.isSubsetOf(few), few.isSubsetOf(set)],
    isSupersetOf: (set) => [set.isSupersetOf(few), set.isSupersetOf(new Map([[1, 1]]))],
  };
  testCalls(
    (size) => new Set<unknown>([1, ...itemsOf(size)]),
    calls,
    Set.prototype,
    'clear difference forEach symmetricDifference union'.split(' '),
  );
});

describe('in a record', () => {
  testCalls((size) => ({ ...itemsOf(size) }) as unknown as Record<string, unknown>, {
    'an assignment': (record) => [(record[1] = {}), (record.added = {})],
    'delete and assign': (record) => [delete record[1], (record[1] = {})],
    'a test for a key': (record) => ['a' in record, Object.hasOwn(record, 1), Object.getOwnPropertyDescriptor(record, 1)],
    'Object.assign': (record) => Object.assign(record, { added: {} }),
    defineProperty: (record) => Object.defineProperty(record, 'added', { value: {}, writable: true, enumerable: true, configurable: true }),
  });
});
