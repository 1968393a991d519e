/// <reference lib="esnext.temporal" />

/** Every class of typed arrays that the running Node.js has. */
export const VIEW_CLASSES = Object.values(Object.getOwnPropertyDescriptors(globalThis))
  .map(({ value }) => value as new (buffer: ArrayBuffer) => ArrayBufferView)
  .filter((value) => typeof value === 'function' && Object.getPrototypeOf(value) === Object.getPrototypeOf(Uint8Array))
  .concat(DataView);

const NANOSECONDS = 1_800_000_000_123_456_789n;

/** Samples of every allowed type, by name. Many would change in a round trip through their usual text. */
export const ALLOWED: readonly (readonly [name: string, create: () => unknown])[] = [
  ...VIEW_CLASSES.map((View) => [View.name, () => new View(Uint8Array.from({ length: 16 }, (_, i) => i).buffer)] as const),
  ['a part of a Float16Array', () => Float16Array.of(1, 0.5, -0.25).subarray(1)],
  ['an ArrayBuffer and a Buffer', () => [Uint8Array.of(1).buffer, Buffer.of(2)]],
  ['a sparse array with a number beyond the indices', () => Object.assign([], { 3: 1, 5000000000: 2 })],
  ['pooled Buffers', () => [Buffer.from('a'), Buffer.from('b')]],
  ['adjacent parts of one buffer', () => ((all) => [all.subarray(1), all.subarray(0, 1), all.subarray(1, 1)])(Int16Array.of(1, 2))],
  ['collections and dates', () => new Map([[new Date(5), new Set([new Date(Number.NaN)])]])],
  ['primitives', () => [-0, Number.NaN, -(2n ** 70n), '\ud800', undefined, null]],
  ['an object without a prototype', () => Object.assign(Object.create(null), { toJSON: 'a', constructor: 'b' })],
  ['a match with its groups', () => /(?<first>a)/.exec('ba')],
  ['Temporal.Instant', () => new Temporal.Instant(NANOSECONDS)],
  ['Temporal.ZonedDateTime', () => new Temporal.ZonedDateTime(NANOSECONDS, 'Asia/Kolkata', 'hebrew')],
  ['Temporal.ZonedDateTime with an offset in seconds', () => new Temporal.ZonedDateTime(-(10n ** 18n), 'Africa/Monrovia')],
  ['Temporal.PlainDate', () => [new Temporal.PlainDate(-271_821, 4, 19), new Temporal.PlainDate(2027, 3, 1, 'japanese')]],
  ['Temporal.PlainTime', () => new Temporal.PlainTime(23, 59, 59, 1, 2, 3)],
  ['Temporal.PlainDateTime', () => new Temporal.PlainDateTime(2027, 3, 1, 4, 5, 6, 7, 8, 9, 'gregory')],
  [
    'Temporal.PlainYearMonth',
    () => [new Temporal.PlainYearMonth(-5, 1, 'iso8601', 15), new Temporal.PlainYearMonth(2019, 12, 'hebrew', 29)],
  ],
  ['Temporal.PlainMonthDay', () => [new Temporal.PlainMonthDay(2, 29), new Temporal.PlainMonthDay(2, 3, 'iso8601', 2001)]],
  ['Temporal.Duration', () => [Temporal.Duration.from({ milliseconds: 1500 }), Temporal.Duration.from({ years: -1, nanoseconds: -1e22 })]],
  ['one Temporal object as a key and as its value', () => ((day) => new Map([[day, day]]))(new Temporal.PlainDate(2027, 3, 1))],
];

/** Like Fastify's `query` and `params`. */
export const requestFields = (fields: object): object => Object.assign(Object.create(Object.create(null)), fields);

class Payment {
  amount = 1;
}
class Money {
  toJSON(): string {
    return '1 EUR';
  }
}

