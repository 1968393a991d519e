const utf8 = new TextEncoder();
const text = new TextDecoder();

export const bytesOf = (content: string | Uint8Array): Uint8Array => (typeof content === 'string' ? utf8.encode(content) : content);

export const textOf = (bytes: Uint8Array): string => text.decode(bytes);

/** Returns `length` deterministic pseudo-random bytes, which differ for each `seed`. */
export const pseudoRandomBytes = (length: number, seed: number): Uint8Array => {
  const bytes = new Uint8Array(length);
  const words = new Int32Array(bytes.buffer, 0, length >>> 2);
  let state = (Math.imul(seed + 1, 0x9e3779b1) ^ length) | 1;
  for (let i = 0; i < words.length; i++) words[i] = state = xorshift(state);
  for (let i = words.byteLength; i < length; i++) bytes[i] = state = xorshift(state);
  return bytes;
};

/** Returns a copy of `bytes` that is a view of the middle of a larger buffer. */
export const insideLargerBuffer = (bytes: Uint8Array): Uint8Array => {
  const view = pseudoRandomBytes(bytes.length + 10, bytes.length).subarray(3, 3 + bytes.length);
  view.set(bytes);
  return view;
};

const xorshift = (state: number): number => {
  const once = state ^ (state << 13);
  const twice = once ^ (once >>> 17);
  return twice ^ (twice << 5);
};

/** For shorter arrays, creating the views costs more than it saves. */
const MIN_BYTES_COMPARED_BY_WORD = 256;

/** Compares by the word, because comparing large records and frames takes much of the suites' CPU time. */
export const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => {
  const { length } = a;
  if (length !== b.length) return false;
  let i = 0;
  if (length >= MIN_BYTES_COMPARED_BY_WORD) {
    const one = new DataView(a.buffer, a.byteOffset, length);
    const other = new DataView(b.buffer, b.byteOffset, length);
    for (; i + 4 <= length; i += 4) if (one.getInt32(i, true) !== other.getInt32(i, true)) return false;
  }
  for (; i < length; i++) if (a[i] !== b[i]) return false;
  return true;
};

/** Formats bytes for a message: their length and the first few bytes. */
export const formatBytes = (bytes: Uint8Array): string => {
  const first = [...bytes.subarray(0, 8)].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return `${bytes.length} bytes (${first}${bytes.length > 8 ? ' …' : ''})`;
};
