import { describe, expect, test } from 'vitest';
import { encodeValue } from '../../../packages/durable-actors/src/encoding/values.js';
import { StateGuard } from '../../../packages/durable-actors/src/state/state-guard.js';

type Items = { id: number }[];

const refuse = (): never => {
  throw new TypeError('read-only');
};

/** Counts the operations on an array. `call` gets it through `show`. */
const workOf = (size: number, prepare: (list: Items) => object, show: (list: Items) => Items, call: (list: Items) => unknown): number => {
  let operations = 0;
  const counter = new Proxy({}, { get: () => void operations++ });
  call(show(new Proxy(prepare(Array.from({ length: size }, (_, id) => ({ id }))), counter) as Items));
  return operations;
};

const READS: ((list: Items) => unknown)[] = [
  (list) => list[0]?.id,
  (list) => list.at(-1),
  (list) => list.slice(-2),
  (list) => list.find(() => true),
  (list) => list.findLast(() => true),
  (list) => list.includes(list[0]!),
  (list) => list.entries().next(),
];
const WRITES: typeof READS = [
  (list) => list.push({ id: 0 }),
  (list) => list.pop(),
  (list) => list.splice(-2, 1),
  (list) => list.fill({ id: 0 }, 1, 3),
  (list) => list.copyWithin(0, 1, 2),
];

describe.each([
  { view: 'the view of a method', refuseChange: undefined, prepare: Object, calls: [...READS, ...WRITES] },
  { view: 'a read-only view', refuseChange: refuse, prepare: Object, calls: READS },
  { view: 'a read-only view of a frozen array', refuseChange: refuse, prepare: Object.freeze, calls: READS },
])('through $view', ({ refuseChange, prepare, calls }) => {
  test.each(calls)('%s does the same work at ten times the size', (call) => {
    const show = (list: Items): Items => new StateGuard(undefined, refuseChange).view(list);
    expect(workOf(200, prepare, show, call)).toBe(workOf(20, prepare, show, call));
  });
});

test('after a push, the encoder searches no stored item for hidden properties', () => {
  const listingsOf = (encode: (list: object[], guard: StateGuard) => string): number => {
    let listings = 0;
    const ownKeys = (item: object) => {
      listings++;
      return Reflect.ownKeys(item);
    };
    const [list, guard] = [[new Proxy({ id: 0 }, { ownKeys })], new StateGuard(undefined)];
    guard.view(list).push({ id: 1 });
    guard.close(refuse);
    expect(encode(list, guard)).toBe('[{"id":0},{"id":1}]');
    return listings;
  };
  // The encoder measures each item, and then writes it.
  expect(listingsOf((list, guard) => encodeValue('state', list, undefined, guard))).toBe(2 * listingsOf((list) => JSON.stringify(list)));
});
