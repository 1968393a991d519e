/**
 * Max encoded size in bytes for the fast path. V8 allocates typed arrays up to this size on its heap, which is several times cheaper than a
 * view of a shared buffer.
 */
const MAX_SMALL_VALUE_BYTES = 64;

const [FIXARRAY, FIXSTR, NIL, FALSE, TRUE, UINT8, UINT16, UINT32, MAP16] = [0x90, 0xa0, 0xc0, 0xc2, 0xc3, 0xcc, 0xcd, 0xce, 0xde];
const [MAX_FIXINT, MAX_FIXARRAY, MAX_FIXSTR] = [0x7f, 15, 31];

/** The offset that the `write` functions return for a value that this fast encoder does not support. It is beyond the size limit. */
const UNSUPPORTED = MAX_SMALL_VALUE_BYTES + 1;

/** Scratch buffer, with space for one more value's header beyond `MAX_SMALL_VALUE_BYTES`. */
const scratch = new Uint8Array(MAX_SMALL_VALUE_BYTES + 8);
/** Reentrancy guard: a getter in the value may submit another command. */
let isEncoding = false;

/**
 * Fast path for encoding typical commands: up to 64 bytes of unsigned integers, short ASCII strings, booleans, `null`, arrays and plain
 * objects. Returns exactly the same bytes as `msgpack()`, whose per-call setup costs more than encoding such a value. Returns undefined for
 * any other value. A value that this function encodes needs no further validation.
 */
export const encodeSmall = (value: unknown): Uint8Array | undefined => {
  if (isEncoding) return undefined;
  isEncoding = true;
  try {
    const length = write(value, 0);
    if (length > MAX_SMALL_VALUE_BYTES) return undefined;
    const bytes = new Uint8Array(length);
    for (let i = 0; i < length; i++) bytes[i] = scratch[i] as number;
    return bytes;
  } finally {
    isEncoding = false;
  }
};

const write = (value: unknown, at: number): number => {
  if (at >= MAX_SMALL_VALUE_BYTES) return UNSUPPORTED;
  if (typeof value === 'string') return writeString(value, at);
  if (typeof value === 'number') return writeNumber(value, at);
  if (typeof value === 'boolean' || value === null) {
    scratch[at] = value === null ? NIL : value ? TRUE : FALSE;
    return at + 1;
  }
  if (typeof value !== 'object') return UNSUPPORTED;
  if (Array.isArray(value)) return value.constructor === Array ? writeArray(value, at) : UNSUPPORTED;
  return value.constructor === Object && !(Symbol.iterator in value) ? writeObject(value, at) : UNSUPPORTED;
};

const writeNumber = (value: number, at: number): number => {
  if (value >>> 0 !== value) return UNSUPPORTED;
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
