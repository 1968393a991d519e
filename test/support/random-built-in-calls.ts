import * as fc from 'fast-check';
import { methodsOf } from './built-in-methods.js';

/** A state with one part of each kind. */
export const everyKindOfPart = () => ({
  list: [{ n: 1 }, 2, [3]],
  record: { a: { n: 1 }, b: 2 },
  map: new Map<unknown, unknown>([['a', { n: 1 }]]),
  set: new Set<unknown>(['a', { n: 1 }]),
  date: new Date(5),
  bytes: Uint8Array.of(1, 2, 3),
  buffer: new ArrayBuffer(4),
  view: new DataView(new ArrayBuffer(8)),
  other: null as unknown,
});
type State = ReturnType<typeof everyKindOfPart>;

const PARTS: readonly ((state: State) => unknown)[] = [
  ...Object.keys(everyKindOfPart()).map((key) => (state: State) => state[key as keyof State]),
  (state) => state.bytes.buffer,
];

const ARGUMENTS: readonly ((state: State) => unknown)[] = [
  ...PARTS,
  ...[0, 1, 9, 'a'].map((primitive) => () => primitive),
  () => ({ value: {} }),
  () => new Set([1]),
  () => () => ({}),
];

/** Operations that are not methods of a part. */
const FUNCTIONS: readonly ((part: object, argument: unknown, state: State) => unknown)[] = [
  Object.freeze,
  Object.seal,
  (part, argument) => Object.assign(part, argument),
  (part, argument) => Object.defineProperty(part, 0, argument as PropertyDescriptor),
  (part, argument) => Object.setPrototypeOf(part, argument as object),
  (part) => structuredClone(part, { transfer: [part as ArrayBuffer] }),
  (_, argument, state) => (state.other = argument),
  (part, _, state) => {
    const { proxy, revoke } = Proxy.revocable({ part }, {});
    state.other = proxy;
    revoke();
  },
];

const step = fc.record({
  part: fc.nat(PARTS.length - 1),
  operation: fc.nat(),
  isMethod: fc.boolean(),
  args: fc.array(fc.nat(ARGUMENTS.length - 1), { maxLength: 3 }),
});

/** A function that calls built-in methods and functions on the parts of a state, with arguments that need not suit them. */
export const anyBuiltInCalls = fc.array(step, { minLength: 1, maxLength: 4 }).map((steps) => (state: State): void => {
  for (const { part, operation, isMethod, args } of steps) {
    const target = Object(PARTS[part]?.(state));
    const values = args.map((index) => ARGUMENTS[index]?.(state));
    const prototype: object = Object.getPrototypeOf(target instanceof Uint8Array ? Uint8Array.prototype : target) ?? Object.prototype;
    const names = methodsOf(prototype);
    if (isMethod) target[names[operation % names.length] as string](...values);
    else FUNCTIONS[operation % FUNCTIONS.length]?.(target, values[0], state);
  }
});
