import { FORMAT_MARKER, keyNameOf } from './cipher.js';

/**
 * Offset of the format marker in an encrypted stream. It follows the length of the first chunk (4 bytes), and precedes the length of the
 * key's name.
 */
const MARKER_OFFSET = 4;

/**
 * Returns the name of the key that a stream was encrypted with, given the stream's first 70 bytes or more. Returns undefined if the stream
 * is not encrypted.
 */
export const streamKeyName = (start: Uint8Array): string | undefined =>
  start[0] === 0 && start[MARKER_OFFSET] === FORMAT_MARKER ? keyNameOf(start.subarray(MARKER_OFFSET)) : undefined;
