import { problemOf } from './data-types.js';

/**
 * Max encoded size in bytes for the fast path. V8 allocates typed arrays up to this size on its heap, which is several times cheaper than a
 * view of a shared buffer.
 */
const MAX_SMALL_VALUE_BYTES = 64;

const [FIXARRAY, FIXSTR, NIL, FALSE, TRUE, UINT8, UINT16, UINT32, MAP16] = [0x90, 0xa0, 0xc0, 0xc2, 0xc3, 0xcc, 0xcd, 0xce, 0xde];
const ARRAY16 = 0xdc;
const [MAX_FIXINT, MAX_FIXARRAY, MAX_FIXSTR] = [0x7f, 15, 31];

/** The offset that the `write` functions return for a value that this fast encoder does not support. It is beyond the size limit. */
const UNSUPPORTED = MAX_SMALL_VALUE_BYTES + 1;

/** Scratch buffer, with space for one more value's header beyond `MAX_SMALL_VALUE_BYTES`. */
const scratch = new Uint8Array(MAX_SMALL_VALUE_BYTES + 8);
/** Reentrancy guard: a getter in the value may submit another command. */
let isEncoding = false;
/** The first `objectCount` items are the nested objects that were written so far. */
const objects = new Array<object | undefined>(MAX_SMALL_VALUE_BYTES).fill(undefined);
let objectCount = 0;

/**
 * Fast path for encoding typical commands: up to 64 bytes of unsigned integers, short ASCII strings, booleans, `null`, arrays and plain
 * objects. Returns exactly the same bytes as `msgpack()`, whose per-call setup costs more than encoding such a value. Returns undefined for
 * any other value, and for one with a shared object. A value that this function encodes needs no further validation. The result must not be modified.
 * With `isEnvelope`, an outermost array is Synod's own, which saves the search for its properties.
 */
export const encodeSmall = (value: unknown, isEnvelope = false): Uint8Array | undefined => {
  if (isEncoding) return undefined;
  isEncoding = true;
  try {
    const length = isEnvelope && Array.isArray(value) ? writeArray(value, 0) : write(value, 0);
    if (length > MAX_SMALL_VALUE_BYTES) return undefined;
    if (length === 1) return oneByte(scratch[0] as number);
    const bytes = new Uint8Array(length);
    for (let i = 0; i < length; i++) bytes[i] = scratch[i] as number;
    return bytes;
  } finally {
    while (objectCount > 0) objects[--objectCount] = undefined;
    isEncoding = false;
  }
};

/** The encodings of one byte, such as those of small integers, booleans and `null`. They are shared, because each takes 200 bytes. */
const oneByteEncodings = new Array<Uint8Array | undefined>(256).fill(undefined);

const oneByte = (byte: number): Uint8Array => {
  const shared = oneByteEncodings[byte];
  // Checking the contents also replaces an array whose buffer was transferred.
  return shared?.[0] === byte ? shared : (oneByteEncodings[byte] = Uint8Array.of(byte));
};

const write = (value: unknown, at: number): number => {
  if (at >= MAX_SMALL_VALUE_BYTES) return UNSUPPORTED;
  if (typeof value === 'string') return writeString(value, at);
  if (typeof value === 'number') return writeNumber(value, at);
  if (typeof value === 'boolean' || value === null) {
    scratch[at] = value === null ? NIL : value ? TRUE : FALSE;
    return at + 1;
  }
  if (typeof value !== 'object' || (at > 0 && isRepeated(value))) return UNSUPPORTED;
  if (Array.isArray(value)) {
    const isOrdinary = value.length <= MAX_FIXARRAY && !Object.hasOwn(value, 'index') && problemOf(value) === undefined;
    return isOrdinary ? writeArray(value, at) : UNSUPPORTED;
  }
  return value.constructor === Object && problemOf(value) === undefined ? writeObject(value, at) : UNSUPPORTED;
};

const isRepeated = (object: object): boolean => {
  for (let i = 0; i < objectCount; i++) if (objects[i] === object) return true;
  objects[objectCount++] = object;
  return false;
};

const writeNumber = (value: number, at: number): number => {
  if (!Object.is(value >>> 0, value)) return UNSUPPORTED;
  if (value <= MAX_FIXINT) {
    scratch[at] = value;
    return at + 1;
  }
  const size = value <= 0xff ? 1 : value <= 0xffff ? 2 : 4;
  scratch[at] = size === 1 ? UINT8 : size === 2 ? UINT16 : UINT32;
  for (let i = 0; i < size; i++) scratch[at + size - i] = value >>> (8 * i);
  return at + 1 + size;
};

const writeString = (text: string, at: number): number => {
  const { length } = text;
  if (length > MAX_FIXSTR || at + length >= MAX_SMALL_VALUE_BYTES) return UNSUPPORTED;
  scratch[at] = FIXSTR | length;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return UNSUPPORTED;
    scratch[at + 1 + i] = code;
  }
  return at + 1 + length;
};

const writeArray = (items: readonly unknown[], at: number): number => {
  const { length } = items;
  if (length > MAX_FIXARRAY) return UNSUPPORTED;
  scratch[at] = FIXARRAY | length;
  let next = at + 1;
  for (let i = 0; i < length && next <= MAX_SMALL_VALUE_BYTES; i++) next = write(items[i], next);
  return next;
};

const writeObject = (fields: object, at: number): number => {
  let [next, count] = [at + 3, 0];
  for (const key in fields) {
    if (next > MAX_SMALL_VALUE_BYTES || key === '__proto__' || !Object.hasOwn(fields, key)) return UNSUPPORTED;
    next = write((fields as Readonly<Record<string, unknown>>)[key], writeString(key, next));
    count++;
  }
  scratch[at] = MAP16;
  scratch[at + 1] = 0;
  scratch[at + 2] = count;
  return next;
};

/**
 * Fast path for decoding an array of unsigned integers, such as a batch of counts or ids. Returns the same values as `msgpack()`, or
 * undefined for any other input, including malformed input.
 */
export const decodeIntegers = (bytes: Uint8Array): number[] | undefined => {
  const head = bytes[0] ?? 0;
  const isShort = head >= FIXARRAY && head <= FIXARRAY + MAX_FIXARRAY;
  if (!isShort && head !== ARRAY16) return undefined;
  let at = isShort ? 1 : 3;
  if (at >= bytes.length || sizeOfInteger(bytes[at]!) === 0) return undefined;
  const values = new Array<number>(isShort ? head - FIXARRAY : (bytes[1]! << 8) | bytes[2]!);
  for (let i = 0; i < values.length; i++) {
    const size = at < bytes.length ? sizeOfInteger(bytes[at]!) : 0;
    if (size === 0 || at + size > bytes.length) return undefined;
    let value = size === 1 ? bytes[at]! : 0;
    for (let next = 1; next < size; next++) value = (value << 8) | bytes[at + next]!;
    values[i] = value >>> 0;
    at += size;
  }
  return at === bytes.length ? values : undefined;
};

/** Returns the encoded size of the unsigned integer that starts with the byte `type`, or 0 if another kind of value does. */
const sizeOfInteger = (type: number): number =>
  type <= MAX_FIXINT ? 1 : type === UINT8 ? 2 : type === UINT16 ? 3 : type === UINT32 ? 5 : 0;
