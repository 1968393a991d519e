/** Returns a 32-bit digest of a byte array. */
export const digestBytes = (bytes: Uint8Array): number => {
  const { length } = bytes;
  let digest = length | 0;
  let i = 0;
  // Process four bytes per step: every frame is digested twice, so this is the hottest loop of a simulation.
  for (; i + 4 <= length; i += 4) {
    const word =
      (bytes[i] as number) | ((bytes[i + 1] as number) << 8) | ((bytes[i + 2] as number) << 16) | ((bytes[i + 3] as number) << 24);
    digest = Math.imul(digest ^ word, 0x9e3779b1);
    digest ^= digest >>> 15;
  }
  for (; i < length; i++) digest = Math.imul(digest ^ (bytes[i] as number), 0x01000193);
  return (digest ^ (digest >>> 15)) >>> 0;
};

/** Min length of an ASCII text that is read faster from a copy in `asciiChunk` than through `charCodeAt`. */
const MIN_COPIED_CHARACTERS = 256;
const asciiChunk = new Uint8Array(8192);
const encoder = new TextEncoder();

/** Returns a 32-bit digest of a string. */
export const digestText = (text: string): number => {
  let digest = text.length | 0;
  let i = 0;
  while (text.length - i >= MIN_COPIED_CHARACTERS) {
    const { read, written } = encoder.encodeInto(text.slice(i, i + asciiChunk.length), asciiChunk);
    if (read !== written) break;
    for (let j = 0; j < read; j++) digest = Math.imul(digest ^ (asciiChunk[j] as number), 0x01000193);
    i += read;
  }
  for (; i < text.length; i++) digest = Math.imul(digest ^ text.charCodeAt(i), 0x01000193);
  return (digest ^ (digest >>> 15)) >>> 0;
};

/** Extends the running digest of a sequence with the digest of its next element. */
export const extendDigest = (digest: number, element: number): number => {
  const mixed = Math.imul(digest ^ element, 0x9e3779b1);
  return (mixed ^ (mixed >>> 15)) >>> 0;
};

/** Returns the digest of a sequence of 32-bit integers. `reduce` would allocate a number for each. */
export const digestNumbers = (numbers: readonly number[]): number => {
  let digest = 1;
  for (const number of numbers) digest = extendDigest(digest, number) | 0;
  return digest >>> 0;
};
