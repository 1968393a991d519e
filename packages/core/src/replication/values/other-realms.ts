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

let isConverting = false;

/** msgpackr shares its extensions with the whole process, so this one matches only during `encodeFromAnyRealm`. */
export const registerOtherRealms = (): void => {
  const matches = (value: object): boolean => isConverting && localClassOf(value) !== undefined;
  addExtension({ Class: Object.defineProperty(class {}, Symbol.hasInstance, { value: matches }), write: inThisRealm });
};

/**
 * Encodes a caller's value, in which MessagePack alone would turn another realm's date into a string, and its `Map` into an empty object.
 * Results must keep that encoding, because replicas and replays compare their digests with those of earlier releases.
 */
export const encodeFromAnyRealm = <T>(codec: { encode(value: T): Uint8Array }, value: T): Uint8Array => {
  const wasConverting = isConverting;
  isConverting = true;
  try {
    return codec.encode(value);
  } finally {
    isConverting = wasConverting;
  }
};
