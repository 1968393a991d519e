const utf8 = new TextEncoder();
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Max size of a key, in UTF-8 bytes. */
export const MAX_KEY_BYTES = 1024;

export const encodeText = (text: string): Uint8Array => utf8.encode(text);
export const decodeText = (bytes: Uint8Array): string => strict.decode(bytes);

/**
 * True if `key` is a string within the size limit that survives a UTF-8 round trip. A lone surrogate would be replaced, so two keys could
 * collide.
 */
export const isKey = (key: unknown): key is string =>
  typeof key === 'string' && key.isWellFormed() && encodeText(key).length <= MAX_KEY_BYTES;
