import { addExtension } from 'msgpackr';
import { kindOf } from './plain-data.js';

const COPIED_KINDS = ['Date', 'Map', 'Set', 'ArrayBuffer'];

/** Returns this realm's class for a date, collection or binary data of another realm. */
const localClassOf = (value: object): (new (source: unknown) => object) | undefined => {
  if (value instanceof Object) return undefined;
  const kind = kindOf(value);
  const type = COPIED_KINDS.includes(kind) || ArrayBuffer.isView(value) ? Reflect.get(globalThis, kind) : undefined;
  return type === undefined || (value as object) instanceof type ? undefined : type;
};

/**
 * Returns a shallow copy of a date, collection or binary data of another realm, which `instanceof` then recognizes. Returns any other object
 * itself. Jest runs tests in a realm of their own, while `structuredClone`, `fetch` and Node's modules create their objects outside it.
 */
export const inThisRealm = (value: object): object => {
  const type = localClassOf(value);
  if (type === undefined) return value;
  if (ArrayBuffer.isView(value)) return new type(copyOf(new Uint8Array(value.buffer, value.byteOffset, value.byteLength)));
  return kindOf(value) === 'ArrayBuffer' ? copyOf(new Uint8Array(value as ArrayBuffer)) : new type(value);
};

const copyOf = (bytes: Uint8Array): ArrayBuffer => {
  const buffer = new ArrayBuffer(bytes.length);
  new Uint8Array(buffer).set(bytes);
  return buffer;
};

/** Makes every `Packr` write such values like those of this realm. It would write a date as a string, and a `Map` as an empty object. */
export const registerOtherRealms = (): void => {
  const Class = Object.defineProperty(class {}, Symbol.hasInstance, { value: (value: object) => localClassOf(value) !== undefined });
  addExtension({ Class, write: inThisRealm });
};
