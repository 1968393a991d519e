import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { ALLOWED, describeExactly, REFUSED } from './data-samples.js';

/** Builds an object or primitive from the earlier ones, which `pick` returns, or changes one of those. */
type Step = (pick: () => unknown, buffer: ArrayBuffer, number: number) => unknown;

const KEYS = ['a', 'b', '__proto__', 'constructor', 'toJSON', '\ud800', '7', '', 'index', 'length', 'size'];
const PRIMITIVES = [0, -0, 0.1, 2 ** 53, -(2 ** 40), Number.POSITIVE_INFINITY, 1n, 2n ** 63n, '\u0000', '\ufeffa', '~', 'a\udc00', true];
const TIMES = [-1, 1, 2 ** 34 * 1000 + 1, 8.64e15, -8.64e15 + 1];
const VIEWS: readonly (new (buffer: ArrayBuffer, offset: number, length: number) => object)[] = [Uint8Array, Int16Array, DataView];
const BUFFER_BYTES = 32;

const at = <Item>(items: readonly Item[], number: number): Item => items[number % items.length] as Item;

const define = (object: unknown, key: PropertyKey, value: unknown, enumerable = true): unknown => {
  if (typeof object === 'object' && object !== null && !(key === 'length' && Array.isArray(object)))
    Reflect.defineProperty(object, key, { value, enumerable, writable: true, configurable: true });
  return object;
};

/** These create only data that must be accepted. */
const ORDINARY: readonly Step[] = [
  (_, __, number) => at(PRIMITIVES, number),
  (_, __, number) => at(ALLOWED, number)[1](),
  (_, __, number) => new Date(at(TIMES, number)),
  (_, __, number) => Buffer.from(String(number)),
  (pick, _, number) => define({ first: pick() }, at(KEYS, number), pick()),
  (pick, _, number) => define(Object.create(null), at(KEYS, number), pick()),
  (pick) => [pick(), pick()],
  (pick, _, number) => Object.assign(new Array(3), { [number % 3]: pick() }),
  (pick) => new Map([[pick(), pick()]]),
  (pick) => new Set([pick(), pick()]),
  (pick) => Object.freeze({ frozen: pick() }),
];

const hasIndices = (part: unknown): boolean => Array.isArray(part) || (ArrayBuffer.isView(part) && !(part instanceof DataView));

const UNUSUAL: readonly Step[] = [
  (_, __, number) => at(REFUSED, number)[1](),
  (_, buffer, number) => new (at(VIEWS, number))(buffer, 2 * (number % 13), 2),
  (_, buffer, number) => (number % 4 === 0 ? buffer : new Uint16Array(buffer, 2 * (number % 14), 2)),
  (pick, _, number) => define(pick(), at(KEYS, number), 1),
  (pick) => define(pick(), Symbol('key'), 1),
  (pick, _, number) => ((part) => (hasIndices(part) ? part : define(part, at(KEYS, number), 1, false)))(pick()),
  // It may close a cycle.
  (pick) => define(pick(), 'link', pick()),
];

const steps = (choices: readonly Step[]) =>
  fc.record({ step: fc.constantFrom(...choices), numbers: fc.tuple(fc.nat(), fc.nat(), fc.nat()) });

/** Generates a function that returns equal data at each call. Data that `isOrdinary` may not be refused. */
export const randomData = fc.array(fc.oneof(steps(ORDINARY), steps(ORDINARY), steps(UNUSUAL)), { minLength: 1 }).map((program) => ({
  isOrdinary: program.every(({ step }) => ORDINARY.includes(step)),
  create: (): unknown => {
    const { buffer } = Uint8Array.from({ length: BUFFER_BYTES }, (_, i) => i);
    const parts: unknown[] = [null];
    for (const { step, numbers } of program) {
      const [number, ...picks] = numbers;
      parts.push(step(() => at(parts, picks.pop() ?? 0), buffer, number));
    }
    return parts.slice(-3);
  },
  [fc.toStringMethod]() {
    return inspect(this.create(), { depth: null, showHidden: true, breakLength: Number.POSITIVE_INFINITY, compact: true });
  },
}));

/** Describes data with all its properties, and how a write to each of its binary parts shows in the others. It changes those parts. */
export const describeBehavior = (data: unknown): string[] => {
  const objects = new Map<object, number>();
  const properties = (object: object): string =>
    Reflect.ownKeys(object)
      .map((key) => `${String(key)}:${describeExactly(Reflect.get(object, key), objects)}:${{}.propertyIsEnumerable.call(object, key)}`)
      .join();
  const lines = [describeExactly(data, objects)];
  for (const object of objects.keys()) lines.push(properties(object));
  const bytes = [...objects.keys()].flatMap((part) => {
    if (ArrayBuffer.isView(part)) return [new Uint8Array(part.buffer, part.byteOffset, part.byteLength)];
    return part instanceof ArrayBuffer ? [new Uint8Array(part)] : [];
  });
  for (const [i, each] of bytes.entries()) each.fill(i);
  return [...lines, ...bytes.map((each) => `${each.toHex()} ${(each.buffer as ArrayBuffer).resizable}`)];
};
