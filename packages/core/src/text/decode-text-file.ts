import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { SynodError } from '../errors.js';

/**
 * Decodes a text file as the Encoding Standard does: as UTF-8, unless a byte order mark says UTF-16. The mark is stripped. Throws
 * `SynodError` (`NOT_TEXT`) for a file in another encoding, in which a password or a path would silently change.
 */
export const textOfFile = (bytes: Uint8Array): string => {
  const text = legacyHookDecode(bytes);
  if (text.includes('\ufffd') || text.includes('\0')) throw new SynodError('NOT_TEXT', 'it is not valid UTF-8 text. Save it as UTF-8');
  return text;
};

/** Re-encodes a PEM file as UTF-8 without a byte order mark and with LF line endings, as OpenSSL expects it. */
export const pemOfFile = (bytes: Uint8Array): Uint8Array => new TextEncoder().encode(legacyHookDecode(bytes).replaceAll(/\r\n?/g, '\n'));
