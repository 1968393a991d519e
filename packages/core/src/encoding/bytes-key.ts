/** Max number of arguments of one call. */
const CHUNK_BYTES = 4096;

/** Returns a string that is equal for two byte arrays only if they are equal, for use as the key of a `Map`. */
export const bytesKey = (bytes: Uint8Array): string => {
  const parts: string[] = [];
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) parts.push(String.fromCharCode(...bytes.subarray(at, at + CHUNK_BYTES)));
  return parts.join('');
};