/** Samples that would come back as something else, each with the end of its refusal. */
export const REFUSED: readonly (readonly [problem: string, create: () => unknown])[] = [
  [' is an instance of Payment', () => new Payment()],
  [' is an instance of Money', () => new Money()],
  [' is a URL', () => new URL('http://127.0.0.1/')],
  [' is an instance of Tags', () => new (class Tags extends Map {})()],
  [' is an instance of Stack', () => new (class Stack extends Array {})()],
  [' is an instance of Day', () => new (class Day extends Date {})()],
  [' is an instance of Bytes', () => new (class Bytes extends Uint8Array {})()],
  [' is an instance of Due', () => new (class Due extends Temporal.Instant {})(0n)],
  [' is an object with a prototype of its own', () => Object.create({ fee: 1 })],
  [' is a SharedArrayBuffer', () => new SharedArrayBuffer(1)],
  [' is an Error', () => new Error('a')],
  [' is an Array Iterator', () => [].values()],
  [' is a symbol', () => Symbol('a')],
  ['.where is a function', () => ({ list: 'home', where: () => true })],
  ['.toJSON is a function', () => ({ toJSON: () => 1 })],
  [' has the key total', () => Object.assign([1], { total: 1 })],
  [' has the key count', () => Object.assign(new Array(2), { 0: 1, count: 1 })],
  [' has the key zone', () => Object.assign(new Date(0), { zone: 'UTC' })],
  [' has the key label', () => Object.assign(new Temporal.Instant(0n), { label: 'a' })],
  [' has the key unit', () => Object.assign(new Float32Array(2), { unit: 'm' })],
  [' has the key name', () => Object.assign(Buffer.of(), { name: 'a' })],
  [' has the key cursor', () => Object.assign(new DataView(new ArrayBuffer(1)), { cursor: 0 })],
  [' has the key hits', () => Object.defineProperty(new Map(), 'hits', { value: 1 })],
  [' has the property id, which is not enumerable', () => Object.defineProperty({ name: 'a' }, 'id', { value: 1 })],
  [' has a resizable buffer', () => new ArrayBuffer(1, { maxByteLength: 2 })],
  [' has a resizable buffer', () => new Uint8Array(new SharedArrayBuffer(1, { maxByteLength: 2 }))],
  [' has a buffer that was transferred', () => ((view) => view.buffer.transfer() && view)(new DataView(new ArrayBuffer(1)))],
  ['.tail shares bytes', () => ((all) => ({ all, tail: all.subarray(1) }))(Uint8Array.of(1, 2))],
  ['.view shares bytes', () => ((buffer) => ({ buffer, view: new DataView(buffer, 1) }))(new ArrayBuffer(2))],
  [' is a RegExp', () => /a/g],
  [' is a String', () => Object('a')],
];

/** Describes the types, contents and shared objects of data, with no code of the product. Deep equality ignores the contents of `Temporal`. */
export const describeExactly = (data: unknown, numbers = new Map<object, number>()): string => {
  if (typeof data !== 'object' || data === null) return `${typeof data} ${Object.is(data, -0) ? '-0' : String(data)}`;
  if (numbers.has(data)) return `#${numbers.get(data)}`;
  numbers.set(data, numbers.size);
  const prototype = Object.getPrototypeOf(data);
  const getters = Object.entries(Object.getOwnPropertyDescriptors(prototype ?? {})).filter(([, { get }]) => get !== undefined);
  const view = data instanceof ArrayBuffer ? new Uint8Array(data) : data;
  let contents: unknown[];
  if (ArrayBuffer.isView(view)) contents = [new Uint8Array(view.buffer, view.byteOffset, view.byteLength).toHex()];
  else if (data instanceof Date) contents = [data.getTime()];
  else if (data instanceof Map || data instanceof Set) contents = [...data.entries()].flat();
  else if (!(Symbol.toStringTag in data)) contents = Object.entries(data).flat();
  else contents = [prototype.toString.call(data, { calendarName: 'always' }), ...getters.map(([name]) => Reflect.get(data, name))];
  return `${prototype?.constructor.name}(${contents.map((part) => describeExactly(part, numbers)).join()})`;
};
